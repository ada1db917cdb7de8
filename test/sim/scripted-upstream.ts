import { toNamePattern, toUpstreamName } from '../../src/access/upstream/upstream.js'
import { MarketplaceError } from '../../src/model/error.js'
import { pause } from '../../src/runtime/clock.js'
import { silentLogger } from '../../src/runtime/logger.js'
import { MemoryMetrics } from '../../src/runtime/memory-metrics.js'
import type { OutboundDownload, OutboundStream } from '../../src/runtime/outbound/outbound.js'
import { type ReachedUpstream, UpstreamClient } from '../../src/upstream/upstream-client.js'
import type { DocumentParts } from '../../src/upstream/upstream-documents.js'
import { SimClock } from './sim-clock.js'

export const UPSTREAM: ReachedUpstream = {
  upstream: toUpstreamName('main'),
  protocol: 'npm',
  url: 'https://npm.example.org',
  packages: [toNamePattern('*')],
  mayBePrivate: false,
}

/** What the upstream does with a request. */
export type Reply =
  | 'reset'
  | 'silence'
  | {
      readonly status?: number
      readonly headers?: Readonly<Record<string, string>>
      readonly body?: string | AsyncIterable<Uint8Array>
    }

/** An upstream client on a simulated clock, whose requests are answered from a script. */
export class ScriptedUpstream {
  readonly #time = new SimClock()
  readonly clock = this.#time.forNode()
  readonly metrics = new MemoryMetrics()
  readonly requests: (OutboundDownload & { readonly atMs: number })[] = []
  /** Answers that were not closed. */
  open = 0
  #replies: Reply[] = []

  readonly client = new UpstreamClient({
    outbound: { open: (download) => this.#answer(download) },
    clock: this.clock,
    // Every backoff is as long as it can be.
    random: { below: (limit) => limit - 1 },
    logger: silentLogger,
    metrics: this.metrics,
  })

  /** Runs every reader at once, on this thread. */
  readonly content: DocumentParts['content'] = {
    run: async (_, { read }, ...input): Promise<never> => read(...input) as never,
  }

  /** Sets the next replies. The last one repeats. */
  reply(...replies: Reply[]): this {
    this.#replies = replies
    return this
  }

  /** Lets time pass until the work has ended. */
  async run<T>(work: Promise<T>): Promise<T> {
    let isOver = false
    const end = () => {
      isOver = true
    }
    work.then(end, end)
    do await new Promise((resolve) => setImmediate(resolve))
    while (!isOver && this.#time.runNext())
    return work
  }

  pass(ms: number): Promise<void> {
    return this.run(pause(this.clock, ms))
  }

  async #answer(download: OutboundDownload): Promise<OutboundStream> {
    this.requests.push({ ...download, atMs: this.clock.monotonicMs() })
    const reply = (this.#replies.length > 1 ? this.#replies.shift() : this.#replies[0]) ?? 'reset'
    if (reply === 'reset') throw connectionReset()
    if (reply === 'silence') {
      await pause(this.clock, download.silenceMs)
      throw new MarketplaceError({ reason: 'DEADLINE', message: 'it did not answer', help: '' })
    }
    const { status = 200, headers = {}, body = '' } = reply
    this.open++
    return { status, headers, body: typeof body === 'string' ? once(body) : body, close: () => this.open-- }
  }
}

export function connectionReset(): MarketplaceError {
  return new MarketplaceError({ reason: 'UNREACHABLE', message: 'read ECONNRESET', help: '' })
}

async function* once(text: string): AsyncIterable<Uint8Array> {
  yield Buffer.from(text)
}
