import { Metadata } from '@grpc/grpc-js'
import type { Digest } from '../../model/content-hash.js'
import type { Received, Sent } from '../../wire/message.js'
import { toBuffer } from '../../wire/metadata-message.js'
import { NothingSent } from '../transport/retry.js'
import type { RpcClient } from '../transport/rpc-client.js'
import type { StateStream } from './backup-call.js'
import { chunked, sendStream } from './publish-call.js'

/**
 * The node reads the backup again, writes it and syncs it before it answers. If it is slower than this, the call counts
 * as stalled.
 */
const RESTORED_BYTES_PER_MS = 1024

/** A backup: the state as returned by `stateStream`, and every blob that it references. */
export interface BackupToRestore {
  readonly state: Pick<
    StateStream,
    'clusterId' | 'historyId' | 'index' | 'term' | 'logTimeMs' | 'nodeId' | 'body'
  >
  readonly blobs: AsyncIterable<{ readonly digest: Digest; readonly body: AsyncIterable<Uint8Array> }>
}

/** The identity of the node after the restore. */
export interface RestoreAnswer {
  readonly nodeId: string
  readonly clusterId: string
  /** The new history. */
  readonly historyId: string
  /** First log index of the new history: one above that of the backup. */
  readonly index: number
  readonly blobs: { readonly count: number; readonly bytes: number }
}

/**
 * Sends a backup to the client's current node. Makes a single attempt, since the backup can be read only once.
 * @throws UNREACHABLE, …
 */
export async function sendBackup(caller: RpcClient, backup: BackupToRestore): Promise<RestoreAnswer> {
  const endpoint = caller.pool.current
  await caller.reach(endpoint).catch((error: unknown) => {
    throw error instanceof NothingSent ? error.reason : error
  })
  let sentBytes = 0
  async function* messages(): AsyncGenerator<Sent<'RestoreRequest'>> {
    const { body, ...header } = backup.state
    yield { header }
    for await (const chunk of chunked(body)) {
      sentBytes += chunk.length
      yield { chunk: toBuffer(chunk) }
    }
    for await (const blob of backup.blobs) {
      yield { blobSha256: blob.digest }
      for await (const chunk of chunked(blob.body)) {
        sentBytes += chunk.length
        yield { chunk: toBuffer(chunk) }
      }
    }
  }
  const { nodeId, clusterId, historyId, index, blobs, blobBytes } = await sendStream<
    Sent<'RestoreRequest'>,
    Received<'RestoreResponse'>
  >(
    endpoint,
    caller,
    (callback) => endpoint.cluster.restore(new Metadata(), callback),
    messages(),
    () => sentBytes / RESTORED_BYTES_PER_MS,
  )
  return { nodeId, clusterId, historyId, index, blobs: { count: blobs, bytes: blobBytes } }
}
