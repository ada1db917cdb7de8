import { LIMITS } from '../model/limit.js'
import type { JsonFields } from './json-fields.js'

// The errors of this file are stored with their requests and hashed, so released texts never change.

/** A service that says who somebody is, by OpenID Connect. */
export interface Issuer {
  /** Exactly as its tokens name it (`iss`). */
  readonly issuer: string
  /** What people see. */
  readonly title: string
  /** The public address of this registry. The tokens of builds name it (`aud`). Absent: builds cannot sign in. */
  readonly audience?: string | undefined
  /** The OAuth client of this registry. The tokens of people name it (`aud`). Absent: people cannot sign in. */
  readonly clientId?: string | undefined
  /** Set if the issuer may have an address of this machine or of a private network, and plain HTTP. */
  readonly network?: 'private' | undefined
}

/** Issuers with a short name. */
export const KNOWN_ISSUERS: Readonly<Record<string, { readonly issuer: string; readonly title: string }>> = {
  github: { issuer: 'https://token.actions.githubusercontent.com', title: 'GitHub Actions' },
  gitlab: { issuer: 'https://gitlab.com', title: 'GitLab' },
}

/** Addresses end without a query or a fragment. What is behind the host may end with a slash. */
const ADDRESS = /^https?:\/\/[^\s/?#@\\"]+(\/[^\s?#\\"]*)?$/

/** @throws INVALID_ARGUMENT */
export function readIssuer(fields: JsonFields): Issuer {
  const network =
    fields.optionalText('network') === undefined ? undefined : fields.oneOf('network', ['private'])
  const issuer = readIssuerAddress(fields)
  if (network === undefined && !issuer.startsWith('https:'))
    throw fields.refused('issuer', 'does not begin with https:')
  const optional = (name: string) =>
    fields.optionalText(name) === undefined ? undefined : fields.shortText(name, LIMITS.issuerTextLengthMax)
  const audience = optional('audience')
  if (audience !== undefined && (!ADDRESS.test(audience) || audience.endsWith('/')))
    throw fields.refused('audience', 'is not an address such as https://packages.example.org')
  const clientId = optional('clientId')
  if (audience === undefined && clientId === undefined)
    throw fields.refused('audience', 'is missing, and so is clientId')
  if (audience === clientId) throw fields.refused('clientId', 'is the same as audience')
  return { issuer, title: fields.shortText('title', LIMITS.issuerTextLengthMax), audience, clientId, network }
}

/** @throws INVALID_ARGUMENT */
export function readIssuerAddress(fields: JsonFields): string {
  const issuer = fields.shortText('issuer', LIMITS.issuerTextLengthMax)
  if (ADDRESS.test(issuer)) return issuer
  throw fields.refused('issuer', 'is not an address such as https://login.example.org')
}
