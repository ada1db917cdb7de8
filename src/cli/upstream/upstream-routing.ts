import { coversScope, parseAccessScope } from '../../access/access-scope.js'
import { includesRole } from '../../access/role.js'
import { toUpstreamName } from '../../access/upstream/upstream.js'
import { hostOf } from '../../access/upstream/upstream-image-names.js'
import { toImageHost } from '../../access/upstream/upstream-routing.js'
import type { ShownAccount } from '../../client/calls/access-answers.js'
import type { MarketplaceClient } from '../../client/marketplace-client.js'
import { parsePatternArgument } from '../../client/typed-upstream.js'
import { groupText } from '../../client/upstream-text.js'
import { MarketplaceError } from '../../model/error.js'
import { type Namespace, toNamespace } from '../../model/package-id.js'
import { bareNamespace } from '../../model/typed-namespace.js'
import { type AddCommand, example } from '../add-command.js'
import type { CommandContext } from '../command-context.js'

/** `ggen-market upstream group` and `map` */
export const addUpstreamRoutingCommands: AddCommand = (parent, context) => {
  parent
    .command('group')
    .summary('Ask several upstreams for a name, in order')
    .description(
      'Ask several upstreams for a name, in order. The first that has the name supplies all its versions. If one fails, no later one is asked. A change replaces the whole group.',
    )
    .argument('<name>', 'Name of the group, such as python')
    .argument('[upstreams...]', 'Two or more upstreams of one format, the most trusted first')
    .option('--merge <list>', 'Names whose versions come from all of them, separated by commas')
    .option('--remove', 'Remove the group. Its upstreams stay')
    .addHelpText(
      'after',
      example(
        'upstream group js partner npmjs',
        'upstream group python pytorch pypi --merge torch,torchvision',
      ),
    )
    .action((name, members, options, command) => setGroup(context(command), name, members, options))
  parent
    .command('map')
    .summary("Let pushed copies stand in for another registry's images")
    .description(
      "Let pushed copies stand in for another registry's images. If containerd uses this registry as a mirror, it gets NAMESPACE/acme/web for HOST/acme/web. No upstream is asked for that host.",
    )
    .argument('<host>', 'The other registry, such as ghcr.io')
    .argument('[namespace]', 'The namespace here that has the copies, such as @ghcr')
    .option('--remove', 'Stop that')
    .addHelpText('after', example('upstream map ghcr.io @ghcr'))
    .action((host, namespace, options, command) => mapHost(context(command), host, namespace, options))
}

async function setGroup(
  context: CommandContext,
  name: string,
  given: readonly string[],
  { merge, remove }: { readonly merge?: string; readonly remove?: true },
): Promise<void> {
  const group = toUpstreamName(name, 'NAME')
  if (remove) {
    const { changed, index } = await context.changeAccess({ action: 'removeUpstreamGroup', group })
    const line = changed ? `removed the group ${name}` : `there is no group ${name}`
    return context.output.result({ name, changed, index }, [line])
  }
  if (new Set(given).size < Math.max(2, given.length))
    throw missing(
      'UPSTREAMS',
      `the group ${name} needs two or more different upstreams`,
      'name them after the group, the most trusted first',
    )
  const members = given.map((each) => toUpstreamName(each, 'UPSTREAMS'))
  const merged = merge?.split(',').map((each) => parsePatternArgument(each.trim(), '--merge')) ?? []
  const { changed, index } = await context.changeAccess({
    action: 'setUpstreamGroup',
    group,
    members,
    merged,
  })
  const shown = { name, members, merged }
  context.output.result({ ...shown, changed, index }, [`group ${name}: ${groupText(shown)}`])
}

async function mapHost(
  context: CommandContext,
  given: string,
  typed: string | undefined,
  { remove }: { readonly remove?: true },
): Promise<void> {
  const { output } = context
  const host = toImageHost(hostOf(given), 'HOST')
  if (remove) {
    const { changed, index } = await context.changeAccess({ action: 'unmapImageHost', host })
    return output.result({ host, changed, index }, [
      changed ? `no namespace stands in for ${host} now` : `${host} was not mapped`,
    ])
  }
  if (typed === undefined)
    throw missing(
      'NAMESPACE',
      `no namespace is named for ${host}`,
      'name one, such as @ghcr, or add --remove',
    )
  const namespace = toNamespace(bareNamespace(typed), 'NAMESPACE')
  const { changed, index } = await context.changeAccess({ action: 'mapImageHost', host, namespace })
  const publishers = await context.withCluster((client) => publishersOf(client, namespace))
  output.result({ host, namespace, publishers, changed, index }, [
    `a mirror's pull of ${host}/NAME gets the repository ${namespace}/NAME`,
    `whoever can push there can replace these images: ${publishers.join(', ')}`,
  ])
}

/** Lists the accounts that can push to at least one repository of a namespace, themselves or through a team. */
async function publishersOf({ access }: MarketplaceClient, namespace: Namespace): Promise<string[]> {
  const { mode } = await access.whoAmI()
  if (mode === 'open') return ['everybody, since the registry is open']
  const canPush = ({
    role,
    scope: text,
    untilMs = Number.POSITIVE_INFINITY,
  }: ShownAccount['roles'][number]) => {
    const scope = parseAccessScope(text)
    const isThere =
      coversScope(scope, { namespace }) || (scope.namespace === namespace && text.includes('oci:'))
    return isThere && includesRole(role, 'publisher') && untilMs > Date.now()
  }
  const names: string[] = []
  let pageToken: string | undefined
  do {
    const page = await access.accounts({ ...(pageToken && { pageToken }) })
    for (const { name, ended, roles, teamRoles } of page.entries)
      if (!ended && [...roles, ...teamRoles].some(canPush)) names.push(name)
    pageToken = page.nextPageToken
  } while (pageToken !== undefined)
  return names
}

function missing(field: string, message: string, help: string): MarketplaceError {
  return new MarketplaceError({ reason: 'INVALID_ARGUMENT', field, message, help })
}
