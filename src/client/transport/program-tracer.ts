import { writeTraceparent } from '../../runtime/traceparent.js'

/** Where all copies of the OpenTelemetry API 1.x find what the program has set up. */
const SET_UP = Symbol.for('opentelemetry.js.api.1')

/** Adds the calls of a client to the traces of its program. */
export class ProgramTracer {
  #api: typeof import('@opentelemetry/api') | undefined
  readonly #loading: Promise<typeof import('@opentelemetry/api')>

  private constructor() {
    this.#loading = import('@opentelemetry/api').then((api) => {
      this.#api = api
      return api
    })
    this.#loading.catch(() => {})
  }

  /** Returns undefined if the program has not set up OpenTelemetry. Then nothing of it is loaded. */
  static find(): ProgramTracer | undefined {
    return SET_UP in globalThis ? new ProgramTracer() : undefined
  }

  /** Runs a call of the client as a span. */
  async call<T>(name: string, work: () => Promise<T>): Promise<T> {
    const { SpanKind, SpanStatusCode, trace } = await this.#loading
    const tracer = trace.getTracer('ggen-marketplace')
    return tracer.startActiveSpan(`ggen-market ${name}`, { kind: SpanKind.CLIENT }, async (span) => {
      try {
        return await work()
      } catch (error) {
        span.setStatus({ code: SpanStatusCode.ERROR, message: String(error) })
        throw error
      } finally {
        span.end()
      }
    })
  }

  /** The `traceparent` for a request to a node. Undefined if the program is in no span. */
  traceparent(): string | undefined {
    if (this.#api === undefined) return undefined
    const { context, isSpanContextValid, trace } = this.#api
    const span = trace.getSpanContext(context.active())
    return span !== undefined && isSpanContextValid(span) ? writeTraceparent(span) : undefined
  }
}
