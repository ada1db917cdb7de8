import { crc32 as zlibCrc32 } from 'node:zlib'

/** Up to this length a loop is faster than a call of zlib. Most keys and bodies are shorter. */
export const LOOP_BYTES_MAX = 64

const TABLE = Int32Array.from({ length: 256 }, (_, byte) => {
  let sum = byte
  for (let bit = 0; bit < 8; bit++) sum = (sum >>> 1) ^ (sum & 1 ? 0xedb8_8320 : 0)
  return sum
})

/** The same as `crc32` of zlib. @param before the checksum of the bytes before these */
export function crc32(bytes: Uint8Array, before = 0): number {
  if (bytes.length > LOOP_BYTES_MAX) return zlibCrc32(bytes, before)
  let sum = ~before
  for (let at = 0; at < bytes.length; at++)
    sum = (sum >>> 8) ^ (TABLE[(sum ^ (bytes[at] as number)) & 0xff] as number)
  return ~sum >>> 0
}
