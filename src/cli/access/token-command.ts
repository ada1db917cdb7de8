import { TOKEN_ROLES } from '../../access/access-change.js'
import { toAccountName } from '../../access/account-name.js'
import { displayScope } from '../../access/display-name.js'
import { abilitiesOf, withAbilities } from '../../access/token-abilities.js'
import { effectiveRole, formatTokenRole, formatTokenScopes } from '../../client/calls/token-rights.js'
import { parseTokenScopes } from '../../client/typed-token-scopes.js'
import { MarketplaceError } from '../../model/error.js'
import { type AddCommand, example } from '../add-command.js'
import type { CommandContext } from '../command-context.js'
import { warnOfEnd } from './ending-key.js'
import { formatDay, formatUse } from './format-role.js'
import { createServiceToken, createToken, formatScopes, noAccount } from './new-token.js'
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
    .option(
      '--scope <scope>',
      'Where it has the role: FORMAT:NAME, @NAMESPACE, or * for everywhere (the default). Repeat it for more scopes. ROLE=SCOPE gives another role there',
      (scope: string, earlier: string[] = []) => [...earlier, scope],
    )
    .option('--until <time>', 'When it expires: a number of days, or a day such as 2030-01-31', '90')
    .option('--service', 'The token belongs to no person, and gets its role whatever yours is. For admins')
    .option('--backup', 'It can take backups, which contain all packages and secrets')
    .option('--no-delete', 'It can push images, but not delete them')
    .option('--scan', 'It can attach SBOMs to images, and pull those that rules refuse. Needs --service')
    .option('--advisories', 'It can import advisories. Needs --service')
    .addHelpText(
      'after',
      example(
        'token create laptop',
        'token create ci --service --role publisher --scope @acme',
        'token create ci --service --role publisher --scope @acme --scope reader=@payroll',
      ),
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
  readonly scope?: readonly string[]
  readonly until: string
  readonly service?: true
  readonly backup?: true
  readonly delete: boolean
  readonly scan?: true
  readonly advisories?: true
}

async function create(context: CommandContext, label: string, options: CreateOptions): Promise<void> {
  const scopes = parseTokenScopes(options.role, options.scope ?? [], (text) =>
    parseScopeArgument(text, '--scope'),
  )
  const untilMs = parseUntil(options.until, '--until', Date.now())
  const abilities = abilitiesOf({ ...options, noDelete: options.delete ? undefined : true })
  const wish = { ...scopes, label, untilMs, backup: options.backup, ...withAbilities(abilities) }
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
  const { text, keyId, account, effectiveRole, withoutRole } = options.service
    ? await createServiceToken(context, toAccountName(label, 'LABEL'), wish)
    : await createToken(context, wish)
  const shown = formatScopes(scopes)
  context.output.result({ token: text, keyId, account, ...shown, effectiveRole, label, untilMs }, [text])
  if (context.output.json) return
  const roles = formatTokenScopes(shown, ({ role, scope }) => (withoutRole.includes(scope) ? 'reader' : role))
  context.output.note(
    `token ${keyId}${options.service ? ` of the service account ${account}` : ''}: ${roles}${options.backup ? ', takes backups,' : ''}${abilityWords(abilities)} until ${formatDay(untilMs)}; it is not shown again`,
  )
  for (const scope of withoutRole)
    context.output.note(
      `warning: ${account} is no publisher in ${displayScope(scope)}, so neither is the token until that role is granted`,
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
  const { me, links, tokens } = await context.withCluster(async ({ access, people }) => {
    const me = await access.whoAmI()
    const { account } = me
    if (account === undefined) throw noAccount()
    warnOfEnd(context, me)
    const { keys } = await access.account(account)
    const { links } = await people.links()
    return {
      me,
      links,
      tokens: keys.flatMap(({ token, ...key }) => (token === undefined ? [] : [{ ...key, token }])),
    }
  })
  const now = { mode: me.mode, links, nowMs: Date.now() }
  context.output.result(
    { tokens: tokens.map((each) => ({ ...each, effectiveRole: effectiveRole(me.roles, each.token, now) })) },
    tokens.length === 0
      ? ['you have no tokens']
      : tokens.map(({ token, untilMs = 0, ...key }) =>
          `${key.keyId}  ${formatTokenScopes(token, (limit) => formatTokenRole(me.roles, limit, now))}${abilityWords(token.abilities)} until ${formatDay(untilMs)}, ${formatUse(key)}  ${token.label}`.trimEnd(),
        ),
  )
}
