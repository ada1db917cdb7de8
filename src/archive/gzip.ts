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

/** Compresses in this thread, on every platform. */
export class PortableGzip implements GzipStream {
  #ready: Uint8Array[] = []
  readonly #gzip = new Gzip({ level: 6, mem: 8, mtime: 0 }, (chunk) => this.#ready.push(chunk))

  async push(piece: Uint8Array): Promise<Uint8Array> {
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
