import type { IncomingMessage } from 'node:http'
import { EnvelopeReader } from '../../client/transport/envelope.js'
import { LIMITS } from '../../model/limit.js'
import { messageIn, notEnveloped } from '../connect/envelope.js'
import { type BodyContext, CHUNK_BYTES, checkSize, chunksOf } from './request-body.js'

/** A body that its handler reads while it arrives. */
export class StreamedBody {
  /** A reader that stops early leaves the rest to the next. @throws INVALID_ARGUMENT, LIMIT_EXCEEDED, DEADLINE */
  readonly chunks: AsyncIterable<Buffer>
  /** Aborts if the client has left, or may no longer send. */
  readonly signal: AbortSignal
  /** 0 if the headers do not say. */
  readonly announcedBytes: number

  constructor(
    request: IncomingMessage,
    private readonly context: BodyContext,
  ) {
    const all = chunksOf(request, context)
    this.chunks = { [Symbol.asyncIterator]: () => ({ next: () => all.next() }) }
    this.signal = context.signal
    this.announcedBytes = Number(request.headers['content-length'] ?? 0)
  }

  /** Counts memory that the handler occupies until it ends. @throws OVERLOADED */
  hold(bytes: number): void {
    // After the end of the request, nobody would release a reservation.
    this.signal.throwIfAborted()
    this.context.memory.grow(bytes)
  }

  /** Drops the rest, as far as the limits of the body allow. */
  async drain(): Promise<void> {
    // It may wait for long, and holds nothing.
    this.context.memory.release()
    try {
      for await (const _ of this.chunks);
    } catch {
      // The refusal that came first is the answer.
    }
  }
}

/**
 * Yields the messages of a Connect stream, and reads no further than they are taken. Only the message that is arriving occupies memory.
 * @throws INVALID_ARGUMENT, LIMIT_EXCEEDED, OVERLOADED, DEADLINE
 */
export async function* streamMessages(
  request: IncomingMessage,
  context: BodyContext,
): AsyncGenerator<Buffer, void, undefined> {
  const { rule, memory, signal } = context
  const ofMessage = { ...context, rule: { ...rule, bytesMax: LIMITS.unaryMessageBytesMax } }
  const reader = new EnvelopeReader((sizeBytes) => checkSize(sizeBytes, ofMessage))
  for await (const chunk of chunksOf(request, context)) {
    signal.throwIfAborted()
    memory.grow(Math.max(chunk.length, CHUNK_BYTES))
    const heldBytes = reader.heldBytes + chunk.length
    for (const each of reader.read(chunk)) yield messageIn(each)
    // After the end of the request, nobody would release a reservation.
    if (reader.heldBytes === heldBytes || signal.aborted) continue
    memory.release()
    memory.grow(reader.heldBytes)
  }
  if (reader.heldBytes > 0) throw notEnveloped()
}
