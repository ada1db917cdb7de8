import { hash } from 'node:crypto'
import type { FastifyInstance, FastifyRequest } from 'fastify'
import { hasTag } from '../../../gateway/document.js'
import { mediaTypeOf } from '../../../gateway/edge/request-body.js'
import type { GatewayParts } from '../../../gateway/gateway.js'
import { checkPublishRight } from '../../../gateway/publish-right.js'
import type { Digest } from '../../../model/content-hash.js'
import { MarketplaceError, unlessRefused } from '../../../model/error.js'
import {
  formatDigest,
  type ImageTag,
  isMediaType,
  type ManifestReference,
  toImageTag,
  toManifestReference,
} from '../../../model/image-name.js'
import { LIMITS } from '../../../model/limit.js'
import { quoted } from '../../../model/quoted.js'
import type { ParsedManifest } from '../archive/image-manifest.js'
import { IMAGE_READERS } from '../archive/image-readers.js'
import { findManifest } from './image-lookup.js'
import { OciError } from './oci-refusal.js'
import { createdHeaders, repositoryIn } from './oci-url.js'

interface ManifestRoute {
  Params: { name: string; reference: string }
  Body: Buffer
}

const PATH = '/:name/manifests/:reference'

/** What HTTP tools send if nobody names a type. */
const DEFAULT_TYPES: readonly string[] = [
  'application/json',
  'application/octet-stream',
  'application/x-www-form-urlencoded',
  'text/plain',
]

/** Manifests are kept and sent byte for byte, whatever `Accept` says. */
export function manifestRoutes(app: FastifyInstance, parts: GatewayParts): void {
  app.get<ManifestRoute>(PATH, async (request, reply) => {
    const ref = repositoryIn(request)
    const found = await findManifest(parts, request, ref, existingReference(request.params.reference))
    if (request.method === 'GET') parts.callerOf(request).reports.addPull(ref, found.digest)
    const digest = formatDigest(found.digest)
    const etag = `"${digest}"`
    reply.header('docker-content-digest', digest).header('etag', etag).header('cache-control', 'no-cache')
    if (parts.changes.isStale || found.stale) reply.header('warning', '110 - "Response is Stale"')
    if (hasTag(request.headers['if-none-match'], etag)) return reply.code(304).send()
    // The pusher chose the type, and a browser must not run it as a page of this site.
    return reply.header('content-security-policy', 'sandbox').type(found.mediaType).send(found.content)
  })

  app.put<ManifestRoute>(PATH, async (request, reply) => {
    const ref = repositoryIn(request)
    const reference = toManifestReference(request.params.reference)
    const caller = parts.callerOf(request)
    const { client, requiredSigner } = caller
    await checkPublishRight(caller, ref)
    const { body } = request
    if ('digest' in reference) checkDigest(reference.digest, body)
    const parsed = await parts.readContent(caller, IMAGE_READERS.parseManifest, body)
    const asked = tagsIn(request)
    const tags = [...new Set('tag' in reference ? [reference.tag, ...asked] : asked)]
    if (tags.length > LIMITS.pushedTagsMax) throw tooManyTags(tags.length)
    const mediaType = pushedTypeOf(mediaTypeOf(request.headers), parsed)
    const { digest } = await client.images.putManifest(requiredSigner, ref, body, { mediaType, tags })
    if (parsed.subject !== undefined) reply.header('oci-subject', formatDigest(parsed.subject.digest))
    if (asked.length > 0) reply.header('oci-tag', tags.join(', '))
    return reply
      .code(201)
      .headers(createdHeaders(ref, 'manifests', digest))
      .send()
  })

  app.delete<ManifestRoute>(PATH, async (request, reply) => {
    const ref = repositoryIn(request)
    const reference = existingReference(request.params.reference)
    const { client, requiredSigner } = parts.callerOf(request)
    await client.images.change(
      requiredSigner,
      'tag' in reference
        ? { action: 'deleteTag', ref, ...reference }
        : { action: 'deleteManifest', ref, ...reference },
    )
    return reply.code(202).send()
  })
}

/** No manifest has a tag that is not valid. @throws VERSION_NOT_FOUND; INVALID_ARGUMENT for a digest */
function existingReference(text: string): ManifestReference {
  if (text.includes(':')) return toManifestReference(text)
  const tag = unlessRefused(() => toImageTag(text))
  if (tag !== undefined) return { tag }
  throw new MarketplaceError({
    reason: 'VERSION_NOT_FOUND',
    message: `there is no tag ${quoted(text)}`,
    help: 'a tag has 1 to 128 letters, digits and _ . -, and does not start with . or -',
  })
}

/** `request.query` has only the first value of a parameter. */
function tagsIn({ url }: FastifyRequest): ImageTag[] {
  const query = new URLSearchParams(/\?.*/s.exec(url)?.[0])
  return query.getAll('tag').map((text) => toImageTag(text))
}

/** A node refuses a type that contradicts the manifest. */
function pushedTypeOf(header: string | undefined, { mediaType }: ParsedManifest): string {
  const isOwn = isMediaType(header) && !DEFAULT_TYPES.includes(header) && header !== mediaType.toLowerCase()
  return isOwn ? header : mediaType
}

function checkDigest(digest: Digest, body: Uint8Array): void {
  const actual = hash('sha256', body, 'hex') as Digest
  if (actual === digest) return
  throw new MarketplaceError({
    reason: 'HASH_MISMATCH',
    message: `the manifest has the digest ${formatDigest(actual)}, but is pushed as ${formatDigest(digest)}`,
    help: 'send its bytes unchanged',
  })
}

function tooManyTags(count: number): OciError {
  return new OciError(414, 'MANIFEST_INVALID', {
    reason: 'LIMIT_EXCEEDED',
    message: `the push sets ${count} tags, the limit is ${LIMITS.pushedTagsMax}`,
    help: 'push the manifest again with the other tags',
  })
}
