import { bytesEqual, bytesToHex } from '../model/codec.js'
import { MarketplaceError } from '../model/error.js'
import type { KeyId } from '../model/metadata.js'
import { sha256Hex } from './sha256.js'

export const PUBLIC_KEY_BYTES = 32
export const SIGNATURE_BYTES = 64

/** Verifies signatures. All implementations give the same result for every input, including malformed ones. */
export interface SignatureVerifier {
  /**
   * Whether the signature over the message is valid under the key: RFC 8032 §5.1.7, cofactorless, canonical encodings
   * only.
   */
  verify(publicKey: Uint8Array, message: Uint8Array, signature: Uint8Array): boolean

  /** Does the same as {@link verify}, but on another thread. Absent if the implementation has no other thread. */
  verifyAside?(publicKey: Uint8Array, message: Uint8Array, signature: Uint8Array): Promise<boolean>

  /** Returns whether all of these signatures are valid. The lists have the same length. Many at once cost the calling thread less. */
  verifyAllAside?(
    publicKeys: readonly Uint8Array[],
    messages: readonly Uint8Array[],
    signatures: readonly Uint8Array[],
  ): Promise<boolean>
}

/** Returns the id of a raw public key: the first 16 hex digits of its sha256. */
export function keyIdOf(publicKey: Uint8Array): KeyId {
  return sha256Hex(publicKey).slice(0, 16) as KeyId
}

/** Checks a raw public key with {@link isSoundPublicKey}. @throws SIGNATURE_INVALID */
export function requirePublicKey(publicKey: Uint8Array, field: string): void {
  if (isSoundPublicKey(publicKey)) return
  throw new MarketplaceError({
    reason: 'SIGNATURE_INVALID',
    field,
    message: `public key ${bytesToHex(publicKey.subarray(0, PUBLIC_KEY_BYTES))} (${publicKey.length} bytes) is not a valid Ed25519 key`,
    help: 'send the 32 raw bytes of a public key made by `ggen-market keys generate` or another Ed25519 generator',
  })
}

/** p = 2^255 − 19, the field of the curve, little-endian. */
const FIELD = littleEndian('7fffffffffffffffffffffffffffffffffffffffffffffffffffffffffffffed')
/** L, the order of the base point, little-endian (RFC 8032 §5.1). */
const ORDER = littleEndian('1000000000000000000000000000000014def9dea2f79cd65812631a5cf5d3ed')
/**
 * y of the eight points whose order divides the cofactor. With such a key, one signature is valid for many messages.
 */
const SMALL_ORDER_Y = [
  '00'.repeat(32),
  `${'00'.repeat(31)}01`,
  '7fffffffffffffffffffffffffffffffffffffffffffffffffffffffffffffec',
  '05fc536d880238b13933c6d305acdfd5f098eff289f4c345b027b2c28f95e826',
  '7a03ac9277fdc74ec6cc392cfa53202a0f67100d760b3cba4fd84d3d706a17c7',
].map(littleEndian)

/**
 * Whether the bytes are a canonical encoding and not a point of small order. Does not check that the point is on the
 * curve: if it is not, both verifiers refuse every signature under the key.
 */
export function isSoundPublicKey(publicKey: Uint8Array): boolean {
  if (publicKey.length !== PUBLIC_KEY_BYTES) return false
  const y = withoutSign(publicKey)
  return isBelow(y, FIELD) && !SMALL_ORDER_Y.some((small) => bytesEqual(small, y))
}

/** Whether the signature has the canonical form: 64 bytes, S < L (RFC 8032 §5.1.7 step 1), and R's y below p. */
export function isCanonicalSignature(signature: Uint8Array): boolean {
  if (signature.length !== SIGNATURE_BYTES) return false
  return isBelow(withoutSign(signature.subarray(0, 32)), FIELD) && isBelow(signature.subarray(32), ORDER)
}

/** The y of an encoded point. A copy: `slice` of a Buffer would not be one. */
function withoutSign(point: Uint8Array): Uint8Array {
  const y = new Uint8Array(point)
  y[31] = (y[31] as number) & 0x7f
  return y
}

/** Whether a < b, both 32 bytes little-endian. For public values only, because it does not run in constant time. */
function isBelow(a: Uint8Array, b: Uint8Array): boolean {
  for (let i = 31; i >= 0; i--) {
    const left = a[i] as number
    const right = b[i] as number
    if (left !== right) return left < right
  }
  return false
}

function littleEndian(hex: string): Uint8Array {
  const bytes = new Uint8Array(32)
  for (let i = 0; i < 32; i++) bytes[31 - i] = Number.parseInt(hex.slice(i * 2, i * 2 + 2), 16)
  return bytes
}
