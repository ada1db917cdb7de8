import { TABLE, type Table } from './key-layout.js'
import type { StateReader } from './stored-value.js'

/** A longer body is not cached, and evicts the value before it. */
export const CACHED_BODY_BYTES_MAX = 1_024

/** Tables whose values are read again. All others are written once, or read only for the next write of the same key. */
const READ_AGAIN: ReadonlySet<number> = new Set<Table>([
  TABLE.meta,
  TABLE.package,
  TABLE.owner,
  TABLE.key,
  TABLE.blob,
  TABLE.downloads,
  TABLE.downloadDays,
  TABLE.downloadEpoch,
  TABLE.namespaceUse,
  TABLE.access,
  TABLE.upstream,
  TABLE.policy,
  TABLE.judge,
])

/**
 * Caches the values that are read often, and their absence: a read of the store costs ten times as much. A full cache is emptied, which
 * costs less than the bookkeeping of an LRU: few keys are hot, and each of them is read once more.
 */
export class BodyCache implements StateReader {
  /** Null: the key does not exist. */
  readonly #bodies = new Map<string, Uint8Array | null>()

  constructor(
    private readonly source: StateReader,
    private readonly entriesMax: number,
  ) {}

  /** @param knownName the result of {@link nameOf}, if the caller has it */
  get(key: Uint8Array, knownName?: string): Uint8Array | undefined {
    if (!isReadAgain(key)) return this.source.get(key)
    const name = knownName ?? nameOf(key)
    const known = this.#bodies.get(name)
    if (known !== undefined) return known ?? undefined
    const body = this.source.get(key)
    this.#keep(name, body)
    return body
  }

  /** Reports that the source has another body now, or none. */
  changed(key: Uint8Array, name: string, body: Uint8Array | undefined): void {
    // Copied: cut bytes would keep their whole piece of memory alive.
    if (isReadAgain(key)) this.#keep(name, body?.slice())
  }

  #keep(name: string, body: Uint8Array | undefined): void {
    if (this.#bodies.size >= this.entriesMax) this.#bodies.clear()
    if (body !== undefined && body.length > CACHED_BODY_BYTES_MAX) this.#bodies.delete(name)
    else this.#bodies.set(name, body ?? null)
  }
}

function isReadAgain(key: Uint8Array): boolean {
  return READ_AGAIN.has(key[0] as number)
}

/** A key as text, one character per byte, for use in maps. It sorts as the bytes do. */
export function nameOf(key: Uint8Array): string {
  if (piece.buffer !== key.buffer) piece = Buffer.from(key.buffer)
  return piece.toString('latin1', key.byteOffset, key.byteOffset + key.length)
}

/** The piece of memory that the last key was cut from. Most keys come from the same one, and a Buffer costs more than the text. */
let piece: Buffer = Buffer.alloc(0)
