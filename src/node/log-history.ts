import { MarketplaceError } from '../model/error.js'
import type { HistoryId } from '../model/node-id.js'
import { type Configuration, decodeConfiguration } from '../raft/configuration.js'
import type { RecoveredLog } from '../storage/log-store.js'

/** Returns the configurations in a log, oldest first. */
export function configurationsOf({
  mark,
  entries,
}: RecoveredLog): { index: number; configuration: Configuration }[] {
  const appended = entries
    .filter(({ type }) => type === 'configuration')
    .map(({ index, payload }) => ({ index, configuration: decodeConfiguration(payload) }))
  if (mark.index === 0) return appended
  return [{ index: mark.index, configuration: decodeConfiguration(mark.configuration) }, ...appended]
}

/**
 * Checks that the log belongs to the history in the folder's `identity` file, which this node shows to other members.
 * @param joins whether the node joins a cluster. If that was recovered, the log may not have reached the folder's history yet
 * @throws STORAGE_CORRUPT if they differ, because a recovery was interrupted before it had changed both
 */
export function checkHistory(log: RecoveredLog, historyId: HistoryId, joins: boolean): void {
  const histories = configurationsOf(log).map(({ configuration }) => configuration.historyId)
  const found = histories.at(-1)
  if (found === undefined || found === historyId) return
  if (joins && !histories.includes(historyId)) return
  throw new MarketplaceError({
    reason: 'STORAGE_CORRUPT',
    message: `the log belongs to history ${found}, but the file identity in the data folder names ${historyId}: a recovery was interrupted`,
    help: 'run `ggen-market cluster recover` on this data folder again',
    details: { file: 'identity', offset: '0', log: found, identity: historyId },
  })
}
