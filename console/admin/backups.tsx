import { type BackupHolder, backupHoldersIn } from '../../src/client/backup-holders.js'
import { allEntries } from '../../src/client/pages.js'
import type { GatewayCaller } from '../../src/gateway/callers.js'
import { AskedChange, Field, FoldedChange, NameField } from '../change-form.js'
import { ifThere } from '../pages/package-data.js'
import { Link } from '../parts.js'
import { SESSION_LABEL } from '../session-label.js'
import { Table } from '../table.js'

export interface Backups {
  readonly holders: readonly BackupHolder[]
  readonly isConfirmed: boolean
}

/** Returns undefined if the nodes do not know the right to back up. */
export async function readBackups({ client }: GatewayCaller, nowMs: number): Promise<Backups | undefined> {
  const settings = await ifThere(client.people.settings())
  if (settings === undefined) return undefined
  const holders = (await allEntries((page) => client.access.accounts(page)))
    .flatMap((account) => backupHoldersIn(account, nowMs))
    .filter(({ token }) => token?.label !== SESSION_LABEL)
  return { holders, isConfirmed: settings.backupsConfirmed }
}

export function BackupsPart({ holders, isConfirmed }: Backups) {
  return (
    <section id="backups">
      <h2>Who can take backups</h2>
      <p class="intro">A backup has all packages and secrets.</p>
      {!isConfirmed && (
        <div class="notice">
          <p>
            Accounts and tokens from before the upgrade have inherited this right. Allow those that need it.
          </p>
          <AskedChange
            id="confirm"
            label="End the inherited rights"
            title="End the inherited rights"
            change="confirmBackups"
            values={{}}
          >
            Then only admins, and those whom you allowed, can take backups. Other backup jobs fail.
          </AskedChange>
        </div>
      )}
      <Table
        columns={['Account', 'Token', 'Why', '']}
        rows={holders.map(({ account: name, token, why }, at) => {
          const who = token === undefined ? name : `the token ${token.keyId} of ${name}`
          const values = { name, keyId: token?.keyId ?? '' }
          return [
            <Link to={`/accounts/${name}`}>{name}</Link>,
            token && (
              <>
                {token.label} <code class="soft">{token.keyId}</code>
              </>
            ),
            why,
            why !== 'admin' && (
              <div class="actions">
                {why === 'inherited' && (
                  <AskedChange
                    id={`allow-${at}`}
                    label="Allow"
                    title={`Allow ${who} to take backups`}
                    change="allowBackup"
                    values={values}
                  >
                    The right stays when the inherited ones end.
                  </AskedChange>
                )}
                <AskedChange
                  id={`deny-${at}`}
                  label="Deny"
                  title={`Deny backups to ${who}`}
                  change="denyBackup"
                  values={values}
                >
                  {token === undefined
                    ? 'Its tokens lose the right too.'
                    : 'Backup jobs with this token fail from now on.'}
                </AskedChange>
              </div>
            ),
          ]
        })}
      />
      <FoldedChange title="Allow an account to take backups" label="Allow" change="allowBackup">
        <NameField />
        <Field label="Also its token with this id" name="keyId" pattern="[0-9a-f]{16}" />
      </FoldedChange>
    </section>
  )
}
