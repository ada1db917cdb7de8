import { displayName, displayWriteScope } from '../../src/access/display-name.js'
import type { ShownWrite, WhoAmI } from '../../src/client/calls/access-answers.js'
import type { Page } from '../../src/interface/answer.js'
import { unlessRefused } from '../../src/model/error.js'
import { repositoryInScope } from '../../src/model/image-name.js'
import { formatBytes } from '../../src/model/size.js'
import { actionInWords } from '../../src/model/write-filter.js'
import { AdminFrame } from '../admin/admin-frame.js'
import { Checkbox, Field } from '../change-form.js'
import { Age, Link, NextPage } from '../parts.js'
import { type Signed, SignedPart } from '../signed-part.js'
import { imagePage, useSite } from '../site.js'
import { Table } from '../table.js'

/** The filters in the address of the page. */
type Query = Readonly<Record<string, string>>

/** Who wrote what. */
export function WritesPage({
  me,
  query,
  signed,
  found,
}: {
  readonly me: WhoAmI
  readonly query: Query
  /** The arguments of the call. An admin signs exactly these. */
  readonly signed: object
  readonly found: Signed<Page<ShownWrite>>
}) {
  const { path } = useSite()
  const filters = (
    <form class="fields wide filters" action={path('/writes')}>
      <Field label="Account" name="account" value={query.account} />
      <Field label="Action" name="action" placeholder="publish, role" value={query.action} />
      <Field label="Scope or package" name="scope" placeholder="@acme" value={query.scope} />
      <Field label="First day (UTC)" name="from" type="date" value={query.from} />
      <Field label="Last day" name="to" type="date" value={query.to} />
      <Checkbox label="Only refused" name="refused" checked={query.refused !== undefined} />
      <button type="submit">Filter</button>
    </form>
  )
  return (
    <AdminFrame me={me} page="/writes" above={filters}>
      <SignedPart call="ListWrites" arguments={signed} found={found} who="admins" command="access audit">
        {(page) => <Writes page={page} query={query} />}
      </SignedPart>
    </AdminFrame>
  )
}

function Scope({ of: scope, action }: { readonly of: string; readonly action: string }) {
  const ref = unlessRefused(() => repositoryInScope(scope, 'scope'))
  if (ref !== undefined)
    return (
      <strong>
        <Link to={imagePage(ref)}>{displayName(ref)}</Link>
      </strong>
    )
  return <strong>{displayWriteScope(action, scope)}</strong>
}

function Outcome({ action, outcome }: Pick<ShownWrite, 'action' | 'outcome'>) {
  if (outcome === 'ok') return <span class="soft">done</span>
  // A push asks whether a layer is here already, and uploads it if not.
  if (action === 'linkBlob' && outcome === 'BLOB_NOT_FOUND')
    return <span class="soft">layer not here yet</span>
  return (
    <span class="refused" title={outcome}>
      refused: {outcome.toLowerCase().replaceAll('_', ' ')}
    </span>
  )
}

/** Gives a size its unit. Leaves out the seconds of a time, and the end of a digest. */
function valueInWords(name: string, value: string): string {
  if (/bytes/i.test(name) && /^\d+$/.test(value)) return formatBytes(Number(value))
  return value.replace(/:\d\d\.\d{3}Z$/, 'Z').replace(/^(sha256:[0-9a-f]{12})[0-9a-f]{52}$/, '$1…')
}

export function Writes({ page, query }: { readonly page: Page<ShownWrite>; readonly query: Query }) {
  const cursor = page.nextPageToken
  return (
    <>
      <Table
        class="writes"
        columns={['What', 'Who', 'When', 'Result']}
        empty={
          cursor === undefined
            ? 'The audit log has no such entry.'
            : 'No match so far. The next page searches older entries.'
        }
        rows={page.entries.map(({ action, about, scope, details, account, keyId, ...write }) => [
          <>
            {actionInWords(action)} {about !== undefined && <strong>{about}</strong>}{' '}
            {about && scope && scope !== '*' && 'in '}
            {scope === '*' ? 'everywhere' : scope && <Scope of={scope} action={action} />}{' '}
            <span class="below">
              {details.map((detail) => {
                const [name = '', ...value] = detail.split('=')
                return (
                  <>
                    <span class="soft">{actionInWords(name)}</span> {valueInWords(name, value.join('='))}{' '}
                  </>
                )
              })}
            </span>
          </>,
          <span title={keyId}>
            {account === undefined ? (
              <code>{keyId ?? 'unsigned'}</code>
            ) : (
              <Link to={`/accounts/${account}`}>{account}</Link>
            )}{' '}
            <span class="soft">({write.door})</span>
          </span>,
          <Age atMs={write.writtenAtMs} />,
          <Outcome action={action} outcome={write.outcome} />,
        ])}
      />
      <NextPage to="/writes" cursor={cursor} query={query} />
    </>
  )
}
