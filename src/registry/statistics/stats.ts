import type { Visibility } from '../../access/people/visibility.js'
import type { RegistryStatsAnswer, StatsOptions } from '../../interface/registry.js'
import { MarketplaceError } from '../../model/error.js'
import type { PackageRef } from '../../model/package-id.js'
import { namespacesOf } from '../../model/prefix-scope.js'
import type { PackageQuery, ReadDemand } from '../../model/read-demand.js'
import type { StateView } from '../../state/state-view.js'
import { formatDay } from '../../state/statistics/download-days.js'
import type { Unstamped } from '../answer.js'
import type { CallOptions, RegistryContext } from '../context.js'
import { findVersion, requirePackage } from '../package/lookup.js'
import { openView } from '../read-view.js'

export type RegistryStats = Unstamped<RegistryStatsAnswer>

/** Returns the statistics of the whole registry, or of one package. @throws PACKAGE_NOT_FOUND */
export async function getStats(
  context: RegistryContext,
  ref: PackageRef | undefined,
  demand: StatsOptions,
  options: CallOptions = {},
): Promise<RegistryStats> {
  await using view = await openView(context, demand, options)
  const index = view.appliedIndex
  if (ref === undefined) return { index, ...(await totalsOf(view)), versionDownloads: [] }
  const record = requirePackage(view, ref)
  const asked = new Set(demand.versions)
  const counted = record.versions.filter(({ version }) => asked.size === 0 || asked.has(version))
  return {
    index,
    packages: 1,
    versions: record.versions.length,
    downloads: view.downloads.ofPackage(record.ref),
    days: daysOf(view, record.ref),
    versionDownloads: counted.toReversed().map(({ version }) => ({
      version,
      downloads: view.downloads.ofVersion({ ...record.ref, version }),
    })),
  }
}

type Totals = Omit<RegistryStats, 'index' | 'versionDownloads'>

/** Totals without hidden packages. They hold until those with them change. */
const visibleTotals = new WeakMap<Visibility, { readonly all: string; readonly totals: Totals }>()

async function totalsOf(view: StateView): Promise<Totals> {
  const { visibility, unfiltered } = view
  const days = daysOf(view).map((day) => ({ ...day }))
  const totals = { ...view.stats, days }
  if (visibility.seesAll) return totals
  const all = JSON.stringify(totals)
  const cached = visibleTotals.get(visibility)
  if (cached?.all === all) return cached.totals
  for (const namespace of visibility.hidden)
    for await (const { ref, versions } of unfiltered.storedRecords(namespace)) {
      // A package in two hidden prefixes counts with the longer one.
      const first = namespacesOf(ref).find((each) => each && visibility.hidden.has(each))
      if (first !== namespace || visibility.sees(ref)) continue
      totals.packages--
      totals.versions -= versions.length
      totals.downloads -= unfiltered.downloads.ofPackage(ref)
      for (const [at, { downloads }] of unfiltered.downloads.days(ref).entries())
        if (days[at] !== undefined) days[at].downloads -= downloads
    }
  // The days begin with the first download.
  while (days.at(-1)?.downloads === 0) days.pop()
  visibleTotals.set(visibility, { all, totals })
  return totals
}

function daysOf(view: StateView, ref?: PackageRef): RegistryStats['days'] {
  return view.downloads.days(ref).map(({ day, downloads }) => ({ date: formatDay(day), downloads }))
}

/**
 * Counts a download that did not go through this registry. Returns before the count is durable.
 * @throws PACKAGE_NOT_FOUND, VERSION_NOT_FOUND
 */
export async function recordDownload(
  context: RegistryContext,
  query: PackageQuery,
  options: CallOptions = {},
): Promise<number> {
  try {
    return await countIn(context, query, { consistency: 'stale' }, options)
  } catch (error) {
    // This node may be behind: the client may have installed from another node.
    if (!(error instanceof MarketplaceError) || error.code !== 'NOT_FOUND') throw error
    return countIn(context, query, { consistency: 'linearizable' }, options)
  }
}

async function countIn(
  context: RegistryContext,
  query: PackageQuery,
  demand: ReadDemand,
  options: CallOptions,
): Promise<number> {
  await using view = await openView(context, demand, options)
  context.downloads.count(findVersion(view, query).metadata.id)
  return view.appliedIndex
}
