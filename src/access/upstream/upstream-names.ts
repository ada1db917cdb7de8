import { CARGO_PREFIX, isCratePrefix } from '../../formats/cargo/model/crate-prefix.js'
import { FORMATS, type PackageManager } from '../../model/format.js'
import { OCI_PREFIX } from '../../model/image-name.js'
import { hasSlashes, prefixOf, withClosedGroup } from '../../model/name-prefix.js'
import { foldName } from '../../model/package-id.js'
import { normalPattern } from '../../model/prefix-scope.js'
import { withoutLibrary } from '../../model/upstream-image.js'
import type { UpstreamNamed as Named, UpstreamProtocol } from '../../model/upstream-package.js'
import type { NamePattern, Upstream } from './upstream.js'
import type { UpstreamGroup } from './upstream-routing.js'

/** npm allows the most. */
const NAME_LENGTH_MAX = 214

/** Whether an upstream registry can have a package of this name. */
export function isUpstreamPackageName(protocol: PackageManager, name: string): boolean {
  const { qualifiedName, namesInRequest, upstreamNames } = FORMATS[protocol]
  const qualified = qualifiedName(namesInRequest?.(name)[0] ?? name)
  // Such names become paths, so only the normal form is certain to stay below the address of the upstream.
  if (hasSlashes(qualified)) return upstreamNames.test(name) && normalPattern(qualified) === qualified
  return name.length <= NAME_LENGTH_MAX && upstreamNames.test(name)
}

/** Whether a pattern stands for a name. Names that look alike count as one, so nobody can slip in between them. */
export function fits(pattern: NamePattern, name: string): boolean {
  return matches(foldName(pattern), foldName(name))
}

/** As {@link fits}, for the package of an upstream. A pattern such as `pypi:acme-*` stands only for names of that format. */
export function covers(pattern: NamePattern, { protocol, name }: Named): boolean {
  if (pattern === '*') return true
  const isFor = (each: string) => matches(formOf(protocol, pattern), formOf(protocol, each))
  return isFor(name) || (protocol === 'oci' && isFor(withoutLibrary(name)))
}

/** As {@link covers}, for a pattern that allows something: it must not admit another package with a similar name. */
export function coversExactly(pattern: NamePattern, of: Named): boolean {
  if (of.protocol === 'oci')
    return [of.name, withoutLibrary(of.name)].some((name) => matches(bareImagePattern(pattern), name))
  return FORMATS[of.protocol].hasSimilarNames ? matches(pattern, of.name) : covers(pattern, of)
}

/** Returns the pattern for just this package: `lodash`, `pypi:requests`. */
export function patternFor({ protocol, name }: Named): string {
  return prefixFor(protocol) + name
}

function prefixFor(protocol: UpstreamProtocol): string {
  return protocol === 'oci' ? OCI_PREFIX : (prefixOf(FORMATS[protocol].qualifiedName('')) ?? '')
}

/** `oci:acme/*` and `@acme/*` both stand for the repositories `acme/*`. */
export function bareImagePattern(pattern: string): string {
  return pattern.replace(/^(oci:|@)/, '')
}

/** Returns the form in which the names and patterns of a format are compared. */
function formOf(protocol: UpstreamProtocol, text: string): string {
  if (protocol === 'oci') return foldName(bareImagePattern(text))
  const prefix = prefixFor(protocol)
  // A pattern for crates matches no name of another format, since those have no colon.
  if (prefix === '')
    return foldName(
      isCratePrefix(text) && isCratePrefix(`${protocol}:`) ? text.slice(CARGO_PREFIX.length) : text,
    )
  const name = FORMATS[protocol].canonicalName(text.startsWith(prefix) ? text.slice(prefix.length) : text)
  return withClosedGroup(prefix + name).slice(prefix.length)
}

function matches(pattern: string, name: string): boolean {
  return pattern.endsWith('*') ? name.startsWith(pattern.slice(0, -1)) : name === pattern
}

/** Whether a name is reserved for this registry, and never asked for outside. */
export function isReserved(reserved: readonly NamePattern[], of: Named): boolean {
  return reserved.some((pattern) => covers(pattern, of))
}

/** Returns the upstream whose pattern for a name is longest. In a tie, it is the first. Apply uses it, so it knows no groups. */
export function upstreamFor<T extends Upstream, Protocol extends UpstreamProtocol>(
  upstreams: readonly T[],
  protocol: Protocol,
  name: string,
): (T & Upstream<Protocol>) | undefined {
  let best: T | undefined
  let bestLength = -1
  for (const each of upstreams) {
    const length = patternLength(each, { protocol, name })
    if (length <= bestLength) continue
    best = each
    bestLength = length
  }
  return best as (T & Upstream<Protocol>) | undefined
}

/** The upstreams that are asked for a name. */
export interface Route<T> {
  /** In order. Empty if none is for the name. */
  readonly upstreams: readonly T[]
  /** Whether all of them supply versions, and not only the first that has the name. */
  readonly isMerged: boolean
  /** Set if each file comes from the first one that has it, as the tools of its format take it from their repositories. */
  readonly isByFile?: true
}

/**
 * Returns the upstream with the longest pattern, and the members after it in its group whose patterns cover the name too. Members before it
 * have shorter patterns, so they never learn of the name, unless it is merged.
 */
export function routeFor<T extends Upstream, Protocol extends UpstreamProtocol>(
  { upstreams, groups }: { readonly upstreams: readonly T[]; readonly groups: readonly UpstreamGroup[] },
  of: { readonly protocol: Protocol; readonly name: string },
): Route<T & Upstream<Protocol>> {
  const best = upstreamFor(upstreams, of.protocol, of.name)
  if (best === undefined) return { upstreams: [], isMerged: false }
  const group = groups.find(({ members }) => members.includes(best.upstream))
  if (group === undefined) return routeWithoutGroup(best, upstreams, of)
  const members = group.members
    .flatMap((member) => upstreams.find(({ upstream }) => upstream === member) ?? [])
    .filter((each): each is T & Upstream<Protocol> => patternLength(each, of) >= 0)
  // A group that merges every name only sets the order.
  if (isAskedByFile(of) && group.merged.some((pattern) => formOf(of.protocol, pattern) === '*'))
    return { upstreams: members, isMerged: true, isByFile: true }
  if (group.merged.some((pattern) => coversExactly(pattern, of)))
    return { upstreams: members, isMerged: true }
  const first = members.findIndex((each) => patternLength(each, of) === patternLength(best, of))
  return { upstreams: members.slice(first), isMerged: false }
}

/** In some formats, the upstreams whose pattern for the name is as long are asked too. */
function routeWithoutGroup<T extends Upstream>(best: T, upstreams: readonly Upstream[], of: Named): Route<T> {
  if (!isAskedByFile(of)) return { upstreams: [best], isMerged: false }
  const equals = upstreams.filter((each): each is T => patternLength(each, of) === patternLength(best, of))
  return { upstreams: equals, isMerged: true, isByFile: true }
}

/** Whether the tools of a format take each file from the first repository that has it. */
export function isAskedByFile({ protocol }: Pick<Named, 'protocol'>): boolean {
  return protocol !== 'oci' && FORMATS[protocol].files?.manifestOf !== undefined
}

/** Returns the length of an upstream's longest pattern that covers a name; -1 if none does. */
function patternLength({ protocol, packages }: Upstream, of: Named): number {
  if (protocol !== of.protocol) return -1
  const lengths = packages.filter((each) => covers(each, of)).map((each) => formOf(protocol, each).length)
  return Math.max(-1, ...lengths)
}
