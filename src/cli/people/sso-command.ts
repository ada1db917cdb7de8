import type { Command } from 'commander'
import { toAccountName } from '../../access/account-name.js'
import { EVERYBODY, EXPIRES_DAYS_DEFAULT } from '../../access/people/sso-rule.js'
import { MarketplaceError } from '../../model/error.js'
import { issuerOf } from '../access/issuer-command.js'
import { type AddCommand, example, repeated } from '../add-command.js'
import type { CommandContext } from '../command-context.js'
import { ruleLines } from './sso-rule-lines.js'
import { setSso } from './sso-set.js'
import { testSso } from './sso-test.js'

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
      'Set who may sign in through an OpenID Connect issuer, and try the issuer. Their first sign-in makes their account. What you leave out stays as it is.\n\nThe OAuth client needs the redirect address URL/sign-in/callback.',
    )
    .argument('<issuer>', 'Its address, exactly as its tokens name it')
    .option('--client-id <id>', 'The OAuth client of this registry')
    .option('--client-secret-file <file>', 'File with its secret; - for standard input')
    .option('--no-client-secret-file', 'Remove the secret from the nodes')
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
      example(
        'sso set https://login.example.org --client-id packages --client-secret-file secret.txt --allow groups=developers',
      ),
    )
    .action((issuer, options, command) => setSso(context(command), issuerOf(issuer), options))
  ofRule(sso.command('test'))
    .summary('Show the claims that arrive, and the teams that would follow')
    .description(
      'Print a link, and wait until somebody has signed in at the issuer with it. Then show the claims that arrived, and the teams that would follow. Nobody is signed in, and nothing changes.',
    )
    .option('--url <url>', 'Address of the registry, for the link (default: that of the login)')
    .addHelpText('after', example('sso test'))
    .action(async (options, command) => {
      const called = context(command)
      await testSso(called, await issuerFor(called, options), options.url)
    })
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
  const [{ ssoRules: rules }, teams] = await context.withCluster(({ people }) =>
    Promise.all([people.settings(), people.teams()]),
  )
  context.output.result(
    { rules },
    rules.length === 0 ? ['no issuer has an SSO rule'] : rules.flatMap((rule) => ruleLines(rule, teams)),
  )
}

async function remove(context: CommandContext, options: IssuerOption): Promise<void> {
  const issuer = await issuerFor(context, options)
  const { changed, index } = await context.changeAccess({ action: 'removeSsoRule', issuer })
  context.output.result({ issuer, changed, index }, [
    `${issuer} has no SSO rule any more`,
    `to remove its button too: ggen-market access issuer remove ${issuer}`,
  ])
}

function bad(field: string, message: string, help: string): MarketplaceError {
  return new MarketplaceError({ reason: 'INVALID_ARGUMENT', field, message, help })
}
