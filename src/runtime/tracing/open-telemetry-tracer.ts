import {
  type Context,
  type ContextManager,
  type Tracer as OpenTelemetry,
  ROOT_CONTEXT,
  type Span,
  SpanKind,
  type SpanOptions,
  SpanStatusCode,
  trace,
} from '@opentelemetry/api'
import { MarketplaceError } from '../../model/error.js'
import { readTraceparent, writeTraceparent } from '../traceparent.js'
import type { SpanFacts, Tracer } from '../tracer.js'

const KINDS = { server: SpanKind.SERVER, client: SpanKind.CLIENT } as const

/** Gives spans to OpenTelemetry. */
export class OpenTelemetryTracer implements Tracer {
  /** @param contexts knows the span under way. Nodes in one process have one each, so that they do not mix their spans. */
  constructor(
    private readonly spans: OpenTelemetry,
    private readonly contexts: Pick<ContextManager, 'active' | 'with'>,
  ) {}

  enter<T>(facts: SpanFacts, traceparent: string | undefined, work: () => Promise<T>): Promise<T> {
    return this.#run(this.#start(facts, traceparent === undefined ? ROOT_CONTEXT : below(traceparent)), work)
  }

  step<T>(facts: SpanFacts, work: () => Promise<T>): Promise<T> {
    const parent = this.#current
    if (parent === undefined) return work()
    return this.#run(this.#start(facts, trace.setSpan(ROOT_CONTEXT, parent)), work)
  }

  add(facts: SpanFacts, traceparent: string, durationMs: number): void {
    const endMs = Date.now()
    this.#start(facts, below(traceparent), { startTime: endMs - durationMs }).end(endMs)
  }

  fail(reason: string): void {
    const span = this.#current
    if (span !== undefined) markFailed(span, reason)
  }

  traceparent(): string | undefined {
    const span = this.#current
    return span === undefined ? undefined : writeTraceparent(span.spanContext())
  }

  /** A timer that was set during a span can outlive it. What the timer does later does not belong to the trace. */
  get #current(): Span | undefined {
    const span = trace.getSpan(this.contexts.active())
    return span?.isRecording() === true ? span : undefined
  }

  #start({ name, kind, attributes }: SpanFacts, parent: Context, options: SpanOptions = {}): Span {
    const all = { ...options, kind: kind === undefined ? SpanKind.INTERNAL : KINDS[kind] }
    return this.spans.startSpan(name, attributes === undefined ? all : { ...all, attributes }, parent)
  }

  async #run<T>(span: Span, work: () => Promise<T>): Promise<T> {
    try {
      return await this.contexts.with(trace.setSpan(ROOT_CONTEXT, span), work)
    } catch (error) {
      markFailed(span, error instanceof MarketplaceError ? error.reason : 'INTERNAL')
      throw error
    } finally {
      span.end()
    }
  }
}

function markFailed(span: Span, reason: string): void {
  span.setStatus({ code: SpanStatusCode.ERROR }).setAttribute('error.type', reason)
}

function below(traceparent: string): Context {
  const parent = readTraceparent(traceparent)
  return parent === undefined
    ? ROOT_CONTEXT
    : trace.setSpanContext(ROOT_CONTEXT, { ...parent, isRemote: true })
}
