import type { Agent as HttpAgent } from 'node:http'
import { context, trace } from '@opentelemetry/api'
import { AsyncLocalStorageContextManager } from '@opentelemetry/context-async-hooks'
import { OTLPTraceExporter } from '@opentelemetry/exporter-trace-otlp-http'
import {
  defaultResource,
  detectResources,
  envDetector,
  resourceFromAttributes,
} from '@opentelemetry/resources'
import {
  BatchSpanProcessor,
  ParentBasedSampler,
  type SpanExporter,
  TraceIdRatioBasedSampler,
  TracerProvider,
} from '@opentelemetry/sdk-trace'
import { withoutCredentials } from '../../model/address.js'
import type { Logger } from '../logger.js'
import { ProxyAgent, SecureProxyAgent } from '../outbound/proxy-agents.js'
import type { Tracer } from '../tracer.js'
import { OpenTelemetryTracer } from './open-telemetry-tracer.js'

export interface TraceExportOptions {
  /** Address of a collector that takes OTLP over HTTP, without `/v1/traces`. */
  readonly endpoint: string
  /** Part of the traces that begin here and are recorded, from 0 to 1. For other traces, their beginner has decided. */
  readonly ratio: number
  /** What kind of process this is, and which one of its kind. */
  readonly service: 'ggen-market' | 'ggen-market-gateway'
  readonly instance: string
  readonly logger: Logger
}

/** How long the last spans may take when the process stops. */
const PARTING_MS = 1_000

/**
 * Sends spans to a collector, a few seconds after they end. At most 2,048 wait. If the collector takes them too slowly or not at all,
 * further ones are dropped. The variables `OTEL_EXPORTER_OTLP_HEADERS`, `OTEL_SERVICE_NAME` and `OTEL_RESOURCE_ATTRIBUTES` apply.
 *
 * Import this file only if traces are on: it brings the OpenTelemetry SDK with it.
 */
export class TraceExport implements AsyncDisposable {
  readonly tracer: Tracer
  readonly #provider: TracerProvider
  readonly #contexts = new AsyncLocalStorageContextManager()
  readonly #agents: HttpAgent[] = []

  constructor({ endpoint, ratio, service, instance, logger }: TraceExportOptions) {
    const exporter = new OTLPTraceExporter({
      url: `${endpoint.replace(/\/+$/, '')}/v1/traces`,
      httpAgentOptions: (protocol) => {
        const agent = new (protocol === 'https:' ? SecureProxyAgent : ProxyAgent)(
          { keepAlive: true },
          process.env,
        )
        this.#agents.push(agent)
        return agent
      },
    })
    const self = resourceFromAttributes({ 'service.name': service, 'service.instance.id': instance })
    this.#provider = new TracerProvider({
      resource: defaultResource()
        .merge(self)
        .merge(detectResources({ detectors: [envDetector] })),
      sampler: new ParentBasedSampler({ root: new TraceIdRatioBasedSampler(ratio) }),
      spanProcessors: [
        new BatchSpanProcessor({ exporter: loggingFailures(exporter, withoutCredentials(endpoint), logger) }),
      ],
    })
    this.tracer = new OpenTelemetryTracer(this.#provider.getTracer('ggen-marketplace'), this.#contexts)
  }

  /** Makes this the OpenTelemetry of the whole process, so that clients in it add their spans. */
  register(): void {
    trace.setGlobalTracerProvider(this.#provider)
    context.setGlobalContextManager(this.#contexts)
  }

  /** Sends what is left, if the collector takes it at once. */
  async [Symbol.asyncDispose](): Promise<void> {
    let late: NodeJS.Timeout | undefined
    const given = new Promise<void>((resolve) => {
      late = setTimeout(resolve, PARTING_MS)
    })
    await Promise.race([this.#provider.shutdown(), given])
    clearTimeout(late)
    for (const agent of this.#agents) close(agent)
  }
}

/** Ends all connections of an agent, and makes no new one: an open request or a retry would keep the process from exiting. */
function close(agent: HttpAgent): void {
  Object.assign(agent, {
    createConnection: (_options: unknown, created: (error: Error) => void) =>
      created(new Error('this process is stopping')),
  })
  agent.destroy()
}

/** Logs only the first of several failures. Spans are lost then, and nothing else. */
function loggingFailures(exporter: SpanExporter, endpoint: string, logger: Logger): SpanExporter {
  let isFailing = false
  return {
    export(spans, done) {
      exporter.export(spans, (result) => {
        const { error } = result
        const hasFailed = result.code !== 0
        if (hasFailed && !isFailing)
          logger.warn(
            { endpoint, error: withoutCredentials(String(error?.message)) },
            'the collector does not take traces; they are lost',
          )
        if (!hasFailed && isFailing) logger.info({ endpoint }, 'the collector takes traces again')
        isFailing = hasFailed
        done({ code: 0 })
      })
    },
    shutdown: () => exporter.shutdown(),
  }
}
