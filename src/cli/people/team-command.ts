import { toAccountName } from '../../access/account-name.js'
import type { ShownTeam } from '../../client/calls/people-calls.js'
import type { RemainingAccess } from '../../client/remaining-access.js'
import { MarketplaceError } from '../../model/error.js'
import { formatRoles } from '../access/format-role.js'
import { type AddCommand, example } from '../add-command.js'
import type { CommandContext } from '../command-context.js'
import { deleteAccount } from './delete-account.js'
import { explainInvited } from './invited-name.js'
import { readRemainingAccess, remainingLines } from './remaining-access.js'

/** `ggen-market team …` */
export const teamCommand: AddCommand = (parent, context) => {
  const team = parent.command('team').description('Manage teams, whose roles hold for their members')
  team
    .command('create')
    .summary('Create a team')
    .description('Create a team. Give it roles with `ggen-market access grant`.')
    .argument('<team>', 'Its name, which no account may have')
    .addHelpText('after', example('team create web', 'access grant web publisher @acme'))
    .action((name, _, command) => create(context(command), name))
  team
    .command('list')
    .description('List the teams with their roles and members')
    .argument('[team]', 'Only this team', '')
    .addHelpText('after', example('team list', 'team list web'))
    .action((name, _, command) => list(context(command), name))
  for (const [verb, action, description] of [
    ['add', 'addTeamMember', 'Add accounts to a team'],
    ['remove', 'removeTeamMember', 'Remove accounts from a team, and list what they keep'],
  ] as const)
    team
      .command(verb)
      .description(description)
      .argument('<team>', 'Name of the team')
      .argument('<names...>', 'Names of people or service accounts')
      .addHelpText('after', example(`team ${verb} web bob carol`))
      .action((name, members, _, command) => setMembers(context(command), action, name, members))
  team
    .command('delete')
    .summary('Delete a team')
    .description(
      'Delete a team with its roles. Its members keep their accounts, and its name is never used again.',
    )
    .argument('<team>', 'Name of the team')
    .option('--yes', 'Do not ask')
    .addHelpText('after', example('team delete web'))
    .action(async (text, options, command) => {
      const [own, name] = [context(command), toAccountName(text, 'TEAM')]
      // So that the name of a person is refused.
      await own.withCluster(({ people }) => people.teams(name))
      await deleteAccount(own, name, options)
    })
}

async function create(context: CommandContext, text: string): Promise<void> {
  const name = toAccountName(text, 'TEAM')
  const { changed, index } = await context.changeAccess({ action: 'createTeam', name })
  context.output.result({ team: name, changed, index }, [
    changed ? `created the team ${name}` : `the team ${name} exists already`,
  ])
  if (changed && !context.output.json)
    context.output.note(`give it a role: ggen-market access grant ${name} publisher @SCOPE`)
}

async function list(context: CommandContext, name: string): Promise<void> {
  const teams = await context.withCluster(({ people }) => people.teams(name))
  context.output.result({ teams }, teams.length === 0 ? ['there are no teams yet'] : teams.flatMap(teamLines))
}

function teamLines({ name, roles, members }: ShownTeam): string[] {
  return [
    `${name}: ${formatRoles(roles)}`,
    ...members.map(({ name, group }) => `  ${name}${group === undefined ? '' : ` (by the group ${group})`}`),
    ...(members.length === 0 ? ['  no members'] : []),
  ]
}

async function setMembers(
  context: CommandContext,
  action: 'addTeamMember' | 'removeTeamMember',
  text: string,
  texts: readonly string[],
): Promise<void> {
  const team = toAccountName(text, 'TEAM')
  const names = texts.map((each) => toAccountName(each, 'NAME'))
  const { signer } = await context.signingKey(undefined, { make: false })
  // A mistyped name changes nothing.
  for (const name of names) {
    const invite = `ggen-market invite ${name}${action === 'addTeamMember' ? ` --team ${team}` : ''}`
    await context
      .withCluster(({ access }) => access.account(name))
      .catch((error) =>
        explainInvited(context, error, name, `wait until it is accepted, or replace it: ${invite}`),
      )
  }
  const members = await context.withCluster(async (client) => {
    const done: { name: string; changed: boolean; keeps?: RemainingAccess | undefined }[] = []
    for (const name of names) {
      const { changed } = await client.access.change(signer, { action, team, name })
      done.push({ name, changed })
    }
    if (action === 'addTeamMember') return done
    for (const member of done)
      member.keeps = await readRemainingAccess(client, member.name).catch((error: unknown) => {
        // The removal is made. An admin who has removed themselves cannot read this any more.
        if (!(error instanceof MarketplaceError)) throw error
        context.output.note(`warning: cannot list what ${member.name} keeps: ${error.message}`)
        return undefined
      })
    return done
  })
  const [now, before] =
    action === 'addTeamMember' ? ['is now in', 'is already in'] : ['has left', 'is not in']
  context.output.result(
    { team, members },
    members.flatMap(({ name, changed, keeps }) => [
      `${name} ${changed ? now : before} ${team}`,
      ...(keeps === undefined ? [] : remainingLines(name, keeps)),
    ]),
  )
}
