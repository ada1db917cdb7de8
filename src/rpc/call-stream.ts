import { type ClientDuplexStream, type ServerDuplexStream, status } from '@grpc/grpc-js'
import { pieces } from '../model/codec.js'
import { LIMITS } from '../model/limit.js'
import { type Clock, inTime } from '../runtime/clock.js'
import { asBuffer } from './frame-bytes.js'
import type { CallFrame, CallFrame__Output } from './gen/ggen/raft/v1/CallFrame.js'
import { peerCertificate } from './peer-certificate.js'

export type CallerStream = ClientDuplexStream<CallFrame, CallFrame__Output>
export type CalleeStream = ServerDuplexStream<CallFrame__Output, CallFrame>

const QUEUED_FRAMES_MAX = 2

/** Thrown if the other side does not respond in time. */
export class Silence extends Error {
  override readonly name = 'Silence'
}

/** Thrown if the body to send cannot be read. This is a local error, not one of the network. `cause` contains it. */
export class SourceFailed extends Error {
  override readonly name = 'SourceFailed'
}

/**
 * One side of a call. It sends and receives frames with backpressure in both directions, and limits every wait for the
 * other side. Waits for the local source or reader are not limited.
 */
export class CallStream {
  readonly #frames: AsyncIterator<CallFrame__Output>
  #broken: Error | undefined
  #onSent: (() => void) | undefined
  #onBroken: ((error: Error) => void) | undefined

  constructor(
    private readonly stream: CallerStream | CalleeStream,
    private readonly clock: Clock,
    public silenceMs: number,
  ) {
    stream.on('error', (error: Error) => this.#break(error))
    stream.on('cancelled', () => this.#break(new Error('the caller cancelled the call or disconnected')))
    stream.on('status', () => this.#break(new Error('the call has ended')))
    stream.on('close', () => this.#break(new Error('the stream is closed')))
    // By default, the end of the frames destroys the stream. It could not send its own end then, and both sides would keep it for ever.
    this.#frames = stream.iterator({ destroyOnReturn: false })
  }

  /** The certificate (DER) of the other side. Undefined on a connection in plain text. Known once a frame has arrived. */
  get certificate(): Uint8Array | undefined {
    return peerCertificate(this.stream)
  }

  get isBroken(): boolean {
    return this.#broken !== undefined
  }

  /** Returns the next frame, or undefined if the other side has ended its direction. @throws Silence */
  async nextOrEnd(): Promise<CallFrame__Output | undefined> {
    return (await this.within(this.#frames.next())).value
  }

  /** Returns the next frame, without a time limit. */
  async read(): Promise<CallFrame__Output> {
    const result = await this.#frames.next()
    if (result.done === true) throw this.#broken ?? new Error('the stream ended too early')
    return result.value
  }

  /** Returns the next frame. @throws Silence if it takes longer than `limitMs` */
  next(limitMs = this.silenceMs): Promise<CallFrame__Output> {
    return this.within(this.read(), limitMs)
  }

  /** Sends a frame, and resolves once there is room for the next one. @throws Silence if that takes too long */
  async write(frame: CallFrame): Promise<void> {
    if (this.#broken !== undefined) throw this.#broken
    this.stream.write(frame, () => this.#onSent?.())
    // Not `drain`: on a slow line, all 16 frames of the stream's buffer take so long that it looks like silence.
    if (this.stream.writableLength <= QUEUED_FRAMES_MAX) return
    const room = new Promise<void>((resolve, reject) => {
      this.#onSent = resolve
      this.#onBroken = reject
    })
    await this.within(room)
  }

  /**
   * Sends a body and its trailer.
   * @param wanted called before each frame; if it returns false, sending stops without an error
   * @throws SourceFailed if the body itself throws
   */
  async writeBody(body: AsyncIterable<Uint8Array>, wanted: () => boolean): Promise<void> {
    let bodyBytes = 0
    for await (const chunk of namingItsErrors(body)) {
      for (const piece of pieces(chunk, LIMITS.chunkBytesMax)) {
        if (!wanted()) return
        await this.write({ chunk: asBuffer(piece) })
        bodyBytes += piece.length
      }
    }
    if (wanted()) await this.write({ trailer: { bodyBytes } })
  }

  /** Ends the sending direction. */
  end(): void {
    this.stream.end()
  }

  /** Cancels the call in both directions. To destroy a server stream is not enough: its caller would keep waiting. */
  cancel(): void {
    this.#break(new Error('the call was cancelled'))
    if ('cancel' in this.stream) this.stream.cancel()
    else this.stream.emit('error', { code: status.CANCELLED, details: 'the call was cancelled' })
  }

  /** Returns the result of a promise. @throws Silence if it takes longer than `limitMs` */
  within<T>(promise: Promise<T>, limitMs = this.silenceMs): Promise<T> {
    return inTime(this.clock, limitMs, promise, () => new Silence(`no response for ${limitMs} ms`))
  }

  #break(error: Error): void {
    this.#broken ??= error
    this.#onBroken?.(this.#broken)
    this.#onBroken = undefined
  }
}

async function* namingItsErrors(body: AsyncIterable<Uint8Array>): AsyncIterable<Uint8Array> {
  const chunks = body[Symbol.asyncIterator]()
  let over = false
  try {
    while (true) {
      const result = await chunks.next().catch((cause: unknown) => {
        over = true
        throw new SourceFailed('the body could not be read', { cause })
      })
      if (result.done === true) {
        over = true
        return
      }
      yield result.value
    }
  } finally {
    if (!over) await chunks.return?.()
  }
}
