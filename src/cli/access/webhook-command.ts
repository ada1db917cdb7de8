import { randomBytes } from 'node:crypto'
import { formatAccessScope } from '../../access/access-scope.js'
import { displayScope } from '../../access/display-name.js'
import { parseWebhookEvents, toWebhookName, toWebhookUrl, WEBHOOK_EVENTS } from '../../access/webhook.js'
import type { ShownDelivery, ShownWebhook } from '../../client/calls/webhook-calls.js'
import { formatWebhookSecret, WEBHOOK_SECRET_BYTES } from '../../client/webhook-secret.js'
import { formatAge } from '../../model/age.js'
import { counted } from '../../model/count.js'
import { MarketplaceError } from '../../model/error.js'
import { hasArrived } from '../../model/webhook-delivery.js'
import { type AddCommand, example } from '../add-command.js'
import type { CommandContext } from '../command-context.js'
import { EXIT, ToldInResult } from '../exit-code.js'
import { parseScopeArgument } from './scope-argument.js'

const NAME = 'Name of the webhook'

/** `ggen-market webhook …` */
export const webhookCommand: AddCommand = (parent, context) => {
  const webhook = parent
    .command('webhook')
    .description('Manage webhooks, which send changes to other programs over HTTP')
  webhook
    .command('add')
    .summary('Add a webhook, or change one')
    .description(
      'Add a webhook, or change one of the same scope. Prints the secret with which the receiver verifies events. It is shown only once. You must own the scope.',
    )
    .argument('<name>', 'Its name in the registry, such as ci')
    .argument('<url>', 'URL that receives the events')
    .option(
      '--scope <scope>',
      'Whose changes: NAME, NAMESPACE/NAME, NAMESPACE/, or * for all, which needs an admin',
      '*',
    )
    .option('--events <list>', `Only these, separated by commas: ${WEBHOOK_EVENTS.join(', ')}`)
    .option('--private', 'The address may be in a private network, and use plain HTTP; needs an admin')
    .addHelpText(
      'after',
      example(
        'webhook add ci https://ci.example.org/hook --scope acme/',
        'webhook add chat https://example.org/hook --scope acme/web --events version.published',
      ),
    )
    .action((name, url, options, command) => add(context(command), name, url, options))
  webhook
    .command('list')
    .description('List the webhooks of the scopes that you own, with their last deliveries')
    .argument('[name]', 'Only this webhook')
    .addHelpText('after', example('webhook list', 'webhook list ci'))
    .action((name, _, command) => list(context(command), name))
  webhook
    .command('remove')
    .description('Remove a webhook')
    .argument('<name>', NAME)
    .addHelpText('after', example('webhook remove ci'))
    .action((name, _, command) => remove(context(command), name))
  webhook
    .command('ping')
    .summary('Send a test event')
    .description('Send a test event. If it arrives, events that wait for another try follow at once.')
    .argument('<name>', NAME)
    .addHelpText('after', example('webhook ping ci'))
    .action((name, _, command) => ping(context(command), name))
}

interface AddOptions {
  readonly scope: string
  readonly events?: string
  readonly private?: boolean
}

async function add(context: CommandContext, name: string, url: string, options: AddOptions): Promise<void> {
  const mayBePrivate = options.private === true
  const settings = {
    webhook: toWebhookName(name, 'NAME'),
    scope: parseScopeArgument(options.scope, '--scope'),
    url: toWebhookUrl(url, mayBePrivate, 'URL'),
    events: parseWebhookEvents(options.events ?? '', '--events'),
    mayBePrivate,
  }
  const secret = randomBytes(WEBHOOK_SECRET_BYTES)
  const { signer } = await context.signingKey(undefined, { make: false })
  const { index } = await context.withCluster(({ webhooks }) => webhooks.set(signer, settings, secret))
  const text = formatWebhookSecret(secret)
  const { webhook, ...shown } = settings
  const scope = formatAccessScope(settings.scope)
  context.output.result({ name: webhook, ...shown, scope, secret: text, index }, [text])
  if (!context.output.json)
    context.output.note(
      `webhook ${name} receives the events of ${displayScope(scope)}; its secret is not shown again`,
    )
}

async function list(context: CommandContext, name?: string): Promise<void> {
  const { webhooks } = await context.withCluster((client) => client.webhooks.list(name))
  if (name !== undefined && webhooks.length === 0) throw unknown(name)
  const nowMs = Date.now()
  context.output.result(
    { webhooks },
    webhooks.length === 0
      ? ['there are no webhooks in scopes that you own']
      : webhooks.flatMap((webhook) => formatWebhook(webhook, nowMs)),
  )
}

function formatWebhook(
  { name, scope, url, events, suspended, waiting, deliveries }: ShownWebhook,
  nowMs: number,
): string[] {
  const what = events.length === 0 ? 'all events' : events.join(', ')
  return [
    `${name}  ${what} in ${displayScope(scope)}  ${url}`,
    ...(suspended ? ['  suspended after a restore, until an admin runs `ggen-market access restored`'] : []),
    ...(waiting > 0 ? [`  ${counted(waiting, 'event')} waiting for another try`] : []),
    ...deliveries.map(
      (delivery) => `  ${formatAge(delivery.triedAtMs, nowMs)}  ${delivery.event}  ${outcomeOf(delivery)}`,
    ),
  ]
}

function outcomeOf(delivery: ShownDelivery): string {
  const { status, error, durationMs, tries, nextTryMs } = delivery
  const answer = status === undefined ? error : `answer ${status} in ${durationMs} ms`
  const later = nextTryMs === undefined ? 'given up' : `next try at ${new Date(nextTryMs).toISOString()}`
  const ended = hasArrived(delivery) ? '' : `, ${later}`
  return `${answer}${tries === 1 ? '' : ` at try ${tries}`}${ended}`
}

async function remove(context: CommandContext, name: string): Promise<void> {
  const { signer } = await context.signingKey(undefined, { make: false })
  const { scope, index } = await context.withCluster(async ({ webhooks }) => {
    const [found] = (await webhooks.list(toWebhookName(name, 'NAME'))).webhooks
    if (found === undefined) throw unknown(name)
    const scope = parseScopeArgument(found.scope, 'scope')
    return { scope: found.scope, ...(await webhooks.remove(signer, { webhook: toWebhookName(name), scope })) }
  })
  context.output.result({ name, scope, index }, [`removed the webhook ${name}`])
}

async function ping(context: CommandContext, name: string): Promise<void> {
  const delivery = await context.withCluster(({ webhooks }) => webhooks.ping(name))
  const { status, error, durationMs } = delivery
  const arrived = hasArrived(delivery)
  const answer = status === undefined ? error : `the receiver answered ${status} in ${durationMs} ms`
  context.output.result({ name, arrived, ...delivery }, [`${arrived ? '' : 'failed: '}${answer}`])
  if (!arrived) throw new ToldInResult(EXIT.unreachable)
}

function unknown(name: string): MarketplaceError {
  return new MarketplaceError({
    reason: 'WEBHOOK_UNKNOWN',
    field: 'NAME',
    message: `there is no webhook ${name} in a scope that you own`,
    help: 'list them with `ggen-market webhook list`',
  })
}
