import type { FastifyRequest } from 'fastify'
import type { UpstreamImageCalls, UpstreamRepository } from '../../../client/calls/upstream-image-calls.js'
import type { GatewayParts } from '../../../gateway/gateway.js'
import type { Archive } from '../../../gateway/package-file.js'
import type { PendingArchive } from '../../../gateway/pending-archive.js'
import type { Digest } from '../../../model/content-hash.js'
import { hasReason, MarketplaceError } from '../../../model/error.js'
import { type RepositoryRef, repositoryName, toRepository } from '../../../model/image-name.js'
import { quoted } from '../../../model/quoted.js'

type Parts = Pick<GatewayParts, 'callerOf' | 'changes' | 'url'>

/** The two places where an image can be. */
interface Sides<T> {
  /** @param ref the repository that was asked for, or the one that stands in for it */
  readonly own: (ref: RepositoryRef) => Promise<T>
  readonly upstream: (images: UpstreamImageCalls, of: UpstreamRepository) => Promise<T>
  /** A node knows whether a list has one side or two. It says at once if the name belongs to this registry alone. */
  readonly isList?: true
}

/** Finds a part of an image here or at an upstream. Nodes never ask outside for a name that belongs here. */
export async function ownOrUpstream<T>(
  parts: Parts,
  request: FastifyRequest,
  ref: RepositoryRef,
  { own, upstream, isList }: Sides<T>,
): Promise<T> {
  const { host, mayBeOwn } = mirroredHost(parts, request)
  const upstreamOr = (otherwise: (absence: MarketplaceError) => Promise<T>) =>
    upstream(parts.callerOf(request).client.upstreamImages, { ...parts.changes.demand, ref, host }).catch(
      (error: unknown) =>
        // Nodes of earlier releases lack the methods.
        hasReason(error, 'PACKAGE_NOT_FOUND', 'UNSUPPORTED') ? otherwise(error) : Promise.reject(error),
    )
  if (host !== undefined || isList)
    return upstreamOr(async ({ details: { mappedRepository } }) => {
      if (mappedRepository !== undefined) return own(toRepository(mappedRepository))
      // Whoever pushes `acme/web` here must not replace `ghcr.io/acme/web`.
      if (host !== undefined && !mayBeOwn) throw notMirrored(host, ref)
      return own(ref)
    })
  return own(ref).catch((absence: unknown) => {
    if (!hasReason(absence, 'PACKAGE_NOT_FOUND', 'VERSION_NOT_FOUND', 'BLOB_NOT_FOUND')) throw absence
    return upstreamOr(({ details: { mappedRepository } }) =>
      mappedRepository === undefined ? Promise.reject(absence) : own(toRepository(mappedRepository)),
    )
  })
}

/** Finds a blob of an upstream's repository. A GET begins to fetch it. */
export async function upstreamBlob(
  parts: Parts,
  request: FastifyRequest,
  images: UpstreamImageCalls,
  of: UpstreamRepository,
  sha256: Digest,
): Promise<Archive | PendingArchive> {
  const archiveOf = ({ repository, sizeBytes, isCached }: Awaited<ReturnType<UpstreamImageCalls['blob']>>) =>
    // The upstream may only have claimed to have it, and a copy here may be that of a restricted repository.
    ({ sha256, sizeBytes, repository, needsNode: !isCached, stale: parts.changes.isStale })
  const found =
    request.method === 'GET' ? await images.begin(of, sha256) : await images.blob(of, sha256, false)
  if (!('isPending' in found)) return archiveOf(found)
  return {
    sizeBytes: found.sizeBytes,
    download: () => images.download({ ...parts.changes.demand, ref: found.repository }, sha256),
    whole: async () => archiveOf(await images.blob(of, sha256, true)),
  }
}

/**
 * containerd names the registry that it means, if it uses this one as a mirror. It may reach this one under another name than it means.
 * @returns no host if it means this registry; `mayBeOwn` for our name with the default port, at which a proxy in front may listen
 */
function mirroredHost(
  parts: Parts,
  { query, host, protocol }: FastifyRequest,
): { readonly host?: string; readonly mayBeOwn?: boolean } {
  const { ns } = query as { readonly ns?: string }
  if (!ns || ns === host) return {}
  const own = new URL(parts.url('', { host: ns, protocol }))
  const withoutDefaultPort = String(ns).replace(/:(80|443)$/, '')
  if (withoutDefaultPort === own.host) return {}
  return { host: ns, mayBeOwn: withoutDefaultPort === own.hostname }
}

function notMirrored(host: string, ref: RepositoryRef): MarketplaceError {
  return new MarketplaceError({
    reason: 'PACKAGE_NOT_FOUND',
    message: `no upstream answers for ${repositoryName(ref)} of ${quoted(host)}`,
    help: 'if that host is a name of this registry, add it to gateway.aliases. Otherwise see `ggen-market upstream list`',
  })
}
