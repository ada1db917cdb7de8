import type { BlobStore } from '../blob/blob-store.js'
import type { MigrationSource, MigrationTarget } from '../disaster/migration.js'
import { openFolderCore } from '../embedded.js'
import { bytesToHex } from '../model/codec.js'
import { MarketplaceError } from '../model/error.js'
import type { ClusterId, HistoryId, NodeId } from '../model/node-id.js'
import type { Backend, BackendParts } from '../order/backend.js'
import type { CommandOrder } from '../order/command-order.js'
import { encodeConfiguration } from '../raft/configuration.js'
import type { Closers } from '../runtime/closers.js'
import { silentLogger } from '../runtime/logger.js'
import { silentMetrics } from '../runtime/metrics.js'
import { NodeFileSystem } from '../runtime/node-file-system.js'
import { nodeRandom } from '../runtime/node-random.js'
import type { KeyValueStore } from '../state/key-value-store.js'
import { readSnapshot, writeSnapshot } from '../state/snapshot/snapshot.js'
import { snapshotHeader } from '../state/snapshot/snapshot-header.js'
import { StateMachine } from '../state/state-machine.js'
import { type BackendCore, lacks, openBackendCore } from './backend-registry.js'

const PARTS: BackendParts = { logger: silentLogger, metrics: silentMetrics }

/** Opens a registry that backends keep, to move it elsewhere. */
export async function backendSource(
  backends: readonly Backend[],
  closers: Closers,
): Promise<MigrationSource> {
  return sourceOf(await openBackendCore({ backends, search: 'memory' }, closers))
}

/**
 * Opens the registry in a folder of this machine, to move it elsewhere. Other programs wait until the end.
 * @param path absolute
 * @throws FILE_INVALID if there is none; FOLDER_LOCKED
 */
export async function folderSource(path: string, closers: Closers): Promise<MigrationSource> {
  // Opening would make a new one.
  if ((await new NodeFileSystem(path).stat('registry').catch(() => undefined)) === undefined)
    throw new MarketplaceError({
      reason: 'FILE_INVALID',
      message: `there is no registry in ${path}`,
      help: 'name the folder of a registry on this machine. A running node is named by its address, host:port',
    })
  const { context, holder } = await openFolderCore(path, closers)
  return sourceOf({ context, snapshot: () => holder.snapshot() })
}

function sourceOf({ context, snapshot }: Pick<BackendCore, 'context' | 'snapshot'>): MigrationSource {
  return {
    async stateStream() {
      await (await context.state.view())[Symbol.asyncDispose]()
      const frozen = await snapshot()
      const header = snapshotHeader(frozen)
      return {
        ...header,
        nodeId: context.state.nodeId,
        body: writeSnapshot(frozen),
        [Symbol.asyncDispose]: () => frozen[Symbol.asyncDispose](),
      }
    },
    async *download({ sha256 }) {
      yield* (await context.blobs.read(sha256)).body
    },
  }
}

/** Opens empty backends for a registry that moves in. */
export async function backendTarget(
  backends: readonly Backend[],
  closers: Closers,
): Promise<MigrationTarget> {
  const store = await backends.findLast((each) => each.openBytes)?.openBytes?.(PARTS)
  if (store === undefined) throw lacks(backends, 'the files of packages')
  closers.use('files of packages', store)
  const orderIn = backends.find((each) => each.openOrder)
  if (orderIn?.openOrder !== undefined) {
    const order = closers.use('order', await orderIn.openOrder(PARTS))
    return intoOrder(orderIn.place, order, store)
  }
  const stateIn = backends.find((each) => each.openState)
  if (stateIn?.openState === undefined) throw lacks(backends, 'the order of the commands')
  const state = closers.use('state', await stateIn.openState(PARTS))
  return intoState(stateIn.place, state, store)
}

/** The first node that starts there founds the registry anew, after this state. */
function intoOrder(place: string, order: CommandOrder, store: BlobStore): MigrationTarget {
  return {
    store,
    async check() {
      if ((await order.last()).index > 0) throw notEmpty(place)
    },
    async finish({ index }, state) {
      await order.saveState({ index, hash: new Uint8Array(32) }, state)
    },
  }
}

function intoState(place: string, state: KeyValueStore, store: BlobStore): MigrationTarget {
  return {
    store,
    async check() {
      await using snapshot = state.snapshot()
      const everything = { from: Uint8Array.of(0), to: Uint8Array.of(0xff), limit: 1 }
      for await (const pairs of snapshot.iterate(everything)) if (pairs.length > 0) throw notEmpty(place)
    },
    async finish({ index, term }, chunks) {
      await readSnapshot(chunks, state)
      const machine = await StateMachine.open(state)
      const payload = encodeConfiguration({
        clusterId: bytesToHex(nodeRandom.bytes(16)) as ClusterId,
        historyId: bytesToHex(nodeRandom.bytes(16)) as HistoryId,
        voters: [{ id: 'local' as NodeId, address: 'local:0' }],
        outgoing: [],
        learners: [],
      })
      const entry = { index: index + 1, term, type: 'configuration', stampMs: 0, payload } as const
      await machine.land(machine.apply([entry]))
    },
  }
}

function notEmpty(place: string): MarketplaceError {
  return new MarketplaceError({
    reason: 'RESTORE_REFUSED',
    message: `there is a registry in ${place} already`,
    help: 'nothing was changed. Move into a place that is empty',
  })
}
