import type { Command } from 'commander'
import { toAccountName } from '../../access/account-name.js'
import { EVERYBODY, EXPIRES_DAYS_DEFAULT } from '../../access/people/sso-rule.js'
import type { ShownSsoRule } from '../../client/calls/people-calls.js'
import { MarketplaceError } from '../../model/error.js'
import { LIMITS } from '../../model/limit.js'
import { quoted } from '../../model/quoted.js'
import { issuerOf } from '../access/issuer-command.js'
import { type AddCommand, example, repeated } from '../add-command.js'
import type { CommandContext } from '../command-context.js'

interface SetOptions {
  readonly clientId?: string
  readonly title?: string
  readonly privateNetwork?: true
  readonly allow?: readonly string[]
  readonly groupsClaim?: string
  readonly oauthScope?: readonly string[]
  readonly expires?: string
  readonly admins?: boolean
}

interface IssuerOption {
  readonly issuer?: string
}

/** `ggen-market sso …` */
export const ssoCommand: AddCommand = (parent, context) => {
  const sso = parent.command('sso').description('Let a company sign in, with teams from its groups')
  const ofRule = (command: Command) =>
    command.option('--issuer <issuer>', 'The issuer, if several have a rule')
  sso
    .command('set')
    .summary('Set who may sign in through an issuer')
    .description(
      'Set who may sign in through an OpenID Connect issuer. Their first sign-in makes their account. What you leave out stays as it is.\n\nThe OAuth client needs the redirect address URL/sign-in/callback.',
    )
    .argument('<issuer>', 'Its address, exactly as its tokens name it')
    .option('--client-id <id>', 'The OAuth client of this registry')
    .option(
      '--allow <claim=value>',
      `Who may enter, such as groups=developers or hd=example.org; '${EVERYBODY}' for everybody. Can be repeated`,
      repeated,
    )
    .option('--groups-claim <claim>', 'The claim that lists groups (default: groups)')
    .option('--oauth-scope <scope>', 'Also ask for this OAuth scope; can be repeated', repeated)
    .option(
      '--expires <days>',
      `An account expires this long after its last sign-in (default: ${EXPIRES_DAYS_DEFAULT})`,
    )
    .option('--admins', 'Let a group give a team that has the role admin')
    .option('--no-admins', 'Forbid that (default)')
    .option('--title <title>', 'Name on the button')
    .option('--private-network', 'The issuer may have an address of a private network, and plain HTTP')
    .addHelpText(
      'after',
      example('sso set https://login.example.org --client-id packages --allow groups=developers'),
    )
    .action((issuer, options, command) => set(context(command), issuerOf(issuer), options))
  for (const [verb, description] of [
    ['map', 'Let a group give a team, from the next sign-in on'],
    ['unmap', 'End that at once'],
  ] as const)
    ofRule(sso.command(verb))
      .description(description)
      .argument('<group>', 'As the issuer writes it in tokens')
      .argument('<team>', 'Name of the team')
      .addHelpText('after', example(`sso ${verb} frontend web`))
      .action((group, team, options, command) => map(context(command), verb, group, team, options))
  ofRule(sso.command('link'))
    .summary('Let a person sign in to an account that exists')
    .description('Let a person sign in to an account that exists. Their groups then give it teams.')
    .argument('<name>', 'Name of the account')
    .argument('<subject>', 'The claim sub of the person. Their refused sign-in shows it')
    .addHelpText('after', example('sso link ada 248289761001'))
    .action((name, subject, options, command) => link(context(command), name, subject, options))
  sso
    .command('show')
    .description('Show the rules')
    .addHelpText('after', example('sso show'))
    .action((_, command) => show(context(command)))
  ofRule(sso.command('remove'))
    .summary('Remove a rule')
    .description(
      'Remove a rule. Its groups give no teams from then on, and its accounts expire in their time.',
    )
    .addHelpText('after', example('sso remove'))
    .action((options, command) => remove(context(command), options))
}

async function set(context: CommandContext, issuer: string, options: SetOptions): Promise<void> {
  const { signer } = await context.signingKey(undefined, { make: false })
  const { rule, changed } = await context.withCluster(async ({ access, people }) => {
    const listed = (await access.issuers()).find((each) => each.issuer === issuer)
    const before = (await people.settings()).ssoRules.find((each) => each.issuer === issuer)
    const clientId = options.clientId ?? listed?.clientId
    if (clientId === undefined)
      throw bad('--client-id', 'the OAuth client is missing', 'create one at the issuer, and add --client-id')
    const settings = {
      issuer,
      allow: checkedAllow(options.allow ?? before?.allow ?? []),
      groupsClaim: options.groupsClaim ?? before?.groupsClaim ?? 'groups',
      oauthScopes:
        options.oauthScope?.flatMap((each) => each.split(' ').filter(Boolean)) ?? before?.oauthScopes ?? [],
      expiresDays:
        options.expires === undefined
          ? (before?.expiresDays ?? EXPIRES_DAYS_DEFAULT)
          : toDays(options.expires),
      admins: (options.admins ?? before?.admins) || undefined,
    }
    const network = options.privateNetwork || listed?.privateNetwork ? 'private' : undefined
    if (network === undefined && !issuer.startsWith('https:'))
      throw bad(
        'ISSUER',
        `${issuer} does not begin with https:`,
        'add --private-network if it is in a network that you trust',
      )
    const title = options.title ?? listed?.title ?? new URL(issuer).host
    const first = await access.change(signer, {
      action: 'setIssuer',
      issuer,
      title,
      audience: listed?.audience,
      clientId,
      network,
    })
    const second = await access.change(signer, { action: 'setSsoRule', ...settings })
    return { rule: { ...settings, teams: before?.teams ?? [] }, changed: first.changed || second.changed }
  })
  context.output.result({ ...rule, changed }, ruleLines(rule))
  if (rule.teams.length === 0 && !context.output.json)
    context.output.note('people enter as readers. Let a group give a team: ggen-market sso map GROUP TEAM')
}

