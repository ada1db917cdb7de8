import type { NodeState } from './cluster-status.js'

/** A backup counts as recent for two days, so that one nightly job may fail. */
export const BACKUP_AGE_MS_MAX = 2 * 86_400_000

/** Returns when the last whole backup was reported to any of these nodes. */
export function lastBackupMs(nodes: readonly Pick<NodeState, 'backupMs'>[]): number | undefined {
  const times = nodes.flatMap(({ backupMs }) => backupMs ?? [])
  return times.length === 0 ? undefined : Math.max(...times)
}
