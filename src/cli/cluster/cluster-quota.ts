import { displayNamespace } from '../../access/display-name.js'
import type { NamespaceQuota } from '../../client/calls/quota-calls.js'
import { pagesOf } from '../../client/pages.js'
import { parseByteSize } from '../../model/byte-size.js'
import type { Quota } from '../../model/command.js'
import { counted, formatCount } from '../../model/count.js'
import { MarketplaceError } from '../../model/error.js'
import { formatQuotaScope, parseQuotaScope, type QuotaScope } from '../../model/quota-scope.js'
import { formatBytes } from '../../model/size.js'
import { bareNamespace } from '../../model/typed-namespace.js'
import { type AddCommand, example } from '../add-command.js'
import type { CommandContext } from '../command-context.js'

interface QuotaOptions {
  readonly bytes?: string
  readonly versions?: string
  readonly none?: boolean
}

/** `ggen-market cluster quota [NAMESPACE]` shows the use and the quotas of namespaces, or sets the quota of one. */
export const clusterQuotaCommand: AddCommand = (parent, context) => {
  parent
    .command('quota')
    .summary('Show or limit the space of namespaces')
    .description(
      'Show how much space each namespace uses, or limit one. Existing packages stay, even above a new limit.',
    )
    .argument('[namespace]', 'Namespace, or / for packages without one (default: show all)')
    .option('--bytes <size>', 'Limit for the size of all versions together, such as 10GiB')
    .option('--versions <n>', 'Limit for the number of versions')
    .option('--none', 'Remove both limits')
    .addHelpText(
      'after',
      example(
        'cluster quota',
        'cluster quota @acme --bytes 10GiB --versions 5000',
        'cluster quota / --versions 1000',
        'cluster quota @acme --none',
      ),
    )
    .action((namespace, options, command) => clusterQuota(context(command), namespace, options))
}

async function clusterQuota(
  context: CommandContext,
  name: string | undefined,
  options: QuotaOptions,
): Promise<void> {
  const bounds = boundsOf(options)
  if (name === undefined) {
    if (bounds !== undefined) throw nobodyNamed()
    return showAll(context)
  }
  const scope = parseQuotaScope(bareNamespace(name), 'NAMESPACE')
  if (bounds === undefined) {
    const { quota, index } = await context.withCluster((client) => client.quotas.of(scope))
    return context.output.result({ quota: shown(quota), index }, [line(quota)])
  }
  await set(context, scope, bounds)
}

async function showAll(context: CommandContext): Promise<void> {
  const quotas: NamespaceQuota[] = []
  let index: number | undefined
  await context.withCluster(async (client) => {
    for await (const page of pagesOf((options) => client.quotas.list(options))) {
      index ??= page.index
      quotas.push(...page.entries)
    }
  })
  const lines = quotas.length === 0 ? ['there are no packages and no quotas yet'] : quotas.map(line)
  context.output.result({ quotas: quotas.map(shown), index }, lines)
}

/** Sets the given limits, and keeps a limit that is not given. */
async function set(context: CommandContext, scope: QuotaScope, bounds: Quota | 'none'): Promise<void> {
  const { changed, quota, index } = await context.withCluster(async ({ quotas }) => {
    if (bounds === 'none') return quotas.set(scope, {})
    const { bytesMax, versionsMax } = (await quotas.of(scope)).quota
    return quotas.set(scope, { bytesMax, versionsMax, ...bounds })
  })
  context.output.result({ quota: shown(quota), changed, index }, [
    line(quota) + (changed ? '' : '; nothing changed'),
  ])
}

function boundsOf({ bytes, versions, none }: QuotaOptions): Quota | 'none' | undefined {
  if (none === true) {
    if (bytes === undefined && versions === undefined) return 'none'
    throw new MarketplaceError({
      reason: 'INVALID_ARGUMENT',
      field: '--none',
      message: '--none removes both limits, but --bytes or --versions sets one',
      help: 'use either --none, or --bytes and --versions',
    })
  }
  if (bytes === undefined && versions === undefined) return undefined
  return {
    ...(bytes !== undefined && { bytesMax: parseByteSize(bytes, '--bytes') }),
    ...(versions !== undefined && { versionsMax: parseVersions(versions) }),
  }
}

function parseVersions(text: string): number {
  if (/^\d{1,15}$/.test(text)) return Number(text)
  throw new MarketplaceError({
    reason: 'INVALID_ARGUMENT',
    field: '--versions',
    message: `${JSON.stringify(text.slice(0, 40))} is not a number of versions`,
    help: 'use a whole number, such as 1000',
  })
}

function nobodyNamed(): MarketplaceError {
  return new MarketplaceError({
    reason: 'INVALID_ARGUMENT',
    field: 'NAMESPACE',
    message: 'a quota needs a namespace',
    help: 'name one, or / for packages without a namespace, for example: ggen-market cluster quota @acme --bytes 10GiB',
  })
}

function line({ namespace, bytes, versions, bytesMax, versionsMax }: NamespaceQuota): string {
  const ofBytes = bytesMax === undefined ? '' : ` of ${formatBytes(bytesMax)}`
  const ofVersions = versionsMax === undefined ? '' : ` of ${formatCount(versionsMax)}`
  const held = `${formatBytes(bytes)}${ofBytes}, ${versionsMax === undefined ? counted(versions, 'version') : `${formatCount(versions)}${ofVersions} versions`}`
  const none = bytesMax === undefined && versionsMax === undefined ? '; no quota' : ''
  return `${displayNamespace(namespace)}: ${held}${none}`
}

/** `namespace` is `/` for packages without one. A limit of null means no limit. */
function shown({
  namespace,
  bytes,
  versions,
  bytesMax,
  versionsMax,
}: NamespaceQuota): Record<string, unknown> {
  return {
    namespace: formatQuotaScope(namespace),
    bytes,
    versions,
    bytesMax: bytesMax ?? null,
    versionsMax: versionsMax ?? null,
  }
}
