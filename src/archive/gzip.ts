import assert from 'node:assert/strict'
import { setImmediate } from 'node:timers/promises'
import { Gzip } from 'fflate'
import { unlessRefused } from '../model/error.js'
import { loadNativeModule, type NativeModule } from '../runtime/native-module.js'

/** Length of each piece that a stream is given, except the last one. The output depends on it. */
export const GZIP_PIECE_BYTES = 64 * 1024

/** One gzip stream. Each call must settle before the next. */
export interface GzipStream {
  /** Returns what is ready. The piece must not change before that. */
  push(piece: Uint8Array): Promise<Uint8Array>
  /** Returns the end of the stream. */
  finish(): Promise<Uint8Array>
}

let native: NativeModule | 'missing' | undefined

/**
 * Starts a stream. The native module compresses faster and on other threads. Without it, a compressor in JavaScript
 * returns the same bytes.
 */
export function startGzip(): GzipStream {
  native ??= unlessRefused(loadNativeModule) ?? 'missing'
  return native === 'missing' ? new PortableGzip() : new native.NativeGzip()
}

/** How far back a match may begin. */
const WINDOW_BYTES = 32 * 1024

/**
 * fflate 0.8.3 takes the zeros in front of a stream for text, and a match that begins there damages the stream.
 * Such a match covers the last byte of the window and the first three of the stream. So that byte gets a value that
 * occurs before those three nowhere. Version 0.8.4 has no such fault, but it would change the hash of large archives.
 */
function closeWindow(gzip: Gzip, firstPiece: Uint8Array): void {
  const text = Buffer.from(firstPiece)
  const values = Array.from({ length: 256 }, (_, value) => value)
  const unused = values.find((value) => !text.includes(Buffer.of(value, ...text.subarray(0, 3))))
  assert(unused !== undefined, 'the start of the stream is repeated after every value of a byte')
  const { b: window } = gzip as unknown as { b: Uint8Array }
  window[WINDOW_BYTES - 1] = unused
}

/** Compresses in this thread, on every platform. */
export class PortableGzip implements GzipStream {
  #ready: Uint8Array[] = []
  #hasBegun = false
  readonly #gzip = new Gzip({ level: 6, mem: 8, mtime: 0 }, (chunk) => this.#ready.push(chunk))

  async push(piece: Uint8Array): Promise<Uint8Array> {
    if (!this.#hasBegun) closeWindow(this.#gzip, piece)
    this.#hasBegun = true
    this.#gzip.push(piece, false)
    // Lets this thread do other work between two pieces, such as uploads.
    await setImmediate()
    return this.#take()
  }

  async finish(): Promise<Uint8Array> {
    this.#gzip.push(new Uint8Array(0), true)
    return this.#take()
  }

  #take(): Uint8Array {
    const ready = Buffer.concat(this.#ready)
    this.#ready = []
    return ready
  }
}
