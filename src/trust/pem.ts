import { MarketplaceError } from '../model/error.js'
import { decodeFileText } from '../model/file-text.js'

const BLOCK = /(-----BEGIN [A-Z0-9 ]+-----)([A-Za-z0-9+/=\s]+)(-----END [A-Z0-9 ]+-----)/g

/**
 * Returns the text of a key file in the form that OpenSSL reads: every PEM block on separate lines, without
 * indentation. Shells on Windows write UTF-16, which this decodes. A form, an environment variable or YAML may have
 * removed the line ends or indented the text.
 */
export function normalPem(file: string | Uint8Array, refuse: (why: string) => MarketplaceError): string {
  const text = typeof file === 'string' ? file : decodeFileText(file, refuse)
  return text.replace(BLOCK, (_, begin: string, body: string, end: string) => {
    const lines = body.replace(/\s+/g, '').match(/.{1,64}/g) ?? []
    return `\n${[begin, ...lines, end].join('\n')}\n`
  })
}

/** Describes a text that is not the expected key, by the label of its first PEM block, such as `PUBLIC KEY`. */
export function describePem(pem: string): string {
  const label = /-----BEGIN ([A-Z0-9 ]+)-----/.exec(pem)?.[1]
  return label === undefined ? 'it contains no PEM block' : `its PEM block is labelled ${label}`
}

/** Whether a private key needs a passphrase. */
export function isEncryptedPem(pem: string): boolean {
  return pem.includes('-----BEGIN ENCRYPTED PRIVATE KEY-----')
}

/** The error for a file that should hold a private key. */
export function invalidKeyFile(where: string, what: string, cause?: unknown): MarketplaceError {
  return new MarketplaceError({
    reason: 'FILE_INVALID',
    field: where,
    message: `${where} is not an Ed25519 private key: ${what}`,
    help: 'use a PKCS #8 PEM, such as `ggen-market keys generate` or `openssl genpkey -algorithm ed25519` writes',
    cause,
  })
}

/** The error for an encrypted key without its passphrase. */
export function passphraseMissing(where: string): MarketplaceError {
  return new MarketplaceError({
    reason: 'FILE_INVALID',
    field: where,
    message: `${where} is encrypted, and there is no passphrase for it`,
    help: 'set GGEN_MARKET_PASSPHRASE, or run the command in a terminal, where it asks; `openssl pkey` writes the key without encryption',
  })
}

/** A wrong passphrase and a damaged file look the same. */
export function passphraseWrong(where: string, cause: unknown): MarketplaceError {
  return new MarketplaceError({
    reason: 'FILE_INVALID',
    field: where,
    message: `the passphrase for ${where} is wrong, or the file is damaged`,
    help: 'check the passphrase (GGEN_MARKET_PASSPHRASE, if it is set)',
    cause,
  })
}
