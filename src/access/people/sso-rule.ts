import { LIMITS } from '../../model/limit.js'
import type { AccessSettings } from '../access-store.js'
import type { AccountName } from '../account-name.js'
import { readIssuerAddress } from '../issuer.js'
import type { JsonFields } from '../json-fields.js'

/** In `allow`: everybody whom the issuer signs in. */
export const EVERYBODY = '*'

/** What commands and forms choose for `expiresDays`. */
export const EXPIRES_DAYS_DEFAULT = 30

/** Who may enter through an issuer, as an admin signs it. */
export interface SsoSettings {
  readonly issuer: string
  /** A token needs one of these, written `claim=value`. A claim that is a list must contain the value. */
  readonly allow: readonly string[]
  /** The claim that lists the groups of a person. */
  readonly groupsClaim: string
  /** OAuth scopes to ask for, beside `openid profile email`. */
  readonly oauthScopes: readonly string[]
  /** What a sign-in gives expires after this many days without another one. */
  readonly expiresDays: number
  /** Set if a group may give a team that has the role admin. */
  readonly admins?: true | undefined
}

export interface GroupMapping {
  readonly group: string
  readonly team: AccountName
  /** Log index of the signed change that added it. */
  readonly index: number
}

export interface SsoRule extends SsoSettings {
  readonly teams: readonly GroupMapping[]
  /** Log index of the signed change that set it. */
  readonly index: number
}

/** @throws INVALID_ARGUMENT */
export function readSsoSettings(fields: JsonFields): SsoSettings {
  const issuer = readIssuerAddress(fields)
  const allow = fields.texts('allow', LIMITS.accountTeamsMax)
  if (allow.length === 0 || !allow.every((each) => each === EVERYBODY || /^[^=]+=./.test(each)))
    throw fields.refused('allow', `is not a list of claim=value, or ${EVERYBODY}`)
  const oauthScopes = fields.texts('oauthScopes', LIMITS.identityClaimsMax)
  // RFC 6749, section 3.3.
  if (!oauthScopes.every((each) => /^[!#-[\]-~]+$/.test(each)))
    throw fields.refused('oauthScopes', 'has a space, a quote or a character that is not ASCII')
  const expiresDays = fields.optionalCount('expiresDays') ?? 0
  if (expiresDays < 1 || expiresDays > LIMITS.ssoExpiresDaysMax)
    throw fields.refused('expiresDays', `is ${expiresDays}, not 1 to ${LIMITS.ssoExpiresDaysMax}`)
  const groupsClaim = fields.shortText('groupsClaim', LIMITS.issuerTextLengthMax)
  return { issuer, allow, groupsClaim, oauthScopes, expiresDays, admins: fields.flag('admins') }
}

export function ssoRuleOf(settings: AccessSettings | undefined, issuer: string): SsoRule | undefined {
  return settings?.ssoRules?.find((rule) => rule.issuer === issuer)
}
