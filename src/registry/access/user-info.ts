import { createHash } from 'node:crypto'
import type { Issuer } from '../../access/issuer.js'
import { hasName, lacksClaims } from '../../access/people/sso-claims.js'
import type { SsoRule } from '../../access/people/sso-rule.js'
import { MarketplaceError } from '../../model/error.js'
import { LIMITS } from '../../model/limit.js'
import type { VerifiedToken } from './identity-tokens.js'
import type { IssuerKeys } from './issuer-keys.js'

/** A sign-in of a person, as far as UserInfo needs it. */
export interface UserInfoQuestion {
  readonly issuer: Issuer
  readonly rule: SsoRule
  readonly token: VerifiedToken
  /** The one that the issuer gave with the ID token. Empty if the caller has sent none. */
  readonly accessToken: string
  /** Set to ask also if the rule needs nothing more. */
  readonly wantsAll?: boolean
}

/**
 * Adds the claims of UserInfo (OpenID Connect Core 1.0, section 5.3) to an ID token that lacks some. Its own claims win. UserInfo is not
 * signed, so this node asks for it, and takes no claim from the caller.
 * @throws CALLER_UNKNOWN; UPSTREAM_FAILED if the rule needs a claim, and the issuer fails
 */
export async function withUserInfo(
  issuers: Pick<IssuerKeys, 'userInfo'>,
  { issuer, rule, token, accessToken, wantsAll }: UserInfoQuestion,
): Promise<VerifiedToken> {
  const { payload } = token
  const isNeeded = lacksClaims(rule, payload)
  if (accessToken === '' || (!isNeeded && !wantsAll && hasName(payload))) return token
  checkAccessToken(accessToken, payload.at_hash)
  const claims = await issuers.userInfo(issuer, accessToken).catch((error: unknown) => {
    // A name is only a label.
    if (isNeeded || !(error instanceof MarketplaceError)) throw error
  })
  if (claims === undefined) return token
  if (claims.sub !== payload.sub) throw refused('is that of another person')
  return { ...token, payload: { ...claims, ...payload } }
}

/** The access token of another client may get other claims. `at_hash` names the right one (section 3.1.3.8), but not all issuers send it. */
function checkAccessToken(accessToken: string, atHash: unknown): void {
  if (accessToken.length > LIMITS.identityTokenLengthMax) throw refused('is too long')
  if (!/^[!-~]+$/.test(accessToken)) throw refused('has characters that no token has')
  const hashes = ['sha256', 'sha384', 'sha512'].map((algorithm) => {
    const digest = createHash(algorithm).update(accessToken).digest()
    return digest.subarray(0, digest.length / 2).toString('base64url')
  })
  if (atHash !== undefined && !hashes.includes(String(atHash).replace(/=+$/, '')))
    throw refused('was not issued with the identity token')
}

function refused(why: string): MarketplaceError {
  return new MarketplaceError({
    reason: 'CALLER_UNKNOWN',
    field: 'access_token',
    message: `the access token ${why}`,
    help: 'sign in again, and send the two tokens of that answer',
  })
}