function checkedAllow(allow: readonly string[]): readonly string[] {
  const wrong = allow.find((each) => each !== EVERYBODY && !/^[^=]+=./.test(each))
  if (allow.length > 0 && wrong === undefined) return allow
  throw bad(
    '--allow',
    wrong === undefined ? 'the rule does not say who may enter' : `${quoted(wrong)} is not claim=value`,
    `use --allow groups=NAME or --allow hd=example.org. If the issuer signs in only your own people, use --allow '${EVERYBODY}'`,
  )
}

function toDays(text: string): number {
  const days = Number(/^(\d+)d?$/.exec(text)?.[1])
  if (days >= 1 && days <= LIMITS.ssoExpiresDaysMax) return days
  throw bad(
    '--expires',
    `${quoted(text)} is not 1 to ${LIMITS.ssoExpiresDaysMax} days`,
    'use a number, such as --expires 30',
  )
}

/** Returns the issuer that a command means. */
async function issuerFor(context: CommandContext, { issuer }: IssuerOption): Promise<string> {
  const all = (await context.withCluster(({ people }) => people.settings())).ssoRules.map(
    (each) => each.issuer,
  )
  const [first, ...others] = issuer === undefined ? all : all.filter((each) => each === issuerOf(issuer))
  if (first !== undefined && others.length === 0) return first
  if (all.length === 0)
    throw bad('--issuer', 'no issuer has an SSO rule', 'set one first: ggen-market sso set')
  throw bad('--issuer', `these issuers have a rule: ${all.join(', ')}`, 'name one of them with --issuer')
}

async function map(
  context: CommandContext,
  verb: 'map' | 'unmap',
  group: string,
  text: string,
  options: IssuerOption,
) {
  const mapping = { team: toAccountName(text, 'TEAM'), group, issuer: await issuerFor(context, options) }
  const { changed, index } = await context.changeAccess({ action: `${verb}Group`, ...mapping })
  context.output.result({ ...mapping, changed, index }, [
    `the group ${group} ${verb === 'map' ? 'gives' : 'does not give'} the team ${text}${changed ? '' : ' (nothing changed)'}`,
  ])
}

async function link(
  context: CommandContext,
  text: string,
  subject: string,
  options: IssuerOption,
): Promise<void> {
  const person = { name: toAccountName(text, 'NAME'), subject, issuer: await issuerFor(context, options) }
  const { changed, index } = await context.changeAccess({ action: 'linkAccount', ...person })
  context.output.result({ ...person, changed, index }, [`${subject} at ${person.issuer} signs in as ${text}`])
}

async function show(context: CommandContext): Promise<void> {
  const { ssoRules: rules } = await context.withCluster(({ people }) => people.settings())
  context.output.result(
    { rules },
    rules.length === 0 ? ['no issuer has an SSO rule'] : rules.flatMap(ruleLines),
  )
}

async function remove(context: CommandContext, options: IssuerOption): Promise<void> {
  const issuer = await issuerFor(context, options)
  const { changed, index } = await context.changeAccess({ action: 'removeSsoRule', issuer })
  context.output.result({ issuer, changed, index }, [`${issuer} has no SSO rule any more`])
}

function ruleLines({
  issuer,
  allow,
  groupsClaim,
  oauthScopes,
  expiresDays,
  admins,
  teams,
}: ShownSsoRule): string[] {
  return [
    issuer,
    `  allows   ${allow.includes(EVERYBODY) ? 'everybody whom it signs in' : allow.join(' or ')}`,
    `  expires  ${expiresDays} days after the last sign-in`,
    `  groups   from the claim ${groupsClaim}; they can${admins ? '' : 'not'} make admins`,
    ...(oauthScopes.length === 0 ? [] : [`  scopes   ${oauthScopes.join(' ')}`]),
    ...teams.map(({ group, team }) => `    ${group} gives the team ${team}`),
  ]
}

function bad(field: string, message: string, help: string): MarketplaceError {
  return new MarketplaceError({ reason: 'INVALID_ARGUMENT', field, message, help })
}
