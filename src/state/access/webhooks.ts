import type { AccessChange } from '../../access/access-change.js'
import { formatAccessScope, parseAccessScope } from '../../access/access-scope.js'
import {
  WEBHOOK_EVENTS,
  type WebhookEvent,
  type WebhookName,
  type WebhookSettings,
} from '../../access/webhook.js'
import { bytesEqual, bytesToHex, type Decoder } from '../../model/codec.js'
import type { WebhookDeliveriesCommand } from '../../model/command.js'
import { MarketplaceError } from '../../model/error.js'
import { LIMITS } from '../../model/limit.js'
import {
  decodeProgress,
  encodeProgress,
  mergeProgress,
  type WebhookProgress,
} from '../../model/webhook-delivery.js'
import type { ApplyContext } from '../apply-context.js'
import { sha256 } from '../chain-hash.js'
import type { TickedResult } from '../command-result.js'
import { keys } from '../key-layout.js'
import { bodyEncoder, readBody, type StateReader, type StateWriter } from '../stored-value.js'
import { readAccessSettings } from './state-access-store.js'

type WebhookChange = Extract<AccessChange, { action: 'setWebhook' }>
type WebhookRemoval = Extract<AccessChange, { action: 'removeWebhook' }>

/** The Standard Webhooks specification wants this many bytes. */
const SECRET_BYTES_MIN = 24
const SECRET_BYTES_MAX = 64

export interface Webhook extends WebhookSettings {
  /** The key of its signatures. */
  readonly secret: Uint8Array
  /** Log index at which it was added. It is told of later changes only. */
  readonly addedIndex: number
  /** Log index of its newest settings. */
  readonly setIndex: number
}

/** Name and scope, which apply needs for its limits: it cannot list keys. */
interface ListedWebhook {
  readonly webhook: WebhookName
  readonly scope: string
}

/** Reads the webhooks of one frozen state. */
export class StoredWebhooks {
  constructor(private readonly reader: StateReader) {}

  /** By name. */
  all(): readonly Webhook[] {
    return readList(this.reader).flatMap(({ webhook }) => readWebhook(this.reader, webhook) ?? [])
  }

  find(name: string): Webhook | undefined {
    return readWebhook(this.reader, name)
  }

  progress({ webhook, addedIndex }: Webhook): WebhookProgress {
    return readProgress(this.reader, webhook, addedIndex)
  }

  /**
   * Whether a webhook is from before the last restore, and no admin has confirmed the tokens since: it may have been removed after the
   * backup was made, and a copy of a registry must not tell the receivers of the original.
   */
  isSuspended({ setIndex }: Webhook): boolean {
    return setIndex <= (readAccessSettings(this.reader)?.restoredIndex ?? 0)
  }
}

/**
 * Adds a webhook, or changes one of the same scope.
 * @param secret as the command brings it along
 * @returns whether something changed
 * @throws INVALID_ARGUMENT, NAME_TAKEN, LIMIT_EXCEEDED. Apply stores these refusals with the request, so their texts never change.
 */
export function setWebhook(
  { writer, access, index }: ApplyContext,
  change: WebhookChange,
  secret: Uint8Array | undefined,
): boolean {
  const { webhook } = change
  const scope = formatAccessScope(change.scope)
  if (secret === undefined || bytesToHex(sha256(secret)) !== change.secretSha256) throw otherSecret()
  if (secret.length < SECRET_BYTES_MIN || secret.length > SECRET_BYTES_MAX) throw wrongLength(secret.length)
  const before = readWebhook(writer, webhook)
  if (before === undefined) {
    const all = readList(writer)
    checkRoom(all, scope)
    writeList(writer, [...all, { webhook, scope }])
    writer.put(
      keys.webhookProgress(webhook),
      encodeProgress(bodyEncoder(), { handledIndex: index, deliveries: [] }).view(),
    )
  } else {
    if (formatAccessScope(before.scope) !== scope) throw taken(webhook)
    const isSuspended = before.setIndex <= (access?.restoredIndex ?? 0)
    if (!isSuspended && isSame(before, { ...change, secret })) return false
  }
  writeWebhook(writer, { ...change, secret, addedIndex: before?.addedIndex ?? index, setIndex: index })
  return true
}

/** @throws NAME_TAKEN if the webhook has another scope */
export function removeWebhook(writer: StateWriter, { webhook, scope }: WebhookRemoval): boolean {
  const before = readWebhook(writer, webhook)
  if (before === undefined) return false
  if (formatAccessScope(before.scope) !== formatAccessScope(scope)) throw taken(webhook)
  deleteWebhook(writer, webhook)
  return true
}

