import { randomBytes } from 'node:crypto'
import { formatAccessScope } from '../../access/access-scope.js'
import { type AccountName, toAccountName } from '../../access/account-name.js'
import { ROLES } from '../../access/role.js'
import type { ShownInvitation } from '../../client/calls/access-answers.js'
import type { MarketplaceClient } from '../../client/marketplace-client.js'
import { isLoopback, isOpenUrl, isUrl, notEncrypted, toEndpoint } from '../../model/address.js'
import { hasReason, MarketplaceError } from '../../model/error.js'
import { Ed25519Signer } from '../../trust/signer.js'
import { formatToken } from '../../trust/token-text.js'
import { formatDay, formatRoles } from '../access/format-role.js'
import { oneOf, parseScopeArgument } from '../access/scope-argument.js'
import { parseUntil } from '../access/until.js'
import { type AddCommand, example, repeated } from '../add-command.js'
import type { CommandContext } from '../command-context.js'

interface InviteOptions {
  readonly team?: readonly string[]
  readonly role?: string
  readonly scope?: string
  readonly until: string
  readonly existing?: true
  readonly url?: string
  readonly list?: true
  readonly revoke?: true
}

/** `ggen-market invite` */
export const inviteCommand: AddCommand = (parent, context) => {
  parent
    .command('invite')
    .summary('Print a link that gives a person an account')
    .description(
      'Print a link that gives a person an account. It works once, in a browser or with `ggen-market login LINK`. Whoever has it can use it, so send it privately. It replaces earlier links for that name.',
    )
    .argument('[names...]', 'Names of the new accounts')
    .option('--team <team>', 'Put them in this team; can be repeated', repeated)
    .option('--role <role>', `${ROLES.join(', ')} (default: reader)`)
    .option('--scope <scope>', 'Where the role holds, such as @acme (default: the whole registry)')
    .option('--until <time>', 'When the link expires: a number of days, or a day such as 2030-01-31', '7')
    .option('--existing', 'The account exists: the link adds a device to it')
    .option('--url <url>', 'Address of the registry in the link (default: the one that you use)')
    .option('--list', 'List the invitations that are still open')
    .option('--revoke', 'Revoke the invitations for these names')
    .addHelpText(
      'after',
      example(
        'invite bob --role publisher --scope @acme',
        'invite carol dave --team web',
        'invite bob --revoke',
      ),
    )
    .action((texts: readonly string[], options: InviteOptions, command) => {
      const names = [...new Set(texts)].map((text) => toAccountName(text, 'NAME'))
      if (options.list) return list(context(command), names)
      if (names.length === 0)
        throw badUse('NAME', 'no name was given', 'name the new account: ggen-market invite bob')
      return options.revoke ? revoke(context(command), names) : invite(context(command), names, options)
    })
}

async function invite(
  context: CommandContext,
  names: readonly AccountName[],
  options: InviteOptions,
): Promise<void> {
  const terms = {
    teams: [...new Set(options.team)].map((team) => toAccountName(team, '--team')),
    role: oneOf('--role', options.role ?? 'reader', ROLES),
    scope: parseScopeArgument(options.scope ?? '*', '--scope'),
    untilMs: parseUntil(options.until, '--until', Date.now()),
    existing: options.existing,
  }
  const url = await linkUrl(context, options.url)
  const { signer } = await context.signingKey(undefined, { make: false })
  const invitations = await context.withCluster(async (client) => {
    const earlier = await client.people.invitations()
    // A link is shown only once, so a wrong name must stop this before the first one is made.
    for (const name of names) await checkName(client, name, options.existing === true)
    const made = []
    for (const name of names) {
      const seed = randomBytes(32)
      const { keyId, publicKey } = Ed25519Signer.fromSeed(seed)
      await client.access.change(signer, { action: 'invite', name, publicKey, ...terms })
      made.push({ name, keyId, link: `${url}/account#invitation=${formatToken(seed)}` })
    }
    // Before cluster version 5, the earlier links are still open.
    for (const { name, keyId } of await client.people.invitations())
      if (made.some((each) => each.name === name) && earlier.some((each) => each.keyId === keyId))
        await client.access.change(signer, { action: 'revokeKey', keyId })
    return made
  })
  const shown = { ...terms, scope: formatAccessScope(terms.scope), existing: terms.existing === true }
  context.output.result(
    { invitations: invitations.map((each) => ({ ...each, ...shown })) },
    invitations.map(({ name, link }) => (names.length === 1 ? link : `${name}  ${link}`)),
  )
  if (context.output.json) return
  context.output.note(
    `${gives(shown)}. A link works once, until ${formatDay(terms.untilMs)}; send it privately`,
  )
  if (shown.existing)
    context.output.note(
      `if devices were lost, revoke their keys: \`ggen-market access list ${names[0]}\` shows them`,
    )
}

