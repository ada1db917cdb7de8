import type { TrendingPackage } from '../../interface/registry.js'
import { MarketplaceError } from '../../model/error.js'
import { type PackageRef, packageKey } from '../../model/package-id.js'
import { latestOf } from '../../state/package/packages.js'
import type { StateView } from '../../state/state-view.js'
import { DOWNLOAD_DAYS_MAX } from '../../state/statistics/download-days.js'
import type { CallOptions, RegistryContext } from '../context.js'
import { type ListDemand, summarizePackage, textsOf } from '../package/listing.js'
import { requirePackage } from '../package/lookup.js'
import { type Page, type PlaceCodec, packagePlace, requestedPage } from '../page.js'
import { PageBudget } from '../page-token.js'
import { openView } from '../read-view.js'

const DAYS_DEFAULT = 7

export interface TrendingDemand extends ListDemand {
  /** 1 to 90; 0: 7. */
  readonly days: number
  /** Only packages whose latest version is in this category. Case is ignored. Empty: all. */
  readonly category: string
}

interface Ranked {
  readonly ref: PackageRef
  readonly downloads: number
}

/**
 * Lists packages by their downloads in the last days, most first. Packages without an installable
 * version are left out. Each page is ranked again, so a package whose rank changes meanwhile can
 * appear twice or not at all.
 * @throws INVALID_ARGUMENT, PAGE_TOKEN_INVALID, LIMIT_EXCEEDED
 */
export async function listTrending(
  context: RegistryContext,
  demand: TrendingDemand,
  options: CallOptions = {},
): Promise<Page<TrendingPackage>> {
  const window = checkDays(demand.days)
  const category = demand.category.trim().toLowerCase()
  const query = {
    method: 'ListTrending',
    arguments: [String(window), ...(category === '' ? [] : [category])],
  }
  const { size, after, tokenAfter } = requestedPage(context, query, demand.page, rankedPlace)
  await using view = await openView(context, demand, options)
  const best: Ranked[] = []
  for await (const each of view.downloads.within(window)) {
    if (after !== undefined && compare(each, after) <= 0) continue
    if (best.length > size && compare(each, best.at(-1) as Ranked) >= 0) continue
    const record = view.package(each.ref)
    if (record === undefined || latestOf(record) === undefined) continue
    if (category !== '' && !isIn(view, record.ref, category)) continue
    insert(best, each, size + 1)
  }
  const entries: TrendingPackage[] = []
  const budget = new PageBudget()
  for (const { ref, downloads } of best.slice(0, size)) {
    const summary = summarizePackage(view, requirePackage(view, ref))
    if (!budget.takes(textsOf(summary))) break
    entries.push({ summary, downloads })
  }
  const last = entries.length < best.length ? best[entries.length - 1] : undefined
  return { index: view.appliedIndex, entries, nextPageToken: tokenAfter(last) }
}

function isIn(view: StateView, ref: PackageRef, category: string): boolean {
  const { categories = [] } = view.latest(ref)?.metadata ?? {}
  return categories.some((each) => each.toLowerCase() === category)
}

const rankedPlace: PlaceCodec<Ranked> = {
  write: (out, { downloads, ref }) => packagePlace.write(out.uint(downloads), ref),
  read: (input) => ({ downloads: input.uint(), ref: packagePlace.read(input) }),
}

/** Most downloads first, then by name. */
function compare(a: Ranked, b: Ranked): number {
  if (a.downloads !== b.downloads) return b.downloads - a.downloads
  const [one, other] = [packageKey(a.ref), packageKey(b.ref)]
  return one < other ? -1 : one > other ? 1 : 0
}

/** Inserts an entry into the sorted list, and keeps only the best `entriesMax`. */
function insert(best: Ranked[], each: Ranked, entriesMax: number): void {
  let low = 0
  let high = best.length
  while (low < high) {
    const middle = (low + high) >>> 1
    if (compare(best[middle] as Ranked, each) < 0) low = middle + 1
    else high = middle
  }
  best.splice(low, 0, each)
  if (best.length > entriesMax) best.pop()
}

function checkDays(days: number): number {
  if (days === 0) return DAYS_DEFAULT
  if (Number.isInteger(days) && days > 0 && days <= DOWNLOAD_DAYS_MAX) return days
  throw new MarketplaceError({
    reason: 'INVALID_ARGUMENT',
    field: 'days',
    message: `days ${days} is not from 1 to ${DOWNLOAD_DAYS_MAX}`,
    help: `daily downloads are kept for ${DOWNLOAD_DAYS_MAX} days. Leave days out to use ${DAYS_DEFAULT}`,
  })
}
