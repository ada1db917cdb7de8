/** Size of a piece of memory that many keys and values share. */
const PIECE_BYTES = 16_384
/** Longer requests get an allocation of their own, so that little is wasted at the end of a piece. */
const CUT_BYTES_MAX = PIECE_BYTES / 8

let piece = new Uint8Array(PIECE_BYTES)
let used = 0

/**
 * Returns zeroed bytes cut from a larger piece. A separate array costs an allocation outside the heap as soon as native
 * code reads it, and apply needs about forty for each version. A cut keeps its whole piece alive: use it for
 * short-lived bytes, and copy what stays.
 */
export function cutBytes(length: number): Uint8Array {
  if (length > CUT_BYTES_MAX) return new Uint8Array(length)
  if (used + length > PIECE_BYTES) {
    piece = new Uint8Array(PIECE_BYTES)
    used = 0
  }
  used += length
  return piece.subarray(used - length, used)
}

/** Returns a short-lived copy. */
export function cutCopy(bytes: Uint8Array): Uint8Array {
  const copy = cutBytes(bytes.length)
  copy.set(bytes)
  return copy
}
