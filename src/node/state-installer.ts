import { assert } from '../model/assert.js'
import type { NodeId } from '../model/node-id.js'
import { decodeConfiguration } from '../raft/configuration.js'
import type { SnapshotMark } from '../raft/entry.js'
import type { Applier } from './applier.js'
import type { LogCompactor } from './log-compactor.js'
import type { NodeParts } from './node-parts.js'

export interface StateInstallerParts
  extends Pick<NodeParts, 'raft' | 'members' | 'log' | 'holder' | 'logger'> {
  readonly applier: Applier
  readonly compactor: LogCompactor

  /** The error that says why this node no longer takes part; undefined if it does. */
  halted(): Error | undefined
  /** Called with the new applied index once a state is installed. */
  onInstalled(index: number): void
  onFault(error: unknown): void
  schedule(): void
}

/** Installs received states once the core accepts them. One at a time, and no entry is applied meanwhile. */
export class StateInstaller {
  #waiting: { readonly mark: SnapshotMark; readonly decided: (wanted: boolean) => void } | undefined

  constructor(private readonly parts: StateInstallerParts) {}

  /** Offers a complete and checked state in the next folder to the core. Resolves to whether it was installed. */
  received(from: NodeId, term: number, mark: SnapshotMark): Promise<boolean> {
    const halted = this.parts.halted()
    if (halted !== undefined) return Promise.reject(halted)
    // A transfer can take long, and its sender may have been removed meanwhile.
    if (this.parts.members.roleOf(from) === undefined) return Promise.resolve(false)
    return new Promise((resolve) => {
      this.#waiting = { mark, decided: resolve }
      this.parts.raft.snapshotReceived(from, term, mark)
      this.parts.schedule()
    })
  }

  /** Drops the waiting state, because the core does not need it or this node stops. */
  discard(): void {
    this.#waiting?.decided(false)
    this.#waiting = undefined
  }

  /**
   * Switches to the new state and syncs it, then resets the log to its mark, then tells the core. If a crash interrupts
   * these steps, the next start completes them.
   */
  async install(mark: SnapshotMark): Promise<void> {
    const { raft, log, holder, applier, compactor, logger } = this.parts
    const waiting = this.#waiting
    assert(waiting?.mark.index === mark.index, 'the installed state is the received one')
    try {
      await applier.pause()
      await compactor.hold()
      await holder.swap(() => log.reset(mark))
    } catch (error) {
      return this.parts.onFault(error)
    }
    if (this.parts.halted() !== undefined) return
    const voters = decodeConfiguration(mark.configuration).voters.length
    logger.info({ index: mark.index, voters }, 'installed a snapshot')
    raft.installed(mark)
    this.parts.onInstalled(holder.machine.appliedIndex)
    applier.resume()
    compactor.release()
    this.#waiting = undefined
    waiting.decided(true)
    this.parts.schedule()
  }
}
