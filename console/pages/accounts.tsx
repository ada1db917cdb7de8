import { ACCOUNT_KINDS } from '../../src/access/access-change.js'
import { ROLES } from '../../src/access/role.js'
import type { GatewayCaller } from '../../src/gateway/callers.js'
import { ChangeForm, Choice, DaysField, KeyField, NameField, ScopeField } from '../change-form.js'
import { Layout } from '../layout.js'
import { LastUse, Link, NextPage } from '../parts.js'
import { rightsOf } from '../rights.js'
import { rolesInWords } from '../role-words.js'
import { SESSION_LABEL } from '../session-label.js'
import { useSite } from '../site.js'
import { AccountsNav } from './account.js'
import { ifThere } from './package-data.js'
import { BackupNotice, InvitationsPart, MadeInvitation, TeamsPart } from './people-parts.js'

/** @throws CALLER_UNKNOWN, NOT_ALLOWED, PAGE_TOKEN_INVALID */
export async function readAccounts({ client }: GatewayCaller, cursor: string | undefined) {
  // Nodes of an older release know neither teams nor invitations.
  const [me, page, teams = [], invitations = [], settings] = await Promise.all([
    client.access.whoAmI(),
    client.access.accounts(cursor === undefined ? {} : { pageToken: cursor }),
    ifThere(client.people.teams()),
    ifThere(client.people.invitations()),
    ifThere(client.people.settings()),
  ])
  const mayChoose = settings?.backupsConfirmed === false && me.roles.some(({ role }) => role === 'admin')
  return { me, page, teams, invitations, inherited: mayChoose ? await inheritedBackups(client) : [] }
}

/** Names the accounts and tokens, on all pages, that can take backups only because they are older than that right. */
async function inheritedBackups(client: GatewayCaller['client']): Promise<string[]> {
  const found: string[] = []
  for (let next = {}; ; ) {
    const { entries, nextPageToken } = await client.access.accounts(next)
    for (const { name, backup, keys } of entries) {
      if (backup === 'inherited') found.push(name)
      for (const { token, backup } of keys)
        if (backup === 'inherited' && token !== undefined && token.label !== SESSION_LABEL)
          found.push(`the token “${token.label}” of ${name}`)
    }
    if (nextPageToken === undefined) return found
    next = { pageToken: nextPageToken }
  }
}

/** All people and teams. */
export function AccountsPage({
  me,
  page,
  teams,
  invitations,
  inherited,
}: Awaited<ReturnType<typeof readAccounts>>) {
  const { nowMs } = useSite()
  const { isAdmin } = rightsOf(me.roles, nowMs)
  return (
    <Layout title="All accounts" place="account" signsFor={me.clusterId}>
      <header class="heading">
        <h1>All accounts</h1>
        <AccountsNav isAdmin={isAdmin} current="accounts" />
      </header>
      <MadeInvitation />
      <div id="live">
        <div class="wide">
          <BackupNotice inherited={inherited} />
          <InvitationsPart invitations={invitations} teams={teams} isAdmin={isAdmin} />
          <TeamsPart teams={teams} />
          <section>
            <h2>Accounts</h2>
            <table>
              <thead>
                <tr>
                  <th scope="col">Name</th>
                  <th scope="col">Roles</th>
                  <th scope="col">Teams</th>
                  <th scope="col">Last seen</th>
                </tr>
              </thead>
              <tbody>
                {page.entries
                  .filter(({ hasMembers, ended }) => ended || !hasMembers)
                  .map(({ name, kind, roles, teams, keys, ended, untilMs = Number.POSITIVE_INFINITY }) => {
                    const lastMs = Math.max(0, ...keys.map(({ lastUsedMs = 0 }) => lastUsedMs))
                    return (
                      <tr class={ended ? 'away' : undefined}>
                        <th scope="row">
                          <Link to={`/accounts/${name}`}>{name}</Link>{' '}
                          {kind !== 'person' && <span class="flag plain">{kind}</span>}
                          {!ended && untilMs <= nowMs && <span class="flag plain">expired</span>}
                        </th>
                        <td>{ended ? 'deleted' : rolesInWords(roles) || <span class="soft">none</span>}</td>
                        <td>{teams.join(', ')}</td>
                        <td>
                          {lastMs === 0 ? <span class="soft">never</span> : <LastUse hourMs={lastMs} />}
                        </td>
                      </tr>
                    )
                  })}
              </tbody>
            </table>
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
        </div>
      </div>
    </Layout>
  )
}
