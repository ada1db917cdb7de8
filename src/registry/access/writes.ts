import { parseAccessScope } from '../../access/access-scope.js'
import { isInScope } from '../../access/name-scopes.js'
import { type LinkSettings, linksOf } from '../../access/people/namespace-links.js'
import { LIMITS } from '../../model/limit.js'
import { splitAtVersion } from '../../model/package-id.js'
import { quietly } from '../../model/quietly.js'
import { canonicalScope } from '../../model/typed-namespace.js'
import { matchesWrite, type WriteFilter } from '../../model/write-filter.js'
import type { StoredAccess } from '../../state/access/stored-access.js'
import type { ListedWrite, WriteRecord } from '../../state/access/write-record.js'
import type { CallOptions, RegistryContext } from '../context.js'
import type { ListDemand } from '../package/listing.js'
import { numberPlace, type Page, requestedPage } from '../page.js'
import { openView } from '../read-view.js'

export type { WriteRecord } from '../../state/access/write-record.js'

/** Records read at once, after the first page of them did not fill the answer. */
const BATCH = 1_000

type Log = Pick<StoredAccess, 'listWrites'>

/**
 * Lists what callers wrote, newest first. A page that is not the last one may be short or empty: see `LIMITS.auditSearchedWritesMax`.
 * @throws PAGE_TOKEN_INVALID, LIMIT_EXCEEDED
 */
export async function listWrites(
  context: Pick<RegistryContext, 'state'>,
  filter: WriteFilter,
  demand: ListDemand,
  options: CallOptions = {},
): Promise<Page<WriteRecord>> {
  const { account = '', action, scope, refused, sinceMs, untilMs } = filter
  const more = [action, scope, refused, sinceMs, untilMs]
  // Tokens without the newer filters also work on nodes of a released version.
  const query = {
    method: 'ListWrites',
    arguments: [account, ...(more.some(Boolean) ? more.map(String) : [])],
  }
  const page = requestedPage(context, query, demand.page, numberPlace)
  await using view = await openView(context, demand, options)
  const { settings } = view.accessFacts().book
  const { entries, next } = await searchWrites(view.access, filter, page.after, page.size, settings)
  return { index: view.appliedIndex, entries, nextPageToken: page.tokenAfter(next) }
}

/** @returns `next`: the position below which the search goes on. Absent if nothing more can match */
export async function searchWrites(
  log: Log,
  filter: WriteFilter,
  start: number | undefined,
  size: number,
  settings?: LinkSettings,
): Promise<{ readonly entries: readonly ListedWrite[]; readonly next?: number | undefined }> {
  const { sinceMs = 0, untilMs } = filter
  const matches = matcherOf(filter, settings)
  const entries: ListedWrite[] = []
  let before = start ?? (untilMs ? await firstPositionAt(log, untilMs) : undefined)
  for (let left = LIMITS.auditSearchedWritesMax, step = size + 1; left > 0; step = Math.min(left, BATCH)) {
    const read = await log.listWrites(before, step)
    for (const write of read) {
      if (write.atMs < sinceMs) return { entries }
      if (matches(write)) {
        if (entries.length === size) return { entries, next: before }
        entries.push(write)
      }
      before = write.position
    }
    if (read.length < step) return { entries }
    left -= step
  }
  return { entries, next: before }
}

/** A filter for a namespace also finds the writes in its linked prefixes. */
function matcherOf(filter: WriteFilter, settings: LinkSettings | undefined): (write: ListedWrite) => boolean {
  const { scope: text = '', ...others } = filter
  const scope = quietly(() => parseAccessScope(canonicalScope(text)))
  if (scope === undefined || scope.name !== undefined || linksOf(settings, scope.namespace).length === 0)
    return (write) => matchesWrite(filter, write)
  return (write) => {
    if (matchesWrite(filter, write)) return true
    if (write.scope === undefined || !matchesWrite(others, write)) return false
    const { ref } = splitAtVersion(write.scope)
    const name = quietly(() => parseAccessScope(ref))
    return name !== undefined && isInScope(settings, name, scope)
  }
}

/** Finds the first record at or after a time by bisection: log time never goes back. */
async function firstPositionAt(log: Log, atMs: number): Promise<number> {
  const [newest] = await log.listWrites(undefined, 1)
  let [low, high] = [0, (newest?.position ?? -1) + 1]
  while (low < high) {
    const middle = Math.floor((low + high) / 2)
    const [write] = await log.listWrites(middle + 1, 1)
    if (write === undefined || write.atMs < atMs) low = middle + 1
    else high = middle
  }
  return low
}
