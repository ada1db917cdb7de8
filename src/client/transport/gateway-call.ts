import { PassThrough, type Readable } from 'node:stream'
import { setImmediate as nextTurn } from 'node:timers/promises'
import { type Channel, Metadata, type MethodDefinition, status } from '@grpc/grpc-js'
import type { Timer } from '../../runtime/clock.js'
import { envelope } from './envelope.js'
import { webClock } from './web-runtime.js'

type Call = ReturnType<Channel['createCall']>
type Listener = Parameters<Call['start']>[1]

/** A batch stays below the 1 MiB that nginx takes by default, unless one message is larger. */
export const BATCH = { bytesMax: 512 * 1024, messagesMax: 1_000 } as const

/** Makes one HTTP request, and yields the messages of its answer. @param message the only one, if the method takes no stream */
export type Send = (
  body: Buffer | Readable,
  message: Buffer | undefined,
  signal: AbortSignal,
) => AsyncIterable<Buffer>

/**
 * A call of grpc-js that goes over HTTP/1.1. There a proxy may hold back the answer until the request has ended. So a bidirectional stream
 * becomes a series of requests, each with the messages that were written meanwhile.
 */
export class GatewayCall implements Call {
  readonly #ended = new AbortController()
  readonly #upload: PassThrough | undefined
  readonly #queue: Buffer[] = []
  #listener: Listener | undefined
  #timer: Timer | undefined
  #isHalfClosed = false
  #isWanted = false
  #wake = () => {}

  /** @param deadlineMs since the Unix epoch; may be `Infinity` */
  constructor(
    private readonly method: Pick<MethodDefinition<unknown, unknown>, 'requestStream' | 'responseStream'>,
    private readonly deadlineMs: number,
    private readonly send: Send,
  ) {
    this.#upload = method.requestStream && !method.responseStream ? new PassThrough() : undefined
  }

  start(_metadata: Metadata, listener: Listener): void {
    this.#listener = listener
    // The headers of the answer come only after the upload, so nobody must wait for them.
    if (this.#upload !== undefined) process.nextTick(() => listener.onReceiveMetadata(new Metadata()))
    if (Number.isFinite(this.deadlineMs))
      this.#timer = webClock.after(Math.max(0, this.deadlineMs - Date.now()), () =>
        this.#end(status.DEADLINE_EXCEEDED, 'the deadline has passed'),
      )
    this.#run(listener).then(
      () => this.#end(status.OK, ''),
      (cause: unknown) => this.#end(status.UNAVAILABLE, String(cause), cause),
    )
  }

  sendMessageWithContext({ callback }: Parameters<Call['sendMessageWithContext']>[0], message: Buffer): void {
    if (this.#upload !== undefined) {
      this.#upload.write(envelope(message), () => callback?.())
      return
    }
    this.#queue.push(message)
    this.#wake()
    callback?.()
  }

  halfClose(): void {
    this.#isHalfClosed = true
    this.#upload?.end()
    this.#wake()
  }

  startRead(): void {
    this.#isWanted = true
    this.#wake()
  }

  cancelWithStatus(code: status, details: string): void {
    this.#end(code, details)
  }

  readonly getPeer = () => 'gateway'
  readonly getCallNumber = () => 0
  readonly getAuthContext = () => null
  readonly setCredentials = () => {}

  async #run(listener: Listener): Promise<void> {
    for await (const [body, only] of this.#requests())
      for await (const message of this.send(body, only, this.#ended.signal)) {
        await this.#until(() => this.#isWanted)
        this.#isWanted = false
        listener.onReceiveMessage(message)
      }
  }

  async *#requests(): AsyncGenerator<readonly [body: Buffer | Readable, only?: Buffer]> {
    if (this.#upload !== undefined) return yield [this.#upload]
    const { requestStream, responseStream } = this.method
    for (;;) {
      await this.#until(() => this.#queue.length > 0 || this.#isHalfClosed)
      const [first] = this.#queue
      if (first === undefined) return
      if (!requestStream) return yield [responseStream ? envelope(first) : first, first]
      // Lets the caller write what it has ready.
      await nextTurn()
      yield [this.#batch()]
    }
  }

  #batch(): Buffer {
    let sizeBytes = 0
    const over = this.#queue.findIndex(({ length }, at) => {
      sizeBytes += length
      return at > 0 && (sizeBytes > BATCH.bytesMax || at === BATCH.messagesMax)
    })
    const messages = this.#queue.splice(0, over === -1 ? this.#queue.length : over)
    return Buffer.concat(messages.map((message) => envelope(message)))
  }

  /** @throws if the call has ended */
  async #until(isReady: () => boolean): Promise<void> {
    for (;;) {
      this.#ended.signal.throwIfAborted()
      if (isReady()) return
      await new Promise<void>((resolve) => {
        this.#wake = resolve
      })
    }
  }

  /** grpc-js copies the fields of a status into the error of its call, `cause` too. */
  #end(code: status, details: string, cause?: unknown): void {
    if (this.#ended.signal.aborted) return
    this.#ended.abort()
    this.#timer?.cancel()
    this.#wake()
    const ended = { code, details, metadata: new Metadata(), cause }
    process.nextTick(() => this.#listener?.onReceiveStatus(ended))
  }
}
