// What was made for a namespace before a prefix is linked, for an admin to see before extending it to that prefix.

import type { AccessChange } from '../access/access-change.js'
import { coversMadeAt, linksOf } from '../access/people/namespace-links.js'
import { scopedRolesOf } from '../access/people/token-scopes.js'
import { undefinedOn } from '../model/error.js'
import type { Namespace } from '../model/package-id.js'
import { formatNamespaceScope } from '../model/prefix-scope.js'
import type { ShownAccount, ShownIdentity } from './calls/access-answers.js'
import type { ShownAccessSettings } from './calls/people-calls.js'
import type { MarketplaceClient } from './marketplace-client.js'
import { allEntries } from './pages.js'

export interface ExtensionPlan {
  /** The plan shows all that was made up to this log index. */
  readonly untilIndex: number
  /** The prefixes that something of the namespace does not cover. */
  readonly prefixes: readonly Namespace[]
  readonly tokens: readonly EarlierToken[]
  readonly jobs: readonly ShownIdentity[]
  readonly rules: readonly EarlierRule[]
}

interface EarlierToken {
  readonly keyId: string
  readonly account: string
  readonly label: string
  readonly role: string
  readonly addedIndex: number | undefined
}

/** A retention rule, with the most that it would purge in one prefix now. */
export interface EarlierRule {
  readonly rule: string
  readonly prefix: Namespace
  /** Undefined if the prefix has too many versions to look at in time. */
  readonly versionCount: number | undefined
  readonly sizeBytes: number | undefined
}

/** @param wanted prefixes that are linked to the namespace, or will be */
export async function planExtension(
  client: MarketplaceClient,
  settings: ShownAccessSettings,
  namespace: Namespace,
  wanted: readonly Namespace[],
): Promise<ExtensionPlan> {
  const scope = formatNamespaceScope(namespace)
  const accounts = (await allEntries((page) => client.access.accounts(page))).filter(({ ended }) => !ended)
  const tokens = accounts.flatMap((account) => tokensFor(account, scope))
  const jobs = accounts.flatMap(({ identities }) =>
    identities.filter((each) => each.use === 'build' && each.scope === scope),
  )
  const links = new Map(linksOf(settings, namespace).map((link) => [link.prefix, link]))
  const uncovered = (madeIndex: number | undefined): Namespace[] =>
    wanted.filter((prefix) => {
      const link = links.get(prefix)
      return link === undefined || !coversMadeAt(link, madeIndex)
    })
  const rules = await earlierRules(client, namespace, wanted, (prefix) => links.has(prefix))
  const prefixes = new Set([
    ...tokens.flatMap(({ addedIndex }) => uncovered(addedIndex)),
    ...jobs.flatMap(({ index }) => uncovered(index)),
    ...rules.map(({ prefix }) => prefix),
  ])
  return {
    untilIndex: settings.index,
    prefixes: [...prefixes],
    tokens: tokens.filter(({ addedIndex }) => uncovered(addedIndex).length > 0),
    jobs: jobs.filter(({ index }) => uncovered(index).length > 0),
    rules,
  }
}

export function extensionChanges(
  namespace: Namespace,
  { prefixes, untilIndex }: ExtensionPlan,
): AccessChange[] {
  return prefixes.map((prefix) => ({ action: 'extendLink', scope: { namespace }, prefix, untilIndex }))
}

function tokensFor({ name, keys }: ShownAccount, scope: string): EarlierToken[] {
  return keys.flatMap(({ keyId, token, addedIndex, untilMs = 0 }) => {
    const role = scopedRolesOf(token).find((each) => each.scope === scope)?.role
    if (token === undefined || role === undefined || untilMs <= Date.now()) return []
    return { keyId, account: name, label: token.label, role, addedIndex }
  })
}

async function earlierRules(
  { policies }: MarketplaceClient,
  namespace: Namespace,
  wanted: readonly Namespace[],
  isLinked: (prefix: Namespace) => boolean,
): Promise<EarlierRule[]> {
  const policy = (await policies.list()).policies.find((each) => each.namespace === namespace)
  const found: EarlierRule[] = []
  for (const { suspended: _, ...conditions } of policy?.retentionRules ?? []) {
    const { rule } = conditions
    for (const prefix of wanted) {
      const isEarlier = policy?.laterLinks?.some(
        (each) => each.prefix === prefix && each.rules.includes(rule),
      )
      if (isLinked(prefix) && !isEarlier) continue
      const preview = await policies.preview(prefix, conditions).catch(undefinedOn('DEADLINE'))
      found.push({ rule, prefix, versionCount: preview?.versionCount, sizeBytes: preview?.sizeBytes })
    }
  }
  return found
}
