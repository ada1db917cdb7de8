import type { ReplicatedState } from '../node/replicated-state.js'
import { nodeClock } from '../runtime/node-clock.js'
import { nodeRandom } from '../runtime/node-random.js'
import { NodeOutbound } from '../runtime/outbound/node-outbound.js'
import { WebhookSender } from '../webhooks/webhook-sender.js'
import type { StartupContext } from './startup.js'

/** Begins to tell webhooks of changes whenever this node leads. */
export function startWebhooks({ logger, metrics, closers }: StartupContext, state: ReplicatedState): void {
  const sender = new WebhookSender({
    state,
    outbound: new NodeOutbound(),
    clock: nodeClock,
    random: nodeRandom,
    logger,
    metrics,
  })
  sender.start()
  closers.use('webhooks', sender)
}
