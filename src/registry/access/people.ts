import type { AccessSettings, Account, AccountKey } from '../../access/access-store.js'
import type { AccountName } from '../../access/account-name.js'
import { isTeam, type Membership } from '../../access/people/membership.js'
import { MarketplaceError } from '../../model/error.js'
import { quoted } from '../../model/quoted.js'
import type { ReadDemand } from '../../model/read-demand.js'
import type { CallOptions, RegistryContext } from '../context.js'
import { openView } from '../read-view.js'
import { accountIndexOf } from './account-index.js'
import { visibleAccount } from './visible-access.js'

type Context = Pick<RegistryContext, 'state' | 'clock'>

export interface ListedTeam {
  readonly team: Account
  /** By name. */
  readonly members: readonly (Membership & { readonly name: AccountName })[]
}

/**
 * Lists the teams that have members, by name.
 * @param name only this team, unless it is empty
 * @throws ACCOUNT_UNKNOWN
 */
export async function listTeams(
  context: Context,
  name: string,
  demand: ReadDemand,
  options: CallOptions = {},
): Promise<{ readonly index: number; readonly teams: readonly ListedTeam[] }> {
  await using view = await openView(context, demand, options)
  const facts = view.accessFacts(Math.max(view.logTimeMs, context.clock.wallMs()))
  if (name !== '' && !isTeam(facts.book.account(name as AccountName))) throw noTeam(name)
  const index = await accountIndexOf(context, view)
  const teams = index.teams.filter((team) => name === '' || name === team.name)
  return {
    index: view.appliedIndex,
    teams: teams.map((team) => ({
      team: visibleAccount(view.visibility, team),
      members: index.members(facts, team.name),
    })),
  }
}

/** Lists the invitations that can still be accepted, oldest first. */
export async function listInvitations(
  context: Context,
  demand: ReadDemand,
  options: CallOptions = {},
): Promise<{ readonly index: number; readonly keys: readonly AccountKey[] }> {
  await using view = await openView(context, demand, options)
  const nowMs = Math.max(view.logTimeMs, context.clock.wallMs())
  const { book } = view.accessFacts()
  const keys = (await view.access.listInvitations()).filter(({ untilMs = 0, invitation }) => {
    if (invitation === undefined || untilMs <= nowMs || !view.visibility.sees(invitation.scope)) return false
    // No name is used twice, so an invitation that fails here can never be accepted.
    const account = book.account(invitation.name)
    return invitation.existing ? account?.endedIndex === undefined : account === undefined
  })
  return { index: view.appliedIndex, keys: keys.sort((one, other) => one.addedIndex - other.addedIndex) }
}

export async function readSettings(
  context: Context,
  demand: ReadDemand,
  options: CallOptions = {},
): Promise<{ readonly index: number; readonly settings: AccessSettings | undefined }> {
  await using view = await openView(context, demand, options)
  const { settings } = view.accessFacts().book
  const restricted = settings?.restricted?.filter((namespace) => view.visibility.seesPartOf(namespace))
  const links = settings?.links?.filter(
    ({ namespace, prefix }) =>
      view.visibility.sees({ namespace }) && view.visibility.sees({ namespace: prefix }),
  )
  return { index: view.appliedIndex, settings: settings && { ...settings, restricted, links } }
}

function noTeam(name: string): MarketplaceError {
  return new MarketplaceError({
    reason: 'ACCOUNT_UNKNOWN',
    field: 'name',
    message: `there is no team ${quoted(name)}`,
    help: 'list them with `ggen-market team list`',
  })
}
