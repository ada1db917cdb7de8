import type { Reflected } from '../../interface/answer.js'
import { MarketplaceError } from '../../model/error.js'
import type { ReadDemand } from '../../model/read-demand.js'
import type { Clock } from '../../runtime/clock.js'
import type { MetricsCollector } from '../../runtime/metrics.js'
import type { ClientParts } from '../client-parts.js'
import { closed } from '../client-refusals.js'
import type { ProgramTracer } from '../transport/program-tracer.js'
import type { Session } from '../transport/session.js'

/**
 * Passes a client's calls on to its registry, store and search engine. The first call opens them. Reads reflect the
 * client's own writes. Each call is counted and timed, including retries and opening.
 */
export class ClientCalls {
  #parts: Promise<ClientParts> | undefined
  #closed = false

  /** @param open called by the first call, and again by the next one if it failed */
  constructor(
    private readonly open: () => Promise<ClientParts>,
    private readonly context: {
      readonly session: Session
      readonly clock: Clock
      readonly metrics?: MetricsCollector | undefined
      readonly tracer?: ProgramTracer | undefined
    },
  ) {}

  /** Returns the opened parts. @throws SHUTTING_DOWN, and whatever opening them throws */
  ready(): Promise<ClientParts> {
    if (this.#closed) return Promise.reject(closed())
    this.#parts ??= this.open().catch((error: unknown) => {
      this.#parts = undefined
      throw error
    })
    return this.#parts
  }

  /** @param action receives the read demand to send: the caller's own, or one that covers this client's writes */
  read<T>(
    call: string,
    asked: ReadDemand,
    action: (parts: ClientParts, demand: ReadDemand) => Promise<T>,
  ): Promise<T> {
    const { session } = this.context
    const { consistency, minIndex, historyId } = session.demand(asked)
    return this.counted(call, async (parts) => {
      try {
        return await action(parts, { consistency, minIndex, historyId })
      } catch (error) {
        if (error instanceof MarketplaceError) session.met(error)
        throw error
      }
    })
  }

  write<T extends Reflected>(call: string, action: (parts: ClientParts) => Promise<T>): Promise<T> {
    return this.counted(call, async (parts) => {
      const answer = await action(parts)
      this.wrote(answer)
      return answer
    })
  }

  /** Runs a call that is neither a read that must reflect earlier writes nor a write. */
  counted<T>(call: string, action: (parts: ClientParts) => Promise<T>): Promise<T> {
    const { tracer } = this.context
    return tracer === undefined ? this.#timed(call, action) : this.#traced(tracer, call, action)
  }

  #traced<T>(tracer: ProgramTracer, call: string, action: (parts: ClientParts) => Promise<T>): Promise<T> {
    return tracer.call(call, () => this.#timed(call, action))
  }

  async #timed<T>(call: string, action: (parts: ClientParts) => Promise<T>): Promise<T> {
    const { metrics, clock } = this.context
    if (metrics === undefined) return action(await this.ready())
    const startMs = clock.monotonicMs()
    try {
      return await action(await this.ready())
    } catch (error) {
      metrics.error(error, call)
      throw error
    } finally {
      const help = 'Duration of calls of this client, retries included.'
      metrics.timing('client_call_seconds', help, clock.monotonicMs() - startMs, { call })
    }
  }

  /** Makes later reads reflect this write. */
  wrote({ historyId, index }: Reflected): void {
    this.context.session.wrote(historyId, index)
  }

  async close(): Promise<void> {
    if (this.#closed) return
    this.#closed = true
    const parts = await this.#parts?.catch(() => undefined)
    await parts?.close()
  }
}
