import type { VNode } from 'preact'
import { TOKEN_ROLES } from '../../src/access/access-change.js'
import { displayScope } from '../../src/access/display-name.js'
import type { AccessMode } from '../../src/access/mode.js'
import { ROLES } from '../../src/access/role.js'
import type { ShownAccount, ShownAccountKey } from '../../src/client/calls/access-answers.js'
import { publishingScopes } from '../../src/client/calls/token-rights.js'
import { PASSWORD_LABEL } from '../../src/client/password.js'
import { AskedChange, ChangeForm, Choice, DaysField, KeyField, ScopeField } from '../change-form.js'
import { Age, Command, Day, LastUse, Link } from '../parts.js'
import type { Rights } from '../rights.js'
import { SESSION_LABEL } from '../session-label.js'
import { useSite } from '../site.js'
import { type Row, Table } from '../table.js'

interface AccountPart {
  readonly account: ShownAccount
  /** What the reader may change. */
  readonly rights: Rights
  /** Whether the account is that of the reader. */
  readonly isOwn: boolean
}

export function placeInWords(scope: string): string {
  return scope === '*' ? 'the whole registry' : displayScope(scope)
}

export function RolesPart({ account: { name, roles: own, teamRoles, ended }, rights, isOwn }: AccountPart) {
  // Nobody extends their own role. A publisher shares a package in the settings of that package.
  const mayGrant = rights.isAdmin || (!isOwn && rights.roles.some(({ role }) => role === 'owner'))
  const roles = [...own, ...teamRoles]
  return (
    <section>
      <h2>Roles</h2>
      <Table
        class="ledger"
        columns={['Role', 'Scope', 'Expires', '']}
        empty="No role."
        rows={roles.map(({ role, scope, untilMs, team }, at) => [
          <>
            {role}
            {team !== undefined && (
              <span class="soft">
                {' '}
                through <Link to={`/accounts/${team}`}>{team}</Link>
              </span>
            )}
          </>,
          placeInWords(scope),
          <Day atMs={untilMs} />,
          team === undefined && rights.governs(scope) && (
            <AskedChange
              id={`role-${at}`}
              label="Revoke"
              title={`Revoke the role ${role} in ${placeInWords(scope)}`}
              change="withdrawRole"
              values={{ name, scope }}
            >
              {name} keeps all other roles. What {name} published stays.
            </AskedChange>
          ),
        ])}
      />
      {mayGrant && !ended && (
        <details class="signs">
          <summary>Grant a role</summary>
          <ChangeForm change="grantRole" values={{ name }}>
            <Choice
              label="Role"
              name="role"
              values={
                rights.isAdmin ? ROLES : ROLES.filter((role) => role === 'publisher' || role === 'owner')
              }
            />
            <ScopeField required={!rights.isAdmin} />
            <DaysField />
            <button type="submit">Grant</button>
          </ChangeForm>
        </details>
      )}
    </section>
  )
}

export function KeysPart({ account: { name, keys, ended }, rights, isOwn }: AccountPart) {
  const own = keys.filter(({ token }) => token === undefined)
  return (
    <section>
      <h2>Keys</h2>
      <Table
        class="ledger"
        columns={['Key', 'Added', ...USE_COLUMNS]}
        empty="No key."
        rows={own.map((key) => ({
          'data-key-id': key.keyId,
          cells: [
            <>
              <code>{key.keyId}</code> <span class="flag plain here">this browser</span>
            </>,
            <Age atMs={key.addedAtMs} />,
            ...cellsOfUse(key),
            (rights.isAdmin || isOwn) && (
              <AskedChange
                id={`key-${key.keyId}`}
                label="Revoke"
                title={`Revoke the key ${key.keyId}`}
                change="revokeKey"
                values={{ keyId: key.keyId }}
              >
                It can never be used again. Versions that it signed stay. If somebody else may have had it,
                run <code>ggen-market keys revoke {key.keyId} --compromised-since DAY</code> instead. Then
                what it signed since that day is distrusted.
              </AskedChange>
            ),
          ],
        }))}
      />
      {(rights.isAdmin || isOwn) && !ended && (
        <details class="signs">
          <summary>Add a key</summary>
          <ChangeForm change="addKey" values={{ name }}>
            <KeyField />
            <DaysField />
            <button type="submit">Add</button>
          </ChangeForm>
        </details>
      )}
    </section>
  )
}

