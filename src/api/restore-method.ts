import type { Digest } from '../model/content-hash.js'
import { toDigest } from '../model/content-hash.js'
import { MarketplaceError } from '../model/error.js'
import { LIMITS } from '../model/limit.js'
import type { ClusterId, HistoryId } from '../model/node-id.js'
import { quoted } from '../model/quoted.js'
import type { ClusterServiceHandlers } from '../rpc/gen/ggen/marketplace/v1/ClusterService.js'
import { type Received, required, toCount } from '../wire/message.js'
import { type ApiContext, clientStream } from './call.js'
import type { CallLimit } from './call-limit.js'
import { checkChunk, readMessages } from './upload.js'

/** A backup while it is received. Read the state to its end first, then each blob to its end. */
export interface SentBackup {
  readonly header: {
    readonly clusterId: ClusterId
    readonly historyId: HistoryId
    readonly index: number
    readonly term: number
    readonly logTimeMs: number
    readonly nodeId: string
  }
  readonly state: AsyncIterable<Uint8Array>
  readonly blobs: AsyncIterable<{ readonly digest: Digest; readonly body: AsyncIterable<Uint8Array> }>
}

/** Replaces the data of this node with a backup. */
export interface NodeRestorer {
  /** Resolves once the restore is durable. The node restarts right after that. @throws RESTORE_REFUSED, … */
  run(backup: SentBackup): Promise<{
    readonly clusterId: ClusterId
    readonly historyId: HistoryId
    readonly index: number
    readonly blobs: { readonly count: number; readonly bytes: number }
  }>
}

/** Implements ClusterService.Restore. */
export function restoreMethod(
  nodeId: string,
  restorer: NodeRestorer,
  api: ApiContext,
  limit: CallLimit,
): ClusterServiceHandlers['Restore'] {
  return clientStream(
    api,
    'Restore',
    async (call) => {
      const parts = new Parts(readMessages<Received<'RestoreRequest'>>(call, api.clock, IDLE_MS))
      const { clusterId, historyId, index, blobs } = await restorer.run(await parts.backup())
      return { index, historyId, clusterId, nodeId, blobs: blobs.count, blobBytes: blobs.bytes }
    },
    limit,
  )
}

/** A stream that sends nothing for this long is aborted. */
const IDLE_MS = 60_000
const HEX_ID = /^[0-9a-f]{32}$/

/** Splits the messages of one call into the parts of a backup, on demand. */
class Parts {
  /** The message that was read last, until it is consumed. */
  #next: Received<'RestoreRequest'> | undefined

  constructor(private readonly messages: AsyncIterator<Received<'RestoreRequest'>>) {}

  /** @throws INVALID_ARGUMENT if the stream does not start with a valid header */
  async backup(): Promise<SentBackup> {
    const first = await this.#peek()
    if (first?.part !== 'header') throw outOfOrder('header', 'the stream does not start with a header')
    this.#next = undefined
    return {
      header: toHeader(required(first.header, 'header')),
      state: this.#chunks(Number.MAX_SAFE_INTEGER, 'header'),
      blobs: this.#blobs(),
    }
  }

  async *#blobs(): AsyncGenerator<{ digest: Digest; body: AsyncIterable<Uint8Array> }> {
    for (let at = await this.#peek(); at !== undefined; at = await this.#peek()) {
      if (at.part !== 'blobSha256')
        throw outOfOrder(
          'part',
          `expected the start of a blob, but received ${at.part ?? 'an empty message'}`,
        )
      this.#next = undefined
      const digest = toDigest(required(at.blobSha256, 'blob_sha256'), 'blob_sha256')
      yield { digest, body: this.#chunks(LIMITS.largeBlobBytesMax, `blob ${digest}`) }
    }
  }

  /** Yields chunks up to the next message of another kind. */
  async *#chunks(bytesMax: number, what: string): AsyncGenerator<Uint8Array> {
    let bytes = 0
    for (let at = await this.#peek(); at?.part === 'chunk'; at = await this.#peek()) {
      this.#next = undefined
      const chunk = checkChunk(required(at.chunk, 'chunk'))
      bytes += chunk.length
      if (bytes > bytesMax) throw tooLarge(what, bytesMax)
      yield chunk
    }
  }

  /** Returns the next message without consuming it, or undefined at the end of the stream. */
  async #peek(): Promise<Received<'RestoreRequest'> | undefined> {
    if (this.#next === undefined) {
      const next = await this.messages.next()
      this.#next = next.done === true ? undefined : next.value
    }
    return this.#next
  }
}

/** @throws INVALID_ARGUMENT */
function toHeader(header: Received<'BackupHeader'>): SentBackup['header'] {
  const { clusterId, historyId, nodeId } = header
  for (const [field, value] of Object.entries({ cluster_id: clusterId, history_id: historyId }))
    if (!HEX_ID.test(value))
      throw outOfOrder(`header.${field}`, `${quoted(value)} is not an id of 32 hex digits`)
  return {
    clusterId: clusterId as ClusterId,
    historyId: historyId as HistoryId,
    index: toCount(header.index, 'header.index'),
    term: toCount(header.term, 'header.term'),
    logTimeMs: toCount(header.logTimeMs, 'header.log_time_ms'),
    nodeId,
  }
}

function outOfOrder(field: string, message: string): MarketplaceError {
  return new MarketplaceError({
    reason: 'INVALID_ARGUMENT',
    field,
    message,
    help: 'send the header and the chunks that Backup returned, then the sha256 and the chunks of each blob',
  })
}

function tooLarge(what: string, bytesMax: number): MarketplaceError {
  return new MarketplaceError({
    reason: 'LIMIT_EXCEEDED',
    field: 'chunk',
    message: `${what} exceeds the limit of ${bytesMax} bytes`,
    help: 'no package is this large; send its content as Download returned it',
    details: { limit: String(bytesMax) },
  })
}
