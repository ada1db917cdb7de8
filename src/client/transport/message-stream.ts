import type { ClientReadableStream } from '@grpc/grpc-js'
import { stalled } from '../calls/publish-call.js'
import { fromCallError } from './call-error.js'
import type { Endpoint } from './endpoint.js'
import type { RpcClient } from './rpc-client.js'
import { StallGuard } from './stall-guard.js'

/** Reads the messages that one node streams over one call. If the node goes silent, the call is cancelled. */
export class MessageStream<Message> {
  readonly #guard: StallGuard
  readonly #messages: AsyncIterator<Message>

  constructor(
    caller: Pick<RpcClient, 'clock'>,
    private readonly endpoint: Endpoint,
    private readonly call: ClientReadableStream<Message>,
  ) {
    // The iterator reports a broken stream. Without this listener, the error event would end the process.
    call.on('error', () => {})
    this.#guard = new StallGuard(caller.clock, () => call.cancel())
    this.#messages = call[Symbol.asyncIterator]() as AsyncIterator<Message>
  }

  /**
   * Returns the next message. Only time spent waiting for the node counts, not the time between calls.
   * @param silenceMs longest wait for the node
   * @throws UNREACHABLE, DEADLINE, and errors that the node returns
   */
  async next(silenceMs: number): Promise<IteratorResult<Message>> {
    this.#guard.moved(silenceMs)
    try {
      return await this.#messages.next()
    } catch (error) {
      this.call.cancel()
      const { address } = this.endpoint
      throw this.#guard.stalled ? stalled(address, error) : fromCallError(error, address)
    } finally {
      this.#guard.stop()
    }
  }

  /** Cancels the call. */
  end(): void {
    this.#guard.stop()
    this.call.cancel()
  }
}