export function TokensPart({ account, rights, isOwn, mode }: AccountPart & { readonly mode: AccessMode }) {
  const { name, keys, ended, roles, teamRoles } = account
  const { nowMs } = useSite()
  const publishesIn = ({ token }: ShownAccountKey) =>
    token ? publishingScopes([...roles, ...teamRoles], token, { mode, nowMs, links: rights.links }) : []
  const all = keys.filter(({ token }) => token !== undefined)
  const isSession = ({ token }: ShownAccountKey) => token?.label === SESSION_LABEL
  const sessions = all.filter((key) => isSession(key) && (key.untilMs ?? 0) > nowMs)
  const tokens = [...all.filter((key) => !isSession(key)), ...sessions]
  return (
    <section>
      <h2>Tokens</h2>
      <Table
        class="ledger"
        columns={['Label', 'Role', ...USE_COLUMNS]}
        empty={`No token.${isOwn ? ' CI jobs and other programs need one.' : ''}`}
        rows={tokens.map((key) => tokenRow(key, publishesIn(key), rights.isAdmin || isOwn))}
      />
      {isOwn && !ended && (
        <details class="makes-tokens">
          <summary>Create a token</summary>
          <ChangeForm change="createToken" values={{ name }}>
            <label>
              Label
              <input name="label" maxLength={100} required placeholder="CI of acme" />
            </label>
            <Choice label="Role" name="role" values={TOKEN_ROLES} />
            <ScopeField />
            <DaysField value="90" required />
            <button type="submit">Create</button>
          </ChangeForm>
        </details>
      )}
    </section>
  )
}

function tokenRow(key: ShownAccountKey, publishesIn: readonly string[], mayRevoke: boolean): Row {
  const { keyId, token } = key
  const label = token?.label || keyId
  return [
    <span class={label === SESSION_LABEL ? 'soft' : undefined}>
      {label}
      {token?.createdBy !== undefined && <span class="soft"> made by {token.createdBy}</span>}
    </span>,
    label === PASSWORD_LABEL
      ? 'make tokens'
      : publishesIn.length > 0
        ? `publish in ${publishesIn.map(placeInWords).join(', ')}`
        : `read${token?.role === 'publisher' ? ' (asked to publish)' : ''}`,
    ...cellsOfUse(key),
    mayRevoke && (
      <AskedChange
        id={`key-${keyId}`}
        label="Revoke"
        title={`Revoke the token ${label}`}
        change="revokeKey"
        values={{ keyId }}
      >
        Programs that use it are refused from now on. Versions that it signed stay.
      </AskedChange>
    ),
  ]
}

const USE_COLUMNS = ['Last used', 'Expires', '']

export function cellsOfUse({ lastUsedMs, lastDoor, untilMs }: ShownAccountKey): VNode[] {
  return [
    lastUsedMs === undefined ? (
      <span class="soft">never</span>
    ) : (
      <span>
        <LastUse hourMs={lastUsedMs} /> <span class="soft">({lastDoor})</span>
      </span>
    ),
    <Day atMs={untilMs} />,
  ]
}

/** Shows a new token. Only the script knows it, and puts it here. */
export function MadeToken() {
  const { url } = useSite()
  const npm = `${url.replace(/^https?:/, '')}/npm/`
  const token = <span data-fill="token" />
  return (
    <section class="notice" id="made" hidden tabIndex={-1}>
      <h2>Your new token</h2>
      <p>Copy it now. Nobody can show it again.</p>
      <Command>{token}</Command>
      <dl class="uses">
        <dt>ggen-market</dt>
        <dd>
          <code>export GGEN_MARKET_TOKEN={token}</code>
        </dd>
        <dt>npm, pnpm</dt>
        <dd>
          <code>
            npm config set {npm}:_authToken {token}
          </code>
        </dd>
        <dt>curl</dt>
        <dd>
          <code>
            curl --header "Authorization: Bearer {token}" {url}/api/v1/packages
          </code>
        </dd>
      </dl>
    </section>
  )
}
