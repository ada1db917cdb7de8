import type { ReplicatedState } from '../node/replicated-state.js'
import { ImageCleaner } from '../registry/image/image-cleaner.js'
import { Purger } from '../registry/policy/purger.js'
import { nodeClock } from '../runtime/node-clock.js'
import { nodeRandom } from '../runtime/node-random.js'
import type { StartupContext } from './startup.js'

/** Begins to purge versions and to clean up images whenever this node leads. */
export function startPurger({ logger, closers }: StartupContext, state: ReplicatedState): void {
  const parts = { state, clock: nodeClock, random: nodeRandom, logger }
  const purger = new Purger(parts)
  purger.start()
  closers.use('purger', purger)
  const cleaner = new ImageCleaner(parts)
  cleaner.start()
  closers.use('image cleaner', cleaner)
}
