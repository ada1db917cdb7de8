import { TOKEN_ROLES } from '../../src/access/access-change.js'
import type { ShownAccount, WhoAmI } from '../../src/client/calls/access-answers.js'
import { AskedChange, Checkbox, Choice, DaysField, Field, FoldedChange, ScopeField } from '../change-form.js'
import { scopeField } from '../forms/token-scopes.js'
import { cellsOfUse, MadeToken, placeInWords } from '../pages/account-parts.js'
import { Link } from '../parts.js'
import { useSite } from '../site.js'
import { Table } from '../table.js'
import { AdminFrame } from './admin-frame.js'
import { EXPIRES_SOON_MS, serviceTokens } from './checklist.js'

export function TokensPage({
  me,
  accounts,
}: {
  readonly me: WhoAmI
  readonly accounts: readonly ShownAccount[]
}) {
  const { nowMs } = useSite()
  return (
    <AdminFrame me={me} page="/admin/tokens" above={<MadeToken />}>
      <p class="intro">A service token belongs to no person, so a CI job goes on when its maker leaves.</p>
      <Table
        columns={['Service', 'Role', 'Scope', 'Made by', 'Last used', 'Expires', '']}
        empty="There is none yet. Create one for each CI job."
        rows={serviceTokens(accounts).map((token) => {
          const { name, keyId, role, scope, further = [], abilities = [], backup, untilMs = 0 } = token
          const flags = Object.fromEntries(abilities.map((ability) => [ability, 'on']))
          const [used, expires] = cellsOfUse(token)
          return [
            <>
              <Link to={`/accounts/${name}`}>{name}</Link> <code class="soft below">{keyId}</code>
            </>,
            `${role}${backup ? ', backups' : ''}`,
            [
              placeInWords(scope),
              ...further.map((each) => `${each.role} in ${placeInWords(each.scope)}`),
            ].join(', '),
            token.createdBy,
            used,
            <>
              {expires}{' '}
              {untilMs - nowMs < EXPIRES_SOON_MS && (
                <span class="flag">{untilMs > nowMs ? 'soon' : 'expired'}</span>
              )}
            </>,
            <div class="actions">
              <AskedChange
                id={`rotate-${keyId}`}
                label="Rotate"
                title={`Rotate the token ${keyId} of ${name}`}
                change="createServiceToken"
                values={{ name, role, scope: scopeField(token), ...flags, ...(backup && { backup }) }}
                fields={
                  <>
                    <DaysField value="90" required />
                    <Checkbox label="Revoke the old token now" name="replaces" value={keyId} checked />
                  </>
                }
              >
                You get a new token with the same rights. To switch without a gap, revoke the old one later.
              </AskedChange>
              <AskedChange
                id={`key-${keyId}`}
                label="Revoke"
                title={`Revoke the token ${keyId} of ${name}`}
                change="revokeKey"
                values={{ keyId }}
              >
                Programs that use it are refused from now on. Versions that it signed stay.
              </AskedChange>
            </div>,
          ]
        })}
      />
      <FoldedChange title="Create a service token" label="Create" change="createServiceToken">
        <Field label="Service" name="name" required maxLength={64} placeholder="ci" />
        <Choice label="Role" name="role" values={TOKEN_ROLES} />
        <ScopeField />
        <DaysField value="90" required />
        <Checkbox label="It can take backups" name="backup" />
      </FoldedChange>
    </AdminFrame>
  )
}
