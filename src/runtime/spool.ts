import { randomUUID } from 'node:crypto'
import { type FileHandle, open, unlink } from 'node:fs/promises'
import { join } from 'node:path'
import { LIMITS } from '../model/limit.js'

/**
 * A copy of a stream in a temporary file. The file has no name, so nothing stays after a crash. A spool that has no folder, no room or too
 * many bytes gives up its copy without an error.
 */
export class Spool implements AsyncDisposable {
  readonly #file: Promise<FileHandle | undefined>
  #sizeBytes = 0
  #isWhole = true

  /** @param folders the first one that takes a file is used */
  constructor(
    folders: readonly string[],
    private readonly bytesMax: number,
  ) {
    this.#file = openUnnamed(folders)
  }

  /** Whether it has all that was appended. */
  get isWhole(): boolean {
    return this.#isWhole
  }

  /** Call it only after the call before has ended. */
  async append(chunk: Uint8Array): Promise<void> {
    if (!this.#isWhole) return
    this.#sizeBytes += chunk.length
    const file = this.#sizeBytes > this.bytesMax ? undefined : await this.#file
    const written = await file?.write(chunk).catch(() => undefined)
    if (written?.bytesWritten !== chunk.length) await this[Symbol.asyncDispose]()
  }

  async *read(offset = 0): AsyncGenerator<Uint8Array, void, undefined> {
    const file = await this.#file
    for (let position = offset; file !== undefined; ) {
      const { buffer, bytesRead } = await file.read({ buffer: Buffer.alloc(LIMITS.chunkBytesMin), position })
      if (bytesRead === 0) return
      position += bytesRead
      yield buffer.subarray(0, bytesRead)
    }
  }

  /** Returns fewer bytes, or none, if it does not have them. */
  async readAt(position: number, lengthBytes: number): Promise<Uint8Array> {
    const file = await this.#file
    const buffer = Buffer.allocUnsafe(lengthBytes)
    const read = await file?.read({ buffer, position }).catch(() => undefined)
    return buffer.subarray(0, read?.bytesRead ?? 0)
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#isWhole = false
    await (await this.#file)?.close().catch(() => {})
  }
}

async function openUnnamed(folders: readonly string[]): Promise<FileHandle | undefined> {
  for (const folder of folders) {
    const path = join(folder, `ggen-spool-${randomUUID()}`)
    const file = await open(path, 'wx+', 0o600).catch(() => undefined)
    if (file === undefined) continue
    // A node that starts empties its folder of temporary files.
    await unlink(path).catch(() => {})
    return file
  }
  return undefined
}
