import { assert } from '../model/assert.js'
import type { MarketplaceError } from '../model/error.js'
import { LIMITS } from '../model/limit.js'
import type { StateView } from '../state/state-view.js'
import type { Applier } from './applier.js'
import type { FlushWatch } from './flush-watch.js'
import { isDamage } from './node-fault.js'
import type { NodeParts } from './node-parts.js'
import type { ReadBarrier } from './read-barrier.js'
import type { ViewOptions } from './replicated-state.js'

/** Opens views once the state is as new as the reader demands. */
export class ViewOpener {
  constructor(
    private readonly parts: Pick<NodeParts, 'clock' | 'holder' | 'disk'>,
    private readonly reads: ReadBarrier,
    private readonly applier: Applier,
    private readonly flushWatch: FlushWatch,
    /** Why this node cannot learn of newer entries now; undefined if it can. */
    private readonly refusal: () => MarketplaceError | undefined,
  ) {}

  /** See {@link ./replicated-state.js!ReplicatedState.view}. */
  async open(options: ViewOptions): Promise<StateView> {
    const { clock, holder, disk } = this.parts
    const refusal = this.refusal()
    if (isDamage(refusal)) throw refusal
    const deadline = clock.monotonicMs() + (options.deadlineMs ?? LIMITS.indexWaitMs)
    const left = () => Math.max(0, deadline - clock.monotonicMs())
    let wanted = options.minIndex ?? 0
    if (options.consistency !== 'stale') {
      if (refusal !== undefined) throw refusal
      wanted = Math.max(wanted, await this.reads.index(left()))
    }
    if (wanted > this.flushWatch.flushed) {
      if (disk.refusal !== undefined) throw disk.refusal
      this.applier.hurry()
      await this.flushWatch.reach(wanted, left())
    }
    const view = await holder.view()
    assert(
      view.appliedIndex >= wanted,
      () => `the view is at index ${view.appliedIndex}, but index ${wanted} is flushed`,
    )
    return view
  }
}
