import type { ClusterStatus } from '../../client/cluster/cluster-status.js'
import { BACKUP_AGE_MS_MAX, lastBackupMs } from '../../client/cluster/last-backup.js'
import type { MarketplaceClient } from '../../client/marketplace-client.js'
import { formatAge } from '../../model/age.js'
import { MarketplaceError } from '../../model/error.js'
import { backupHolders, HOW_TO_CHOOSE } from '../access/backups-command.js'
import { type Finding, ok, warning } from './finding.js'

const NAMES_MAX = 10

/** Warns of those who can take backups only because they are from before the upgrade. Only an account can list them. */
export async function checkBackupRights(client: MarketplaceClient): Promise<readonly Finding[]> {
  const holders = await backupHolders(client).catch((error: unknown) => {
    // The other checks say what is wrong with the cluster.
    if (error instanceof MarketplaceError) return []
    throw error
  })
  const names = holders
    .filter(({ why }) => why === 'inherited')
    .map(({ account, token }) => (token === undefined ? account : `token ${token.keyId} of ${account}`))
  if (names.length === 0) return []
  const more = names.length > NAMES_MAX ? ` and ${names.length - NAMES_MAX} more` : ''
  const message = `${names.slice(0, NAMES_MAX).join(', ')}${more} inherited the right to take backups, which have all secrets`
  return [warning('backups', message, HOW_TO_CHOOSE)]
}

/** Shows the age of the last whole backup. A registry that has only just started gets time for its first. */
export function checkBackupAge({ nodes }: Pick<ClusterStatus, 'nodes'>, nowMs: number): readonly Finding[] {
  const help = 'check the nightly job. `ggen-market systemd --backup FOLDER` sets one up'
  const lastMs = lastBackupMs(nodes)
  if (lastMs === undefined) {
    const isDue = nodes.some(({ startedMs = nowMs }) => nowMs - startedMs > BACKUP_AGE_MS_MAX)
    return isDue ? [warning('backups', 'no whole backup is known', help)] : []
  }
  const message = `the last whole backup was ${formatAge(lastMs, nowMs)}`
  return [nowMs - lastMs > BACKUP_AGE_MS_MAX ? warning('backups', message, help) : ok('backups', message)]
}
