import { Metadata } from '@grpc/grpc-js'
import { sha256Hash } from '../model/content-hash.js'
import type { Declared } from '../model/declared-blob.js'
import { MarketplaceError } from '../model/error.js'
import { toRepository } from '../model/image-name.js'
import {
  compactBlobs,
  copyBlob,
  copyBlobToStore,
  deleteBlob,
  type OtherCollectors,
} from '../registry/blob/upkeep.js'
import type { CallOptions, RegistryContext } from '../registry/context.js'
import {
  blobStats,
  type DownloadDemand,
  describeBlob,
  download,
  indexOf,
  listBlobs,
  requireBlob,
  verifyIntegrity,
} from '../registry/publish/content.js'
import { upload } from '../registry/publish/upload.js'
import type { PackageStoreServiceHandlers } from '../rpc/gen/ggen/marketplace/v1/PackageStoreService.js'
import { type Received, type Sent, toCount } from '../wire/message.js'
import { toBuffer } from '../wire/metadata-message.js'
import {
  contentHashFromMessage,
  contentHashToMessage,
  packageQueryFromMessage,
} from '../wire/package-id-message.js'
import { readDemandFromMessage, requestIdFromMessage } from '../wire/request-options.js'
import { type ApiContext, clientStream, serverStream, unary } from './call.js'
import type { StreamLimits } from './call-limit.js'
import { listDemand, pageToMessage } from './paging.js'
import { openUpload } from './upload.js'

/** Implements ggen.marketplace.v1.PackageStoreService: decodes requests, calls the use cases, and encodes answers. */
export function packageStoreService(
  registry: RegistryContext,
  api: ApiContext,
  limits: StreamLimits,
  garbage: OtherCollectors | undefined,
): PackageStoreServiceHandlers {
  const { historyId } = registry.state
  return {
    Upload: clientStream(
      api,
      'Upload',
      async (call, options): Promise<Sent<'UploadResponse'>> => {
        const { header, chunks } = await openUpload<Received<'UploadHeader'>, Received<'UploadTrailer'>>(
          call,
          api.clock,
        )
        requestIdFromMessage(header.requestId)
        async function* source() {
          // Like 100 Continue: a client that can read its source only once waits for this.
          call.sendMetadata(new Metadata())
          const trailer = yield* chunks
          return trailer && declaredIn(trailer)
        }
        const held = await upload(registry, declaredIn(header), source(), options)
        return {
          index: held.index,
          historyId,
          contentHash: contentHashToMessage(sha256Hash(held.digest)),
          sizeBytes: held.sizeBytes,
          holders: [...held.holders],
          leaseEndMs: held.leaseEndMs,
        }
      },
      limits.uploads,
    ),
    Download: serverStream(
      api,
      'Download',
      (request, options, taken) => sendBlob(registry, request, options, taken),
      (message: Sent<'DownloadResponse'>) =>
        message.chunk instanceof Uint8Array ? message.chunk.length : 256,
      limits.downloads,
    ),
    Exists: unary(api, 'Exists', async (request, options) => {
      const hash = contentHashFromMessage(request.contentHash, 'content_hash')
      const { index, info } = await describeBlob(registry, hash, readDemandFromMessage(request), options)
      return { index, historyId, exists: info !== undefined }
    }),
    GetMetadata: unary(api, 'GetMetadata', async (request, options) => {
      const hash = contentHashFromMessage(request.contentHash, 'content_hash')
      const { index, info } = await describeBlob(registry, hash, readDemandFromMessage(request), options)
      const { sizeBytes } = requireBlob(info, hash)
      return { index, historyId, contentHash: contentHashToMessage(hash), sizeBytes }
    }),
    Delete: unary(api, 'Delete', async (request, options) => {
      requestIdFromMessage(request.requestId)
      const hash = contentHashFromMessage(request.contentHash, 'content_hash')
      return { index: await deleteBlob(registry, hash, options), historyId }
    }),
    CopyTo: unary(api, 'CopyTo', async (request) => {
      requestIdFromMessage(request.requestId)
      const hash = contentHashFromMessage(request.contentHash, 'content_hash')
      if (request.nodeId !== '' && request.store !== '') throw twoTargets()
      const { index, info } =
        request.store === ''
          ? await copyBlob(registry, hash, request.nodeId)
          : await copyBlobToStore(registry, hash, request.store)
      return { index, historyId, sizeBytes: info.sizeBytes }
    }),
    Compact: unary(api, 'Compact', async (request, options) => {
      requestIdFromMessage(request.requestId)
      const { index, examined, removed, removedBytes, leased, others } = await compactBlobs(
        registry,
        request.endLeases,
        options,
        garbage,
      )
      const { nodeId } = registry.state
      return { index, historyId, nodeId, examined, removed, removedBytes, leased, others }
    }),
    List: unary(api, 'List', async (request, options) => {
      const page = await listBlobs(registry, listDemand(request), options)
      return {
        ...pageToMessage(page, historyId),
        blobs: page.entries.map(({ digest, sizeBytes }) => ({
          contentHash: contentHashToMessage(sha256Hash(digest)),
          sizeBytes,
        })),
      }
    }),
    Stats: unary(api, 'Stats', async (request, options) => {
      const stats = await blobStats(registry, readDemandFromMessage(request), options)
      const { index, blobs, bytes, usage } = stats
      return {
        index,
        historyId,
        nodeId: registry.state.nodeId,
        blobs,
        bytes,
        referencedBlobs: usage.blobs,
        references: usage.references,
        referencedBytes: usage.bytes,
        sharedBytes: usage.sharedBytes,
      }
    }),
    VerifyIntegrity: serverStream(
      api,
      'VerifyIntegrity',
      (request, options) => sendProgress(registry, request, options),
      () => 256,
      limits.checks,
    ),
  }
}

