import type { QualityAnswer, UsedTogetherAnswer, UsedTogetherOptions } from '../../interface/registry.js'
import type { PackageRef } from '../../model/package-id.js'
import type { ReadDemand } from '../../model/read-demand.js'
import { type Received, required, textOrAbsent } from '../../wire/message.js'
import { packageIdFromMessage, packageRefToMessage } from '../../wire/package-id-message.js'
import { readDemandToMessage } from '../../wire/request-options.js'
import { packageSummaryFromMessage } from '../../wire/summary-message.js'
import type { RpcClient } from '../transport/rpc-client.js'

/** Returns packages that are often used together with this one. */
export async function listUsedTogether(
  caller: RpcClient,
  ref: PackageRef,
  { limit = 0, ...demand }: UsedTogetherOptions,
): Promise<UsedTogetherAnswer> {
  const request = { ref: packageRefToMessage(ref), limit, ...readDemandToMessage(demand) }
  const answer = await caller.unary<Received<'ListUsedTogetherResponse'>>('read', ({ registry }, ...rest) =>
    registry.listUsedTogether(request, ...rest),
  )
  const packages = answer.packages.map((each) => ({
    summary: packageSummaryFromMessage(required(each.package, 'package')),
    shared: each.shared,
  }))
  return { index: answer.index, historyId: answer.historyId, packages, compared: answer.compared }
}

/** Returns the quality of a package. */
export async function getQuality(
  caller: RpcClient,
  ref: PackageRef,
  demand: ReadDemand,
): Promise<QualityAnswer> {
  const request = { ref: packageRefToMessage(ref), ...readDemandToMessage(demand) }
  const answer = await caller.unary<Received<'GetQualityResponse'>>('read', ({ registry }, ...rest) =>
    registry.getQuality(request, ...rest),
  )
  return {
    index: answer.index,
    historyId: answer.historyId,
    id: packageIdFromMessage(required(answer.id, 'id'), 'id'),
    score: answer.score,
    parts: answer.parts.map(({ name, score, weight, advice }) => ({
      name,
      score,
      weight,
      advice: textOrAbsent(advice),
    })),
  }
}
