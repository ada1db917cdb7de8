import type { NodeId } from '../model/node-id.js'
import { type Configuration, encodeConfiguration } from '../raft/configuration.js'
import type { SnapshotMark } from '../raft/entry.js'
import { readBootId } from '../runtime/boot-id.js'
import type { FileSystem } from '../runtime/file-system.js'
import { nodeClock } from '../runtime/node-clock.js'
import { nodeRandom } from '../runtime/node-random.js'
import type { KeyValueStore } from '../state/key-value-store.js'
import type { SnapshotHeader } from '../state/snapshot/snapshot-header.js'
import { StateMachine } from '../state/state-machine.js'
import { FolderIdentity } from '../storage/folder-identity.js'
import type { StateFolders } from '../storage/state-folders.js'
import { Wal } from '../storage/wal/wal.js'

/** Makes the next state of a folder, then applies the entry that begins a new history. */
export async function makeState(
  folders: StateFolders,
  configuration: Configuration,
  fill: (store: KeyValueStore) => Promise<Pick<SnapshotHeader, 'index' | 'term'>>,
): Promise<SnapshotMark> {
  const store = await folders.createNext()
  try {
    const found = await fill(store)
    const payload = encodeConfiguration(configuration)
    const index = found.index + 1
    const term = found.term + 1
    const machine = await StateMachine.open(store)
    await machine.land(machine.apply([{ index, term, type: 'configuration', stampMs: 0, payload }]))
    return { index, term, configuration: payload }
  } finally {
    await store[Symbol.asyncDispose]()
  }
}

/** Makes the log that follows this state, and the identity of the folder. */
export async function beginLog(
  files: FileSystem,
  folders: StateFolders,
  mark: SnapshotMark,
  { clusterId, historyId }: Configuration,
  nodeId: NodeId,
): Promise<void> {
  await folders.activateNext()
  const log = await Wal.open({
    fileSystem: files,
    clock: nodeClock,
    random: nodeRandom,
    bootId: await readBootId(),
    bootstrap: {
      hardState: { term: mark.term, vote: undefined, commit: mark.index },
      mark,
      entries: [],
    },
  })
  await log[Symbol.asyncDispose]()
  await folders.installed()
  await FolderIdentity.place(files, { clusterId, historyId, nodeId }, nodeRandom)
}
