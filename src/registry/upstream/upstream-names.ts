import { isReserved, upstreamFor } from '../../access/upstream/upstream-names.js'
import { MarketplaceError, unlessRefused } from '../../model/error.js'
import { FORMATS, upstreamNameOf } from '../../model/format.js'
import { toRepository } from '../../model/image-name.js'
import { LIMITS } from '../../model/limit.js'
import type { PackageRef } from '../../model/package-id.js'
import { parsePackageRef } from '../../model/package-id.js'
import { withoutLibrary } from '../../model/upstream-image.js'
import {
  isOfPackage,
  type SharedName,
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
  const { images } = view.unfiltered
  return [of.name, withoutLibrary(of.name)].some(
    (name) => images.in(toRepository(name)).repository() !== undefined,
  )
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
    const of = upstreamNameOf(parsePackageRef(text, 'packages'))
    const { protocol, name } = of
    const upstream = upstreamFor(upstreams, protocol, name)?.upstream
    if (upstream === undefined || view.upstreams.isRestricted(of)) continue
    const cached = await view.upstreams.versions({ protocol, name: FORMATS[protocol].canonicalName(name) }, 1)
    const unhiding = unhidingFor(view, of)
    found.push({
      package: text,
      name,
      upstream,
      isOwn: ownPackageNamed(view, of) !== undefined,
      isReserved: unhiding === undefined && isReserved(reserved, of),
      isMerged: unhiding === 'merged',
      isCached: cached.length > 0,
    })
  }
  return found
}
