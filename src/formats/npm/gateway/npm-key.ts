import { createHash } from 'node:crypto'

/** Names a key in npm's documents. */
export function npmKeyId(publicKey: Uint8Array): string {
  return `SHA256:${createHash('sha256').update(publicKey).digest('base64')}`
}

/** Returns a key as npm clients read it. */
export function keyDocument(publicKey: Uint8Array): object {
  return {
    expires: null,
    keyid: npmKeyId(publicKey),
    keytype: 'ecdsa-sha2-nistp256',
    scheme: 'ecdsa-sha2-nistp256',
    key: Buffer.from(publicKey).toString('base64'),
  }
}
