import type { Command } from 'commander'
import semver from 'semver'
import { toUpstreamName, type UpstreamDemand } from '../../access/upstream.js'
import type { ShownUpstreamRule } from '../../client/calls/upstream-calls.js'
import { checkedLicense } from '../../client/typed-policy.js'
import { assertNever } from '../../model/assert.js'
import { counted } from '../../model/count.js'
import { MarketplaceError } from '../../model/error.js'
import { quoted } from '../../model/quoted.js'
import { type AddCommand, example } from '../add-command.js'
import type { CommandContext } from '../command-context.js'
import { parsePatternArgument } from './scope-argument.js'

interface RuleOptions {
  readonly remove?: boolean
  readonly packages: string
  readonly versions?: string
  readonly minAge?: string
  readonly licenses?: string
  readonly block?: boolean
  readonly allow?: boolean
  readonly comment?: string
  readonly npm?: boolean
  readonly cargo?: boolean
}

/** `ggen-market upstream rule` */
export const addUpstreamRuleCommand: AddCommand = (parent: Command, context) => {
  parent
    .command('rule')
    .summary('Block or allow versions of upstreams')
    .description(
      'Block or allow versions of upstreams. A rule of the same name is replaced. No other rule blocks what --allow allows.',
    )
    .argument('<name>', 'Name of the rule. People see it when it stops them')
    .option('--packages <name>', "A name, or a prefix with a star, such as '@types/*'", '*')
    .option('--versions <range>', "Only these versions, such as '<1.2.3'")
    .option('--min-age <days>', 'Versions must be this old, such as 3d')
    .option('--licenses <list>', 'Versions must have one of these licenses, such as MIT,ISC')
    .option('--block', 'Block the versions')
    .option('--allow', 'Let the versions through, whatever other rules say')
    .option('--comment <text>', 'Why. People see it when the rule stops them')
    .option('--npm', 'Only packages of npm registries')
    .option('--cargo', 'Only crates')
    .option('--remove', 'Remove the rule')
    .addHelpText(
      'after',
      example(
        'upstream rule fresh --min-age 3d',
        "upstream rule bad-parser --packages ua-parser-js --versions '0.7.29' --block",
        'upstream rule --remove fresh',
      ),
    )
    .action((name, options, command) => setRule(context(command), name, options))
}

async function setRule(context: CommandContext, name: string, options: RuleOptions): Promise<void> {
  const rule = toUpstreamName(name, 'NAME')
  const change =
    options.remove === true
      ? ({ action: 'removeUpstreamRule', rule } as const)
      : ({
          action: 'setUpstreamRule',
          rule,
          protocol: protocolOf(options),
          packages: parsePatternArgument(options.packages, '--packages'),
          versions: options.versions && checkedRange(options.versions),
          demand: demandOf(options),
          comment: options.comment,
        } as const)
  const { changed, index } = await context.changeAccess(change)
  const { action: _, ...shown } = change
  const line =
    change.action === 'setUpstreamRule'
      ? ruleLine({ ...change, name, versions: change.versions, comment: change.comment })
      : changed
        ? `there is no rule ${name} any more`
        : `there is no rule ${name}`
  context.output.result({ ...shown, changed, index }, [line])
}

function protocolOf({ npm, cargo }: RuleOptions): 'npm' | 'cargo' | undefined {
  if (npm === cargo) return undefined
  return npm === true ? 'npm' : 'cargo'
}

/** @throws INVALID_ARGUMENT unless there is exactly one */
function demandOf({ minAge, licenses, block, allow }: RuleOptions): UpstreamDemand {
  const demands: UpstreamDemand[] = [
    ...(minAge === undefined ? [] : [{ kind: 'minimumAge', days: daysOf(minAge, '--min-age') } as const]),
    ...(licenses === undefined
      ? []
      : [{ kind: 'licenses', licenses: licenses.split(',').map(checkedLicense) } as const]),
    ...(block === true ? [{ kind: 'block' } as const] : []),
    ...(allow === true ? [{ kind: 'allow' } as const] : []),
  ]
  const [demand] = demands
  if (demand !== undefined && demands.length === 1) return demand
  throw new MarketplaceError({
    reason: 'INVALID_ARGUMENT',
    field: '--min-age',
    message: `the rule has ${demands.length === 0 ? 'no demand' : `${demands.length} demands`}`,
    help: 'use one of --min-age, --licenses, --block and --allow',
  })
}

/** A range that nobody can read would hold back everything. @throws INVALID_REQUIREMENT */
function checkedRange(text: string): string {
  if (semver.validRange(text, { includePrerelease: true, loose: true }) !== null) return text
  throw new MarketplaceError({
    reason: 'INVALID_REQUIREMENT',
    field: '--versions',
    message: `--versions ${quoted(text)} is not a range of versions`,
    help: "use one such as '<1.2.3', or several versions such as '1.0.0 || 1.0.1'",
  })
}

/** Reads `3d`. @throws INVALID_ARGUMENT */
export function daysOf(text: string, field: string): number {
  const days = Number(/^(\d{1,4})d?$/.exec(text)?.[1] ?? 0)
  if (days > 0) return days
  throw new MarketplaceError({
    reason: 'INVALID_ARGUMENT',
    field,
    message: `${field} ${JSON.stringify(text.slice(0, 40))} is not 1 to 9999 days`,
    help: 'use a number of days, such as 3d',
  })
}

/** Describes a rule: `fresh: versions of * must be at least 3 days old`. */
export function ruleLine(rule: ShownUpstreamRule): string {
  const { name, protocol, packages, versions, demand, comment } = rule
  const which = `${versions === undefined ? 'versions' : `versions ${versions}`} of ${packages}`
  const where = protocol === undefined ? '' : ` from ${protocol} registries`
  return `${name}: ${which}${where} ${demandText(demand)}${comment === undefined ? '' : ` (${comment})`}`
}

function demandText(demand: UpstreamDemand): string {
  switch (demand.kind) {
    case 'minimumAge':
      return `must be at least ${counted(demand.days, 'day')} old`
    case 'licenses':
      return `must have the license ${demand.licenses.join(' or ')}`
    case 'block':
      return 'are blocked'
    case 'allow':
      return 'are let through'
    default:
      return assertNever(demand, 'demand')
  }
}
