import type { DatedChange } from '../../access/distrust.js'
import type { CacheLimit, NamePattern } from '../../access/upstream/upstream.js'
import type { CacheChange } from '../../access/upstream/upstream-change.js'
import { covers } from '../../access/upstream/upstream-names.js'
import { MarketplaceError } from '../../model/error.js'
import { LIMITS } from '../../model/limit.js'
import type { UpstreamNamed } from '../../model/upstream-package.js'
import type { ApplyContext } from '../apply-context.js'
import { keys } from '../key-layout.js'
import { dayOf } from '../statistics/download-days.js'
import { bodyEncoder, readBody, type StateReader, type StateWriter } from '../stored-value.js'

// The errors of this file are stored with their requests and hashed, so released texts never change.

/** The first cluster version that records the use of cached versions, and evicts them. */
export const EVICTION_CLUSTER_VERSION = 4

/** What admins have said about the cache of upstream versions. */
export interface CacheSettings {
  readonly limit: CacheLimit
  /** Log index at which the limit was set. */
  readonly limitIndex: number
  /** Packages that are never evicted. */
  readonly pins: readonly NamePattern[]
}

export function hasLimit({ sizeBytesMax, unusedDaysMax }: CacheLimit): boolean {
  return sizeBytesMax !== undefined || unusedDaysMax !== undefined
}

export function isPinned(pins: readonly NamePattern[], of: UpstreamNamed): boolean {
  return pins.some((pattern) => covers(pattern, of))
}

/** @returns whether something changed. @throws LIMIT_EXCEEDED */
export function changeCache(context: ApplyContext, change: CacheChange): boolean {
  const { writer, index } = context
  const before = readCacheSettings(writer)
  if (change.action === 'setUpstreamCacheLimit') {
    const { sizeBytesMax, unusedDaysMax } = before.limit
    if (change.sizeBytesMax === sizeBytesMax && change.unusedDaysMax === unusedDaysMax) return false
    startUses(context)
    writeCacheSettings(writer, { ...before, limit: change, limitIndex: index })
    return true
  }
  const pins = before.pins.filter((each) => each !== change.packages)
  if (change.action === 'pinUpstreamPackages') pins.push(change.packages)
  if (pins.length === before.pins.length) return false
  if (pins.length > Math.max(LIMITS.upstreamPinsMax, before.pins.length))
    throw new MarketplaceError({
      reason: 'LIMIT_EXCEEDED',
      field: 'arguments.packages',
      message: `there would be ${pins.length} pins, the limit is ${LIMITS.upstreamPinsMax}`,
      help: 'remove one that is not needed any more, or use the begin of many names with a star',
    })
  writeCacheSettings(writer, { ...before, pins })
  return true
}

/** Removes a limit that a stolen key set, and pins again what it unpinned. */
export function removeDistrustedCacheChanges(
  { writer, index }: ApplyContext,
  changes: readonly DatedChange[],
  distrustedIndexes: ReadonlySet<number>,
): void {
  const before = readCacheSettings(writer)
  const unpinned = changes.flatMap(({ change, index }) =>
    change.action === 'unpinUpstreamPackages' && distrustedIndexes.has(index) ? [change.packages] : [],
  )
  const removed = distrustedIndexes.has(before.limitIndex) && { limit: {}, limitIndex: index }
  if (removed || unpinned.length > 0)
    writeCacheSettings(writer, { ...before, ...removed, pins: [...new Set([...before.pins, ...unpinned])] })
}

/** Records the day of the first use or limit. Versions that were cached earlier count as used on it. */
export function startUses({ writer, counters }: ApplyContext): void {
  if (readUsesSinceDay(writer) === undefined)
    writer.put(keys.upstreamCache('usesSince'), bodyEncoder().uint(dayOf(counters.logTimeMs)).view())
}

export function readUsesSinceDay(reader: StateReader): number | undefined {
  return readBody(reader, keys.upstreamCache('usesSince'), (input) => input.uint())
}

export function readCacheSettings(reader: StateReader): CacheSettings {
  const stored = readBody(reader, keys.upstreamCache('cache'), (input) => ({
    limit: { sizeBytesMax: input.uint() || undefined, unusedDaysMax: input.uint() || undefined },
    limitIndex: input.uint(),
    pins: input.list(() => input.text() as NamePattern),
  }))
  return stored ?? { limit: {}, limitIndex: 0, pins: [] }
}

function writeCacheSettings(writer: StateWriter, { limit, limitIndex, pins }: CacheSettings): void {
  const { sizeBytesMax = 0, unusedDaysMax = 0 } = limit
  const out = bodyEncoder().uint(sizeBytesMax).uint(unusedDaysMax).uint(limitIndex)
  writer.put(keys.upstreamCache('cache'), out.list([...pins].sort(), (each) => out.text(each)).view())
}
