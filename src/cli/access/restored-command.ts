import { readFile } from 'node:fs/promises'
import { resolve } from 'node:path'
import { type AccessChange, readAccessChange } from '../../access/access-change.js'
import { counted } from '../../model/count.js'
import { hasReason, MarketplaceError } from '../../model/error.js'
import { decodeFileText } from '../../model/file-text.js'
import { type AddCommand, example } from '../add-command.js'
import type { CommandContext } from '../command-context.js'

/** What takes access away. */
const REVOKING = [
  ...['revokeKey', 'endAccount', 'withdrawRole', 'distrustIdentity', 'removeIssuer', 'removeWebhook'],
]

/** A signed change as `access log --json` shows it. */
interface LoggedChange {
  readonly statement: { readonly action: string; readonly arguments: unknown }
}

/** `ggen-market access restored [--log FILE]` */
export const addRestoredCommand: AddCommand = (parent, context) => {
  parent
    .command('restored')
    .summary('Confirm the tokens after a restore')
    .description(
      'Let the tokens of a registry that was restored from a backup be used again. With the output of `access log --json` from before the restore, first take away everything that was taken away since the backup.',
    )
    .option('--log <file>', 'Output of `ggen-market access log --json`')
    .addHelpText('after', example('access restored --log access-log.json'))
    .action((options, command) => restored(context(command), options))
}

async function restored(context: CommandContext, { log }: { readonly log?: string }): Promise<void> {
  const changes = log === undefined ? [] : await revocationsIn(resolve(context.shell.workFolder, log))
  const { signer } = await context.signingKey(undefined, { make: false })
  const { repeated, confirmed } = await context.withCluster(async ({ access }) => {
    let repeated = 0
    for (const change of changes) if (await repeat(access, change)) repeated++
    return { repeated, confirmed: (await access.change(signer, { action: 'confirmTokens' })).changed }

    async function repeat(calls: typeof access, change: AccessChange): Promise<boolean> {
      try {
        return (await calls.change(signer, change)).changed
      } catch (error) {
        // The account was added after the backup.
        if (hasReason(error, 'ACCOUNT_UNKNOWN')) return false
        // So was the webhook that was removed, and another one had its name before.
        if (hasReason(error, 'NAME_TAKEN')) return false
        throw error
      }
    }
  })
  context.output.result({ repeated, confirmed }, [
    `${counted(repeated, 'revocation')} repeated`,
    confirmed ? 'tokens from before the restore can be used again' : 'no token was suspended',
  ])
}

/** @param changes oldest first. A webhook that was added again after its removal is not removed. */
export function revocationsOf(changes: readonly LoggedChange[]): AccessChange[] {
  const readded = new Set<string>()
  const found: AccessChange[] = []
  for (const { statement } of [...changes].reverse()) {
    const { action } = statement
    if (action !== 'setWebhook' && !REVOKING.includes(action)) continue
    const change = readAccessChange(action, statement.arguments)
    if (change.action === 'setWebhook') readded.add(change.webhook)
    else if (change.action !== 'removeWebhook' || !readded.has(change.webhook)) found.push(change)
  }
  return found.reverse()
}

/** @throws FILE_INVALID */
async function revocationsIn(path: string): Promise<AccessChange[]> {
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
    return revocationsOf(changes)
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
