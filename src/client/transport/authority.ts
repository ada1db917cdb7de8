import { X509Certificate } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { MarketplaceError } from '../../model/error.js'
import { decodeFileText } from '../../model/file-text.js'

/**
 * Reads the certificates of the authorities that a client trusts, as PEM. Returns undefined for `system`: those of this machine.
 * @param field the setting that names the file
 * @throws CONFIG_INVALID
 */
export function readAuthority(file: string, field: string): Uint8Array | undefined {
  if (file === 'system') return undefined
  try {
    const pem = Buffer.from(decodeFileText(readFileSync(file), (why) => new Error(why)))
    expectCertificate(pem)
    return pem
  } catch (cause) {
    const missing = cause instanceof Error && 'code' in cause && 'syscall' in cause
    throw new MarketplaceError({
      reason: 'CONFIG_INVALID',
      field,
      message: missing
        ? `the CA certificate cannot be read: ${cause.message}`
        : `${file} holds no certificate in PEM format`,
      help: 'name the file ca.pem of `ggen-market cluster certificates`, or the certificate of the CA that signed the certificates of the nodes',
      cause,
    })
  }
}

/** Throws if this is no certificate in PEM format. OpenSSL ignores anything else, and would then trust nobody. */
export function expectCertificate(pem: Uint8Array): void {
  if (!Buffer.from(pem).includes('-----BEGIN ')) throw new Error('this is not in PEM format')
  new X509Certificate(pem)
}
