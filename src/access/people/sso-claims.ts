import { MarketplaceError } from '../../model/error.js'
import { LIMITS } from '../../model/limit.js'
import { isTable } from '../../model/table.js'
import { type AccountName, toAccountName } from '../account-name.js'
import { EVERYBODY, type SsoRule } from './sso-rule.js'

/** The claims of a verified ID token. */
export type IdToken = Readonly<Record<string, unknown>>

/** Leaves room for a number after the name. */
const NAME_LENGTH_MAX = 56
/** Of each claim that a refusal shows, and of all together. */
const SHOWN = { valueLengthMax: 300, lengthMax: 1_500 } as const
/** Claims of the protocol, which say nothing about the person. */
const TECHNICAL =
  /^(iss|aud|exp|iat|nbf|jti|azp|nonce|sid|typ|acr|auth_time|session_state|\w+_hash|_claim_sources)$/

const NAME_CLAIMS = ['preferred_username', 'email', 'name', 'username', 'cognito:username']

/** Dots lead into nested claims, as in `realm_access.roles`, unless a claim has that whole name. */
function claimOf(token: IdToken, claim: string): unknown {
  if (Object.hasOwn(token, claim)) return token[claim]
  const inside = (outer: unknown, key: string) =>
    isTable(outer) && Object.hasOwn(outer, key) ? outer[key] : undefined
  return claim.split('.').reduce(inside, token)
}

/** Whether further claims could let a person in, or give them teams. */
export function lacksClaims(rule: SsoRule, token: IdToken): boolean {
  const isAbsent = (claim: string) => claimOf(token, claim) === undefined
  if (rule.teams.length > 0 && isAbsent(rule.groupsClaim)) return true
  const isRefused = admittedGroups(rule, token) instanceof MarketplaceError
  return isRefused && rule.allow.some((each) => each !== EVERYBODY && isAbsent(each.split('=', 1)[0] ?? ''))
}

export function hasName(token: IdToken): boolean {
  return NAME_CLAIMS.some((claim) => valuesOf(token, claim).length > 0)
}

export function valuesOf(token: IdToken, claim: string): string[] {
  const values = [claimOf(token, claim)].flat()
  return values.filter((each) => ['string', 'number', 'boolean'].includes(typeof each)).map(String)
}

/** Returns the groups of a person that give a team, sorted, or why the rule does not let them in. */
export function admittedGroups(rule: SsoRule, token: IdToken): string[] | MarketplaceError {
  const { groupsClaim, allow, teams } = rule
  const conditions = allow.map(
    (each) => [each.split('=', 1)[0] ?? '', each.slice(each.indexOf('=') + 1)] as const,
  )
  const met = conditions.filter(([claim, value]) => valuesOf(token, claim).includes(value))
  // Some issuers let people type any address. Entra never says whether it has verified one.
  const isUnverified = valuesOf(token, 'email_verified').includes('false')
  const isAllowed = allow.includes(EVERYBODY) || met.some(([claim]) => claim !== 'email' || !isUnverified)
  if (!isAllowed && met.length > 0)
    return refused('it needs a verified email', token, 'verify your address at the issuer')
  const needsGroups = teams.length > 0 || (!isAllowed && conditions.some(([claim]) => claim === groupsClaim))
  if (needsGroups && claimOf(token, groupsClaim) === undefined) return withoutGroups(groupsClaim, token)
  if (!isAllowed)
    return refused(`it needs ${allow.join(' or ')}`, token, 'ask whoever runs the issuer to add you there')
  const mapped = new Set(teams.map(({ group }) => group))
  const groups = [...new Set(valuesOf(token, groupsClaim))].filter((group) => mapped.has(group)).sort()
  if (groups.length <= LIMITS.accountTeamsMax) return groups
  const why = `${groups.length} of your groups give a team, and the limit is ${LIMITS.accountTeamsMax}`
  return refused(why, token, 'ask an admin to map fewer groups')
}

function withoutGroups(claim: string, token: IdToken): MarketplaceError {
  // Entra puts a link in place of more than 200 groups.
  const help = Object.hasOwn(Object(token._claim_names), claim)
    ? 'you have too many groups for a token. Let the issuer send only those that are assigned to this application'
    : 'you may be in no group. If you are, an admin lets the issuer send this claim in ID tokens or at UserInfo'
  return refused(`the token has no claim ${claim}`, token, help)
}

/** Leaves out the claims of the protocol. */
export function personalClaims(token: IdToken): IdToken {
  return Object.fromEntries(Object.entries(token).filter(([name]) => !TECHNICAL.test(name)))
}

function refused(why: string, token: IdToken, help: string): MarketplaceError {
  const shown = Object.entries(personalClaims(token)).map(
    ([name, value]) => `${name}=${JSON.stringify(value).slice(0, SHOWN.valueLengthMax)}`,
  )
  return new MarketplaceError({
    reason: 'NOT_ALLOWED',
    field: 'identity_token',
    message: `the SSO rule does not let you in: ${why}. These claims arrived: ${shown.join(', ').slice(0, SHOWN.lengthMax)}`,
    help,
    details: { why },
  })
}

/** The name of a new account: `Ada.Byron@example.org` gives `ada-byron`. It is a label, and never finds an account. */
export function accountNameOf(token: IdToken): AccountName {
  const names = NAME_CLAIMS.flatMap((claim) => valuesOf(token, claim)).map((text) =>
    (text.split('@', 1)[0] ?? '')
      .normalize('NFKD')
      .replace(/\p{M}/gu, '')
      .toLowerCase()
      .replace(/[^a-z0-9]+/g, '-')
      .slice(0, NAME_LENGTH_MAX)
      .replace(/^-|-$/g, ''),
  )
  return toAccountName(names.find((name) => name !== '') ?? 'user')
}

/** Whether a person may take a name: their own, perhaps with a number. Otherwise anybody could pass for anybody. */
export function isNameOf(token: IdToken, name: string): boolean {
  const own = accountNameOf(token)
  return name === own || (name.startsWith(`${own}-`) && /^\d{1,6}$/.test(name.slice(own.length + 1)))
}
