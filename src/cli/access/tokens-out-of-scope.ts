import type { AccessScope } from '../../access/access-scope.js'
import { displayScope } from '../../access/display-name.js'
import { scopedRolesOf } from '../../access/people/token-scopes.js'
import { includesRole, type Role } from '../../access/role.js'
import type { ShownAccount, ShownToken } from '../../client/calls/access-answers.js'
import { formatTokenScopes, isOutOfScope } from '../../client/calls/token-rights.js'
import type { MarketplaceClient } from '../../client/marketplace-client.js'
import { allEntries } from '../../client/pages.js'
import { undefinedOn } from '../../model/error.js'
import { shellWord } from '../../model/quoted.js'
import type { CommandContext } from '../command-context.js'

/** After a grant to an account or a team, names the tokens that gain nothing by it, and how to make one that does. */
export async function noteTokensOutOfScope(
  context: CommandContext,
  name: string,
  role: Role,
  scope: AccessScope,
): Promise<void> {
  await context.withCluster(async (client) => {
    const settings = await client.people.links()
    // An owner by key can grant a role, but may have no account, and then reads none.
    const accounts = await holdersOf(client, name).catch(undefinedOn('CALLER_UNKNOWN', 'NOT_ALLOWED'))
    for (const account of accounts ?? [])
      for (const key of account.keys) {
        const { keyId, token, untilMs = 0 } = key
        if (token === undefined || untilMs <= Date.now() || !isOutOfScope(settings, key, role, scope))
          continue
        context.output.note(
          `the token ${keyId} of ${account.name} does not get this role, because it is only ${formatTokenScopes(token)}. For one that does: ${commandFor(account, token, role, scope)}`,
        )
      }
  })
}

/** Returns an account, or the members of a team. */
async function holdersOf({ access }: MarketplaceClient, name: string): Promise<readonly ShownAccount[]> {
  const account = await access.account(name)
  if (!account.hasMembers) return [account]
  const all = await allEntries((page) => access.accounts(page))
  return all.filter(({ teams }) => teams.includes(name))
}

function commandFor({ name, kind }: ShownAccount, token: ShownToken, role: Role, scope: AccessScope): string {
  const added = { role: includesRole(role, token.role) ? token.role : 'reader', scope }
  const scopes = [...scopedRolesOf(token), added].map((each) =>
    shellWord(`${each.role}=${displayScope(each.scope)}`),
  )
  const label = kind === 'service' ? `${name} --service` : shellWord(token.label || 'LABEL')
  const limit = token.abilities?.includes('noDelete') ? ' --no-delete' : ''
  return `ggen-market token create ${label}${limit} ${scopes.map((each) => `--scope ${each}`).join(' ')}`
}
