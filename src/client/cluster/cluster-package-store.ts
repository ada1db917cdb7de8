import { createHash } from 'node:crypto'
import { Metadata } from '@grpc/grpc-js'
import type { ListOptions } from '../../interface/answer.js'
import type {
  Content,
  IntegrityReport,
  PackageStore,
  StoredContent,
  StreamOptions,
  StreamRequest,
} from '../../interface/package-store.js'
import { collect, contentOf, copyContent } from '../../interface/whole-content.js'
import { type Digest, sha256Hash } from '../../model/content-hash.js'
import { newRequestId } from '../../model/request-id.js'
import { type Received, textOrAbsent } from '../../wire/message.js'
import { contentHashFromMessage, contentHashToMessage } from '../../wire/package-id-message.js'
import { readDemandToMessage, requestIdToMessage } from '../../wire/request-options.js'
import { BlobCalls } from '../calls/blob-calls.js'
import { downloadBlob } from '../calls/download-call.js'
import { listToMessage } from '../calls/paging.js'
import { sendUpload, stalled } from '../calls/publish-call.js'
import { type UploadOptions, type UploadReceipt, uploadOnce } from '../calls/upload-call.js'
import { fromCallError } from '../transport/call-error.js'
import type { RpcClient } from '../transport/rpc-client.js'
import { StallGuard } from '../transport/stall-guard.js'

/** Which blobs a node holds does not depend on the log, so stale reads are enough. */
const ANY_STATE = { consistency: 'stale' } as const
const ANY_NODE = readDemandToMessage(ANY_STATE)

/** A {@link PackageStore} on a cluster's PackageStoreService. Stored content is on a majority of the nodes. */
export class ClusterPackageStore implements PackageStore {
  readonly #upkeep: BlobCalls

  constructor(private readonly caller: RpcClient) {
    this.#upkeep = new BlobCalls(async () => caller)
  }

  store(bytes: Uint8Array) {
    return this.uploadStream(contentOf(bytes, createHash('sha256').update(bytes).digest('hex') as Digest))
  }

  uploadStream(content: Content): Promise<StoredContent>
  /**
   * Uploads a source that can be read only once, and hashes it on the way. The source is read once a node has accepted the call.
   * Another node is tried only while at most 1 MiB was read. Chunks must not change after they were yielded.
   * @throws UNSUPPORTED if the node is of an older release (`details.readBytes` is `0` if the source is untouched); the error of the source
   */
  uploadStream(source: AsyncIterable<Uint8Array>, options?: UploadOptions): Promise<UploadReceipt>
  async uploadStream(content: Content | AsyncIterable<Uint8Array>, options: UploadOptions = {}) {
    if (!('sha256' in content)) return uploadOnce(this.caller, content, options)
    const { sha256, sizeBytes } = content
    const requestId = newRequestId(this.caller.random)
    const header = {
      contentHash: contentHashToMessage(sha256Hash(sha256)),
      sizeBytes,
      requestId: requestIdToMessage(requestId),
    }
    await this.caller.attempts('upload', (endpoint) => sendUpload(endpoint, this.caller, header, content))
    return { sha256, sizeBytes }
  }

  get(sha256: Digest) {
    return collect(this.stream({ sha256 }))
  }

  stream(request: StreamRequest, { onProgress = () => {} }: StreamOptions = {}) {
    return downloadBlob(this.caller, request, onProgress)
  }

  async exists(sha256: Digest) {
    const request = { contentHash: contentHashToMessage(sha256Hash(sha256)), ...ANY_NODE }
    const answer = await this.caller.read('store', 'exists', request)
    return answer.exists
  }

  async metadata(sha256: Digest) {
    const request = { contentHash: contentHashToMessage(sha256Hash(sha256)), ...ANY_NODE }
    const answer = await this.caller.read('store', 'getMetadata', request)
    return { sha256, sizeBytes: answer.sizeBytes }
  }

  async delete(sha256: Digest) {
    await this.#upkeep.delete(sha256Hash(sha256))
  }

  copyTo(sha256: Digest, target: PackageStore) {
    return copyContent(this, sha256, target)
  }

  async list(options: Pick<ListOptions, 'pageSize' | 'pageToken'> = {}) {
    const request = listToMessage({ ...options, ...ANY_STATE })
    const answer = await this.caller.read('store', 'list', request)
    return {
      entries: answer.blobs.map(({ contentHash, sizeBytes }) => ({
        sha256: contentHashFromMessage(contentHash, 'content_hash').digest,
        sizeBytes,
      })),
      nextPageToken: textOrAbsent(answer.nextPageToken),
    }
  }

  async stats() {
    const { blobs, bytes } = await this.caller.read('store', 'stats', ANY_NODE)
    return { blobs, bytes }
  }

  async compact() {
    const { examined, removed, removedBytes } = await this.#upkeep.compact()
    return { examined, removed, removedBytes }
  }

  async *verifyIntegrity(sha256?: Digest): AsyncGenerator<IntegrityReport, void, undefined> {
    const contentHash = sha256 === undefined ? null : contentHashToMessage(sha256Hash(sha256))
    const { endpoint, call } = await this.caller.attempts('read', async (node) => ({
      endpoint: node,
      call: node.store.verifyIntegrity({ contentHash, ...ANY_NODE }, new Metadata()),
    }))
    // The iterator reports a broken stream. Without this listener, the error event would end the process.
    call.on('error', () => {})
    const guard = new StallGuard(this.caller.clock, () => call.cancel())
    try {
      guard.moved(this.caller.times.stallMs)
      for await (const report of call as AsyncIterable<Received<'VerifyIntegrityResponse'>>) {
        guard.moved(this.caller.times.stallMs)
        const damaged = report.damaged.map((hash) => contentHashFromMessage(hash, 'damaged').digest)
        yield { checked: report.checked, damaged, done: report.done }
      }
    } catch (error) {
      throw guard.stalled ? stalled(endpoint.address, error) : fromCallError(error, endpoint.address)
    } finally {
      guard.stop()
      call.cancel()
    }
  }
}