async function checkName(
  { access }: MarketplaceClient,
  name: AccountName,
  isExisting: boolean,
): Promise<void> {
  const account = await access.account(name).catch((error: unknown) => {
    if (isExisting || !hasReason(error, 'ACCOUNT_UNKNOWN')) throw error
  })
  if (account === undefined || (isExisting && !account.ended)) return
  const mayBeTheirs = !account.ended && !account.hasMembers
  throw new MarketplaceError({
    reason: 'ACCOUNT_EXISTS',
    field: 'NAME',
    message: account.ended
      ? `the account ${name} was deleted, and names are never used again`
      : `there is an account ${name} already`,
    help: `choose another name${mayBeTheirs ? `. If ${name} has lost all devices, add --existing` : ''}`,
  })
}

/** A cluster does not tell its clients the address of its gateway. @throws INVALID_ARGUMENT, CONFIG_INVALID */
export async function linkUrl(context: CommandContext, given: string | undefined): Promise<string> {
  const endpoints = context.endpoints()
  const known = given ?? (await context.logins.find(endpoints))?.publicUrl ?? endpoints.find(isUrl)
  if (known === undefined && endpoints.some(isLoopback))
    return (await import('../setup/default-address.js')).localUrl(context)
  if (known === undefined || !isUrl(known))
    throw badUse('--url', 'the link needs the URL of a gateway', 'add it: --url https://packages.example.org')
  const url = toEndpoint(known, '--url')
  if (isOpenUrl(url)) throw notEncrypted(url)
  return url
}

function gives({
  role,
  scope,
  teams,
  existing,
}: Pick<ShownInvitation, 'role' | 'scope' | 'teams' | 'existing'>): string {
  if (existing) return 'a new key for the existing account'
  return `${formatRoles([{ role, scope }])}${teams.length === 0 ? '' : `, member of ${teams.join(', ')}`}`
}

async function list(context: CommandContext, names: readonly string[]): Promise<void> {
  const all = await context.withCluster(({ people }) => people.invitations())
  const invitations = all.filter(({ name }) => names.length === 0 || names.includes(name))
  context.output.result(
    { invitations },
    invitations.length === 0
      ? ['no invitation is open']
      : invitations.map(
          (each) => `${each.name}: ${gives(each)}; by ${each.inviter}, until ${formatDay(each.untilMs)}`,
        ),
  )
}

async function revoke(context: CommandContext, names: readonly string[]): Promise<void> {
  const all = await context.withCluster(({ people }) => people.invitations())
  const missing = names.find((name) => !all.some((each) => each.name === name))
  if (missing !== undefined)
    throw new MarketplaceError({
      reason: 'KEY_NOT_FOUND',
      field: 'NAME',
      message: `no invitation for ${missing} is open`,
      help: `if it was used already, delete the account: ggen-market access revoke ${missing}`,
    })
  const revoked = all.filter(({ name }) => names.includes(name))
  for (const { keyId } of revoked) await context.changeAccess({ action: 'revokeKey', keyId })
  context.output.result(
    { revoked },
    names.map((name) => `revoked the invitation for ${name}`),
  )
}

function badUse(field: string, message: string, help: string): MarketplaceError {
  return new MarketplaceError({ reason: 'INVALID_ARGUMENT', field, message, help })
}
