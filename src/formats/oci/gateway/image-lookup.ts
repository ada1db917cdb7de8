import type { FastifyRequest } from 'fastify'
import type { GatewayParts } from '../../../gateway/gateway.js'
import type { Archive } from '../../../gateway/package-file.js'
import type { PendingArchive } from '../../../gateway/pending-archive.js'
import type { Digest } from '../../../model/content-hash.js'
import type { ManifestReference, RepositoryRef } from '../../../model/image-name.js'
import { ownOrUpstream, upstreamBlob } from './upstream-lookup.js'

/** A manifest as clients get it. */
export interface FoundManifest {
  readonly digest: Digest
  readonly mediaType: string
  readonly content: Uint8Array
  /** Whether its upstream failed, so the tag may have moved. */
  readonly stale?: boolean
}

/** Finds the manifest for a pull. @throws VERSION_NOT_FOUND, PURGED */
export function findManifest(
  parts: GatewayParts,
  request: FastifyRequest,
  ref: RepositoryRef,
  reference: ManifestReference,
): Promise<FoundManifest> {
  return ownOrUpstream<FoundManifest>(parts, request, ref, {
    own: (meant) => parts.images.manifest(parts.callerOf(request), meant, reference),
    upstream: (images, of) => images.manifest(of, reference),
  })
}

/** Finds a blob of a repository. @throws BLOB_NOT_FOUND, PURGED */
export function findBlob(
  parts: GatewayParts,
  request: FastifyRequest,
  ref: RepositoryRef,
  sha256: Digest,
): Promise<Archive | PendingArchive> {
  return ownOrUpstream<Archive | PendingArchive>(parts, request, ref, {
    own: (meant) => findOwnBlob(parts, request, meant, sha256),
    upstream: (images, of) => upstreamBlob(parts, request, images, of, sha256),
  })
}

async function findOwnBlob(
  parts: GatewayParts,
  request: FastifyRequest,
  ref: RepositoryRef,
  sha256: Digest,
): Promise<Archive> {
  const caller = parts.callerOf(request)
  const { sizeBytes, isNamed } = await parts.images.blob(caller, ref, sha256)
  // A push skips what HEAD finds, and the cache does not learn that a file is lost. A node refuses a lost one.
  if (request.method === 'HEAD' && !(await parts.local?.has(sha256, sizeBytes)))
    await caller.client.images.getBlob(ref, sha256, parts.changes.demand)
  // A blob without a manifest may be one of an image that was taken down, and pushed again.
  const needsNode = !isNamed
  // The answer does not say whether the repository is restricted, so no blob enters the shared cache.
  return { sha256, sizeBytes, repository: ref, needsNode, stale: parts.changes.isStale, restricted: true }
}
