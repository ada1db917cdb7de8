import { ACCOUNT_KINDS } from '../../src/access/access-change.js'
import { ROLES } from '../../src/access/role.js'
import type { GatewayCaller } from '../../src/gateway/callers.js'
import { BackupsPart, readBackups } from '../admin/backups.js'
import { ChangeForm, Choice, DaysField, KeyField, NameField, ScopeField } from '../change-form.js'
import { LastUse, Link, NextPage } from '../parts.js'
import { rightsOf } from '../rights.js'
import { rolesInWords } from '../role-words.js'
import { useSite } from '../site.js'
import { Table } from '../table.js'
import { PeopleFrame } from './account.js'
import { ifThere } from './package-data.js'
import { InvitationsPart, TeamsPart } from './people-parts.js'

/** @throws CALLER_UNKNOWN, NOT_ALLOWED, PAGE_TOKEN_INVALID */
export async function readAccounts(caller: GatewayCaller, cursor: string | undefined, nowMs: number) {
  const { access, people } = caller.client
  // Nodes of an older release know neither teams nor invitations.
  const [me, page, teams = [], invitations = []] = await Promise.all([
    access.whoAmI(),
    access.accounts(cursor === undefined ? {} : { pageToken: cursor }),
    ifThere(people.teams()),
    ifThere(people.invitations()),
  ])
  const backups = rightsOf(me.roles, nowMs).isAdmin ? await readBackups(caller, nowMs) : undefined
  return { me, page, teams, invitations, backups }
}

/** All people and teams. */
export function AccountsPage({
  me,
  page,
  teams,
  invitations,
  backups,
}: Awaited<ReturnType<typeof readAccounts>>) {
  const { nowMs } = useSite()
  const { isAdmin } = rightsOf(me.roles, nowMs)
  return (
    <PeopleFrame me={me}>
      <InvitationsPart invitations={invitations} teams={teams} isAdmin={isAdmin} />
      <TeamsPart teams={teams} isAdmin={isAdmin} />
      <section>
        <h2>Accounts</h2>
        <Table
          columns={['Name', 'Roles', 'Teams', 'Last seen']}
          rows={page.entries
            .filter(({ hasMembers, ended }) => ended || !hasMembers)
            .map(({ name, kind, roles, teams, keys, ended, untilMs = Number.POSITIVE_INFINITY }) => {
              const lastMs = Math.max(0, ...keys.map(({ lastUsedMs = 0 }) => lastUsedMs))
              return [
                <>
                  <Link to={`/accounts/${name}`}>{name}</Link>{' '}
                  {kind !== 'person' && <span class="flag plain">{kind}</span>}
                  {!ended && untilMs <= nowMs && <span class="flag plain">expired</span>}
                </>,
                ended ? 'deleted' : rolesInWords(roles) || <span class="soft">none</span>,
                teams.join(', '),
                lastMs === 0 ? <span class="soft">never</span> : <LastUse hourMs={lastMs} />,
              ]
            })}
        />
        <NextPage to="/accounts" cursor={page.nextPageToken} />
        {isAdmin && (
          <details class="signs">
            <summary>Add an account by its public key</summary>
            <ChangeForm change="addAccount">
              <NameField />
              <Choice label="Kind" name="kind" values={ACCOUNT_KINDS} />
              <Choice label="Role" name="role" values={ROLES} />
              <ScopeField />
              <DaysField />
              <KeyField />
              <button type="submit">Add</button>
            </ChangeForm>
          </details>
        )}
      </section>
      {backups && <BackupsPart {...backups} />}
    </PeopleFrame>
  )
}
