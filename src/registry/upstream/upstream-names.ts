import type { Upstream } from '../../access/upstream/upstream.js'
import { cachedImageName, imageSpellings } from '../../access/upstream/upstream-image-names.js'
import { isReserved, upstreamFor } from '../../access/upstream/upstream-names.js'
import { MarketplaceError, unlessRefused } from '../../model/error.js'
import { FORMATS, upstreamNameOf } from '../../model/format.js'
import { isRepository, type RepositoryRef, repositoryName, toRepository } from '../../model/image-name.js'
import { LIMITS } from '../../model/limit.js'
import type { PackageRef } from '../../model/package-id.js'
import { parsePackageRef } from '../../model/package-id.js'
import { qualifiedNameOf } from '../../model/typed-namespace.js'
import { withoutLibrary } from '../../model/upstream-image.js'
import {
  isOfPackage,
  type SharedName,
  type ShownUnhiddenName,
  type UpstreamNamed,
  type UpstreamVersionId,
} from '../../model/upstream-package.js'
import type { PackageRecord } from '../../state/package/packages.js'
import type { StateView } from '../../state/state-view.js'
import type { Unhiding } from '../../state/upstream/unhidden-names.js'

type Named = Omit<UpstreamVersionId, 'version'>

/** Finds the package of this registry that the tools know by the same name as one of an upstream. */
export function ownPackageNamed(view: StateView, of: Named): PackageRecord | undefined {
  const ref = ownRefFor(of)
  const own = ref && view.package(ref)
  return own === undefined || unhidingFor(view, of) === 'upstream' ? undefined : own
}

/** Says what installers get under a name that an admin has given back to its upstream. */
export function unhidingFor(view: StateView, of: Named): Unhiding | undefined {
  const ref = ownRefFor(of)
  return ref && view.upstreams.unhiding(ref)
}

/** Returns undefined if no package of this registry can have the name. */
function ownRefFor({ protocol, name }: Named): PackageRef | undefined {
  // A scope with capitals must not take the name of an own package to an upstream.
  const spelled = name.replace(/^@[^/]*/, (scope) => scope.toLowerCase())
  return unlessRefused(() => parsePackageRef(FORMATS[protocol].qualifiedName(spelled)))
}

/** Whether a package or a repository of this registry has the name, even a hidden one. */
export function isOwnName(view: StateView, of: UpstreamNamed): boolean {
  if (isOfPackage(of)) return ownPackageNamed(view, of) !== undefined
  return repositoriesNamed(view, of.name).some(({ exists, unhiding }) => exists && unhiding !== 'upstream')
}

/** A repository that an admin has given back to its upstream. It need not exist. */
export interface UnhiddenRepository {
  readonly ref: RepositoryRef
  readonly unhiding: Unhiding
}

/** Returns undefined also if a repository with another spelling still hides the name. @param name in the cache */
export function unhiddenRepository(view: StateView, name: string): UnhiddenRepository | undefined {
  const all = repositoriesNamed(view, name)
  if (all.some(({ exists, unhiding }) => exists && unhiding === undefined)) return undefined
  const unhidden = all.flatMap(({ ref, unhiding }) => (unhiding === undefined ? [] : [{ ref, unhiding }]))
  return unhidden.find(({ unhiding }) => unhiding === 'merged') ?? unhidden[0]
}

function repositoriesNamed({ unfiltered: { images, upstreams } }: StateView, name: string) {
  return [...new Set([name, withoutLibrary(name)])].map((spelling) => {
    const ref = toRepository(spelling)
    const unhiding = upstreams.unhiding(ref)
    // Only at Docker Hub is `acme/library/web` the same as `acme/web`.
    const isMeant =
      unhiding !== undefined && imageSpellings(upstreams.settings.upstreams, spelling).includes(name)
    return {
      ref,
      exists: images.in(ref).repository() !== undefined,
      unhiding: isMeant ? unhiding : undefined,
    }
  })
}

/** Returns the name under which the cache has what a package or a repository would hide. */
function cachedNameOf(upstreams: readonly Upstream[], ref: PackageRef): UpstreamNamed {
  if (isRepository(ref)) {
    const name = repositoryName(ref)
    return { protocol: 'oci', name: cachedImageName(upstreams, name) ?? name }
  }
  const { protocol, name } = upstreamNameOf(ref)
  return { protocol, name: FORMATS[protocol].canonicalName(name) }
}

/** Lists the unhidden names that the caller may see. */
export async function unhiddenNames(view: StateView): Promise<ShownUnhiddenName[]> {
  const refs = await view.upstreams.unhiddenRefs()
  return refs.flatMap((ref) => {
    const unhiding = view.upstreams.unhiding(ref)
    if (unhiding === undefined || !view.visibility.sees(ref)) return []
    return [{ name: qualifiedNameOf(ref), isMerged: unhiding === 'merged' }]
  })
}

/**
 * Returns those of some packages whose names an upstream is for. It asks no upstream: the names may be secret.
 * @param packages such as `acme/web`
 * @throws INVALID_NAME, LIMIT_EXCEEDED
 */
export async function sharedNames(view: StateView, packages: readonly string[]): Promise<SharedName[]> {
  if (packages.length > LIMITS.pageEntriesMax)
    throw new MarketplaceError({
      reason: 'LIMIT_EXCEEDED',
      field: 'packages',
      message: `there are ${packages.length} packages, the limit is ${LIMITS.pageEntriesMax}`,
      help: 'ask in several calls',
    })
  const { upstreams, reserved } = view.upstreams.settings
  const found: SharedName[] = []
  for (const text of packages) {
    const ref = parsePackageRef(text, 'packages')
    const inCache = cachedNameOf(upstreams, ref)
    const of = isRepository(ref) ? inCache : upstreamNameOf(ref)
    const { protocol, name } = of
    const upstream = upstreamFor(upstreams, protocol, name)?.upstream
    if (upstream === undefined || view.upstreams.isRestricted(of)) continue
    const cached = await view.upstreams.versions(inCache, 1)
    const unhiding = isOfPackage(of) ? unhidingFor(view, of) : unhiddenRepository(view, name)?.unhiding
    found.push({
      package: text,
      name,
      upstream,
      isOwn: isOwnName(view, of),
      isReserved: unhiding === undefined && isReserved(reserved, of),
      isMerged: unhiding === 'merged',
      isCached: cached.length > 0,
    })
  }
  return found
}
