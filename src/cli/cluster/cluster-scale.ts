import { setTimeout as pause } from 'node:timers/promises'
import type { MembersAnswer } from '../../client/cluster/cluster-members.js'
import type { ClusterStatus } from '../../client/cluster/cluster-status.js'
import { counted } from '../../model/count.js'
import type { MarketplaceError } from '../../model/error.js'
import { toNodeId } from '../../model/node-id.js'
import { type AddCommand, example } from '../add-command.js'
import type { CommandContext } from '../command-context.js'
import { numberOption } from '../number-option.js'
import { CHANGE_SECONDS_DEFAULT } from '../time-limit.js'
import { agreeToRemoval } from './cluster-members.js'
import { afterSteps, changed, refused, votersLine } from './member-change.js'
import {
  lostMember,
  type MemberStep,
  type NextStep,
  stepToCount,
  stepToReplace,
  successorOf,
} from './member-step.js'
import { waitOfAgreement, waitOfPromotion, waitOfRemoval } from './member-wait.js'

/** As many as a cluster can found. With more voters, each write costs more time than they add safety. */
const VOTERS_MAX = 9
const LOOK_MS = 1_000

interface YesOption {
  readonly yes?: boolean
}

/** `ggen-market cluster scale COUNT` */
export const clusterScaleCommand: AddCommand = (parent, context) => {
  parent
    .command('scale')
    .summary('Change the number of voters')
    .description(
      'Change the number of voters, one after another.\n\n' +
        'To grow, start the new nodes first: the command adds and promotes nodes that wait. To shrink, run it before you stop ' +
        'nodes: it removes the members with the highest numbers, permanently.',
    )
    .argument('<count>', 'How many voters the cluster is to have; an odd number')
    .option('--yes', 'Do not ask, even if the cluster can lose no voter afterwards')
    .addHelpText('after', example('cluster scale 5', 'cluster scale 3'))
    .action((count, options, command) => clusterScale(context(command), count, options))
}

async function clusterScale(context: CommandContext, text: string, options: YesOption): Promise<void> {
  const count = numberOption(text, 'COUNT', VOTERS_MAX, 0)
  const lacking = ({ nodes }: ClusterStatus) => {
    const voters = nodes.filter((node) => node.voter && !node.leaving).length
    return refused(
      `the cluster has ${counted(voters, 'voter')}, and no other node waits to be added`,
      `start ${counted(count - voters, 'more node', 'more nodes')} with --join, then run this again (\`ggen-market cluster status\` shows nodes that wait)`,
    )
  }
  const yes = options.yes === true || (await agreesToCount(context, count))
  await follow(
    context,
    { yes },
    (status) => stepToCount(status, count),
    lacking,
    () => `cluster scale ${count}`,
  )
}

/**
 * Asks before the first removal if the cluster could lose no voter in the end.
 * @throws MEMBERSHIP_REFUSED
 */
async function agreesToCount(context: CommandContext, count: number): Promise<boolean> {
  const { nodes } = await context.withCluster((client) => client.clusterStatus())
  if (count > 2 || nodes.filter((node) => node.voter && !node.leaving).length < 3) return false
  const why = `with ${counted(count, 'voter')}, all writes stop if one fails`
  const agreed = await context.confirm(`${why}. Remove the others?`)
  if (agreed === true) return true
  throw refused(why, `keep three voters${agreed === undefined ? ', or use --yes' : ''}`)
}

/** `ggen-market cluster replace LOST [NEW]` */
export const clusterReplaceCommand: AddCommand = (parent, context) => {
  parent
    .command('replace')
    .summary('Put a new node in the place of a lost one')
    .description(
      'Put a new node in the place of a member whose data is lost. Start the new node first, with an empty data folder.',
    )
    .argument('<lost>', 'Id of the lost member, also without its suffix')
    .argument(
      '[new]',
      'Id of the new node (default: the one with the same name, else the only one that waits)',
    )
    .option('--yes', 'Do not ask, even if the cluster can lose no voter meanwhile')
    .addHelpText('after', example('cluster replace registry-1', 'cluster replace node-2 node-4'))
    .action((lost, newcomer, options, command) => clusterReplace(context(command), lost, newcomer, options))
}

