import { Metadata } from '@grpc/grpc-js'
import type { UploadState } from '../../model/blob-upload.js'
import { MarketplaceError } from '../../model/error.js'
import type { ImageManifest, Repository, RepositorySummary } from '../../model/image.js'
import {
  formatDigest,
  repositoryName,
  toImageDigest,
  toManifestReference,
  toRepository,
} from '../../model/image-name.js'
import { toNamespace } from '../../model/package-id.js'
import type { RegistryContext } from '../../registry/context.js'
import { changeImage } from '../../registry/image/change-image.js'
import { getImageBlob, getManifest } from '../../registry/image/find-image.js'
import {
  type ImageListDemand,
  listManifests,
  listReferrers,
  listRepositories,
  listTags,
} from '../../registry/image/list-images.js'
import {
  appendUpload,
  cancelUpload,
  type SignedUpload,
  uploadStatus,
} from '../../registry/image/upload-blob.js'
import { previewImageTakedown } from '../../registry/takedown/image-takedown-preview.js'
import type { ImageServiceHandlers } from '../../rpc/gen/ggen/marketplace/v1/ImageService.js'
import { imageDetailsToMessage, repositorySummaryToMessage } from '../../wire/image-message.js'
import { type Received, required, type Sent, textOrAbsent, toCount } from '../../wire/message.js'
import { toBuffer } from '../../wire/metadata-message.js'
import { readDemandFromMessage, requestIdFromMessage } from '../../wire/request-options.js'
import { type ApiContext, clientStream, unary } from '../call.js'
import type { StreamLimits } from '../call-limit.js'
import { openUpload } from '../upload.js'

/** Implements ggen.marketplace.v1.ImageService. */
export function imageService(
  registry: RegistryContext,
  api: ApiContext,
  limits: StreamLimits,
): ImageServiceHandlers {
  const { historyId } = registry.state
  return {
    ChangeImage: unary(api, 'ChangeImage', async (request, options) => {
      const change = {
        statement: required(request.statement, 'statement'),
        requestId: requestIdFromMessage(request.requestId),
        manifest: request.manifest,
        createdAtMs: toCount(request.createdAtMs, 'created_at_ms') || undefined,
        dryRunBytes: request.dryRun ? toCount(request.sizeBytes, 'size_bytes') : undefined,
        upload: request.upload ? uploadFromMessage(request.upload) : undefined,
      }
      return { ...(await changeImage(registry, change, options)), historyId }
    }),
    AppendBlobUpload: clientStream(
      api,
      'AppendBlobUpload',
      async (call, options): Promise<Sent<'BlobUpload'>> => {
        const { header, chunks } = await openUpload<Received<'BlobUploadRequest'>, object>(call, api.clock)
        async function* source() {
          // Like 100 Continue: the client can read its source only once, and waits for this.
          call.sendMetadata(new Metadata())
          if ((yield* chunks) === undefined) throw noTrailer()
        }
        const lengthBytes = toCount(header.lengthBytes, 'length_bytes') || undefined
        return appendUpload(registry, { ...signedUpload(header), lengthBytes }, source(), options)
      },
      limits.uploads,
    ),
    GetBlobUpload: unary(api, 'GetBlobUpload', (request) => uploadStatus(registry, signedUpload(request))),
    CancelBlobUpload: unary(api, 'CancelBlobUpload', async (request) => {
      await cancelUpload(registry, signedUpload(request))
      return {}
    }),
    GetManifest: unary(api, 'GetManifest', async (request, options) => {
      const { withContent, isPull, withDetails } = request
      const [ref, reference] = [toRepository(request.repository), toManifestReference(request.reference)]
      const demand = { ...readDemandFromMessage(request), withContent, isPull, withDetails }
      const { index, manifest, content, shown } = await getManifest(registry, ref, reference, demand, options)
      return {
        index,
        historyId,
        manifest: {
          ...manifestToMessage(manifest),
          ...(shown && { ...shown, details: imageDetailsToMessage(shown.details) }),
        },
        ...(content && { content: toBuffer(content) }),
      }
    }),
    PreviewImageTakedown: unary(api, 'PreviewImageTakedown', async (request, options) => {
      const [ref, reference] = [toRepository(request.repository), toManifestReference(request.reference)]
      const found = await previewImageTakedown(registry, ref, reference, options)
      return {
        ...found,
        historyId,
        digest: formatDigest(found.digest),
        manifests: found.manifests.map(formatDigest),
        blobs: found.blobs.map(formatDigest),
        kept: found.kept.map((each) => ({ ...each, digest: formatDigest(each.digest) })),
        unusedBlobs: found.unusedBlobs.map(formatDigest),
      }
    }),
    GetImageBlob: unary(api, 'GetImageBlob', async (request, options) => {
      const { index, ref, link } = await getImageBlob(
        registry,
        request.repository === '' ? undefined : toRepository(request.repository),
        toImageDigest(request.digest),
        readDemandFromMessage(request),
        options,
      )
      const { sizeBytes, manifests } = link
      return { index, historyId, sizeBytes, isNamed: manifests > 0, repository: repositoryName(ref) }
    }),
    ListRepositories: unary(api, 'ListRepositories', async (request, options) => {
      const namespace = request.namespace === '' ? undefined : toNamespace(request.namespace)
      const demand = listDemand(request, toRepository)
      const { entries, ...page } = await listRepositories(registry, namespace, demand, options)
      return { ...page, historyId, repositories: entries.map(repositoryToMessage) }
    }),
    ListImageTags: unary(api, 'ListImageTags', async (request, options) => {
      const [ref, demand] = [toRepository(request.repository), listDemand(request, (text) => text)]
      const { entries, repository, ...page } = await listTags(registry, ref, demand, options)
      const tags = entries.map(
        ({ tag, digest, keyId, pushedAtMs, createdAtMs, account, pulls, isImmutable }) => ({
          isImported: createdAtMs !== undefined,
          tag,
          keyId,
          pushedAtMs,
          account,
          pulls,
          isImmutable,
          digest: formatDigest(digest),
        }),
      )
      return { ...page, historyId, tags, repository: repositoryToMessage(repository) }
    }),
    ListManifests: unary(api, 'ListManifests', async (request, options) => {
      const [ref, demand] = [toRepository(request.repository), listDemand(request, toImageDigest)]
      const { entries, ...page } = await listManifests(registry, ref, demand, options)
      const manifests = entries.map((each) => ({ ...manifestToMessage(each), tags: [...each.tags] }))
      return { ...page, historyId, manifests }
    }),
    ListReferrers: unary(api, 'ListReferrers', async (request, options) => {
      const [ref, subject] = [toRepository(request.repository), toImageDigest(request.subject, 'subject')]
      const demand = {
        ...listDemand(request, toImageDigest),
        artifactType: textOrAbsent(request.artifactType),
      }
      const { entries, ...page } = await listReferrers(registry, ref, subject, demand, options)
      const manifests = entries.map((each) => ({
        ...manifestToMessage(each),
        annotations: JSON.stringify(each.annotations),
      }))
      return { ...page, historyId, manifests }
    }),
  }
}

