import type { Readable } from 'node:stream'
import { MarketplaceError } from '../model/error.js'
import { LIMITS } from '../model/limit.js'
import type { Clock } from '../runtime/clock.js'
import { decoded } from './request-decoding.js'

/** A stream of messages from a client. */
export interface ReadableCall extends Readable {
  readonly cancelled: boolean
}

/** A message of an upload: its header, a chunk or its trailer. */
export interface UploadPart<Header, Trailer = never> {
  readonly header?: Header | null | undefined
  readonly chunk?: Uint8Array | null | undefined
  readonly trailer?: Trailer | null | undefined
}

/** A stream that sends nothing for this long is aborted. */
const IDLE_MS = 60_000
const SEND_AGAIN =
  'an incomplete upload has no effect; send it again from the start, with the same request id if it has one'

/**
 * Reads the header of an upload, and returns it with the chunks that follow. Chunks are read only on demand. They return the trailer.
 * @throws INVALID_ARGUMENT if the stream does not start with a header; UPLOAD_INCOMPLETE if it breaks or stalls
 */
export async function openUpload<Header, Trailer = never>(
  call: ReadableCall,
  clock: Clock,
): Promise<{ readonly header: Header; readonly chunks: AsyncGenerator<Uint8Array, Trailer | undefined> }> {
  const parts = readMessages<UploadPart<Header, Trailer>>(call, clock, IDLE_MS)
  const first = await parts.next()
  const header = first.done === true ? undefined : first.value.header
  if (header === undefined || header === null) {
    throw new MarketplaceError({
      reason: 'INVALID_ARGUMENT',
      field: 'header',
      message: first.done === true ? 'the stream is empty' : 'the stream does not start with a header',
      help: 'send one message with the header, then the content in chunks',
    })
  }
  return { header, chunks: chunksOf(parts) }
}

async function* chunksOf<Trailer>(
  parts: AsyncIterator<UploadPart<unknown, Trailer>>,
): AsyncGenerator<Uint8Array, Trailer | undefined, undefined> {
  for (let at = 0; ; at++) {
    const next = await parts.next()
    if (next.done === true) return undefined
    const { chunk, trailer } = next.value
    if (trailer && (await parts.next()).done === true) return trailer
    if (chunk === undefined || chunk === null) throw noChunk(at)
    yield checkChunk(chunk)
  }
}

/**
 * Yields the messages of a stream until the client ends it.
 * @param idleMs maximum time without a message; default: no limit
 * @param help what to do if the stream breaks. The default says that the messages had no effect.
 * @throws UPLOAD_INCOMPLETE if the stream breaks or stalls; INVALID_ARGUMENT if a message cannot be decoded
 */
export async function* readMessages<Message>(
  call: ReadableCall,
  clock: Clock,
  idleMs?: number,
  help = SEND_AGAIN,
): AsyncGenerator<Message, void, undefined> {
  // Ending the iteration must not end the call, since its answer has yet to be sent.
  const messages = call.iterator({ destroyOnReturn: false }) as AsyncIterator<Message>
  for (;;) {
    let silent = false
    const timer =
      idleMs === undefined
        ? undefined
        : clock.after(idleMs, () => {
            silent = true
            // Ends the read below.
            call.destroy()
          })
    try {
      const next = await messages.next()
      if (next.done === true) return
      timer?.cancel()
      yield decoded(next.value)
    } catch (cause) {
      if (cause instanceof MarketplaceError) throw cause
      throw cut(silent ? `no message for ${(idleMs ?? 0) / 1_000} s` : 'the stream broke', help, cause)
    } finally {
      timer?.cancel()
    }
  }
}

function cut(why: string, help: string, cause: unknown): MarketplaceError {
  return new MarketplaceError({
    reason: 'UPLOAD_INCOMPLETE',
    message: `the upload is incomplete: ${why}`,
    help,
    cause,
  })
}

function noChunk(at: number): MarketplaceError {
  return new MarketplaceError({
    reason: 'INVALID_ARGUMENT',
    field: 'chunk',
    message: `message ${at + 1} after the header has no chunk`,
    help: 'send one header, and then only chunks. An Upload can end with one trailer',
  })
}

/** @throws LIMIT_EXCEEDED */
export function checkChunk(chunk: Uint8Array): Uint8Array {
  if (chunk.length > LIMITS.chunkBytesMax) throw chunkTooLarge(chunk.length)
  return chunk
}

function chunkTooLarge(bytes: number): MarketplaceError {
  return new MarketplaceError({
    reason: 'LIMIT_EXCEEDED',
    field: 'chunk',
    message: `a chunk has ${bytes} bytes, the limit is ${LIMITS.chunkBytesMax}`,
    help: `send chunks of ${LIMITS.chunkBytesMin} to ${LIMITS.chunkBytesMax} bytes`,
    details: { limit: String(LIMITS.chunkBytesMax) },
  })
}
