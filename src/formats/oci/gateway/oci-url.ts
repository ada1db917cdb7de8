import type { Digest } from '../../../model/content-hash.js'
import { formatDigest, type RepositoryRef, repositoryName, toRepository } from '../../../model/image-name.js'

/** Only the end of a path says where the repository ends: its parts may be called `blobs` or `manifests` too. */
const IN_REPOSITORY =
  /^\/v2\/([^?]+)(\/(?:(?:manifests|blobs|referrers)\/[^/?]+|blobs\/uploads\/[^/?]*|tags\/list))(\?.*)?$/s

/** Writes an address as the routes have it: the repository is one part of the path, and `/v2` and `…/blobs/uploads` end with a slash. */
export function ociUrl(url: string): string {
  if (!url.startsWith('/v2')) return url
  const [, name, route, query = ''] = IN_REPOSITORY.exec(url) ?? []
  if (name === undefined) return url.replace(/^\/v2(?=$|\?)/, '/v2/')
  return `/v2/${name.replaceAll('/', '%2F')}${route}${route === '/blobs/uploads' ? '/' : ''}${query}`
}

export function isOciUrl(url: string): boolean {
  return url.startsWith('/v2/')
}

/** Returns the repository that the path of a request names. @throws INVALID_NAME */
export function repositoryIn({ params }: { readonly params: unknown }): RepositoryRef {
  return toRepository((params as { readonly name: string }).name)
}

/** Returns a path for `Location` or `Link`. It has no host, because containerd drops its credentials if that differs. */
export function pathIn(ref: RepositoryRef, rest: string): string {
  return `/v2/${repositoryName(ref)}/${rest}`
}

/** Returns the headers of the answer 201 to a push. */
export function createdHeaders(
  ref: RepositoryRef,
  kind: 'blobs' | 'manifests',
  digest: Digest,
): Record<string, string> {
  const text = formatDigest(digest)
  return { location: pathIn(ref, `${kind}/${text}`), 'docker-content-digest': text }
}
