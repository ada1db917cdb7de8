import type { InstalledVersion, UpdateState } from '../../interface/registry.js'
import { LIMITS } from '../../model/limit.js'
import { type PackageId, packageKey } from '../../model/package-id.js'
import type { ReadDemand } from '../../model/read-demand.js'
import { type VersionMatcher, versionMatcher } from '../../model/version-matcher.js'
import { latestOf, type PackageRecord } from '../../state/package/packages.js'
import type { StateView } from '../../state/state-view.js'
import type { CallOptions, RegistryContext } from '../context.js'
import { LongWork } from '../long-work.js'
import { openView } from '../read-view.js'
import { highestMeeting, summarizeVersion, versionSummary } from './lookup.js'

/**
 * Most packages in the cache. A request can name a package many times, but a package can have many
 * versions, so few are kept.
 */
const RECORDS_MAX = 16

/**
 * Returns the available updates of many installed versions, all at the same log index.
 * @throws INVALID_REQUIREMENT, DEADLINE, CANCELLED
 */
export async function checkUpdates(
  context: RegistryContext,
  installed: readonly InstalledVersion[],
  demand: ReadDemand,
  options: CallOptions = {},
): Promise<{ readonly index: number; readonly updates: readonly UpdateState[] }> {
  const work = new LongWork(
    context.clock,
    `the check of ${installed.length} packages`,
    LIMITS.matchMs,
    options,
  )
  const wanted: VersionMatcher[] = []
  for (const [at, { id, requirement }] of installed.entries()) {
    const field = `installed[${at}].requirement`
    wanted.push(versionMatcher(id, requirement.trim() === '' ? '*' : requirement, { bare: 'caret', field }))
    await work.step()
  }
  await using view = await openView(context, demand, options)
  const records = new Map<string, PackageRecord | undefined>()
  const updates: UpdateState[] = []
  for (const [at, meets] of wanted.entries()) {
    const id = installed[at]?.id
    if (id === undefined) continue
    const key = packageKey(id)
    if (records.size >= RECORDS_MAX && !records.has(key)) records.clear()
    if (!records.has(key)) records.set(key, view.package(id))
    updates.push(await stateOf(view, records.get(key), id, meets, work))
  }
  return { index: view.appliedIndex, updates }
}

async function stateOf(
  view: StateView,
  record: PackageRecord | undefined,
  id: PackageId,
  meets: VersionMatcher,
  work: LongWork,
): Promise<UpdateState> {
  await work.step()
  if (record === undefined) return { id }
  const found = view.shownVersion(id)
  const installed = found && view.distrusted.has(id, found.publishedAtMs) ? undefined : found
  const wanted = await highestMeeting(record, meets, work)
  const latest = latestOf(record)
  return {
    id,
    installed: installed && versionSummary(view, installed),
    wanted: wanted && summarizeVersion(view, { ...record.ref, version: wanted.version }),
    latest: latest && summarizeVersion(view, { ...record.ref, version: latest.version }),
  }
}