async function clusterReplace(
  context: CommandContext,
  lostText: string,
  newText: string | undefined,
  options: YesOption,
): Promise<void> {
  const given = toNodeId(lostText, 'LOST')
  // Both are chosen once: after the first steps, the status shows other members.
  let lost: string | undefined
  let newcomer: string | undefined = newText === undefined ? undefined : toNodeId(newText, 'NEW')
  const next = (status: ClusterStatus): NextStep => {
    lost ??= lostMember(status, given)
    const member = status.nodes.find((node) => node.id === lost)
    if (member?.reachable === true && member.fault === undefined)
      throw refused(
        `${lost} answers, so its data is not lost`,
        `to replace it all the same, run: ggen-market cluster promote NEW --replacing ${lost}`,
      )
    newcomer ??= successorOf(status, lost)
    if (newcomer !== undefined) return stepToReplace(status, lost, newcomer)
    // It was replaced before, or never there.
    return member === undefined ? 'done' : 'wait'
  }
  const lacking = ({ waiting }: ClusterStatus) =>
    refused(
      waiting.length === 0
        ? `no node waits to take the place of ${given}`
        : `${waiting.map(({ id }) => id).join(', ')} wait, and none of them is named after ${given}`,
      waiting.length === 0
        ? 'start it with an empty data folder and --join'
        : `name the new one: ggen-market cluster replace ${given} NEW`,
    )
  // A node that was added waits no more, so the next run must be told its name.
  await follow(context, options, next, lacking, () => `cluster replace ${lost} ${newcomer}`)
}

/** Makes one step after another until all is done. Each step is safe to repeat, and so is the whole. */
async function follow(
  context: CommandContext,
  options: YesOption,
  next: (status: ClusterStatus) => NextStep,
  lacking: (status: ClusterStatus) => MarketplaceError,
  commandToContinue: () => string,
): Promise<void> {
  const endMs = performance.now() + context.timeoutMs(CHANGE_SECONDS_DEFAULT)
  const steps: MemberStep[] = []
  const line = context.output.waitingLine()
  try {
    for (;;) {
      const status = await context.withCluster((client) => client.clusterStatus())
      const step = next(status)
      if (step === 'wait') {
        if (performance.now() >= endMs) throw lacking(status)
        line.show('waiting for a new node that was started with --join')
        await pause(LOOK_MS)
        continue
      }
      line.end()
      if (step === 'done') return told(context, status, steps)
      await take(context, step, options)
      steps.push(step)
      context.output.note(doneLine(step))
    }
  } catch (error) {
    line.end()
    throw afterSteps(error, steps.map(doneLine), commandToContinue())
  }
}

async function take(context: CommandContext, step: MemberStep, options: YesOption): Promise<MembersAnswer> {
  const { id } = step
  switch (step.type) {
    case 'add': {
      const { peerAddress } = step
      return (await changed(context, (client) => client.addPeer(id, peerAddress), waitOfAgreement)).answer
    }
    case 'promote': {
      const replacing = step.replacing === undefined ? {} : { replacing: step.replacing }
      const waits = (status: ClusterStatus) => waitOfPromotion(status, id)
      return (await changed(context, (client) => client.promotePeer(id, replacing), waits)).answer
    }
    case 'remove': {
      const waits = (status: ClusterStatus) => waitOfRemoval(status, id)
      const agree = (status: ClusterStatus) => agreeToRemoval(context, status, toNodeId(id), options)
      return (await changed(context, (client) => client.removePeer(id), waits, agree)).answer
    }
  }
}

function doneLine(step: MemberStep): string {
  switch (step.type) {
    case 'add':
      return `added ${step.id}`
    case 'promote':
      return `${step.id} is a voter now${step.replacing === undefined ? '' : `, and ${step.replacing} was removed`}`
    case 'remove':
      return `removed ${step.id} permanently`
  }
}

function told(
  context: CommandContext,
  { nodes, index, historyId }: ClusterStatus,
  steps: readonly MemberStep[],
): void {
  const members = nodes
    .filter((node) => !node.leaving)
    .map(({ id, peerAddress, voter }) => ({ id, peerAddress, voter }))
  context.output.result({ changed: steps.length > 0, steps, index, historyId, members }, [
    ...(steps.length === 0 ? ['nothing to change'] : []),
    votersLine(members),
  ])
}
