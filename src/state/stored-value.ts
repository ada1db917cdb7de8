import { crc32 } from 'node:zlib'
import { bytesToHex, DecodeError, Decoder, Encoder } from '../model/codec.js'
import { MarketplaceError } from '../model/error.js'
import { cutBytes } from './byte-pool.js'
import type { KeyValueSnapshot } from './key-value-store.js'

/** Reads the body stored under a key. Its checksum is already verified. */
export interface StateReader {
  get(key: Uint8Array): Uint8Array | undefined
}

/** Writes bodies, and adds a checksum to each. */
export interface StateWriter extends StateReader {
  /** Copies the body. */
  put(key: Uint8Array, body: Uint8Array): void
  delete(key: Uint8Array): void
}

const CRC_BYTES = 4

const scratch = new Encoder(16_384)

/**
 * The shared encoder for bodies. Encode one, pass it to `put`, which copies it, then begin the next. Most bodies are
 * small, and a new encoder for each would cost more than the encoding.
 */
export function bodyEncoder(): Encoder {
  return scratch.reset()
}

/**
 * The stored form: body, then CRC-32 over key and body, little-endian. It also detects a body stored under the wrong
 * key.
 */
export function seal(key: Uint8Array, body: Uint8Array): Uint8Array {
  const { length } = body
  const stored = cutBytes(length + CRC_BYTES)
  stored.set(body)
  const sum = crc32(body, crc32(key))
  // Written byte by byte: a DataView would be one more object for every value.
  stored[length] = sum
  stored[length + 1] = sum >>> 8
  stored[length + 2] = sum >>> 16
  stored[length + 3] = sum >>> 24
  return stored
}

/** The body inside a stored form. The caller has verified the checksum. */
function bodyOf(stored: Uint8Array): Uint8Array {
  return stored.subarray(0, stored.length - CRC_BYTES)
}

/**
 * The body of a stored value.
 * @throws STATE_CORRUPT if the checksum does not match
 */
export function unseal(key: Uint8Array, stored: Uint8Array): Uint8Array {
  if (stored.length < CRC_BYTES) throw stateCorrupt(`the value under key ${bytesToHex(key)} is truncated`)
  const body = bodyOf(stored)
  let found = 0
  for (let at = stored.length - 1; at >= body.length; at--)
    found = ((found << 8) | (stored[at] as number)) >>> 0
  if (found !== crc32(body, crc32(key))) {
    throw stateCorrupt(`the value under key ${bytesToHex(key)} does not match its checksum`)
  }
  return body
}

/**
 * Decodes a whole body.
 * @throws STATE_CORRUPT if it does not decode
 */
export function decodeBody<T>(key: Uint8Array, body: Uint8Array, read: (input: Decoder) => T): T {
  try {
    const input = new Decoder(body)
    const value = read(input)
    input.end()
    return value
  } catch (cause) {
    if (!(cause instanceof DecodeError)) throw cause
    throw stateCorrupt(`the value under key ${bytesToHex(key)} does not decode: ${cause.message}`, cause)
  }
}

/** Reads and decodes the body under a key. */
export function readBody<T>(
  reader: StateReader,
  key: Uint8Array,
  read: (input: Decoder) => T,
): T | undefined {
  const body = reader.get(key)
  return body === undefined ? undefined : decodeBody(key, body, read)
}

/** Decoded bodies. A cache returns the same body object until the value changes. */
const decoded = new WeakMap<Uint8Array, unknown>()

/** Like {@link readBody}, for records that most calls read and few change. Callers share the result, and all pass the same `read` for a key. */
export function readShared<T>(
  reader: StateReader,
  key: Uint8Array,
  read: (input: Decoder) => T,
): T | undefined {
  const body = reader.get(key)
  if (body === undefined) return undefined
  if (!decoded.has(body)) decoded.set(body, decodeBody(key, body, read))
  return decoded.get(body) as T
}

/** Reads single keys of a snapshot. @param onDamage receives the error of every failed read before the reader does */
export function snapshotReader(
  snapshot: Pick<KeyValueSnapshot, 'getSync'>,
  onDamage: (error: unknown) => void,
): StateReader {
  return {
    get: (key) => {
      try {
        const stored = snapshot.getSync(key)
        return stored === undefined ? undefined : unseal(key, stored)
      } catch (error) {
        onDamage(error)
        throw error
      }
    },
  }
}

/** The stored state is damaged. The node discards it, then fetches a snapshot or replays the log. */
export function stateCorrupt(message: string, cause?: unknown): MarketplaceError {
  return new MarketplaceError({
    reason: 'STATE_CORRUPT',
    message,
    help: 'check the disk; then run `ggen-market cluster heal NODE` or restart the node, which fetches the state from the others',
    cause,
  })
}
