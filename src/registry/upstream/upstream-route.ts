import type { Upstream } from '../../access/upstream/upstream.js'
import { type Route, routeFor } from '../../access/upstream/upstream-names.js'
import type { UpstreamProtocol } from '../../model/upstream-package.js'
import type { StateView } from '../../state/state-view.js'
import type { StoredUpstream } from '../../state/upstream/upstream-settings.js'
import type { CachedSource } from '../../upstream/group-documents.js'

/** The upstreams of one format that are asked for a name, with their secrets. */
export type StoredRoute<Protocol extends UpstreamProtocol> = Route<StoredUpstream & Upstream<Protocol>>

interface Named<Protocol extends UpstreamProtocol> {
  readonly protocol: Protocol
  readonly name: string
}

/** Returns the upstreams that are asked for a name. @param upstreams of the same view, if the caller has read them */
export function routeIn<Protocol extends UpstreamProtocol>(
  view: StateView,
  of: Named<Protocol>,
  upstreams = view.upstreams.settings.upstreams,
): StoredRoute<Protocol> {
  return routeFor({ upstreams, groups: view.upstreams.routing.groups }, of)
}

/** Returns the upstreams that the cached files of a name came from. Only a route with a choice needs them. */
export async function sourcesIn<Protocol extends UpstreamProtocol>(
  view: StateView,
  of: Named<Protocol>,
  { upstreams }: StoredRoute<Protocol>,
): Promise<readonly CachedSource[]> {
  if (upstreams.length <= 1) return []
  const cached = await view.upstreams.versions(of)
  return cached.flatMap(({ version, source }) => (source === undefined ? [] : [{ version, source }]))
}

/** Returns the route of one cached file: only the upstream that gave it, while that is asked for the name. */
export function routeOfFile<Protocol extends UpstreamProtocol>(
  route: StoredRoute<Protocol>,
  source: string | undefined,
): StoredRoute<Protocol> {
  const upstreams = route.upstreams.filter(({ upstream }) => upstream === source)
  return upstreams.length === 0 ? route : { upstreams, isMerged: false }
}
