import type { Reflected } from '../../interface/answer.js'
import type { InstalledVersion, UpdateState, UpdatesAnswer } from '../../interface/registry.js'
import type { ReadDemand } from '../../model/read-demand.js'
import type { Received } from '../../wire/message.js'
import { packageIdFromMessage, packageIdToMessage } from '../../wire/package-id-message.js'
import { readDemandToMessage } from '../../wire/request-options.js'
import { versionSummaryFromMessage } from '../../wire/summary-message.js'
import type { RpcClient } from '../transport/rpc-client.js'

/** Limit of the registry for one call. */
const CHECKED_ENTRIES_MAX = 500

/**
 * Checks any number of packages, in the given order. The returned index is that of the first answer; later answers
 * reflect at least that index.
 */
export async function checkUpdates(
  caller: RpcClient,
  installed: readonly InstalledVersion[],
  options: ReadDemand,
): Promise<UpdatesAnswer> {
  const updates: UpdateState[] = []
  let demand = options
  let first: Reflected | undefined
  let at = 0
  do {
    const part = installed.slice(at, at + CHECKED_ENTRIES_MAX)
    const request = {
      installed: part.map(({ id, requirement }) => ({ id: packageIdToMessage(id), requirement })),
      ...readDemandToMessage(demand),
    }
    const answer = await caller.read('registry', 'checkUpdates', request)
    updates.push(...answer.updates.map(updateFromMessage))
    first ??= { index: answer.index, historyId: answer.historyId }
    demand = { ...options, minIndex: first.index, historyId: first.historyId }
    at += CHECKED_ENTRIES_MAX
  } while (at < installed.length)
  return { ...first, updates }
}

function updateFromMessage(message: Received<'UpdateState'>): UpdateState {
  const summary = (each: Received<'VersionSummary'> | null) =>
    each === null ? undefined : versionSummaryFromMessage(each)
  return {
    id: packageIdFromMessage(message.id, 'id'),
    installed: summary(message.installed),
    wanted: summary(message.wanted),
    latest: summary(message.latest),
  }
}
