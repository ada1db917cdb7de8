import { quietly } from '../../src/model/quietly.js'

/** Start of every Ed25519 public key in DER. The 32 raw bytes follow (RFC 8410 §4). */
const SPKI_PREFIX = '302a300506032b6570032100'

/**
 * Returns a public key as 64 hex digits.
 * @param text hex digits, or the PEM that `ggen-market keys export` prints
 * @returns the text itself if it is neither, so that the registry can say what is wrong
 */
export function readTypedKey(text: string): string {
  const pem = /-----BEGIN PUBLIC KEY-----([\w+/=\s]+)-----END PUBLIC KEY-----/.exec(text)?.[1]
  if (pem === undefined) return text.trim().toLowerCase()
  const der = Array.from(quietly(() => atob(pem.replace(/\s/g, ''))) ?? '', (each) =>
    each.charCodeAt(0).toString(16).padStart(2, '0'),
  )
  const hex = der.join('')
  return hex.startsWith(SPKI_PREFIX) ? hex.slice(SPKI_PREFIX.length) : text.trim()
}
