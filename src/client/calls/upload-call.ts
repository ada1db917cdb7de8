import { createHash } from 'node:crypto'
import type { Reflected } from '../../interface/answer.js'
import type { StoredContent } from '../../interface/package-store.js'
import { type ContentHash, type Digest, sha256Hash } from '../../model/content-hash.js'
import { hasReason, MarketplaceError } from '../../model/error.js'
import type { Received, Sent } from '../../wire/message.js'
import { toBuffer } from '../../wire/metadata-message.js'
import { contentHashToMessage } from '../../wire/package-id-message.js'
import type { Endpoint } from '../transport/endpoint.js'
import type { RpcClient } from '../transport/rpc-client.js'
import { chunked, type OpenStream, RESENT_BYTES_PER_MS, sendStream } from './publish-call.js'

export interface UploadOptions {
  /** Exact size of the source. With it, a node can refuse a blob before its first byte. */
  readonly sizeBytes?: number | undefined
  /** Cancels the upload, which then throws the signal's reason. */
  readonly signal?: AbortSignal | undefined
}

/** A blob that a majority holds, so that `register` can refer to it. */
export interface UploadReceipt extends StoredContent, Reflected {
  readonly contentHash: ContentHash
  readonly holders: readonly string[]
  /** Log time after which it is removed, unless a version refers to it. */
  readonly leaseEndMs: number
}

/** So much of a source is kept in memory for another attempt. */
export const REPLAY_BYTES_MAX = 1024 * 1024
/** Longest wait for the node to accept the header. A proxy may hold its response headers back. */
export const CONTINUE_MS = 5_000

/** Hashes a source that can be read only once, and repeats its start. */
class ReplayedSource {
  readonly hash = createHash('sha256')
  readBytes = 0
  /** Set if the source has thrown. */
  failure: { readonly error: unknown } | undefined
  readonly #chunks: AsyncGenerator<Uint8Array, void>
  /** Promises, because an attempt can end while it waits for a chunk. */
  readonly #start: Promise<Uint8Array | undefined>[] = []

  constructor(source: AsyncIterable<Uint8Array>) {
    this.#chunks = chunked(source)
  }

  get canReplay(): boolean {
    return this.readBytes <= REPLAY_BYTES_MAX && this.failure === undefined
  }

  async *read(): AsyncGenerator<Uint8Array> {
    for (let at = 0; ; at++) {
      const next = this.#start[at] ?? this.#next()
      if (this.canReplay) this.#start[at] = next
      const chunk = await next
      if (chunk === undefined) return
      yield chunk
    }
  }

  /** Leaves a source alone that was never read. */
  close(): void {
    this.#chunks.return().catch(() => {})
  }

  async #next(): Promise<Uint8Array | undefined> {
    const { done, value } = await this.#chunks.next().catch((error: unknown) => {
      this.failure = { error }
      throw error
    })
    if (done) return undefined
    this.hash.update(value)
    this.readBytes += value.length
    return value
  }
}

/** Uploads a source that can be read only once, and names its hash last. */
export async function uploadOnce(
  caller: RpcClient,
  bytes: AsyncIterable<Uint8Array>,
  options: UploadOptions,
): Promise<UploadReceipt> {
  const { signal } = options
  const source = new ReplayedSource(bytes)
  try {
    const outcome = await caller.attempts('upload', async (endpoint) => {
      try {
        signal?.throwIfAborted()
        return await send(endpoint, caller, source, options)
      } catch (error) {
        if (signal?.aborted) return { error: signal.reason }
        if (source.failure !== undefined) return source.failure
        if (hasReason(error, 'INVALID_ARGUMENT') && error.field === 'content_hash')
          throw needsHashFirst(endpoint.address, source.readBytes)
        if (source.canReplay) throw error
        return { error: caller.failed(endpoint, error) }
      }
    })
    if ('error' in outcome) throw outcome.error
    const { index, historyId, sizeBytes, holders, leaseEndMs } = outcome
    const sha256 = source.hash.digest('hex') as Digest
    return { index, historyId, sha256, contentHash: sha256Hash(sha256), sizeBytes, holders, leaseEndMs }
  } finally {
    source.close()
  }
}

async function send(
  endpoint: Endpoint,
  caller: RpcClient,
  source: ReplayedSource,
  { sizeBytes, signal }: UploadOptions,
): Promise<Received<'UploadResponse'>> {
  let cancel = () => {}
  let accept = () => {}
  const accepted = new Promise<void>((resolve) => {
    accept = resolve
  })
  const timer = caller.clock.after(CONTINUE_MS, accept)
  const open: OpenStream<Sent<'UploadRequest'>, Received<'UploadResponse'>> = (callback) => {
    const call = endpoint.store.upload(caller.metadata(), callback)
    cancel = () => call.cancel()
    signal?.addEventListener('abort', cancel)
    return call.once('metadata', accept)
  }
  async function* messages(): AsyncGenerator<Sent<'UploadRequest'>> {
    yield { header: { sizeBytes: sizeBytes ?? 0 } }
    await accepted
    for await (const chunk of source.read()) yield { chunk: toBuffer(chunk) }
    const contentHash = contentHashToMessage(sha256Hash(source.hash.copy().digest('hex') as Digest))
    yield { trailer: { contentHash, sizeBytes: sizeBytes ?? source.readBytes } }
  }
  try {
    return await sendStream(endpoint, caller, open, messages(), () => source.readBytes / RESENT_BYTES_PER_MS)
  } finally {
    timer.cancel()
    signal?.removeEventListener('abort', cancel)
  }
}

function needsHashFirst(address: string, readBytes: number): MarketplaceError {
  return new MarketplaceError({
    reason: 'UNSUPPORTED',
    field: 'content_hash',
    message: `${address} runs an older release, which needs the hash of an upload before its bytes`,
    help: 'upgrade the node, or upload content whose hash and size are known',
    details: { readBytes: String(readBytes) },
  })
}
