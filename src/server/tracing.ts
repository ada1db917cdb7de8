import { MarketplaceError } from '../model/error.js'
import type { Tracer } from '../runtime/tracer.js'
import type { StartupContext } from './startup.js'

/**
 * Starts to send traces if the settings name a collector.
 * @throws CONFIG_INVALID if a program runs this node without the packages for it
 */
export async function openTracer({
  config,
  logger,
  closers,
}: Omit<StartupContext, 'tracer'>): Promise<Tracer | undefined> {
  if (config.tracing === undefined) return undefined
  const { TraceExport } = await import('../runtime/tracing/trace-export.js').catch((cause: Error) => {
    throw new MarketplaceError({
      reason: 'CONFIG_INVALID',
      field: 'tracing.endpoint',
      message: `the packages that send traces cannot be loaded: ${cause.message}`,
      help: 'run the node with `ggen-market serve`, which has them, or remove tracing.endpoint',
      cause,
    })
  })
  const traces = new TraceExport({
    ...config.tracing,
    service: 'ggen-market',
    instance: config.nodeId,
    logger,
  })
  closers.use('traces', traces)
  return traces.tracer
}
