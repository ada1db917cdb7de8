import { toAccountName } from '../../access/account-name.js'
import { type BackupHolder, backupHoldersIn } from '../../client/backup-holders.js'
import type { ShownAccount } from '../../client/calls/access-answers.js'
import type { MarketplaceClient } from '../../client/marketplace-client.js'
import { allEntries } from '../../client/pages.js'
import { MarketplaceError } from '../../model/error.js'
import { type AddCommand, example } from '../add-command.js'
import type { CommandContext } from '../command-context.js'
import { formatUse } from './format-role.js'
import { toKeyId } from './revoke-key.js'

/** `ggen-market access backups …` */
export const addBackupsCommand: AddCommand = (parent, context) => {
  const backups = parent
    .command('backups')
    .summary('Show or choose who can take backups')
    .description(
      'Show who can take backups, and why. A backup has all packages and secrets. Accounts and tokens from before the upgrade keep that right until `confirm`.',
    )
    .addHelpText('after', example('access backups'))
    .action((_, command) => list(context(command)))
  for (const [verb, description] of [
    ['allow', 'Let an account take backups'],
    ['deny', 'Stop an account and its tokens from taking backups'],
  ] as const)
    backups
      .command(verb)
      .description(description)
      .argument('<name>', 'Name of the account')
      .option('--token <id>', verb === 'allow' ? 'Also this token of it' : 'Only this token of it')
      .addHelpText('after', example(`access backups ${verb} bob --token 21fe31dfa154a261`))
      .action((name, { token }, command) => choose(context(command), verb, name, token))
  backups
    .command('confirm')
    .description('End the right to take backups for all who only inherited it')
    .option('--yes', 'Do not ask')
    .addHelpText('after', example('access backups confirm'))
    .action(({ yes }, command) => confirm(context(command), yes === true))
}

/** @throws MEMBERS_OUTDATED if the node does not know the right yet */
export async function backupHolders({ access, people }: MarketplaceClient): Promise<BackupHolder[]> {
  await people.settings()
  return (await allEntries((page) => access.accounts(page))).flatMap(holdersIn)
}

const holdersIn = (account: ShownAccount) => backupHoldersIn(account, Date.now())
const textOf = ({ account, token }: BackupHolder) =>
  token ? `${account} --token ${token.keyId}  ${JSON.stringify(token.label)}, ${formatUse(token)}` : account
const lineOf = (holder: BackupHolder) => `${holder.why.padEnd(9)}  ${textOf(holder)}`
const jsonOf = (holders: readonly BackupHolder[]) =>
  holders.map((each) => ({ ...each, token: each.token && { ...each.token, lastDoor: undefined } }))

async function list(context: CommandContext): Promise<void> {
  const holders = await context.withCluster(backupHolders)
  const { backupsConfirmed: confirmed } = await context.withCluster(({ people }) => people.settings())
  context.output.result(
    { holders: jsonOf(holders), confirmed },
    holders.length === 0
      ? ['the registry has no admin, so everybody can take backups']
      : [...holders.map(lineOf), ...(confirmed ? [] : [HOW_TO_CHOOSE])],
  )
}

export const HOW_TO_CHOOSE =
  'keep the rights that you need with `ggen-market access backups allow NAME [--token ID]`, then end the inherited ones with `ggen-market access backups confirm`'

async function choose(
  context: CommandContext,
  verb: 'allow' | 'deny',
  text: string,
  id: string | undefined,
): Promise<void> {
  const name = toAccountName(text, 'NAME')
  const keyId = id === undefined ? undefined : toKeyId(id)
  const { changed, index } = await context.changeAccess({ action: `${verb}Backup`, name, keyId })
  const holders = holdersIn(await context.withCluster(({ access }) => access.account(name)))
  const isAdmin = holders[0]?.why === 'admin'
  context.output.result({ account: name, keyId, changed, index, holders: jsonOf(holders) }, [
    ...(holders.length === 0 ? [`${name} cannot take backups`] : holders.map(lineOf)),
    ...(verb === 'deny' && keyId === undefined && isAdmin ? ['an admin can always take backups'] : []),
  ])
}

async function confirm(context: CommandContext, isAgreed: boolean): Promise<void> {
  const losing = (await context.withCluster(backupHolders)).filter(({ why }) => why === 'inherited')
  if (losing.length > 0 && !context.output.json)
    for (const line of [
      'These lose the right to take backups:',
      ...losing.map((each) => `  ${textOf(each)}`),
    ])
      context.output.note(line)
  if (losing.length > 0 && !isAgreed && (await context.confirm('End their right?')) !== true)
    throw new MarketplaceError({
      reason: 'CANCELLED',
      message: 'the inherited rights to take backups were not ended',
      help: 'use --yes to end them without a question',
    })
  const { changed, index } = await context.changeAccess({ action: 'confirmBackups' })
  context.output.result({ lost: jsonOf(losing), changed, index }, [
    'only admins, and the accounts and tokens that were allowed, can take backups',
  ])
}
