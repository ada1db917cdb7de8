// Some tools find the package that has a path by asking for each beginning of that path. Those probes must reveal no private name, and an
// outage must not make them fail.
import { allRestricted } from '../../access/people/namespace-links.js'
import { FORMATS } from '../../model/format.js'
import { withClosedGroup } from '../../model/name-prefix.js'
import { packageKey } from '../../model/package-id.js'
import type { UpstreamVersionId } from '../../model/upstream-package.js'
import type { StateView } from '../../state/state-view.js'

type Named = Omit<UpstreamVersionId, 'version'>

export function isProbe(of: Named | UpstreamVersionId): boolean {
  return FORMATS[of.protocol].nesting?.isProbe('version' in of ? of.version : undefined) === true
}

export function parentsOf({ protocol, name }: Named): Named[] {
  return (FORMATS[protocol].nesting?.parentsOf(name) ?? []).map((parent) => ({ protocol, name: parent }))
}

/** Whether a reserved name, a restricted prefix or a package of this registry lies below a name. */
export async function hasPrivateNamesBelow(view: StateView, { protocol, name }: Named): Promise<boolean> {
  const { qualifiedName, canonicalName } = FORMATS[protocol]
  const qualified = qualifiedName(canonicalName(name))
  const start = withClosedGroup(qualified)
  const { settings } = view.accessFacts().book
  const restricted = allRestricted(settings) ?? []
  const patterns = [...view.upstreams.settings.reserved, ...restricted]
  if (patterns.some((each) => each.startsWith(start))) return true
  const packages = await view.unfiltered.listPackages({ namespace: `${start}*`, limit: 2 })
  return packages.some(({ ref }) => packageKey(ref) !== qualified)
}

/** Whether a file of a name was ever cached, which shows that it is a package. */
export async function wasCached(view: StateView, { protocol, name }: Named): Promise<boolean> {
  const files = await view.upstreams.versions({ protocol, name: FORMATS[protocol].canonicalName(name) }, 1)
  return files.length > 0
}

/** Returns the cached package that a name most likely is a folder of. */
export async function cachedParentOf(view: StateView, of: Named): Promise<Named | undefined> {
  if (await wasCached(view, of)) return undefined
  for (const parent of parentsOf(of)) if (await wasCached(view, parent)) return parent
  return undefined
}
