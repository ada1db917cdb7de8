import { MarketplaceError } from '../model/error.js'
import type { RegistryContext } from '../registry/context.js'
import { checkUpdates } from '../registry/package/updates.js'
import { getStats, recordDownload } from '../registry/statistics/stats.js'
import { listTrending } from '../registry/statistics/trending.js'
import type { RegistryServiceHandlers } from '../rpc/gen/ggen/marketplace/v1/RegistryService.js'
import { toCount } from '../wire/message.js'
import {
  packageIdFromMessage,
  packageIdToMessage,
  packageQueryFromMessage,
  packageRefFromMessage,
} from '../wire/package-id-message.js'
import { readDemandFromMessage, requestIdFromMessage } from '../wire/request-options.js'
import { packageSummaryToMessage, versionSummaryToMessage } from '../wire/summary-message.js'
import { type ApiContext, cancellable, unary } from './call.js'
import { listDemand, pageToMessage } from './paging.js'

/** Maximum number of packages in one CheckUpdates, so that the answer fits into one message even with long texts. */
const CHECKED_ENTRIES_MAX = 500

/** Implements the methods of RegistryService for statistics and updates. */
export function statisticsMethods(
  registry: RegistryContext,
  api: ApiContext,
): Pick<RegistryServiceHandlers, 'GetStats' | 'RecordDownload' | 'ListTrending' | 'CheckUpdates'> {
  const { historyId } = registry.state
  return {
    GetStats: unary(api, 'GetStats', async (request, options) => {
      const ref = request.ref === null ? undefined : packageRefFromMessage(request.ref, 'ref')
      const demand = { ...readDemandFromMessage(request), versions: request.versions }
      const stats = await getStats(registry, ref, demand, options)
      return {
        ...stats,
        historyId,
        days: [...stats.days],
        versionDownloads: [...stats.versionDownloads],
      }
    }),
    RecordDownload: unary(api, 'RecordDownload', async (request, options) => {
      requestIdFromMessage(request.requestId)
      const query = packageQueryFromMessage(request.id, 'id')
      const more = request.more.map((id) => packageQueryFromMessage(id, 'more'))
      return { index: await recordDownload(registry, query, more, options), historyId, readsMore: true }
    }),
    ListTrending: unary(api, 'ListTrending', async (request, options) => {
      const demand = {
        ...listDemand(request),
        days: toCount(request.days, 'days'),
        category: request.category,
      }
      const page = await listTrending(registry, demand, options)
      return {
        ...pageToMessage(page, historyId),
        packages: page.entries.map(({ summary, downloads }) => ({
          package: packageSummaryToMessage(summary),
          downloads,
        })),
      }
    }),
    CheckUpdates: cancellable(api, 'CheckUpdates', async (request, options) => {
      if (request.installed.length > CHECKED_ENTRIES_MAX) throw tooMany(request.installed.length)
      const installed = request.installed.map(({ id, requirement }, at) => ({
        id: packageIdFromMessage(id, `installed[${at}].id`),
        requirement,
      }))
      const { index, updates } = await checkUpdates(
        registry,
        installed,
        readDemandFromMessage(request),
        options,
      )
      return {
        index,
        historyId,
        updates: updates.map(({ id, installed, wanted, latest }) => ({
          id: packageIdToMessage(id),
          installed: installed === undefined ? null : versionSummaryToMessage(installed),
          wanted: wanted === undefined ? null : versionSummaryToMessage(wanted),
          latest: latest === undefined ? null : versionSummaryToMessage(latest),
        })),
      }
    }),
  }
}

function tooMany(count: number): MarketplaceError {
  return new MarketplaceError({
    reason: 'LIMIT_EXCEEDED',
    field: 'installed',
    message: `the call names ${count} packages, the limit is ${CHECKED_ENTRIES_MAX}`,
    help: 'split the packages over several calls',
    details: { limit: String(CHECKED_ENTRIES_MAX) },
  })
}
