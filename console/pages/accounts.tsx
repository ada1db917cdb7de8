import { ACCOUNT_KINDS } from '../../src/access/access-change.js'
import { ROLES } from '../../src/access/role.js'
import type { GatewayCaller } from '../../src/gateway/callers.js'
import { ChangeForm, Choice, DaysField, KeyField, ScopeField } from '../change-form.js'
import { Layout } from '../layout.js'
import { LastUse, Link, NextPage } from '../parts.js'
import { rightsOf } from '../rights.js'
import { useSite } from '../site.js'
import { AccountsNav } from './account.js'
import { rolesInWords } from './account-parts.js'

/** @throws CALLER_UNKNOWN, NOT_ALLOWED, PAGE_TOKEN_INVALID */
export async function readAccounts({ client }: GatewayCaller, cursor: string | undefined) {
  const [me, page] = await Promise.all([
    client.access.whoAmI(),
    client.access.accounts(cursor === undefined ? {} : { pageToken: cursor }),
  ])
  return { me, page }
}

/** All people and teams. */
export function AccountsPage({ me, page }: Awaited<ReturnType<typeof readAccounts>>) {
  const { nowMs } = useSite()
  const { isAdmin } = rightsOf(me.roles, nowMs)
  return (
    <Layout title="All accounts" place="account" signsFor={me.clusterId}>
      <header class="heading">
        <h1>All accounts</h1>
        <AccountsNav isAdmin={isAdmin} current="accounts" />
      </header>
      <div id="live">
        <div class="wide">
          <table>
            <thead>
              <tr>
                <th scope="col">Name</th>
                <th scope="col">Roles</th>
                <th scope="col">Last seen</th>
              </tr>
            </thead>
            <tbody>
              {page.entries.map(({ name, kind, roles, keys, ended }) => {
                const lastMs = Math.max(0, ...keys.map(({ lastUsedMs = 0 }) => lastUsedMs))
                return (
                  <tr class={ended ? 'away' : undefined}>
                    <th scope="row">
                      <Link to={`/accounts/${name}`}>{name}</Link>{' '}
                      {kind === 'team' && <span class="flag plain">team</span>}
                    </th>
                    <td>{ended ? 'deleted' : rolesInWords(roles) || <span class="soft">none</span>}</td>
                    <td>{lastMs === 0 ? <span class="soft">never</span> : <LastUse hourMs={lastMs} />}</td>
                  </tr>
                )
              })}
            </tbody>
          </table>
          <NextPage to="/accounts" cursor={page.nextPageToken} />
          {isAdmin && (
            <details class="signs">
              <summary>Add a person or a team</summary>
              <ChangeForm change="addAccount grantRole">
                <label>
                  Name
                  <input
                    name="name"
                    required
                    maxLength={64}
                    autocomplete="off"
                    autocapitalize="off"
                    spellcheck={false}
                    placeholder="bob"
                  />
                </label>
                <Choice label="Kind" name="kind" values={ACCOUNT_KINDS} />
                <Choice label="Role" name="role" values={ROLES} />
                <ScopeField />
                <DaysField />
                <KeyField />
                <button type="submit">Add</button>
              </ChangeForm>
            </details>
          )}
        </div>
      </div>
    </Layout>
  )
}
