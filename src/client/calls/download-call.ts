import { createHash } from 'node:crypto'
import { type ClientReadableStream, Metadata } from '@grpc/grpc-js'
import type { StreamRequest as DownloadRequest } from '../../interface/package-store.js'
import type { Digest } from '../../model/content-hash.js'
import { MarketplaceError } from '../../model/error.js'
import { repositoryName } from '../../model/image-name.js'
import { LIMITS } from '../../model/limit.js'
import { hasFiles } from '../../model/name-prefix.js'
import type { Received } from '../../wire/message.js'
import { contentHashToMessage, packageIdToMessage } from '../../wire/package-id-message.js'
import { readDemandToMessage } from '../../wire/request-options.js'
import { fromCallError } from '../transport/call-error.js'
import type { Endpoint } from '../transport/endpoint.js'
import type { RpcClient } from '../transport/rpc-client.js'
import { StallGuard } from '../transport/stall-guard.js'
import { stalled } from './publish-call.js'

export type { StreamRequest as DownloadRequest } from '../../interface/package-store.js'

/** A node's stream of a blob from an offset on, after its header was read. */
interface OpenDownload {
  readonly endpoint: Endpoint
  readonly call: ClientReadableStream<Received<'DownloadResponse'>>
  readonly messages: AsyncIterator<Received<'DownloadResponse'>>
  readonly guard: StallGuard
  readonly sizeBytes: number
}

/** Broken streams after which a download is given up. */
const BREAKS_MAX = 100
/**
 * Consecutive streams without a single byte after which a download is given up. Raised to the number of nodes if that
 * is higher.
 */
const FRUITLESS_MIN = 3

/**
 * Downloads a blob. If a node fails in the middle, another one continues from the byte where it stopped. A download
 * from offset 0 is verified against its hash.
 * @throws VERIFICATION_FAILED if a node sends more than it announced or, before the last chunk, if the hash does not match
 */
export async function* downloadBlob(
  caller: RpcClient,
  request: DownloadRequest,
  onProgress: (receivedBytes: number, sizeBytes: number) => void,
): AsyncGenerator<Uint8Array, void, undefined> {
  const { offset: first = 0 } = request
  const hash = createHash('sha256')
  const checkHash = (): void => {
    const actual = hash.digest('hex')
    if (first === 0 && actual !== request.sha256) throw wrongBytes(request.sha256, actual)
  }
  let at = first
  let sizeBytes: number | undefined
  let breaks = 0
  let fruitless = 0
  while (sizeBytes === undefined || at < sizeBytes) {
    const before = at
    const open = await caller.attempts('read', (endpoint) => openDownload(caller, endpoint, request, at))
    try {
      sizeBytes ??= open.sizeBytes
      if (open.sizeBytes !== sizeBytes) throw otherSize(open.endpoint.address, open.sizeBytes, sizeBytes)
      for await (const chunk of chunksOf(open, caller.times.stallMs)) {
        if (at + chunk.length > sizeBytes) throw tooMuch(open.endpoint.address, sizeBytes)
        hash.update(chunk)
        at += chunk.length
        // A reader that knows the size takes the last chunk for success, and may pass it on.
        if (at === sizeBytes) checkHash()
        onProgress(at, sizeBytes)
        yield chunk
      }
      if (at < sizeBytes) throw cutShort(open.endpoint.address, at, sizeBytes)
    } catch (error) {
      const trouble = fromCallError(error, open.endpoint.address)
      if (trouble.reason === 'VERIFICATION_FAILED') throw trouble
      // If the stream broke after its last byte, the download is complete.
      if (at === sizeBytes) break
      caller.pool.leave(open.endpoint)
      fruitless = at > before ? 0 : fruitless + 1
      if (++breaks >= BREAKS_MAX || fruitless >= Math.max(FRUITLESS_MIN, caller.pool.size))
        throw givenUp(trouble, breaks, at, sizeBytes)
    } finally {
      open.guard.stop()
      open.call.cancel()
    }
    if (fruitless > 0) await caller.backOff(fruitless)
  }
  // No chunk has come.
  if (at === first) checkHash()
}