/** Removes a webhook if its settings count as not made. Somebody else may have set it since. */
export function removeDistrusted(
  writer: StateWriter,
  name: WebhookName,
  distrustedIndexes: ReadonlySet<number>,
): void {
  const found = readWebhook(writer, name)
  if (found !== undefined && distrustedIndexes.has(found.setIndex)) deleteWebhook(writer, name)
}

/** Notes what has become of deliveries. */
export function applyDeliveries(writer: StateWriter, { updates }: WebhookDeliveriesCommand): TickedResult {
  for (const update of updates) {
    const { addedIndex } = update
    if (readWebhook(writer, update.webhook)?.addedIndex !== addedIndex) continue
    const next = mergeProgress(readProgress(writer, update.webhook, addedIndex), update)
    writer.put(keys.webhookProgress(update.webhook), encodeProgress(bodyEncoder(), next).view())
  }
  return { type: 'ticked' }
}

function deleteWebhook(writer: StateWriter, name: WebhookName): void {
  writer.delete(keys.webhook(name))
  writer.delete(keys.webhookProgress(name))
  writeList(
    writer,
    readList(writer).filter(({ webhook }) => webhook !== name),
  )
}

function readWebhook(reader: StateReader, name: string): Webhook | undefined {
  return readBody(reader, keys.webhook(name), decodeWebhook)
}

function readProgress(reader: StateReader, name: string, addedIndex: number): WebhookProgress {
  return (
    readBody(reader, keys.webhookProgress(name), decodeProgress) ?? {
      handledIndex: addedIndex,
      deliveries: [],
    }
  )
}

function readList(reader: StateReader): readonly ListedWebhook[] {
  const read = (input: Decoder) =>
    input.list(() => ({ webhook: input.text() as WebhookName, scope: input.text() }))
  return readBody(reader, keys.webhooks(), read) ?? []
}

function writeList(writer: StateWriter, all: readonly ListedWebhook[]): void {
  const sorted = [...all].sort((one, other) => (one.webhook < other.webhook ? -1 : 1))
  const out = bodyEncoder()
  out.list(sorted, ({ webhook, scope }) => out.text(webhook).text(scope))
  writer.put(keys.webhooks(), out.view())
}

function writeWebhook(writer: StateWriter, webhook: Webhook): void {
  const out = bodyEncoder().text(webhook.webhook).text(formatAccessScope(webhook.scope)).text(webhook.url)
  out.list(webhook.events, (event) => out.byte(WEBHOOK_EVENTS.indexOf(event)))
  out.bool(webhook.mayBePrivate).bytes(webhook.secret).uint(webhook.addedIndex).uint(webhook.setIndex)
  writer.put(keys.webhook(webhook.webhook), out.view())
}

function decodeWebhook(input: Decoder): Webhook {
  return {
    webhook: input.text() as WebhookName,
    scope: parseAccessScope(input.text()),
    url: input.text(),
    events: input.list(() => WEBHOOK_EVENTS[input.byte()] as WebhookEvent),
    mayBePrivate: input.bool(),
    secret: input.bytes().slice(),
    addedIndex: input.uint(),
    setIndex: input.uint(),
  }
}

function isSame(before: Webhook, next: Omit<Webhook, 'addedIndex' | 'setIndex'>): boolean {
  return (
    before.url === next.url &&
    before.mayBePrivate === next.mayBePrivate &&
    before.events.join() === next.events.join() &&
    bytesEqual(before.secret, next.secret)
  )
}

function checkRoom(all: readonly ListedWebhook[], scope: string): void {
  const ofScope = all.filter((each) => each.scope === scope).length
  const isFull = all.length >= LIMITS.webhooksMax
  if (!isFull && ofScope < LIMITS.webhooksPerScopeMax) return
  throw new MarketplaceError({
    reason: 'LIMIT_EXCEEDED',
    field: 'arguments.webhook',
    message: isFull
      ? `the registry has ${all.length} webhooks, and that is its limit`
      : `${scope} has ${ofScope} webhooks, and that is the limit for one scope`,
    help: 'remove one that is not needed any more',
  })
}

function taken(name: WebhookName): MarketplaceError {
  return new MarketplaceError({
    reason: 'NAME_TAKEN',
    field: 'arguments.webhook',
    message: `there is a webhook ${name} in another scope`,
    help: 'choose another name',
  })
}

function otherSecret(): MarketplaceError {
  return new MarketplaceError({
    reason: 'INVALID_ARGUMENT',
    field: 'attachment',
    message: 'the secret of the webhook is not the one whose hash was signed',
    help: 'send the secret together with the signed text',
  })
}

function wrongLength(bytes: number): MarketplaceError {
  return new MarketplaceError({
    reason: 'INVALID_ARGUMENT',
    field: 'attachment',
    message: `the secret of the webhook has ${bytes} bytes`,
    help: `use ${SECRET_BYTES_MIN} to ${SECRET_BYTES_MAX} random bytes`,
  })
}
