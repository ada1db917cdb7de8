import type { RegistryContext } from '../registry/context.js'
import { getQuality } from '../registry/statistics/package-quality.js'
import { listUsedTogether } from '../registry/statistics/used-together.js'
import type { RegistryServiceHandlers } from '../rpc/gen/ggen/marketplace/v1/RegistryService.js'
import { packageIdToMessage, packageRefFromMessage } from '../wire/package-id-message.js'
import { readDemandFromMessage } from '../wire/request-options.js'
import { packageSummaryToMessage } from '../wire/summary-message.js'
import { type ApiContext, unary } from './call.js'

/** Implements the methods of RegistryService that help to choose a package. */
export function recommendationMethods(
  registry: RegistryContext,
  api: ApiContext,
): Pick<RegistryServiceHandlers, 'ListUsedTogether' | 'GetQuality'> {
  const { historyId } = registry.state
  return {
    ListUsedTogether: unary(api, 'ListUsedTogether', async (request, options) => {
      const ref = packageRefFromMessage(request.ref, 'ref')
      const demand = { ...readDemandFromMessage(request), limit: request.limit }
      const { index, packages, compared } = await listUsedTogether(registry, ref, demand, options)
      const messages = packages.map(({ summary, shared }) => ({
        package: packageSummaryToMessage(summary),
        shared,
      }))
      return { index, historyId, packages: messages, compared }
    }),
    GetQuality: unary(api, 'GetQuality', async (request, options) => {
      const ref = packageRefFromMessage(request.ref, 'ref')
      const { index, id, score, parts } = await getQuality(
        registry,
        ref,
        readDemandFromMessage(request),
        options,
      )
      return {
        index,
        historyId,
        id: packageIdToMessage(id),
        score,
        parts: parts.map(({ advice = '', ...part }) => ({ ...part, advice })),
      }
    }),
  }
}
