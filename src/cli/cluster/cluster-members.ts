import type { ClusterStatus } from '../../client/cluster/cluster-status.js'
import { toleranceOf } from '../../client/cluster/member-standing.js'
import { isAddress, isWildcard } from '../../model/address.js'
import { MarketplaceError } from '../../model/error.js'
import { type NodeId, toNodeId } from '../../model/node-id.js'
import { type AddCommand, example } from '../add-command.js'
import type { CommandContext } from '../command-context.js'
import { judgeRemoval } from '../install/removal.js'
import { changed, refused, tell, votersLine } from './member-change.js'
import { waitOfAgreement, waitOfPromotion, waitOfRemoval } from './member-wait.js'

interface AddOptions {
  readonly move?: boolean
  readonly yes?: boolean
}

interface PromoteOptions {
  readonly replacing?: string
}

interface RemoveOptions {
  readonly yes?: boolean
}

/** `ggen-market cluster add ID=HOST:PORT [--move]` */
export const clusterAddCommand: AddCommand = (parent, context) => {
  parent
    .command('add')
    .summary('Add a node to the cluster')
    .description(
      'Add a node to the cluster. It receives all data, but does not vote until you run `ggen-market cluster promote`.',
    )
    .argument('<member>', 'ID=HOST:PORT, with the address at which the other nodes reach it')
    .option('--move', 'Change the address of a node that is already a member')
    .option('--yes', 'With --move: do not ask if the node answers only at its old address')
    .addHelpText(
      'after',
      example('cluster add node-4=10.0.0.4:7501', 'cluster add node-4=10.0.1.4:7501 --move'),
    )
    .action((member, options, command) => clusterAdd(context(command), member, options))
}

async function clusterAdd(context: CommandContext, text: string, options: AddOptions): Promise<void> {
  const { id, peerAddress } = parseMember(text)
  const { move = false, yes = false } = options
  const add = (unseen: boolean) =>
    changed(context, (client) => client.addPeer(id, peerAddress, { move, unseen }), waitOfAgreement)
  const { before, answer } = await add(yes).catch(async (error: unknown) => {
    if (!(error instanceof MarketplaceError) || error.details.unseen === undefined) throw error
    const agreed = await context.confirm(`${error.message}. Move ${id} anyway?`)
    if (agreed === true) return add(true)
    const { reason, message, help, details } = error
    const more = agreed === undefined ? '; use --yes to move it anyway' : ''
    throw new MarketplaceError({ reason, message, help: `${help}${more}`, details })
  })
  const known = before.nodes.find((node) => node.id === id)
  const lines = () => {
    if (known?.peerAddress === peerAddress)
      return [`${id} is already a member at ${peerAddress}; nothing changed`]
    if (known !== undefined) return [`${id} moved from ${known.peerAddress} to ${peerAddress}`]
    return [
      `added ${id} at ${peerAddress}: it receives all data, but does not vote yet`,
      `to make it a voter, unless it is a mirror, run: ggen-market cluster promote ${id}`,
    ]
  }
  tell(context, answer, known?.peerAddress !== peerAddress, { id }, lines())
}

/** `ggen-market cluster promote ID [--replacing OLD]` */
export const clusterPromoteCommand: AddCommand = (parent, context) => {
  parent
    .command('promote')
    .summary('Make a member a voter')
    .description(
      'Make a member a voter. Every write needs a majority of the voters.\n\n' +
        'The command waits until the member has every package and has almost caught up with the log.',
    )
    .argument('<id>', 'Id of a member that was added with `cluster add`')
    .option('--replacing <id>', 'Remove this member in the same step; it may be down')
    .addHelpText('after', example('cluster promote node-4', 'cluster promote node-4 --replacing node-2'))
    .action((id, options, command) => clusterPromote(context(command), id, options))
}

async function clusterPromote(context: CommandContext, text: string, options: PromoteOptions): Promise<void> {
  const id = toNodeId(text, 'ID')
  const replacing = options.replacing === undefined ? undefined : toNodeId(options.replacing, '--replacing')
  const { before, answer } = await changed(
    context,
    (client) => client.promotePeer(id, replacing === undefined ? {} : { replacing }),
    (status) => waitOfPromotion(status, id),
  )
  const voted = before.nodes.some((node) => node.id === id && node.voter && !node.leaving)
  const left = before.nodes.find((node) => node.id === replacing)
  const lines = [
    voted ? `${id} is already a voter` : `${id} is a voter now`,
    ...(replacing === undefined ? [] : [left === undefined ? noMember(replacing) : gone(replacing)]),
    votersLine(answer.members),
  ]
  tell(
    context,
    answer,
    !voted || left !== undefined,
    { id, ...(replacing !== undefined && { replacing }) },
    lines,
  )
}

