import { bytesToHex, hexToBytes } from '../model/codec.js'
import { MarketplaceError } from '../model/error.js'
import { sha256Hex } from './sha256.js'

const PREFIX = 'ggm_'
/** Base58: without 0, O, I and l, which people confuse. */
const DIGITS = '123456789ABCDEFGHJKLMNPQRSTUVWXYZabcdefghijkmnopqrstuvwxyz'
const SEED_DIGITS = 64
const CHECKSUM_DIGITS = 8
/** Every token has this many digits: 36 bytes need 49.2 at most. */
const LENGTH = 50

/** Whether a text is meant as a token, valid or not. */
export function looksLikeToken(text: string): boolean {
  return text.startsWith(PREFIX)
}

/**
 * Returns the text of a token: `ggm_`, then its 32-byte seed and a checksum in base58. Secret scanners find it by the prefix, and a
 * mistyped character is noticed before anything is sent.
 */
export function formatToken(seed: Uint8Array): string {
  let value = BigInt(`0x${bytesToHex(seed)}${checksum(seed)}`)
  let text = ''
  for (let at = 0; at < LENGTH; at++) {
    text = `${DIGITS[Number(value % 58n)]}${text}`
    value /= 58n
  }
  return `${PREFIX}${text}`
}

/** Returns the seed of a token. @throws CONFIG_INVALID */
export function parseToken(text: string, field: string): Uint8Array {
  const digits = text.trim().slice(PREFIX.length)
  if (!text.trim().startsWith(PREFIX)) throw invalid(field, `does not begin with ${PREFIX}`)
  if (digits.length !== LENGTH) throw invalid(field, 'is cut short or too long')
  let value = 0n
  for (const digit of digits) {
    const at = DIGITS.indexOf(digit)
    if (at === -1) throw invalid(field, 'contains a character that no token has')
    value = value * 58n + BigInt(at)
  }
  const hex = value.toString(16).padStart(SEED_DIGITS + CHECKSUM_DIGITS, '0')
  const seed = hexToBytes(hex.slice(-SEED_DIGITS - CHECKSUM_DIGITS, -CHECKSUM_DIGITS))
  if (checksum(seed) !== hex.slice(-CHECKSUM_DIGITS)) throw invalid(field, 'has a mistyped character')
  return seed
}

/** Returns the checksum in hex. */
function checksum(seed: Uint8Array): string {
  return sha256Hex(seed).slice(0, CHECKSUM_DIGITS)
}

/** The error does not repeat the token, since errors are logged. */
function invalid(field: string, why: string): MarketplaceError {
  return new MarketplaceError({
    reason: 'CONFIG_INVALID',
    field,
    message: `the token ${why}`,
    help: 'copy it again, or make a new one: ggen-market token create',
  })
}
