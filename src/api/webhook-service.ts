import { formatAccessScope } from '../access/access-scope.js'
import { LIMITS } from '../model/limit.js'
import type { WebhookDelivery } from '../model/webhook-delivery.js'
import type { RegistryContext } from '../registry/context.js'
import { type ListedWebhook, listWebhooks, pingWebhook } from '../registry/watch/webhooks.js'
import type { WebhookServiceHandlers } from '../rpc/gen/ggen/marketplace/v1/WebhookService.js'
import type { Sent } from '../wire/message.js'
import { readDemandFromMessage, requestIdFromMessage } from '../wire/request-options.js'
import { type ApiContext, unary } from './call.js'

/** Implements ggen.marketplace.v1.WebhookService. */
export function webhookService(registry: RegistryContext, api: ApiContext): WebhookServiceHandlers {
  const { historyId } = registry.state
  return {
    ListWebhooks: unary(api, 'ListWebhooks', async (request, options) => {
      const found = await listWebhooks(registry, request.name, readDemandFromMessage(request), options)
      return { index: found.index, historyId, webhooks: found.webhooks.map(webhookToMessage) }
    }),
    PingWebhook: unary(api, 'PingWebhook', async (request, options) => {
      const requestId = requestIdFromMessage(request.requestId)
      const { index, delivery } = await pingWebhook(registry, request.name, requestId, options)
      return { index, historyId, delivery: deliveryToMessage(delivery) }
    }),
  }
}

function webhookToMessage({ webhook, progress, isSuspended }: ListedWebhook): Sent<'Webhook'> {
  const { deliveries, handledIndex } = progress
  const newest = deliveries
    .filter(({ tries }) => tries > 0)
    .sort((one, other) => other.triedAtMs - one.triedAtMs)
  return {
    name: webhook.webhook,
    scope: formatAccessScope(webhook.scope),
    url: webhook.url,
    events: [...webhook.events],
    mayBePrivate: webhook.mayBePrivate,
    suspended: isSuspended,
    handledIndex,
    waiting: deliveries.filter(({ next }) => next !== undefined).length,
    deliveries: newest.slice(0, LIMITS.webhookDeliveriesKept).map(deliveryToMessage),
  }
}

function deliveryToMessage(delivery: WebhookDelivery): Sent<'WebhookDelivery'> {
  const { id, event, tries, triedAtMs, durationMs, status = 0, error = '', next } = delivery
  return { id, event, tries, triedAtMs, durationMs, status, error, nextTryMs: next?.atMs ?? 0 }
}
