import type { Upstream } from './upstream.js'
import { bareImagePattern, routeFor, upstreamFor } from './upstream-names.js'
import type { UpstreamGroup } from './upstream-routing.js'

export const DOCKER_HUB_URL = 'https://registry-1.docker.io'

const DOCKER_HUB_HOST = /^((index|registry-1)\.)?docker\.io$|^(registry\.)?hub\.docker\.com$/

/** Returns the host of a registry as clients write it in the name of an image. */
export function hostOf(address: string): string {
  const host = address
    .replace(/^https?:\/\/|\/.*/g, '')
    .replace(/:443$/, '')
    .toLowerCase()
  return DOCKER_HUB_HOST.test(host) ? 'docker.io' : host
}

export function isDockerHub(address: string): boolean {
  return hostOf(address) === 'docker.io'
}

/** An upstream whose patterns all begin with its own name has that as a prefix: `ghcr/acme/web` is its `acme/web`. */
export function imagePrefixOf({ upstream, packages }: Pick<Upstream, 'upstream' | 'packages'>): string {
  const prefix = `${upstream}/`
  return packages.every((each) => bareImagePattern(each).startsWith(prefix)) ? prefix : ''
}

/** Returns the name by which an upstream knows a repository that it is asked for. */
export function remoteName(upstream: Upstream, name: string): string {
  const remote = name.slice(imagePrefixOf(upstream).length)
  return isDockerHub(upstream.url) && !remote.includes('/') ? `library/${remote}` : remote
}

/** Whether a name begins with the prefix of the upstream that stands for a host. */
export function isNamedWithPrefix(upstreams: readonly Upstream[], asked: string, host: string): boolean {
  const upstream = upstreamFor(upstreams, 'oci', asked)
  return upstream !== undefined && imagePrefixOf(upstream) !== '' && hostOf(upstream.url) === hostOf(host)
}

/**
 * Returns the name under which a repository is cached. Rules and pins see this one.
 * @param host the registry that the client means, if it uses this one as a mirror
 * @returns undefined if no upstream stands for that host: another one would give another image
 */
export function cachedImageName(
  upstreams: readonly Upstream[],
  asked: string,
  host?: string,
  groups: readonly UpstreamGroup[] = [],
): string | undefined {
  const meant = upstreams.filter(
    ({ protocol, url }) => protocol === 'oci' && host !== undefined && hostOf(url) === hostOf(host),
  )
  const isRoutedTo = (each: Upstream) =>
    routeFor({ upstreams, groups }, { protocol: 'oci', name: imagePrefixOf(each) + asked }).upstreams.some(
      (member) => member === each,
    )
  const chosen = meant.find(isRoutedTo)
  const name = chosen === undefined ? asked : imagePrefixOf(chosen) + asked
  const upstream = upstreamFor(upstreams, 'oci', name)
  // Names without a prefix are those of Docker Hub, also if they come through another proxy.
  const isBehindProxy = host !== undefined && isDockerHub(host) && !(upstream && imagePrefixOf(upstream))
  if (host !== undefined && chosen === undefined && !isBehindProxy) return undefined
  return upstream === undefined ? name : imagePrefixOf(upstream) + remoteName(upstream, name)
}

/** Returns the names at upstreams that a repository of this registry stands for. `nginx` is also `library/nginx`. Apply uses it. */
export function imageSpellings(upstreams: readonly Upstream[], name: string): string[] {
  const long = name.includes('/') ? cachedImageName(upstreams, name) : `library/${name}`
  return [name, long ?? name]
}
