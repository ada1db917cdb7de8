import type { WebhookSettings } from '../../access/webhook.js'
import type { Reflected } from '../../interface/answer.js'
import type { Signer } from '../../interface/crypto-verifier.js'
import type { ReadDemand } from '../../model/read-demand.js'
import { newRequestId } from '../../model/request-id.js'
import { type Received, required, textOrAbsent } from '../../wire/message.js'
import { readDemandToMessage, requestIdToMessage } from '../../wire/request-options.js'
import type { RpcClient } from '../transport/rpc-client.js'
import type { AccessCalls } from './access-calls.js'

/** An event for a webhook, and its last try. */
export interface ShownDelivery {
  /** What the receiver gets as `webhook-id`. */
  readonly id: string
  /** Such as `version.published`. */
  readonly event: string
  readonly tries: number
  readonly triedAtMs: number
  readonly durationMs: number
  /** HTTP status of the answer. Absent: there was none. */
  readonly status: number | undefined
  /** Why there was no answer. */
  readonly error: string | undefined
  /** Absent if it has arrived, or was given up. */
  readonly nextTryMs: number | undefined
}

/** A webhook without its secret. */
export interface ShownWebhook {
  readonly name: string
  /** `acme/web`, `acme/` for a namespace, or `*` for the whole registry. */
  readonly scope: string
  readonly url: string
  /** Empty: all. */
  readonly events: readonly string[]
  readonly mayBePrivate: boolean
  /** Whether nothing is sent until an admin confirms the tokens of a restored registry. */
  readonly suspended: boolean
  readonly handledIndex: number
  /** Number of deliveries that wait for another try. */
  readonly waiting: number
  /** Newest first, at most 20. */
  readonly deliveries: readonly ShownDelivery[]
}

/** Addresses that are told of changes. Available as `client.webhooks`. */
export class WebhookCalls {
  constructor(
    private readonly cluster: () => Promise<RpcClient>,
    private readonly access: AccessCalls,
  ) {}

  /**
   * Adds a webhook, or changes one of the same scope.
   * @param secret 24 to 64 random bytes, with which the receiver verifies what it gets
   * @throws NOT_ALLOWED, NAME_TAKEN, LIMIT_EXCEEDED, INVALID_ARGUMENT
   */
  set(signer: Signer, settings: WebhookSettings, secret: Uint8Array): Promise<Reflected> {
    return this.access.setWebhook(signer, settings, secret)
  }

  /** @throws NOT_ALLOWED */
  remove(
    signer: Signer,
    { webhook, scope }: Pick<WebhookSettings, 'webhook' | 'scope'>,
  ): Promise<Reflected & { readonly changed: boolean }> {
    return this.access.change(signer, { action: 'removeWebhook', webhook, scope })
  }

  /**
   * Lists the webhooks of all scopes that the caller owns, by name.
   * @param name only this one, if it is not empty
   */
  async list(
    name = '',
    demand: ReadDemand = {},
  ): Promise<Reflected & { readonly webhooks: readonly ShownWebhook[] }> {
    const answer = await (await this.cluster()).read('webhooks', 'listWebhooks', {
      name,
      ...readDemandToMessage(demand),
    })
    return {
      webhooks: answer.webhooks.map(({ name, scope, url, events, deliveries, ...rest }) => ({
        name,
        scope,
        url,
        events,
        ...rest,
        deliveries: deliveries.map(deliveryFromMessage),
      })),
      index: answer.index,
      historyId: answer.historyId,
    }
  }

  /** Sends a test event, and returns what came of it. @throws WEBHOOK_UNKNOWN, NOT_ALLOWED, DEADLINE */
  async ping(name: string): Promise<ShownDelivery> {
    const caller = await this.cluster()
    const requestId = requestIdToMessage(newRequestId(caller.random))
    const { delivery } = await caller.write('webhooks', 'pingWebhook', { name, requestId })
    return deliveryFromMessage(required(delivery, 'delivery'))
  }
}

function deliveryFromMessage(delivery: Received<'WebhookDelivery'>): ShownDelivery {
  const { status, error, nextTryMs } = delivery
  return {
    ...delivery,
    status: status || undefined,
    error: textOrAbsent(error),
    nextTryMs: nextTryMs || undefined,
  }
}
