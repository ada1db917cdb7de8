import type { ShownWrite, WhoAmI } from '../../src/client/calls/access-answers.js'
import type { Page } from '../../src/interface/answer.js'
import type { MarketplaceError } from '../../src/model/error.js'
import { Layout } from '../layout.js'
import { Age, Link, NextPage, Prose } from '../parts.js'
import { AccountsNav } from './account.js'

/** The entries to ask for. An admin signs exactly this. */
export interface WritesQuery {
  readonly account?: string | undefined
  readonly pageToken?: string | undefined
  readonly pageSize: number
}

/**
 * Who wrote what. Only a call that an admin signed can read it, so the page first comes without entries. A script signs the call with the key of the
 * browser, and gets the page again.
 */
export function WritesPage({
  me,
  query,
  found,
}: {
  readonly me: WhoAmI
  readonly query: WritesQuery
  /** Absent: nobody signed the call yet. */
  readonly found: Page<ShownWrite> | MarketplaceError | undefined
}) {
  const { account } = query
  return (
    <Layout title="Audit log" place="account" signsFor={me.clusterId}>
      <header class="heading">
        <h1>{account === undefined ? 'Audit log' : `Audit log of ${account}`}</h1>
        <AccountsNav isAdmin current="writes" />
      </header>
      <div id="live" data-signed-call="ListWrites" data-arguments={JSON.stringify(query)}>
        <div class="wide">
          {found === undefined && <p class="soft signs">Asking the registry…</p>}
          {found === undefined ? (
            <p class="soft if-not-signs">
              Only admins can see this, and only with a key of this browser.{' '}
              <Link to="/account">Your account</Link> shows how to add one. Or run{' '}
              <code>ggen-market access audit</code>.
            </p>
          ) : 'entries' in found ? (
            <Writes page={found} account={account} />
          ) : (
            <p class="refusal" role="alert">
              <Prose>{found.message}</Prose> <Prose>{found.help}</Prose>
            </p>
          )}
        </div>
      </div>
    </Layout>
  )
}

function Writes({
  page,
  account,
}: {
  readonly page: Page<ShownWrite>
  readonly account: string | undefined
}) {
  return (
    <>
      <table>
        <thead>
          <tr>
            <th scope="col">When</th>
            <th scope="col">Who</th>
            <th scope="col">What</th>
            <th scope="col" class="roomy">
              Through
            </th>
            <th scope="col">Result</th>
          </tr>
        </thead>
        <tbody>
          {page.entries.map(({ writtenAtMs, keyId, outcome, door, ...write }) => (
            <tr>
              <td>
                <Age atMs={writtenAtMs} />
              </td>
              <td title={keyId}>
                {write.account === undefined ? (
                  <code>{keyId ?? 'unsigned'}</code>
                ) : (
                  <Link to={`/accounts/${write.account}`}>{write.account}</Link>
                )}
              </td>
              <td>
                {actionInWords(write.action)} {write.about !== undefined && <strong>{write.about}</strong>}{' '}
                {write.scope !== '*' && write.scope}
              </td>
              <td class="soft roomy">{door}</td>
              <td>
                {outcome === 'ok' ? <span class="soft">done</span> : <span class="refused">{outcome}</span>}
              </td>
            </tr>
          ))}
        </tbody>
      </table>
      {page.entries.length === 0 && <p class="soft">Nothing was written yet.</p>}
      <NextPage to="/writes" cursor={page.nextPageToken} query={account === undefined ? {} : { account }} />
    </>
  )
}

/** `grantRole` → `grant role` */
function actionInWords(action: string): string {
  return action.replace(/[A-Z]/g, (letter) => ` ${letter.toLowerCase()}`)
}
