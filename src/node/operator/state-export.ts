import type { KeyValueSnapshot } from '../../state/key-value-store.js'
import { writeSnapshot } from '../../state/snapshot/snapshot.js'
import { type SnapshotHeader, snapshotHeader } from '../../state/snapshot/snapshot-header.js'
import { checkNotRemoved } from '../node-fault.js'
import type { ReplicatedState, ViewOptions } from '../replicated-state.js'

/** A whole state at one index, as a stream. Keeps the state frozen until the caller disposes of it. */
export interface ExportedState extends AsyncDisposable {
  readonly header: SnapshotHeader
  /** Chunks of at most LIMITS.chunkBytesMax, whose values are checked on the way. Can be read once; see state/snapshot/snapshot.ts. */
  readonly body: AsyncIterable<Uint8Array>
}

/** Exports whole states for backups. Streams from a frozen view, so that no second copy is made. */
export class StateExport {
  constructor(
    private readonly state: Pick<ReplicatedState, 'view' | 'status'>,
    private readonly snapshot: () => Promise<KeyValueSnapshot>,
  ) {}

  /**
   * @throws the errors of `view`; STATE_CORRUPT if the state is damaged; MEMBER_REMOVED if this node is no longer a
   *   member, even for a `stale` export
   */
  async open(options: ViewOptions): Promise<ExportedState> {
    checkNotRemoved(this.state.status())
    // Opening a view waits until the requested index is flushed. A snapshot taken after it holds at least as much.
    const view = await this.state.view(options)
    await view[Symbol.asyncDispose]()
    const snapshot = await this.snapshot()
    try {
      return {
        header: snapshotHeader(snapshot),
        body: writeSnapshot(snapshot),
        [Symbol.asyncDispose]: () => snapshot[Symbol.asyncDispose](),
      }
    } catch (error) {
      await snapshot[Symbol.asyncDispose]()
      throw error
    }
  }
}
