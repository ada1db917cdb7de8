import type { NodeVerification, Verification } from '../../client/calls/verify-call.js'
import { MarketplaceError } from '../../model/error.js'
import { formatBytes } from '../../model/size.js'
import { type AddCommand, example } from '../add-command.js'
import type { CommandContext } from '../command-context.js'
import { EXIT, ToldInResult } from '../exit-code.js'
import { startCount } from '../progress.js'
import { verdictOf, verificationLines } from './verification-lines.js'

interface VerifyOptions {
  /** MiB per second. */
  readonly rate?: string
}

const MIB = 1024 * 1024
const RATE_MAX = 100_000

/** `ggen-market cluster verify` makes every node read all its data, and reports damage with its remedy. */
export const clusterVerifyCommand: AddCommand = (parent, context) => {
  parent
    .command('verify')
    .summary('Check all data on every node')
    .description(
      'Check all data on every node, and compare the nodes with each other. The nodes keep serving meanwhile.',
    )
    .option('--rate <mib>', 'Limit for each node, in MiB read per second (default: 64)')
    .addHelpText('after', example('cluster verify', 'cluster verify --rate 10 --json'))
    .action((options, command) => clusterVerify(context(command), options))
}

async function clusterVerify(context: CommandContext, options: VerifyOptions): Promise<void> {
  const { output } = context
  const bytesPerSecond = options.rate === undefined ? 0 : toRate(options.rate) * MIB
  const tell = startCount(output)
  const result = await context.withCluster(async (client) => {
    let last: Verification | undefined
    for await (const picture of client.verifyCluster({ bytesPerSecond })) {
      last = picture
      tell(() => picture.nodes.map((node) => `${node.id} ${progressOf(node)}`).join(', '))
    }
    if (last?.done === true) return last
    throw cutOff()
  })
  const { ok, index, historyId, nodes } = result
  output.result({ ok, index, historyId, nodes: nodes.map(shown) }, verificationLines(result))
  if (ok) return
  const damaged = nodes.some((node) => verdictOf(node) === 'damaged')
  throw new ToldInResult(damaged ? EXIT.verification : EXIT.unreachable)
}

function progressOf({ reachable, done, bytesRead }: NodeVerification): string {
  if (!reachable) return 'not reached yet'
  return done ? 'done' : formatBytes(bytesRead)
}

function shown(node: NodeVerification): Record<string, unknown> {
  const { id, reachable, trouble, done: _, ...rest } = node
  const verdict = verdictOf(node)
  if (!reachable) return { id, ok: false, verdict, reachable, trouble }
  return { id, ok: verdict === 'ok', verdict, reachable, ...rest }
}

function toRate(text: string): number {
  const rate = Number(text)
  if (Number.isSafeInteger(rate) && rate > 0 && rate <= RATE_MAX) return rate
  throw new MarketplaceError({
    reason: 'INVALID_ARGUMENT',
    field: '--rate',
    message: `invalid --rate ${JSON.stringify(text)}`,
    help: `use a whole number of MiB per second, from 1 to ${RATE_MAX}`,
  })
}

function cutOff(): MarketplaceError {
  return new MarketplaceError({
    reason: 'UNREACHABLE',
    message: 'the node ended the verification without a result',
    help: 'run the command again with the --endpoint of another node',
  })
}