/** Yields the chunks after the header. A message without bytes does not reset the stall timer. */
async function* chunksOf(
  { endpoint, messages, guard }: OpenDownload,
  stallMs: number,
): AsyncGenerator<Uint8Array, void, undefined> {
  for (;;) {
    const next = await messages.next().catch((error: unknown) => {
      throw guard.stalled ? stalled(endpoint.address, error) : error
    })
    if (next.done) return
    const { chunk } = next.value
    if (chunk === undefined || chunk === null || chunk.length === 0) continue
    // A slow reader is not the node's silence.
    guard.stop()
    yield chunk
    guard.moved(stallMs)
  }
}

async function openDownload(
  caller: RpcClient,
  endpoint: Endpoint,
  request: DownloadRequest,
  offset: number,
): Promise<OpenDownload> {
  const call = endpoint.store.download(
    {
      contentHash: contentHashToMessage({ algorithm: 'sha256', digest: request.sha256 }),
      id: request.id === undefined ? null : packageIdToMessage(request.id),
      repository: request.repository === undefined ? '' : repositoryName(request.repository),
      offset,
      length: 0,
      withDistrusted: request.withDistrusted ?? false,
      ...readDemandToMessage(caller.session.demand(request.demand)),
    },
    new Metadata(),
  )
  // A broken stream is reported by the iterator; without a listener it would end the process.
  call.on('error', () => {})
  const guard = new StallGuard(caller.clock, () => call.cancel())
  guard.moved(caller.times.stallMs)
  const messages = call[Symbol.asyncIterator]() as AsyncIterator<Received<'DownloadResponse'>>
  try {
    const first = await messages.next()
    if (first.done) throw cutShort(endpoint.address, offset, undefined)
    const { header } = first.value
    if (header === undefined || header === null) throw noHeader(endpoint.address)
    const bytesMax =
      request.id === undefined || hasFiles(request.id) ? LIMITS.largeBlobBytesMax : LIMITS.blobBytesMax
    if (header.sizeBytes > bytesMax) throw tooLarge(endpoint.address, header.sizeBytes, bytesMax)
    return { endpoint, call, messages, guard, sizeBytes: header.sizeBytes }
  } catch (error) {
    guard.stop()
    call.cancel()
    throw guard.stalled ? stalled(endpoint.address, error) : fromCallError(error, endpoint.address)
  }
}

function cutShort(address: string, received: number, sizeBytes: number | undefined): MarketplaceError {
  return new MarketplaceError({
    reason: 'UNREACHABLE',
    message:
      sizeBytes === undefined
        ? `${address} ended the download before it began`
        : `${address} ended the download after ${received} of ${sizeBytes} bytes`,
    help: 'try another node',
  })
}

function givenUp(
  trouble: MarketplaceError,
  breaks: number,
  received: number,
  sizeBytes: number | undefined,
): MarketplaceError {
  const far = sizeBytes === undefined ? 'before it began' : `at ${received} of ${sizeBytes} bytes`
  return new MarketplaceError({
    reason: trouble.reason,
    message: `the download broke ${breaks === 1 ? 'once' : `${breaks} times`} and was abandoned ${far}: ${trouble.message}`,
    help: trouble.help || 'try again later',
    details: trouble.details,
    cause: trouble,
  })
}

function otherSize(address: string, sizeBytes: number, before: number): MarketplaceError {
  return untrue(
    `${address} announces ${sizeBytes} bytes for this package, but another node announced ${before}`,
  )
}

function tooMuch(address: string, sizeBytes: number): MarketplaceError {
  return untrue(`${address} sends more than the ${sizeBytes} bytes that it announced`)
}

function tooLarge(address: string, sizeBytes: number, bytesMax: number): MarketplaceError {
  return untrue(`${address} announces ${sizeBytes} bytes; no package has more than ${bytesMax}`)
}

function noHeader(address: string): MarketplaceError {
  return untrue(`${address} sent a download without a header`)
}

/** The error for an answer that a correct node never sends. */
function untrue(message: string): MarketplaceError {
  return new MarketplaceError({
    reason: 'VERIFICATION_FAILED',
    field: 'content',
    message,
    help: 'try again with another node, and tell the operator of the registry',
  })
}

export function wrongBytes(expected: Digest, actual: string): MarketplaceError {
  return new MarketplaceError({
    reason: 'VERIFICATION_FAILED',
    field: 'content',
    message: `the downloaded content has sha256 ${actual} instead of ${expected}`,
    help: 'try again; if it happens again, tell the operator to run `ggen-market cluster verify`',
    details: { expected, actual },
  })
}