/** `ggen-market cluster remove ID [--yes]` */
export const clusterRemoveCommand: AddCommand = (parent, context) => {
  parent
    .command('remove')
    .summary('Remove a member permanently')
    .description(
      'Remove a member permanently; it may be the leader. Waits until a majority of the remaining voters has every package.',
    )
    .argument('<id>', 'Id of the member; the cluster never accepts this id again')
    .option('--yes', 'Do not ask, even if the cluster can lose no other voter afterwards')
    .addHelpText('after', example('cluster remove node-2', 'cluster remove node-2 --yes --timeout 300'))
    .action((id, options, command) => clusterRemove(context(command), id, options))
}

async function clusterRemove(context: CommandContext, text: string, options: RemoveOptions): Promise<void> {
  const id = toNodeId(text, 'ID')
  const { before, answer } = await changed(
    context,
    (client) => client.removePeer(id),
    (status) => waitOfRemoval(status, id),
    (status) => agreeToRemoval(context, status, id, options),
  )
  const was = before.nodes.some((node) => node.id === id)
  tell(context, answer, was, { id }, [was ? gone(id) : noMember(id), votersLine(answer.members)])
}

/** `ggen-market cluster transfer [ID]` */
export const clusterTransferCommand: AddCommand = (parent, context) => {
  parent
    .command('transfer')
    .description('Make another voter the leader')
    .argument('[id]', 'Id of the voter (default: the one with the most complete log)')
    .addHelpText('after', example('cluster transfer', 'cluster transfer node-2'))
    .action((id, _, command) => clusterTransfer(context(command), id))
}

async function clusterTransfer(context: CommandContext, text: string | undefined): Promise<void> {
  const to = text === undefined ? undefined : toNodeId(text, 'ID')
  const { before, answer } = await changed(
    context,
    (client) => client.transferLeadership(to),
    () => `for ${to ?? 'another voter'} to take over`,
    (status) => {
      const { voters } = toleranceOf(status)
      if (to === undefined && voters === 1) throw refused('there is only one voter')
    },
  )
  const { leader, term } = answer
  const wasSo = before.leader === leader
  context.output.result({ leader, term, changed: !wasSo }, [
    wasSo
      ? `${leader} is already the leader, in term ${term}`
      : `${leader} is the leader now, in term ${term}`,
  ])
}

/** @throws MEMBERSHIP_REFUSED */
export async function agreeToRemoval(
  context: CommandContext,
  status: ClusterStatus,
  id: NodeId,
  { yes }: RemoveOptions,
): Promise<void> {
  const verdict = judgeRemoval(status, id)
  if (verdict.type === 'fine' || (verdict.type === 'ask' && yes === true)) return
  const { why, help } = verdict
  if (verdict.type === 'refuse') throw refused(why, help)
  const agreed = await context.confirm(`${why}. Remove ${id}?`)
  if (agreed !== true)
    throw refused(why, agreed === undefined ? `${help}; use --yes to remove it anyway` : help)
}

function gone(id: string): string {
  return `${id} was removed permanently: stop the node; you can delete its data folder`
}

function noMember(id: string): string {
  return `${id} is not a member; nothing changed`
}

/** @throws INVALID_ARGUMENT, CONFIG_INVALID */
function parseMember(text: string): { id: NodeId; peerAddress: string } {
  const at = text.indexOf('=')
  const peerAddress = text.slice(at + 1)
  if (at < 1 || !isAddress(peerAddress)) {
    throw new MarketplaceError({
      reason: 'INVALID_ARGUMENT',
      field: 'ID=HOST:PORT',
      message: `${JSON.stringify(text)} is not ID=HOST:PORT`,
      help: 'use the id of the node and the address at which the other nodes reach it, such as node-4=10.0.0.4:7501 or node-4=[fd00::4]:7501',
    })
  }
  if (isWildcard(peerAddress)) {
    throw new MarketplaceError({
      reason: 'INVALID_ARGUMENT',
      field: 'ID=HOST:PORT',
      message: `${peerAddress} is an address to listen on; other nodes cannot reach it`,
      help: 'use the host name or IP address of the machine, such as node-4=10.0.0.4:7501',
    })
  }
  return { id: toNodeId(text.slice(0, at), 'ID=HOST:PORT'), peerAddress }
}
