import { createHash } from 'node:crypto'
import { createLocalJWKSet, decodeJwt, errors, type JWTPayload, type JWTVerifyOptions, jwtVerify } from 'jose'
import type { Issuer } from '../../access/issuer.js'
import type { IdentityUse } from '../../access/trusted-identity.js'
import type { UsedToken } from '../../model/command.js'
import { MarketplaceError } from '../../model/error.js'
import { LIMITS } from '../../model/limit.js'
import type { Clock } from '../../runtime/clock.js'
import type { IssuerKeys } from './issuer-keys.js'

/** Signatures with a key that the issuer publishes. `none` and shared secrets are not among them. */
const ALGORITHMS = [
  'RS256',
  'RS384',
  'RS512',
  'PS256',
  'PS384',
  'PS512',
  'ES256',
  'ES384',
  'ES512',
  'EdDSA',
  'Ed25519',
]
/** Difference between the clocks of an issuer and of this node. */
const SKEW_SECONDS = 60

/** What a token of an issuer proves. */
export interface VerifiedToken {
  readonly issuer: string
  /** What it can be used for here: its audience decides. */
  readonly use: IdentityUse
  /** By name. Lists and objects are left out. */
  readonly claims: ReadonlyMap<string, string>
  /** All claims, as they came. */
  readonly payload: JWTPayload
  readonly used: UsedToken
}

/** Verifies tokens of the issuers that an admin has listed (OpenID Connect Core 1.0, section 3.1.3.7). */
export class IdentityTokens {
  /** @param issuers returns the listed ones */
  constructor(
    private readonly parts: {
      readonly keys: Pick<IssuerKeys, 'find'>
      readonly clock: Clock
      readonly issuers: () => readonly Issuer[]
    },
  ) {}

  /** @throws CALLER_UNKNOWN, and the errors of {@link IssuerKeys.find} */
  async verify(token: string): Promise<VerifiedToken> {
    if (token.length > LIMITS.identityTokenLengthMax) throw refused('it is too long')
    const named = readIssuerOf(() => decodeJwt(token))
    const issuer = this.parts.issuers().find((each) => each.issuer === named)
    if (issuer === undefined)
      throw refused('no admin has listed its issuer', 'an admin can do that: ggen-market access issuer add')
    const options: JWTVerifyOptions = {
      issuer: issuer.issuer,
      audience: audiencesOf(issuer),
      algorithms: ALGORITHMS,
      clockTolerance: SKEW_SECONDS,
      currentDate: new Date(this.parts.clock.wallMs()),
      requiredClaims: ['exp', 'iat'],
    }
    let keys = await this.parts.keys.find(issuer)
    for (let isRenewed = false; ; isRenewed = true) {
      try {
        const { payload } = await jwtVerify(token, createLocalJWKSet(keys), options)
        return this.#read(token, payload, issuer)
      } catch (error) {
        if (!(error instanceof errors.JOSEError)) throw error
        const next =
          error instanceof errors.JWKSNoMatchingKey && !isRenewed
            ? await this.parts.keys.find(issuer, keys)
            : keys
        // The error of the library has the claims, which are nobody else's business.
        if (next === keys) throw refused(REASONS[error.code] ?? 'it cannot be verified')
        keys = next
      }
    }
  }

  #read(token: string, payload: JWTPayload, issuer: Issuer): VerifiedToken {
    const { aud, azp, exp = 0, jti } = payload
    const audiences = [aud].flat()
    const isForPerson = issuer.clientId !== undefined && audiences.includes(issuer.clientId)
    if (isForPerson && azp !== undefined && azp !== issuer.clientId) throw refused('it is for another client')
    if (exp * 1_000 - this.parts.clock.wallMs() > LIMITS.identityTokenMs + SKEW_SECONDS * 1_000)
      throw refused('it can be used for more than a day', 'let the issuer make tokens that expire sooner')
    // Not the signature: several can be valid for one text.
    const unique = typeof jti === 'string' && jti !== '' ? jti : token.slice(0, token.lastIndexOf('.'))
    const sha256 = createHash('sha256')
      .update(JSON.stringify([issuer.issuer, unique]))
      .digest()
    const claims = new Map<string, string>()
    for (const [name, value] of Object.entries(payload))
      if (['string', 'number', 'boolean'].includes(typeof value)) claims.set(name, String(value))
    return {
      issuer: issuer.issuer,
      use: isForPerson ? 'person' : 'build',
      claims,
      payload,
      used: { sha256: new Uint8Array(sha256) },
    }
  }
}

/**
 * The audiences that a token may have: the client of people, and the public address of the registry. Package managers write it in their own
 * way: npm as `npm:packages.example.org`, cargo as `packages.example.org/cargo`.
 */
function audiencesOf({ audience, clientId }: Issuer): string[] {
  const ofPeople = clientId === undefined ? [] : [clientId]
  if (audience === undefined) return ofPeople
  return [
    ...ofPeople,
    audience,
    `npm:${new URL(audience).hostname}`,
    `${audience.replace(/^https?:\/\//, '')}/cargo`,
  ]
}

function readIssuerOf(read: () => JWTPayload): string | undefined {
  try {
    return read().iss
  } catch {
    throw refused('it is no JSON Web Token')
  }
}

const REASONS: Readonly<Record<string, string>> = {
  ERR_JWT_EXPIRED: 'it has expired',
  ERR_JWT_CLAIM_VALIDATION_FAILED: 'it is for another audience, or not valid at this time',
  ERR_JWS_SIGNATURE_VERIFICATION_FAILED: 'its signature is not valid',
  ERR_JWKS_NO_MATCHING_KEY: 'its issuer does not publish the key that signed it',
  ERR_JOSE_ALG_NOT_ALLOWED: 'its algorithm is not allowed here',
}

function refused(why: string, help = 'ask the issuer for a new one'): MarketplaceError {
  return new MarketplaceError({
    reason: 'CALLER_UNKNOWN',
    field: 'identity_token',
    message: `the identity token does not count here: ${why}`,
    help,
  })
}
