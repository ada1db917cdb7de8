import { LIMITS } from '../model/limit.js'
import {
  type AccessScope,
  formatAccessScope,
  isWholeRegistry,
  parseAccessScope,
  sameScope,
  WHOLE_REGISTRY,
} from './access-scope.js'
import { readIssuerAddress } from './issuer.js'
import type { JsonFields } from './json-fields.js'

// The errors of this file are stored with their requests and hashed, so released texts never change.

/**
 * What an identity is for.
 * - `build`: a program publishes with a key that ends after minutes.
 * - `person`: somebody uses the account with a key that ends after hours.
 */
export const IDENTITY_USES = ['build', 'person'] as const
export type IdentityUse = (typeof IDENTITY_USES)[number]

/** Facts in the token of an issuer, such as `repository_id`. */
export type Claims = Readonly<Record<string, string>>

/** An identity at an issuer that an account also acts through. */
export interface TrustedIdentity {
  readonly use: IdentityUse
  /** Address of the issuer. */
  readonly issuer: string
  /** The token must have all of these, with exactly these values. Sorted by name. */
  readonly claims: Claims
  /** Where a build may publish, if its account may. For a person always the whole registry. */
  readonly scope: AccessScope
}

/**
 * The claims of GitHub and GitLab that name a repository or its owner by a number. Somebody else can get the name after it was deleted, but
 * never the number.
 */
const FORGE_IDS = ['repository_id', 'repository_owner_id', 'project_id', 'namespace_id'] as const

/** Issuers whose tokens have such numbers. */
const FORGES: ReadonlySet<string> = new Set([
  'https://token.actions.githubusercontent.com',
  'https://gitlab.com',
])
/** Claims that only the tokens of GitHub and GitLab have, also on servers of one's own. */
const FORGE_NAMES = [
  'repository',
  'repository_owner',
  'workflow_ref',
  'job_workflow_ref',
  'project_path',
  'namespace_path',
  'ci_config_ref_uri',
]
const FORGE_SUBJECT = /^(repo|project_path):/

/** @throws INVALID_ARGUMENT, INVALID_NAME */
export function readIdentity(fields: JsonFields): TrustedIdentity {
  const use = fields.oneOf('use', IDENTITY_USES)
  const issuer = readIssuerAddress(fields)
  const scopeText = fields.optionalText('scope')
  const scope =
    scopeText === undefined
      ? WHOLE_REGISTRY
      : parseAccessScope(scopeText, 'arguments.scope', fields.namespaceRule)
  if (use === 'person' && !isWholeRegistry(scope)) throw fields.refused('scope', 'is for builds only')
  const claims = readClaims(fields)
  if (use === 'person' && claims.sub === undefined)
    throw fields.refused('claims', 'have no sub, and other names can get another owner')
  if (use === 'build' && lacksId(issuer, claims))
    throw fields.refused('claims', `have none of ${FORGE_IDS.join(', ')}, and a name can get another owner`)
  return { use, issuer, claims, scope }
}

/** Whether claims of GitHub or GitLab have only names, which somebody else can get. */
export function lacksId(issuer: string, claims: Claims): boolean {
  const isForge = FORGES.has(issuer) || FORGE_NAMES.some((name) => claims[name] !== undefined)
  const needsId = isForge || FORGE_SUBJECT.test(claims.sub ?? '')
  return needsId && FORGE_IDS.every((name) => claims[name] === undefined)
}

function readClaims(fields: JsonFields): Claims {
  const given = fields.object('claims')
  if (typeof given !== 'object' || given === null || Array.isArray(given))
    throw fields.refused('claims', 'is not a JSON object')
  const entries = Object.entries(given).sort(([one], [other]) => (one < other ? -1 : 1))
  if (entries.length === 0 || entries.length > LIMITS.identityClaimsMax)
    throw fields.refused('claims', `has ${entries.length} claims, not 1 to ${LIMITS.identityClaimsMax}`)
  const isText = (text: unknown) =>
    typeof text === 'string' &&
    text !== '' &&
    text.length <= LIMITS.issuerTextLengthMax &&
    !text.includes('\0')
  if (!entries.flat().every(isText))
    throw fields.refused('claims', `has a claim without 1 to ${LIMITS.issuerTextLengthMax} characters`)
  return Object.fromEntries(entries)
}

export function identityArguments({ use, issuer, claims, scope }: TrustedIdentity) {
  return { use, issuer, claims, scope: isWholeRegistry(scope) ? undefined : formatAccessScope(scope) }
}

export function sameIdentity(one: TrustedIdentity, other: TrustedIdentity): boolean {
  const claims = (identity: TrustedIdentity) => JSON.stringify(Object.entries(identity.claims))
  return (
    one.use === other.use &&
    one.issuer === other.issuer &&
    sameScope(one.scope, other.scope) &&
    claims(one) === claims(other)
  )
}

/** Such as `builds with repository_id=74 from https://gitlab.com`. Stored refusals contain it. */
export function identityText({ use, issuer, claims }: TrustedIdentity): string {
  const context = Object.entries(claims).map(([name, value]) => `${name}=${value}`)
  return `${use === 'build' ? 'builds' : 'a person'} with ${context.join(', ')} from ${issuer}`
}

/** Whether a token with these claims proves an identity. */
export function hasClaims(identity: TrustedIdentity, found: ReadonlyMap<string, string>): boolean {
  return Object.entries(identity.claims).every(([name, value]) => found.get(name) === value)
}

/**
 * Events of GitHub Actions that the author of any pull request can cause, and whose jobs still have the default branch as `ref`.
 * Nodes check this before they propose a sign-in. Apply never sees a token, so it does not depend on this list.
 */
const UNTRUSTED_EVENTS: ReadonlySet<string> = new Set(['pull_request_target', 'workflow_run'])

/** Returns the event of a token if outsiders can cause it, unless the identity names its event. */
export function untrustedEvent(
  identity: TrustedIdentity,
  found: ReadonlyMap<string, string>,
): string | undefined {
  const event = found.get('event_name')
  return event !== undefined && UNTRUSTED_EVENTS.has(event) && identity.claims.event_name !== event
    ? event
    : undefined
}

/**
 * The claim by which an identity is found. Few identities share it, while many may have the same branch.
 */
export function leadingClaim({
  claims,
}: Pick<TrustedIdentity, 'claims'>): readonly [name: string, value: string] {
  const entries = Object.entries(claims)
  const leading = ['repository_id', 'project_id', 'sub', 'repository_owner_id', 'namespace_id']
  const name = leading.find((each) => claims[each] !== undefined)
  return entries.find(([each]) => each === name) ?? (entries[0] as [string, string])
}