function declaredIn({ contentHash, sizeBytes }: Received<'UploadTrailer'>): Declared {
  return {
    ...(contentHash && { digest: contentHashFromMessage(contentHash, 'content_hash').digest }),
    ...(sizeBytes !== 0 && { sizeBytes: toCount(sizeBytes, 'size_bytes') }),
  }
}

function twoTargets(): MarketplaceError {
  return new MarketplaceError({
    reason: 'INVALID_ARGUMENT',
    field: 'store',
    message: 'both node_id and store are set',
    help: 'set one of them, and call again for the other',
  })
}

async function* sendBlob(
  registry: RegistryContext,
  request: Received<'DownloadRequest'>,
  options: CallOptions,
  taken: () => Promise<void>,
): AsyncGenerator<Sent<'DownloadResponse'>, void, undefined> {
  const demand: DownloadDemand = {
    ...readDemandFromMessage(request),
    contentHash:
      request.contentHash === null ? undefined : contentHashFromMessage(request.contentHash, 'content_hash'),
    id: request.id === null ? undefined : packageQueryFromMessage(request.id, 'id'),
    repository: request.repository === '' ? undefined : toRepository(request.repository),
    offset: toCount(request.offset, 'offset'),
    length: toCount(request.length, 'length'),
    withDistrusted: request.withDistrusted,
  }
  const opened = await download(registry, demand, options)
  yield {
    header: {
      index: opened.index,
      historyId: registry.state.historyId,
      contentHash: contentHashToMessage(sha256Hash(opened.info.digest)),
      sizeBytes: opened.info.sizeBytes,
      yanked: opened.yanked,
      yankReason: opened.yankReason ?? '',
    },
  }
  for await (const chunk of opened.body) yield { chunk: toBuffer(chunk) }
  await taken()
  opened.sent()
}

async function* sendProgress(
  registry: RegistryContext,
  request: Received<'VerifyIntegrityRequest'>,
  options: CallOptions,
): AsyncGenerator<Sent<'VerifyIntegrityResponse'>, void, undefined> {
  const { contentHash } = request
  const hash = contentHash === null ? undefined : contentHashFromMessage(contentHash, 'content_hash')
  const index = await indexOf(registry, readDemandFromMessage(request), options)
  const { historyId } = registry.state
  for await (const progress of verifyIntegrity(registry, hash, options)) {
    yield {
      index,
      historyId,
      checked: progress.checked,
      damaged: progress.damaged.map(contentHashToMessage),
      done: progress.done,
    }
  }
}
