import type { Reflected } from '../../interface/answer.js'
import type { CompactReport } from '../../interface/package-store.js'
import type { ContentHash } from '../../model/content-hash.js'
import { USAGE_MS_MAX } from '../../model/registry-usage.js'
import type { Received } from '../../wire/message.js'
import { contentHashToMessage } from '../../wire/package-id-message.js'
import type { RpcClient } from '../transport/rpc-client.js'
import { type UploadOptions, type UploadReceipt, uploadOnce } from './upload-call.js'

/** Result of a garbage collection on one node. */
export interface CompactReceipt extends CompactReport, Reflected {
  readonly nodeId: string
  /** Unreferenced blobs that are kept because their lease is still running. */
  readonly leased: number
  /** With `endLeases`: the results of the other members. `failure` says why one did not collect, and is empty if it did. */
  readonly others?: readonly (CompactReport &
    Pick<CompactReceipt, 'nodeId' | 'leased'> & { readonly failure: string })[]
}

/** Maintenance of package files on the nodes of a cluster. Available as `client.blobs`. */
export class BlobCalls {
  constructor(private readonly cluster: () => Promise<RpcClient>) {}

  /** Uploads a source that can be read only once, for a later `register`. See `ClusterPackageStore.uploadStream`. */
  async upload(source: AsyncIterable<Uint8Array>, options: UploadOptions = {}): Promise<UploadReceipt> {
    return uploadOnce(await this.cluster(), source, options)
  }

  /**
   * Deletes an unreferenced blob from all nodes.
   * @throws BLOB_REFERENCED if a version references it or its lease is still running
   */
  async delete(contentHash: ContentHash): Promise<Reflected> {
    const request = { contentHash: contentHashToMessage(contentHash) }
    const { index, historyId } = await (await this.cluster()).write('store', 'delete', request)
    return { index, historyId }
  }

  /**
   * Copies a blob to a member (given by its id) or to a store. A store is a folder named in the settings of the
   * answering node.
   * @throws MEMBER_UNKNOWN, STORE_UNKNOWN, BLOB_NOT_FOUND, STORAGE_FAILED
   */
  async copyTo(
    contentHash: ContentHash,
    target: string | { readonly store: string },
  ): Promise<Reflected & { readonly sizeBytes: number }> {
    const where = typeof target === 'string' ? { nodeId: target } : target
    const request = { contentHash: contentHashToMessage(contentHash), ...where }
    const { index, historyId, sizeBytes } = await (await this.cluster()).write('store', 'copyTo', request)
    return { index, historyId, sizeBytes }
  }

  /**
   * Deletes unreferenced blobs from the node that answers.
   * @param options.endLeases also those whose time is not over, unless a push has used them in the last hour. Then all members collect
   */
  async compact({ endLeases = false }: { readonly endLeases?: boolean } = {}): Promise<CompactReceipt> {
    const caller = await this.cluster()
    const answer = await caller.unary<Received<'CompactResponse'>>(
      'write',
      (endpoint, ...more) => endpoint.store.compact({ endLeases }, ...more),
      endLeases ? USAGE_MS_MAX : 0,
    )
    const { index, historyId, nodeId, examined, removed, removedBytes, leased, others } = answer
    return { index, historyId, nodeId, examined, removed, removedBytes, leased, ...(endLeases && { others }) }
  }
}
