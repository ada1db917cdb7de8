import { bytesToHex } from '../model/codec.js'
import { CLUSTER_VERSION } from '../model/command.js'
import { MarketplaceError } from '../model/error.js'
import type { ClusterId, HistoryId, NodeId } from '../model/node-id.js'
import { DiskWait } from '../node/disk-wait.js'
import { raiseTo } from '../node/identity/cluster-version.js'
import { StateHolder } from '../node/state-holder.js'
import { type Configuration, encodeConfiguration } from '../raft/configuration.js'
import type { Random } from '../runtime/random.js'
import type { Runtime } from '../runtime/runtime.js'
import { readSnapshot } from '../state/snapshot/snapshot.js'
import type { StateFolders } from '../storage/state-folders.js'
import type { CommandOrder, NewEntry, OrderMark } from './command-order.js'
import { STORE } from './order-writer.js'
import { OrderedState } from './ordered-state.js'
import { placeRecord, readPlace } from './place-record.js'
import { type NodeFacts, Presence } from './presence.js'

export interface OpenOrderedStateParts extends Omit<Runtime, 'metrics'> {
  readonly id: NodeId
  readonly order: CommandOrder
  /** Keeps this node's copy of the state. It may be lost: then the node makes a new one. */
  readonly folders: StateFolders
  readonly facts: () => NodeFacts
  readonly onFault?: ((fault: MarketplaceError) => void) | undefined
}

export interface OpenedOrderedState {
  readonly state: OrderedState
  readonly holder: StateHolder
  readonly presence: Presence
}

/**
 * Opens this node's copy of the state, or makes one of what the order holds. Founds the registry if the order is empty. The caller stops the
 * state, then closes the holder.
 * @throws UNREACHABLE, CONFIG_INVALID, VERSION_UNSUPPORTED, STORAGE_FAILED
 */
export async function openOrderedState(parts: OpenOrderedStateParts): Promise<OpenedOrderedState> {
  const { order, random, clock, logger, id } = parts
  if ((await order.last()).index === 0) await order.begin(firstEntries(random))
  const disk = new DiskWait(parts)
  const known = await openKnown(parts, disk)
  const holder = known.holder ?? (await renew(parts, disk))
  try {
    const flushed = await placeOf(holder)
    const facts = () => ({ ...parts.facts(), index: holder.machine.landedIndex })
    const presence = new Presence(id, facts, order, clock, logger)
    await presence.checkIn()
    const { onFault } = parts
    const state = new OrderedState({
      id,
      order,
      holder,
      disk,
      flushed,
      presence,
      clock,
      random,
      logger,
      onFault,
    })
    try {
      await state.start(known.lostHistory)
    } catch (error) {
      await state.stop()
      throw error
    }
    return { state, holder, presence }
  } catch (error) {
    await holder.close()
    throw error
  }
}

/** Returns the state in the folder, unless it is damaged or the order does not continue it. */
async function openKnown(
  { folders, order, logger, clock }: OpenOrderedStateParts,
  disk: DiskWait,
): Promise<{
  readonly holder?: StateHolder
  readonly lostHistory?: HistoryId | undefined
}> {
  let holder: StateHolder | undefined
  try {
    holder = await StateHolder.open(folders, disk, clock)
    await order.read(await placeOf(holder))
    return { holder }
  } catch (error) {
    const historyId = holder?.machine.configuration?.historyId
    await holder?.close()
    const reason = error instanceof MarketplaceError ? error.reason : undefined
    if (reason === undefined || !['STATE_CORRUPT', 'HISTORY_MISMATCH', 'COMPACTED'].includes(reason))
      throw error
    logger.warn({ reason, error: String(error) }, 'this copy of the state is not usable: a new one is made')
    return reason === 'HISTORY_MISMATCH' ? { lostHistory: historyId } : {}
  }
}

/** Makes a state from the saved one, or an empty one if there is none. */
async function renew({ folders, order, clock }: OpenOrderedStateParts, disk: DiskWait): Promise<StateHolder> {
  const saved = await order.savedState()
  const store = await folders.createNext()
  try {
    if (saved !== undefined) {
      await readSnapshot(saved.read(), store)
      await store.write([placeRecord(saved.mark)], { sync: true })
    }
  } finally {
    await store[Symbol.asyncDispose]()
  }
  await folders.activateNext()
  await folders.installed()
  return StateHolder.open(folders, disk, clock)
}

async function placeOf(holder: StateHolder): Promise<OrderMark> {
  await using snapshot = await holder.snapshot()
  const place = readPlace(snapshot)
  if (place.index === holder.machine.appliedIndex) return place
  throw new MarketplaceError({
    reason: 'STATE_CORRUPT',
    message: `the state holds entries up to ${holder.machine.appliedIndex}, and says that it ends at ${place.index}`,
    help: 'nothing is lost: it is made again from the shared store',
  })
}

/** The first entries name the registry. Its one voter is the store: what is there is on a majority. */
function firstEntries(random: Random): readonly NewEntry[] {
  const configuration: Configuration = {
    clusterId: bytesToHex(random.bytes(16)) as ClusterId,
    historyId: bytesToHex(random.bytes(16)) as HistoryId,
    voters: [{ id: STORE, address: 'store:0' }],
    outgoing: [],
    learners: [],
  }
  return [
    { type: 'configuration', payload: encodeConfiguration(configuration) },
    { type: 'command', payload: raiseTo(CLUSTER_VERSION) },
  ]
}
