import { type IdToken, valuesOf } from './sso-claims.js'
import type { SsoRule } from './sso-rule.js'

/** The nonce of a real sign-in is the hash of a key, and has 43 characters. So the token of a test signs nobody in. */
const TEST_NONCE = /^test-[0-9a-f]{32}$/

export function isTestNonce(nonce: unknown): nonce is string {
  return typeof nonce === 'string' && TEST_NONCE.test(nonce)
}

/** How the groups of a person meet those that a rule maps. */
export interface GroupMatches {
  readonly teams: readonly { readonly group: string; readonly team: string }[]
  /** The person's groups that give no team. */
  readonly unmappedGroups: readonly string[]
  /** Mapped groups that did not arrive. */
  readonly absentGroups: readonly string[]
}

export function matchGroups(rule: SsoRule, claims: IdToken): GroupMatches {
  const arrived = new Set(valuesOf(claims, rule.groupsClaim))
  const mapped = new Set(rule.teams.map(({ group }) => group))
  return {
    teams: rule.teams.filter(({ group }) => arrived.has(group)).map(({ group, team }) => ({ group, team })),
    unmappedGroups: [...arrived].filter((group) => !mapped.has(group)),
    absentGroups: [...mapped].filter((group) => !arrived.has(group)),
  }
}

/** Returns the group that a mapping probably means: the same but for case, or a path before it. */
export function similarGroup(mapped: string, groups: readonly string[]): string | undefined {
  const lastPart = (group: string) => group.toLowerCase().split('/').at(-1)
  return groups.find((group) => lastPart(group) === lastPart(mapped))
}
