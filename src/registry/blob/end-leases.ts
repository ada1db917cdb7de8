import type { Digest } from '../../model/content-hash.js'
import { MarketplaceError } from '../../model/error.js'
import type { RepositoryRef } from '../../model/image-name.js'
import { LIMITS } from '../../model/limit.js'
import { USAGE_MS_MAX } from '../../model/registry-usage.js'
import { newRequestId } from '../../model/request-id.js'
import { idleLeaseEndMs } from '../../state/blob/ended-leases.js'
import { isIdle } from '../../state/image/cleanup-rule.js'
import type { CallOptions, RegistryContext } from '../context.js'
import { LongWork } from '../long-work.js'

type Context = Pick<RegistryContext, 'state' | 'clock' | 'random' | 'sharesStores'>

interface IdleLinks {
  readonly ref: RepositoryRef
  readonly idleLinks: readonly Digest[]
}

/**
 * Makes garbage of all that nothing needs and no recent push has used: it ends the leases, and unlinks the blobs of removed images.
 * @returns the log index from which that holds. Views of this node show it
 * @throws UNSUPPORTED, MEMBERS_OUTDATED, and the errors of a write
 */
export async function endIdleLeases(context: Context, options: CallOptions): Promise<number> {
  const { state, clock, random } = context
  if (context.sharesStores)
    throw new MarketplaceError({
      reason: 'UNSUPPORTED',
      field: 'end_leases',
      message: 'nodes on shared stores cannot collect garbage before its time',
      help: 'wait: they remove a file a day after they found it unused',
    })
  const nowMs = Math.max(state.applied.logTimeMs, Math.floor(clock.wallMs()))
  const endLeasesUntilMs = idleLeaseEndMs(nowMs)
  let applied = await state.propose({ type: 'tick', requestId: newRequestId(random), endLeasesUntilMs })
  for (const { ref, idleLinks } of await findIdleLinks(context, applied.index, options))
    applied = await state.propose({
      type: 'cleanup',
      requestId: newRequestId(random),
      ref,
      rule: '',
      lastTags: [],
      removals: [],
      expired: [],
      links: [],
      idleLinks,
    })
  // Views show only what is flushed.
  await using _ = await state.view({ consistency: 'stale', minIndex: applied.index })
  return applied.index
}

/** Returns them in batches that fit into one log entry each. */
async function findIdleLinks(
  { state, clock }: Context,
  minIndex: number,
  options: CallOptions,
): Promise<IdleLinks[]> {
  await using view = await state.view({ consistency: 'stale', minIndex })
  const work = new LongWork(clock, 'the search for unused layers', USAGE_MS_MAX, options)
  const batches: IdleLinks[] = []
  for await (const { ref } of view.images.allRepositories()) {
    const idle: Digest[] = []
    for await (const link of view.images.allLinks(ref)) {
      await work.step()
      if (isIdle(link, view.logTimeMs)) idle.push(link.digest)
    }
    while (idle.length > 0) batches.push({ ref, idleLinks: idle.splice(-LIMITS.cleanupRemovalsMax) })
  }
  return batches
}
