import type { FastifyRequest } from 'fastify'
import type { UpstreamImageCalls, UpstreamRepository } from '../../client/calls/upstream-image-calls.js'
import type { Digest } from '../../model/content-hash.js'
import { hasReason, MarketplaceError } from '../../model/error.js'
import { type RepositoryRef, repositoryName } from '../../model/image-name.js'
import { quoted } from '../../model/quoted.js'
import type { GatewayParts } from '../gateway.js'
import type { Archive } from '../package-file.js'

type Parts = Pick<GatewayParts, 'callerOf' | 'changes' | 'url'>

/** The two places where an image can be. */
interface Sides<T> {
  readonly own: () => Promise<T>
  readonly upstream: (images: UpstreamImageCalls, of: UpstreamRepository) => Promise<T>
  /** Whether an answer of this registry says that it has nothing. */
  readonly isEmpty?: (found: T) => boolean
}

/** Finds a part of an image here or at an upstream. Nodes never ask outside for a name that belongs here. */
export async function ownOrUpstream<T>(
  parts: Parts,
  request: FastifyRequest,
  ref: RepositoryRef,
  { own, upstream, isEmpty }: Sides<T>,
): Promise<T> {
  const host = mirroredHost(parts, request)
  const upstreamOr = (otherwise: () => Promise<T>) =>
    upstream(parts.callerOf(request).client.upstreamImages, { ...parts.changes.demand, ref, host }).catch(
      (error: unknown) =>
        // Nodes of earlier releases lack the methods.
        hasReason(error, 'PACKAGE_NOT_FOUND', 'UNSUPPORTED') ? otherwise() : Promise.reject(error),
    )
  // Whoever pushes `acme/web` here must not replace `ghcr.io/acme/web`.
  if (host !== undefined) return upstreamOr(() => Promise.reject(notMirrored(host, ref)))
  return own().then(
    (found) => (isEmpty?.(found) ? upstreamOr(async () => found) : found),
    (absence: unknown) => {
      if (!hasReason(absence, 'PACKAGE_NOT_FOUND', 'VERSION_NOT_FOUND', 'BLOB_NOT_FOUND')) throw absence
      return upstreamOr(() => Promise.reject(absence))
    },
  )
}

/** Finds a blob of an upstream's repository. A GET begins to fetch it. */
export async function upstreamBlob(
  parts: Parts,
  request: FastifyRequest,
  images: UpstreamImageCalls,
  of: UpstreamRepository,
  sha256: Digest,
): Promise<Archive> {
  const { repository, sizeBytes, isCached } = await images.blob(of, sha256, request.method === 'GET')
  // Only a whole download gets bytes during the fetch. A server may ignore a range (RFC 9110 §14.2).
  if (!isCached) request.headers.range = undefined
  // The upstream has only claimed to have it, and a copy here may be that of a restricted repository.
  return { sha256, sizeBytes, repository, needsNode: !isCached, stale: parts.changes.isStale }
}

/** containerd names the registry that it means, if it uses this one as a mirror. It may reach this one under another name than it means. */
function mirroredHost(parts: Parts, { query, host, protocol }: FastifyRequest): string | undefined {
  const { ns } = query as { readonly ns?: string }
  if (!ns || ns === host) return undefined
  const { hostname } = new URL(parts.url('', { host: ns, protocol }))
  return ns.replace(/:\d+$/, '') === hostname ? undefined : ns
}

function notMirrored(host: string, ref: RepositoryRef): MarketplaceError {
  return new MarketplaceError({
    reason: 'PACKAGE_NOT_FOUND',
    message: `no upstream answers for ${repositoryName(ref)} of ${quoted(host)}`,
    help: 'if that host is a name of this registry, add it to gateway.aliases. Otherwise see `ggen-market upstream list`',
  })
}