function signedUpload({ statement, upload }: Received<'BlobUploadRequest'>): SignedUpload {
  return {
    statement: required(statement, 'statement'),
    upload: uploadFromMessage(required(upload, 'upload')),
  }
}

function uploadFromMessage({ id, place, sizeBytes }: Received<'BlobUpload'>): UploadState {
  return { id, place, sizeBytes: toCount(sizeBytes, 'upload.size_bytes') }
}

function noTrailer(): MarketplaceError {
  return new MarketplaceError({
    reason: 'UPLOAD_INCOMPLETE',
    field: 'trailer',
    message: 'the stream ended without a trailer, so it may have been cut',
    help: 'ask for the status of the upload, and send what follows, with a trailer',
  })
}

function listDemand<Key>(
  request: Omit<Received<'ListManifestsRequest'>, 'repository'> & { readonly withDetails?: boolean },
  toKey: (text: string, field: string) => Key,
): ImageListDemand<Key> {
  return {
    ...readDemandFromMessage(request),
    after: request.after === '' ? undefined : toKey(request.after, 'after'),
    limit: toCount(request.limit, 'limit'),
    withDetails: request.withDetails,
  }
}

function repositoryToMessage(repository: Repository | RepositorySummary): Sent<'ImageRepository'> {
  if ('details' in repository) return repositorySummaryToMessage(repository)
  const { ref, manifests, tags, bytes, changedAtMs, lastTag = '' } = repository
  return { repository: repositoryName(ref), manifests, tags, sizeBytes: bytes, changedAtMs, lastTag }
}

function manifestToMessage(manifest: ImageManifest): Sent<'ImageManifest'> {
  const { mediaType, sizeBytes, totalBytes, artifactType = '', subject, parents, tagCount } = manifest
  return {
    mediaType,
    sizeBytes,
    totalBytes,
    artifactType,
    parents,
    tagCount,
    digest: formatDigest(manifest.digest),
    subject: subject === undefined ? '' : formatDigest(subject),
    keyId: manifest.keyId,
    pushedAtMs: manifest.pushedAtMs,
  }
}
