import { type ClientWritableStream, Metadata } from '@grpc/grpc-js'
import type { Content } from '../../interface/package-store.js'
import { bytesOf } from '../../interface/whole-content.js'
import { MarketplaceError } from '../../model/error.js'
import { LIMITS } from '../../model/limit.js'
import type { Received, Sent } from '../../wire/message.js'
import { toBuffer } from '../../wire/metadata-message.js'
import { fromCallError } from '../transport/call-error.js'
import type { Endpoint } from '../transport/endpoint.js'
import type { RpcClient } from '../transport/rpc-client.js'
import { StallGuard } from '../transport/stall-guard.js'

export type { Content } from '../../interface/package-store.js'

/**
 * After the last byte, the node may have to send the content to another peer, and cannot report progress. If it is slower than this, the
 * call counts as stalled.
 */
export const RESENT_BYTES_PER_MS = 1024
/** A node that unpacks and hashes stored content more slowly than this counts as stalled. */
export const INSPECTED_BYTES_PER_MS = 10 * 1024
const QUEUED_MESSAGES_MAX = 2

/** Publishes a version through one node. */
export function sendPublish(
  endpoint: Endpoint,
  caller: RpcClient,
  header: Sent<'PublishHeader'>,
  content: Content,
  onProgress: (sentBytes: number) => void,
): Promise<Received<'PublishResponse'>> {
  const open: OpenCall<Sent<'PublishHeader'>, Received<'PublishResponse'>> = (callback) =>
    endpoint.registry.publish(new Metadata(), callback)
  return sendContent(endpoint, caller, open, header, content, onProgress)
}

/** Uploads to one node. */
export function sendUpload(
  endpoint: Endpoint,
  caller: RpcClient,
  header: Sent<'UploadHeader'>,
  content: Content,
): Promise<Received<'UploadResponse'>> {
  const open: OpenCall<Sent<'UploadHeader'>, Received<'UploadResponse'>> = (callback) =>
    endpoint.store.upload(caller.metadata(), callback)
  return sendContent(endpoint, caller, open, header, content, () => {})
}

type OpenCall<Header, Response> = OpenStream<{ header?: Header; chunk?: Buffer }, Response>
export type OpenStream<Message, Response> = (
  callback: (error: Error | null, value?: Response) => void,
) => ClientWritableStream<Message>

/** Sends a header and the content to one node. */
function sendContent<Header, Response>(
  endpoint: Endpoint,
  caller: RpcClient,
  open: OpenCall<Header, Response>,
  header: Header,
  content: Content,
  onProgress: (sentBytes: number) => void,
): Promise<Response> {
  async function* messages() {
    yield { header }
    let sent = 0
    for await (const chunk of chunked(bytesOf(content))) {
      yield { chunk: toBuffer(chunk) }
      sent += chunk.length
      onProgress(sent)
    }
  }
  return sendStream(endpoint, caller, open, messages(), () => content.sizeBytes / RESENT_BYTES_PER_MS)
}

/**
 * Sends messages to one node, with back-pressure. The answer can arrive before the last message: a refusal, or a
 * success because the node already has everything.
 * @param workMs time for the answer after the last message, in addition to `stallMs`
 */
export async function sendStream<Message, Response>(
  endpoint: Endpoint,
  caller: RpcClient,
  open: OpenStream<Message, Response>,
  messages: AsyncIterable<Message>,
  workMs: () => number,
): Promise<Response> {
  const { stallMs } = caller.times
  let settled = false
  let call: ReturnType<typeof open> | undefined
  const guard = new StallGuard(caller.clock, () => call?.cancel())
  const answer = endpoint.unary<Response>((callback) => {
    call = open(callback)
    return call
  })
  // Not Promise.race: each race would stay in memory, with its chunk, until the answer comes.
  let wake = () => {}
  let wakeWriter = () => {}
  const unlessAnswered = <T>(work: Promise<T>) =>
    new Promise<T | undefined>((resolve, reject) => {
      wake = () => resolve(undefined)
      work.then(resolve, reject)
    })
  const settle = () => {
    settled = true
    wake()
  }
  const done = answer.then(settle, settle)
  const iterator = messages[Symbol.asyncIterator]()
  try {
    while (!settled) {
      // A slow source is not the node's silence.
      guard.stop()
      const next = await unlessAnswered(iterator.next())
      if (next === undefined || next.done === true) break
      guard.moved(stallMs)
      call?.write(next.value, () => wakeWriter())
      // Not `drain`: on a slow line, all 16 messages of the stream's buffer take longer than `stallMs`.
      if ((call?.writableLength ?? 0) > QUEUED_MESSAGES_MAX && !settled)
        await unlessAnswered(
          new Promise<void>((resolve) => {
            wakeWriter = resolve
          }),
        )
    }
    if (!settled) call?.end()
    guard.moved(stallMs + workMs())
    return await answer
  } catch (error) {
    call?.cancel()
    await done
    if (guard.stalled) throw stalled(endpoint.address, error)
    throw fromCallError(error, endpoint.address)
  } finally {
    guard.stop()
    iterator.return?.().catch(() => {})
  }
}

/** Splits a stream into pieces of at most LIMITS.chunkBytesMin, the size with the best throughput. */
export async function* chunked(
  source: AsyncIterable<Uint8Array>,
): AsyncGenerator<Uint8Array, void, undefined> {
  for await (const bytes of source)
    for (let at = 0; at < bytes.length; at += LIMITS.chunkBytesMin)
      yield bytes.subarray(at, at + LIMITS.chunkBytesMin)
}

export function stalled(address: string, cause: unknown): MarketplaceError {
  return new MarketplaceError({
    reason: 'DEADLINE',
    message: `the stream with ${address} stalled`,
    help: 'try another node',
    cause,
  })
}
