import type { RegistryContext } from '../registry/context.js'
import { matchAdvisories } from '../registry/inventory/advisory-matches.js'
import { nodeClock } from '../runtime/node-clock.js'
import { nodeRandom } from '../runtime/node-random.js'
import { NodeOutbound } from '../runtime/outbound/node-outbound.js'
import { WebhookSender } from '../webhooks/webhook-sender.js'
import type { StartupContext } from './startup.js'

/** Begins to tell webhooks of changes whenever this node leads. */
export function startWebhooks({ logger, metrics, closers }: StartupContext, context: RegistryContext): void {
  const sender = new WebhookSender({
    state: context.state,
    matchAdvisories: (view, news) => matchAdvisories(context, view, news),
    outbound: new NodeOutbound(),
    clock: nodeClock,
    random: nodeRandom,
    logger,
    metrics,
  })
  sender.start()
  closers.use('webhooks', sender)
}
