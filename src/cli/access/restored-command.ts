import { readFile } from 'node:fs/promises'
import { resolve } from 'node:path'
import type { AccessChange } from '../../access/access-change.js'
import { formatAccessScope } from '../../access/access-scope.js'
import type { NamespacePolicy } from '../../client/calls/policy-calls.js'
import { allEntries } from '../../client/pages.js'
import { bytesToHex } from '../../model/codec.js'
import { counted } from '../../model/count.js'
import { MarketplaceError } from '../../model/error.js'
import { decodeFileText } from '../../model/file-text.js'
import {
  hiddenPrefixes,
  isNotInBackup,
  type LoggedChange,
  lowered,
  narrowed,
  replacedKeys,
  revocationsOf,
  stolenTakedowns,
} from '../../trust/later-revocations.js'
import { rulesForLostRetention } from '../../trust/lost-retention.js'
import { type AddCommand, example } from '../add-command.js'
import type { CommandContext } from '../command-context.js'
import { cleanupLine } from './policy-cleanup.js'
import { ruleLine } from './policy-retention.js'
import { restoredAccess } from './restored-access.js'

/** `ggen-market access restored [--log FILE]` */
export const addRestoredCommand: AddCommand = (parent, context) => {
  parent
    .command('restored')
    .summary('Confirm the tokens after a restore')
    .description(
      'Let the tokens of a registry that was restored from a backup be used again, and its retention rules and webhooks run again. It shows who gets access, and asks at a terminal. With the output of `access log --json` from before the restore, first repeat the revocations and takedowns since the backup.',
    )
    .option('--log <file>', 'Output of `ggen-market access log --json`')
    .option('--yes', 'Do not ask')
    .addHelpText('after', example('access restored --log access-log.json'))
    .action((options, command) => restored(context(command), options))
}

async function restored(
  context: CommandContext,
  { log, yes }: { readonly log?: string; readonly yes?: true },
): Promise<void> {
  const logged = log === undefined ? [] : await changesIn(resolve(context.shell.workFolder, log))
  const { signer } = await context.signingKey(undefined, { make: false })
  const { repeated, confirmed, rules, holders } = await context.withCluster(async (client) => {
    const { access, people, policies } = client
    // What the backup has needs no repeating, and may have been given back since.
    const kept = logged.length === 0 ? [] : await allEntries((page) => access.changes(page))
    const known = new Set(kept.map(({ signature }) => bytesToHex(signature)))
    let repeated = 0
    const stolen = stolenTakedowns(logged)
    const lost = logged.filter((each) => !known.has(each.signature ?? '') && !stolen.includes(each))
    for (const { statement } of stolen)
      context.output.note(
        `not repeated, because a stolen key signed it: takedown ${JSON.stringify(statement.arguments)}`,
      )
    const inBackup = logged.filter((each) => known.has(each.signature ?? ''))
    for (const change of [
      ...revocationsOf(lost),
      ...replacedKeys(inBackup, lost),
      ...hiddenPrefixes(inBackup, lost),
      ...rulesForLostRetention(inBackup, lost),
    ])
      if (await repeat(change)) repeated++

    const rules = suspendedRules((await policies.list()).policies)
    const holders = await restoredAccess(client, Date.now())
    if (holders.length > 0 && !context.output.json) {
      for (const line of previewLines(holders, rules)) context.output.note(line)
      // Without a terminal there is no answer, and the command goes on.
      if (!yes && (await context.confirm('Go on?')) === false) throw notConfirmed(repeated)
    }
    const { changed: confirmed } = await access.change(signer, { action: 'confirmTokens' })
    return { repeated, confirmed, rules, holders }

    async function withoutGains(change: AccessChange): Promise<AccessChange | undefined> {
      if (change.action === 'setSsoRule') return narrowed((await people.settings()).ssoRules, change)
      if (change.action !== 'grantRole') return change
      const { roles } = await access.account(change.name)
      return lowered(
        roles.find(({ scope }) => scope === formatAccessScope(change.scope)),
        change,
      )
    }

    async function repeat(later: AccessChange): Promise<boolean> {
      try {
        const change = await withoutGains(later)
        return change !== undefined && (await access.change(signer, change)).changed
      } catch (error) {
        if (isNotInBackup(later, error)) return false
        throw error
      }
    }
  })
  context.output.result({ repeated, confirmed, resumedRules: rules, resumedAccess: holders }, [
    `${counted(repeated, 'revocation')} repeated`,
    confirmed ? 'tokens from before the restore can be used again' : 'no token was suspended',
    ...(rules.length === 0 ? [] : ['these retention rules run again:', ...indented(rules)]),
  ])
}

/** Returns a line for each rule that waits for this command. */
function suspendedRules(policies: readonly NamespacePolicy[]): string[] {
  return policies.flatMap(({ namespace, retentionRules, cleanupRules }) => [
    ...retentionRules.flatMap(({ suspended, ...rule }) => (suspended ? ruleLine(namespace, rule) : [])),
    ...cleanupRules.flatMap(({ suspended, ...rule }) => (suspended ? cleanupLine(namespace, rule) : [])),
  ])
}

function indented(lines: readonly string[]): string[] {
  return lines.map((line) => `  ${line}`)
}

/** Somebody may have left since the backup, and a wrong rule may be the reason for the restore. */
function previewLines(holders: readonly string[], rules: readonly string[]): string[] {
  return [
    'With this confirmation, these have access:',
    ...indented(holders),
    ...(rules.length === 0 ? [] : ['These retention rules will run again:', ...indented(rules)]),
    'What was revoked after the last backup is back, unless --log has it. The keys of accounts work already.',
    'Remove whoever has left: ggen-market access revoke NAME',
  ]
}

function notConfirmed(repeated: number): MarketplaceError {
  return new MarketplaceError({
    reason: 'CANCELLED',
    message:
      repeated === 0
        ? 'nothing was changed'
        : `${counted(repeated, 'revocation')} repeated, and tokens stay suspended`,
    help: 'first remove what must not come back: `ggen-market access revoke NAME`, `token revoke ID` or `policy remove NAMESPACE RULE`',
  })
}

/** @throws FILE_INVALID */
async function changesIn(path: string): Promise<LoggedChange[]> {
  const text = decodeFileText(
    await readFile(path),
    (why, cause) =>
      new MarketplaceError({
        reason: 'FILE_INVALID',
        field: '--log',
        message: `cannot read ${path}: ${why}`,
        help: 'save the file as UTF-8',
        cause,
      }),
  )
  try {
    const { changes } = JSON.parse(text) as { changes: LoggedChange[] }
    revocationsOf(changes)
    stolenTakedowns(changes)
    return changes
  } catch (cause) {
    throw new MarketplaceError({
      reason: 'FILE_INVALID',
      field: '--log',
      message: `${path} is not the output of \`ggen-market access log --json\``,
      help: 'make it before the restore, or leave out --log and revoke again by hand',
      cause,
    })
  }
}
