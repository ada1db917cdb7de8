import { TOKEN_ROLES } from '../../access/access-change.js'
import { formatAccessScope } from '../../access/access-scope.js'
import { toAccountName } from '../../access/account-name.js'
import { displayScope } from '../../access/display-name.js'
import { abilitiesOf, withAbilities } from '../../access/token-abilities.js'
import { effectiveRole, formatTokenRole } from '../../client/calls/token-rights.js'
import { MarketplaceError } from '../../model/error.js'
import { type AddCommand, example } from '../add-command.js'
import type { CommandContext } from '../command-context.js'
import { warnOfEnd } from './ending-key.js'
import { formatDay, formatUse } from './format-role.js'
import { createServiceToken, createToken, noAccount } from './new-token.js'
import { compromisedOption, revokeKey } from './revoke-key.js'
import { parseScopeArgument } from './scope-argument.js'
import { parseUntil } from './until.js'

/** `ggen-market token …` */
export const tokenCommand: AddCommand = (parent, context) => {
  const token = parent.command('token').description('Manage tokens, for CI jobs and other programs')
  token
    .command('create')
    .summary('Create a token')
    .description(
      'Create a token that can do part of what you can. It is shown only once. Programs use it as GGEN_MARKET_TOKEN.',
    )
    .argument('[label]', 'What it is for. With --service, the name of the service account', '')
    .option('--role <role>', TOKEN_ROLES.join(' or '), 'reader')
    .option('--scope <scope>', 'Where it can publish: FORMAT:NAME, @NAMESPACE, or * for everywhere', '*')
    .option('--until <time>', 'When it expires: a number of days, or a day such as 2030-01-31', '90')
    .option('--service', 'The token belongs to no person, and gets its role whatever yours is. For admins')
    .option('--backup', 'It can take backups, which contain all packages and secrets')
    .option('--no-delete', 'It can push images, but not delete them')
    .option('--scan', 'It can attach SBOMs to images, and pull those that rules refuse. Needs --service')
    .option('--advisories', 'It can import advisories. Needs --service')
    .addHelpText(
      'after',
      example('token create laptop', 'token create ci --service --role publisher --scope @acme'),
    )
    .action((label, options, command) => create(context(command), label, options))
  token
    .command('list')
    .description('List your tokens')
    .addHelpText('after', example('token list'))
    .action((_, command) => list(context(command)))
  token
    .command('revoke')
    .description('Revoke a token at once')
    .argument('<id>', 'Id of the token, as `token list` shows it')
    .addOption(compromisedOption())
    .addHelpText('after', example('token revoke 21fe31dfa154a261'))
    .action((id, options, command) => revokeKey(context(command), id, { yes: true, ...options }))
}

interface CreateOptions {
  readonly role: string
  readonly scope: string
  readonly until: string
  readonly service?: true
  readonly backup?: true
  readonly delete: boolean
  readonly scan?: true
  readonly advisories?: true
}

async function create(context: CommandContext, label: string, options: CreateOptions): Promise<void> {
  const role = TOKEN_ROLES.find((each) => each === options.role)
  if (role === undefined)
    throw new MarketplaceError({
      reason: 'INVALID_ARGUMENT',
      field: '--role',
      message: `a token cannot have the role ${JSON.stringify(options.role.slice(0, 40))}`,
      help: `use ${TOKEN_ROLES.join(' or ')}`,
    })
  const scope = parseScopeArgument(options.scope, '--scope')
  const untilMs = parseUntil(options.until, '--until', Date.now())
  const abilities = abilitiesOf({ ...options, noDelete: options.delete ? undefined : true })
  const wish = { role, scope, label, untilMs, backup: options.backup, ...withAbilities(abilities) }
  if (!options.service && (options.scan || options.advisories))
    throw new MarketplaceError({
      reason: 'INVALID_ARGUMENT',
      field: options.scan ? '--scan' : '--advisories',
      message: 'only the token of a service account can scan, or import advisories',
      help: 'add --service, and a name',
    })
  if (options.service && label === '')
    throw new MarketplaceError({
      reason: 'INVALID_ARGUMENT',
      field: 'LABEL',
      message: 'a service account needs a name',
      help: 'add one: ggen-market token create ci --service',
    })
  const { text, keyId, account, effectiveRole } = options.service
    ? await createServiceToken(context, toAccountName(label, 'LABEL'), wish)
    : await createToken(context, wish)
  context.output.result(
    { token: text, keyId, account, role, effectiveRole, scope: formatAccessScope(scope), label, untilMs },
    [text],
  )
  if (!context.output.json)
    context.output.note(
      `token ${keyId}${options.service ? ` of the service account ${account}` : ''}: ${effectiveRole} in ${displayScope(scope)}${options.backup ? ', takes backups,' : ''}${abilityWords(abilities)} until ${formatDay(untilMs)}; it is not shown again`,
    )
  if (effectiveRole !== role && !context.output.json)
    context.output.note(
      `warning: ${account} is no ${role} there, so neither is the token until that role is granted`,
    )
}

const ABILITY_WORDS: Readonly<Record<string, string>> = {
  scan: 'scans',
  advisories: 'imports advisories',
  noDelete: 'deletes no image',
}

function abilityWords(abilities: readonly string[] = []): string {
  return abilities.length === 0 ? '' : ` (${abilities.map((each) => ABILITY_WORDS[each] ?? each).join(', ')})`
}

async function list(context: CommandContext): Promise<void> {
  const { me, tokens } = await context.withCluster(async ({ access }) => {
    const me = await access.whoAmI()
    const { account } = me
    if (account === undefined) throw noAccount()
    warnOfEnd(context, me)
    const { keys } = await access.account(account)
    return {
      me,
      tokens: keys.flatMap(({ token, ...key }) => (token === undefined ? [] : [{ ...key, token }])),
    }
  })
  const now = { mode: me.mode, nowMs: Date.now() }
  context.output.result(
    { tokens: tokens.map((each) => ({ ...each, effectiveRole: effectiveRole(me.roles, each.token, now) })) },
    tokens.length === 0
      ? ['you have no tokens']
      : tokens.map(({ token, untilMs = 0, ...key }) =>
          `${key.keyId}  ${formatTokenRole(me.roles, token, now)} in ${displayScope(token.scope)}${abilityWords(token.abilities)} until ${formatDay(untilMs)}, ${formatUse(key)}  ${token.label}`.trimEnd(),
        ),
  )
}
