import { governs } from '../../access/authority.js'
import type { RequestId } from '../../model/command.js'
import { MarketplaceError } from '../../model/error.js'
import { quoted } from '../../model/quoted.js'
import type { ReadDemand } from '../../model/read-demand.js'
import { newRequestId } from '../../model/request-id.js'
import type { WebhookDelivery, WebhookProgress } from '../../model/webhook-delivery.js'
import type { Webhook } from '../../state/access/webhooks.js'
import type { StateView } from '../../state/state-view.js'
import { bodyOf, PING_EVENT } from '../../webhooks/webhook-message.js'
import type { CallOptions, RegistryContext } from '../context.js'
import { openView } from '../read-view.js'
import { viewAfterWrite } from '../view-after-write.js'

/** A webhook with what was sent to it. */
export interface ListedWebhook {
  readonly webhook: Webhook
  readonly progress: WebhookProgress
  /** Whether nothing is sent until an admin confirms the tokens of a restored registry. */
  readonly isSuspended: boolean
}

/** Longest wait for the answer to a test event, if the caller sets no deadline. A receiver has 15 s, and may be busy with other events. */
const PING_MS = 30_000

/**
 * Lists the webhooks of all scopes that the caller owns, by name.
 * @param name only this one, if it is not empty
 */
export async function listWebhooks(
  context: Pick<RegistryContext, 'state' | 'clock'>,
  name: string,
  demand: ReadDemand,
  options: CallOptions,
): Promise<{ readonly index: number; readonly webhooks: readonly ListedWebhook[] }> {
  await using view = await openView(context, demand, options)
  const found = ownWebhooks(context, view, options).filter(({ webhook }) => name === '' || webhook === name)
  const { webhooks } = view
  return {
    index: view.appliedIndex,
    webhooks: found.map((webhook) => ({
      webhook,
      progress: webhooks.progress(webhook),
      isSuspended: webhooks.isSuspended(webhook),
    })),
  }
}

/**
 * Sends a test event, and returns what came of it. The leader sends it, like every other one.
 * @throws WEBHOOK_UNKNOWN, NOT_ALLOWED, DEADLINE, NOT_PROPOSED, OUTCOME_UNKNOWN
 */
export async function pingWebhook(
  context: Pick<RegistryContext, 'state' | 'clock' | 'random'>,
  name: string,
  requestId: RequestId = newRequestId(context.random),
  options: CallOptions = {},
): Promise<{ readonly index: number; readonly delivery: WebhookDelivery }> {
  const { state, clock } = context
  const endMs = clock.monotonicMs() + (options.deadlineMs ?? PING_MS)
  const { addedIndex } = await findOwn(context, name, options)
  const id = `ping_${requestId}`
  const body = bodyOf(PING_EVENT, clock.wallMs(), { webhook: name })
  const event = { id, event: PING_EVENT, tries: 0, triedAtMs: 0, durationMs: 0, next: { atMs: 0, body } }
  const update = { webhook: name, addedIndex, handledIndex: 0, deliveries: [event] }
  const command = { type: 'webhookDeliveries', requestId, updates: [update] } as const
  const { index } = await state.propose(command, { deadlineMs: options.deadlineMs })
  const ended = await firstAfterFlush(context, endMs, async () => {
    await using view = await viewAfterWrite(state, index)
    const webhook = view.webhooks.find(name)
    const deliveries = webhook === undefined ? [] : view.webhooks.progress(webhook).deliveries
    const delivery = deliveries.find((each) => each.id === id)
    if (delivery === undefined) throw replaced(name)
    return delivery.next === undefined ? { index: view.appliedIndex, delivery } : undefined
  })
  if (ended === undefined) throw unanswered(name)
  return ended
}

/** Looks now and after every flush, until something is found. Undefined if that takes too long. */
async function firstAfterFlush<T>(
  { state, clock }: Pick<RegistryContext, 'state' | 'clock'>,
  endMs: number,
  find: () => Promise<T | undefined>,
): Promise<T | undefined> {
  let hasFlushed = false
  let isOver = false
  let wake = () => {}
  const unlisten = state.onLanded(() => {
    hasFlushed = true
    wake()
  })
  const timer = clock.after(Math.max(endMs - clock.monotonicMs(), 0), () => {
    isOver = true
    wake()
  })
  try {
    for (;;) {
      hasFlushed = false
      const found = await find()
      if (found !== undefined || isOver) return found
      if (!hasFlushed)
        await new Promise<void>((resolve) => {
          wake = resolve
        })
    }
  } finally {
    unlisten()
    timer.cancel()
  }
}

/** A registry that nobody has claimed knows no callers, and has no webhooks. */
function ownWebhooks(
  { clock }: Pick<RegistryContext, 'clock'>,
  view: StateView,
  { caller }: CallOptions,
): readonly Webhook[] {
  const holder = caller?.known?.holder
  if (holder === undefined) return []
  const facts = view.accessFacts(Math.max(view.logTimeMs, clock.wallMs()))
  return view.webhooks.all().filter(({ scope }) => governs(facts, holder, scope))
}

async function findOwn(
  context: Pick<RegistryContext, 'state' | 'clock'>,
  name: string,
  options: CallOptions,
): Promise<Webhook> {
  await using view = await openView(context, {}, options)
  const found = ownWebhooks(context, view, options).find(({ webhook }) => webhook === name)
  if (found === undefined) throw unknown(name)
  if (view.webhooks.isSuspended(found)) throw suspended(name)
  return found
}

function unknown(name: string): MarketplaceError {
  return new MarketplaceError({
    reason: 'WEBHOOK_UNKNOWN',
    field: 'name',
    message: `there is no webhook ${quoted(name)} in a scope that you own`,
    help: 'list them with `ggen-market webhook list`',
  })
}

function suspended(name: string): MarketplaceError {
  return new MarketplaceError({
    reason: 'NOT_ALLOWED',
    field: 'name',
    message: `webhook ${name} is suspended: the registry was restored from a backup, and no admin has confirmed its tokens`,
    help: 'an admin can do that with `ggen-market access restored`',
  })
}

function replaced(name: string): MarketplaceError {
  return new MarketplaceError({
    reason: 'OVERLOADED',
    message: `another test event for webhook ${name} came before this one was sent`,
    help: 'try again',
  })
}

function unanswered(name: string): MarketplaceError {
  return new MarketplaceError({
    reason: 'DEADLINE',
    message: `the receiver of webhook ${name} has not answered yet`,
    help: 'see later what came of it: ggen-market webhook list',
  })
}
