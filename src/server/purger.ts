import type { ReplicatedState } from '../node/replicated-state.js'
import { Purger } from '../registry/policy/purger.js'
import { nodeClock } from '../runtime/node-clock.js'
import { nodeRandom } from '../runtime/node-random.js'
import type { StartupContext } from './startup.js'

/** Begins to purge versions whenever this node leads. */
export function startPurger({ logger, closers }: StartupContext, state: ReplicatedState): void {
  const purger = new Purger({ state, clock: nodeClock, random: nodeRandom, logger })
  purger.start()
  closers.use('purger', purger)
}
