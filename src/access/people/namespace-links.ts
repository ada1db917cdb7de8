// Formats without namespaces have prefixes, such as `pypi:acme-*`. A link makes the names of one prefix part of a namespace.
// Apply uses this file, so its results and texts never change.
import { MarketplaceError } from '../../model/error.js'
import { LIMITS } from '../../model/limit.js'
import type { Namespace } from '../../model/package-id.js'
import { namespacesOf } from '../../model/prefix-scope.js'
import type { AccessScope } from '../access-scope.js'
import { tooMany } from '../change-refusal.js'

/** The first cluster version with links. */
export const LINKS_CLUSTER_VERSION = 5

export interface NamespaceLink {
  readonly prefix: Namespace
  /** Undefined if it was unlinked while a shorter prefix had a link. Its names then do not fall to that namespace. */
  readonly namespace: Namespace | undefined
  /** Log index of the signed change. */
  readonly index: number
  /** Set if an admin has extended what was made before the link, up to the log index `untilIndex`. `index` is that of the signed change. */
  readonly extension?: { readonly index: number; readonly untilIndex: number } | undefined
  /**
   * Set from cluster version 6 on: the default retention goes on in the prefix until a rule of the namespace covers it. An earlier link ended
   * the defaults there, and an upgrade must purge nothing more.
   */
  readonly keepsDefaults?: true | undefined
}

/**
 * Whether a link counts for a token, a trusted CI job or a retention rule of its namespace. Nothing from before the link gains names unless
 * an admin has confirmed that.
 * @param madeIndex log index at which it was made. The retention rule without a name has none, and covers no link
 */
export function coversMadeAt(link: NamespaceLink, madeIndex: number | undefined): boolean {
  if (madeIndex === undefined) return false
  return madeIndex > link.index || madeIndex <= (link.extension?.untilIndex ?? -1)
}

/** The part of the access settings that links are about. */
export interface LinkSettings {
  /** Sorted by prefix. */
  readonly links?: readonly NamespaceLink[] | undefined
  readonly restricted?: readonly Namespace[] | undefined
}

const byPrefix = new WeakMap<readonly NamespaceLink[], ReadonlyMap<string | undefined, NamespaceLink>>()

/** Returns the link that decides about a package or a prefix: that of the longest prefix around it. */
export function linkOf(settings: LinkSettings | undefined, scope: AccessScope): NamespaceLink | undefined {
  const links = settings?.links
  if (links === undefined) return undefined
  const known = byPrefix.get(links) ?? new Map(links.map((link) => [link.prefix, link]))
  byPrefix.set(links, known)
  return known.get(namespacesOf(scope).find((prefix) => known.has(prefix)))
}

/** Returns the link through which a namespace covers a scope; undefined if there is none. */
export function linkBetween(
  settings: LinkSettings | undefined,
  outer: AccessScope,
  inner: AccessScope,
): NamespaceLink | undefined {
  if (outer.namespace === undefined || outer.name !== undefined) return undefined
  const link = linkOf(settings, inner)
  return link?.namespace === outer.namespace ? link : undefined
}

export function linksOf(
  settings: LinkSettings | undefined,
  namespace: Namespace | undefined,
): NamespaceLink[] {
  if (namespace === undefined) return []
  return (settings?.links ?? []).filter((link) => link.namespace === namespace)
}

/** Returns the links of all prefixes around a package, the longest first. Only the first one gives it a namespace. */
export function linksAround(settings: LinkSettings | undefined, scope: AccessScope): NamespaceLink[] {
  const found: NamespaceLink[] = []
  for (let link = linkOf(settings, scope); link !== undefined; link = linkAround(settings, link.prefix))
    found.push(link)
  return found
}

/** Returns the link of the next shorter prefix. */
export function linkAround(settings: LinkSettings | undefined, prefix: Namespace): NamespaceLink | undefined {
  const [, shorter] = namespacesOf({ namespace: prefix })
  return shorter && linkOf(settings, { namespace: shorter })
}

/** Returns the link whose namespace hides a scope if it is restricted. An unlinked prefix is hidden with the linked one around it. */
export function restrictingLink(
  settings: LinkSettings | undefined,
  scope: AccessScope,
): NamespaceLink | undefined {
  let link = linkOf(settings, scope)
  while (link !== undefined && link.namespace === undefined) link = linkAround(settings, link.prefix)
  return link
}

export function hasRestrictions(settings: LinkSettings | undefined): boolean {
  return (settings?.restricted?.length ?? 0) > 0
}

const restrictedLists = new WeakMap<LinkSettings, readonly Namespace[]>()

/**
 * Returns the restricted scopes, with each linked or unlinked prefix in them. Such a prefix can have other readers than the names around it.
 * The same settings give the same list.
 */
export function allRestricted(settings: LinkSettings | undefined): readonly Namespace[] | undefined {
  if (settings?.links === undefined || settings.restricted === undefined) return settings?.restricted
  const known = restrictedLists.get(settings)
  if (known !== undefined) return known
  const restricted = new Set<Namespace | undefined>(settings.restricted)
  const isInside = (namespace: Namespace): boolean =>
    restricted.has(restrictingLink(settings, { namespace })?.namespace) ||
    namespacesOf({ namespace }).some((each) => restricted.has(each))
  const prefixes = settings.links.map(({ prefix }) => prefix).filter(isInside)
  const all = [...new Set([...settings.restricted, ...prefixes])].sort()
  restrictedLists.set(settings, all)
  return all
}

/** Returns the settings with one more link. @throws NAME_TAKEN, LIMIT_EXCEEDED */
export function withLink<Settings extends LinkSettings>(settings: Settings, link: NamespaceLink): Settings {
  const { links = [] } = settings
  const before = links.find(({ prefix }) => prefix === link.prefix)
  if (before?.namespace !== undefined) throw prefixTaken(before)
  if (links.length >= LIMITS.linkedPrefixesMax)
    throw tooMany('the registry', 'linked prefixes', LIMITS.linkedPrefixesMax)
  return replaced(settings, link.prefix, link)
}

export function prefixTaken({ prefix, namespace }: NamespaceLink): MarketplaceError {
  return new MarketplaceError({
    reason: 'NAME_TAKEN',
    field: 'arguments.prefix',
    message: `${prefix} belongs to @${namespace}`,
    help: `choose other prefixes with \`ggen-market namespace link\`, or free this one: ggen-market namespace unlink ${namespace} '${prefix}'`,
  })
}

/** Returns the settings without a link that they have. */
export function withoutLink<Settings extends LinkSettings>(
  settings: Settings,
  { prefix, index }: NamespaceLink,
): Settings {
  const isInside = linkAround(settings, prefix) !== undefined
  return replaced(settings, prefix, isInside ? { prefix, namespace: undefined, index } : undefined)
}

/** A prefix that was restricted with its namespace is restricted by itself afterwards, so no change of links opens anything. */
function replaced<Settings extends LinkSettings>(
  settings: Settings,
  prefix: Namespace,
  link: NamespaceLink | undefined,
): Settings {
  const before = restrictingLink(settings, { namespace: prefix })?.namespace
  const { restricted } = settings
  const wasRestricted =
    before !== undefined && before !== link?.namespace && restricted?.includes(before) === true
  const others = (settings.links ?? []).filter((each) => each.prefix !== prefix)
  const links =
    link === undefined ? others : [...others, link].sort((one, other) => (one.prefix < other.prefix ? -1 : 1))
  return {
    ...settings,
    links: links.length === 0 ? undefined : links,
    restricted: wasRestricted ? [...new Set([...restricted, prefix])].sort() : restricted,
  }
}
