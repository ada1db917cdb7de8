import { displayWriteScope } from '../../access/display-name.js'
import type { ShownWrite } from '../../client/calls/access-answers.js'
import { isoTime } from '../../model/duration.js'
import { MarketplaceError } from '../../model/error.js'
import { LIMITS } from '../../model/limit.js'
import { type AddCommand, example } from '../add-command.js'
import type { CommandContext } from '../command-context.js'
import { parseSince } from './until.js'

const LIMIT_DEFAULT = 50

interface AuditOptions {
  readonly limit: string
  readonly account?: string
  readonly action?: string
  readonly scope?: string
  readonly refused?: true
  readonly since?: string
  readonly until?: string
}

/** `ggen-market access audit` */
export const addAuditCommand: AddCommand = (parent, context) => {
  parent
    .command('audit')
    .summary('Show the audit log: what was written, and by whom')
    .description(
      `Show what was written and by whom, newest first, also what was refused. Only admins can see it. The registry keeps the newest ${LIMITS.auditWritesMax.toLocaleString('en-US')} entries.`,
    )
    .option('--limit <n>', `Number of entries, up to ${LIMITS.auditWritesMax}`, String(LIMIT_DEFAULT))
    .option('--account <name>', 'Only what this account wrote, and what others wrote about it')
    .option('--action <action>', 'Only this action, or those with this word, such as publish or role')
    .option('--scope <scope>', 'Only this namespace (@acme), package, version or repository (oci:acme/web)')
    .option('--refused', 'Only what was refused')
    .option('--since <time>', 'From this day or time on, in UTC')
    .option('--until <time>', 'Before this day or time')
    .addHelpText(
      'after',
      example('access audit --scope @acme --refused', 'access audit --account bob --limit 1000 --json'),
    )
    .action((options, command) => audit(context(command), options))
}

async function audit(context: CommandContext, options: AuditOptions): Promise<void> {
  const limit = limitOf(options.limit)
  const { account, action, scope, refused, since, until } = options
  const timeOf = (text: string | undefined, flag: string) =>
    text === undefined ? undefined : parseSince(text, flag, Number.POSITIVE_INFINITY)
  const more = {
    action,
    scope,
    refused,
    sinceMs: timeOf(since, '--since'),
    untilMs: timeOf(until, '--until'),
  }
  const none =
    account === undefined ? 'nothing was written yet' : `nothing was written by or about ${account}`
  const writes = await context.withCluster(async ({ access }) => {
    const all: ShownWrite[] = []
    let pageToken: string | undefined
    do {
      const pageSize = Math.min(limit - all.length, LIMITS.pageEntriesMax)
      const page = await access.writes({ account, ...more, pageSize, ...(pageToken && { pageToken }) })
      all.push(...page.entries)
      pageToken = page.nextPageToken
    } while (pageToken !== undefined && all.length < limit)
    return all
  })
  context.output.result(
    { writes: writes.map(({ writtenAtMs, ...write }) => ({ ...write, writtenAt: isoTime(writtenAtMs) })) },
    writes.length === 0 ? [Object.values(more).some(Boolean) ? 'no entry matches' : none] : writes.map(line),
  )
}

function line({
  index,
  writtenAtMs,
  action,
  scope,
  about,
  keyId,
  account,
  door,
  outcome,
  details,
}: ShownWrite): string {
  const unsigned = action === 'purge' || about?.startsWith('rule:') ? 'retention' : 'nobody known'
  const who = account ?? (keyId === undefined ? unsigned : `key ${keyId}`)
  const what = [action, scope && displayWriteScope(action, scope), about, ...details]
    .filter((part) => part !== undefined)
    .join(' ')
  return `${index}  ${isoTime(writtenAtMs)}  ${who}  ${door}  ${what}  ${outcome}`
}

function limitOf(text: string): number {
  const limit = Number(text)
  if (Number.isInteger(limit) && limit >= 1 && limit <= LIMITS.auditWritesMax) return limit
  throw new MarketplaceError({
    reason: 'INVALID_ARGUMENT',
    field: '--limit',
    message: `invalid --limit ${JSON.stringify(text)}`,
    help: `use a number from 1 to ${LIMITS.auditWritesMax}`,
  })
}
