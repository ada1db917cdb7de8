// What linking prefixes to a namespace would do, for an admin to see before signing it.

import type { AccessChange } from '../access/access-change.js'
import { linkOf, linksOf, restrictingLink } from '../access/people/namespace-links.js'
import { toUpstreamPattern } from '../access/upstream/upstream.js'
import { covers, patternFor } from '../access/upstream/upstream-names.js'
import { CARGO_PREFIX } from '../formats/cargo/model/crate-prefix.js'
import { FILE_FORMATS } from '../model/file-formats.js'
import { LIMITS } from '../model/limit.js'
import type { Namespace } from '../model/package-id.js'
import { formatNamespaceScope, namespacesOf, toNamespaceOrPrefix } from '../model/prefix-scope.js'
import { quietly } from '../model/quietly.js'
import { qualifiedNameOf } from '../model/typed-namespace.js'
import { type ExtensionPlan, planExtension } from './link-extension.js'
import type { MarketplaceClient } from './marketplace-client.js'
import { allEntries } from './pages.js'

/** Packages that a plan names for each prefix. */
const PACKAGES_SHOWN_MAX = 20

export interface LinkPlan {
  readonly namespace: Namespace
  /** Those that are not linked to it yet. */
  readonly prefixes: readonly PlannedPrefix[]
  /** Patterns that no upstream is asked for afterwards. */
  readonly reserves: readonly string[]
  /** Accounts and teams with a role in the namespace, which then holds in the prefixes too. */
  readonly gains: readonly { readonly name: string; readonly role: string }[]
  /** Cached packages of upstreams that the reservations hide. */
  readonly hides: readonly string[]
  /** Whether the namespace is restricted, and so the prefixes will be. */
  readonly isRestricted: boolean
  /** The retention rules of the namespace that purge nothing in the prefixes, unless they are extended. */
  readonly retentionRules: readonly string[]
  /** What is from before the links, and covers them only if the admin confirms that. */
  readonly earlier: ExtensionPlan
}

export interface PlannedPrefix {
  readonly prefix: Namespace
  /** The first packages that it has already. Their owners and roles stay. */
  readonly packages: readonly string[]
  readonly hasMorePackages: boolean
  /** The namespace that has these names now. */
  readonly takenFrom: string | undefined
  /** Whether it is restricted by itself. Roles in the namespace then give nothing in it. */
  readonly staysRestricted: boolean
}

/** Returns the prefix with the name of a namespace in each format that has prefixes. A format in which that is no prefix is left out. */
export function usualPrefixes(namespace: Namespace): Namespace[] {
  const ofFiles = Object.values(FILE_FORMATS)
    // A namespace `com` must not get all domains that end so.
    .filter(({ beginsWithDomain }) => !beginsWithDomain)
    .map(({ prefix, scopeSeparator }) => `${prefix}${namespace}${scopeSeparator}*`)
  return [`${CARGO_PREFIX}${namespace.replaceAll('.', '-')}-*`, ...ofFiles].flatMap(
    (text) => quietly(() => toNamespaceOrPrefix(text)) ?? [],
  )
}

export async function planLinks(
  client: MarketplaceClient,
  namespace: Namespace,
  wanted: readonly Namespace[],
): Promise<LinkPlan> {
  const [settings, { reserved }] = await Promise.all([client.people.settings(), client.upstreams.list()])
  const isRestricted = (scope: Namespace | undefined) =>
    scope !== undefined && settings.restrictedScopes.includes(formatNamespaceScope(scope))
  const linked = linksOf(settings, namespace).map(({ prefix }) => prefix)

  const prefixes: PlannedPrefix[] = []
  for (const prefix of wanted.filter((each) => !linked.includes(each))) {
    const { entries, nextPageToken } = await client.registry.listPackages(prefix, {
      pageSize: PACKAGES_SHOWN_MAX,
    })
    const before = linkOf(settings, { namespace: prefix })?.namespace
    const around = restrictingLink(settings, { namespace: prefix })?.namespace
    prefixes.push({
      prefix,
      packages: entries.map(({ id }) => qualifiedNameOf(id)),
      hasMorePackages: nextPageToken !== undefined,
      takenFrom: before === namespace ? undefined : before,
      staysRestricted: [
        ...namespacesOf({ namespace: prefix }),
        around === namespace ? undefined : around,
      ].some(isRestricted),
    })
  }
  // The first pattern is for npm and for images.
  const reserves = [`@${namespace}/*`, ...wanted].filter((pattern) => !reserved.includes(pattern))
  const earlier = await planExtension(client, settings, namespace, wanted)
  return {
    namespace,
    prefixes,
    reserves,
    gains: prefixes.length === 0 ? [] : await rolesIn(client, namespace),
    hides: await cachedPackagesIn(client, reserves),
    isRestricted: isRestricted(namespace),
    retentionRules: [...new Set(earlier.rules.map(({ rule }) => rule))],
    earlier,
  }
}

/** Whether a plan touches anything that exists. */
export function affectsOthers({ prefixes, gains, hides }: LinkPlan): boolean {
  const isInUse = ({ packages, takenFrom }: PlannedPrefix) => packages.length > 0 || takenFrom !== undefined
  return gains.length > 0 || hides.length > 0 || prefixes.some(isInUse)
}

/** Names are reserved first: a link alone would let an upstream answer for them. */
export function changesOf({ namespace, prefixes, reserves }: LinkPlan): AccessChange[] {
  return [
    ...reserves.map(
      (pattern): AccessChange => ({ action: 'reserveNames', packages: toUpstreamPattern(pattern, 'PREFIX') }),
    ),
    ...prefixes.map(({ prefix }): AccessChange => ({ action: 'linkPrefix', scope: { namespace }, prefix })),
  ]
}

async function rolesIn(client: MarketplaceClient, namespace: Namespace): Promise<LinkPlan['gains']> {
  const scope = formatNamespaceScope(namespace)
  const accounts = await allEntries((page) => client.access.accounts({ ...page, scope }))
  return accounts.flatMap(({ name, roles }) =>
    roles.filter((each) => each.scope === scope).map(({ role }) => ({ name, role })),
  )
}

async function cachedPackagesIn(client: MarketplaceClient, reserves: readonly string[]): Promise<string[]> {
  if (reserves.length === 0) return []
  const patterns = reserves.map((pattern) => toUpstreamPattern(pattern, 'PREFIX'))
  const found: string[] = []
  let pageToken: string | undefined
  do {
    const page = await client.upstreams.packagesAndImages({ pageToken, pageSize: LIMITS.pageEntriesMax })
    found.push(
      ...page.packages.filter((each) => patterns.some((pattern) => covers(pattern, each))).map(patternFor),
    )
    pageToken = page.nextPageToken
  } while (pageToken !== undefined)
  return found
}
