import type { Clock } from './clock.js'
import type { Logger } from './logger.js'
import type { MetricsCollector } from './metrics.js'
import type { Random } from './random.js'

/** What a part of a node gets from the process around it. The simulation replaces all of it. */
export interface Runtime {
  readonly clock: Clock
  readonly random: Random
  readonly logger: Logger
  readonly metrics: MetricsCollector
}
