import { bytesToHex } from '../model/codec.js'
import { MarketplaceError } from '../model/error.js'
import { LIMITS } from '../model/limit.js'
import { readIssuerAddress } from './issuer.js'
import type { JsonFields } from './json-fields.js'

// The errors of this file are stored with their requests and hashed, so released texts never change.

/** The first cluster version in which nodes keep the secrets of OAuth clients. */
export const CLIENT_SECRETS_CLUSTER_VERSION = 5

/** Every account can read the signed hash. Random bytes before the secret keep them from trying guesses against it. */
export const CLIENT_SECRET_SALT_BYTES = 16

/** Sets the secret of an issuer's OAuth client. Salt and secret are sent beside the signed text. Without a hash, it removes the secret. */
export interface ClientSecretChange {
  readonly action: 'setClientSecret'
  readonly issuer: string
  /** SHA-256 of salt and secret, in hex. */
  readonly secretSha256?: string | undefined
}

/** @throws INVALID_ARGUMENT */
export function readClientSecretChange(fields: JsonFields): ClientSecretChange {
  const hash = fields.optionalBytes('secretSha256', 32)
  return {
    action: 'setClientSecret',
    issuer: readIssuerAddress(fields),
    secretSha256: hash && bytesToHex(hash),
  }
}

/** Checks the characters of RFC 6749, appendix A.2. @throws INVALID_ARGUMENT, without the secret */
export function checkClientSecret(secret: string, field: string): string {
  if (/^[ -~]+$/.test(secret) && secret.length <= LIMITS.clientSecretLengthMax) return secret
  throw new MarketplaceError({
    reason: 'INVALID_ARGUMENT',
    field,
    message: `the client secret is empty, has several lines, more than ${LIMITS.clientSecretLengthMax} characters, or some that are not ASCII`,
    help: 'give only the secret, as the issuer shows it',
  })
}
