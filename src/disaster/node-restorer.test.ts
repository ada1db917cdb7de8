import { mkdir, mkdtemp, readdir, rm, symlink } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import type { Digest } from '../model/content-hash.js'
import type { ClusterId, HistoryId, NodeId } from '../model/node-id.js'
import { MemoryState } from '../node/memory-state.js'
import { nodeClock } from '../runtime/node-clock.js'
import { decodeSnapshotHeader, writeSnapshot } from '../state/snapshot/snapshot.js'
import { MemoryKeyValueStore } from '../storage/memory/memory-key-value-store.js'
import { NodeRestorer, type SentBackup } from './node-restorer.js'
import { makingFolder } from './restored-folder.js'

const nodeId = 'node-1' as NodeId
const DIGEST = 'ab'.repeat(32) as Digest

/** A valid state without packages. */
async function emptyState(): Promise<Pick<SentBackup, 'header' | 'state'>> {
  const store = new MemoryKeyValueStore()
  const ids = { clusterId: 'c1'.repeat(16) as ClusterId, historyId: 'a0'.repeat(16) as HistoryId }
  await MemoryState.open({ ...ids, nodeId, store, clock: nodeClock })
  const chunks: Uint8Array[] = []
  for await (const chunk of writeSnapshot(store.snapshot())) chunks.push(chunk.slice())
  const { index, term, logTimeMs } = decodeSnapshotHeader(chunks[0] as Uint8Array)
  return { header: { ...ids, nodeId, index, term, logTimeMs }, state: each(chunks) }
}

async function* each<T>(all: readonly T[]): AsyncGenerator<T> {
  yield* all
}

test('if the disk is full, the error says to send the whole backup again, because nothing is kept', async () => {
  const dataFolder = await mkdtemp(join(tmpdir(), 'ggen-restorer-'))
  try {
    const blob = join(makingFolder(dataFolder).backup, 'blobs', DIGEST.slice(0, 2), DIGEST.slice(2))
    const blobs = async function* () {
      // The node writes the next blob into this file.
      await mkdir(join(blob, '..'), { recursive: true })
      await symlink('/dev/full', `${blob}.partial`)
      yield { digest: DIGEST, body: each([Uint8Array.of(1)]) }
    }
    const restorer = new NodeRestorer({
      nodeId,
      dataFolder,
      seed: { clusterToken: 'the cluster after', members: [{ id: nodeId, address: 'local:0' }] },
      checkFresh: async () => {},
      end: async () => {},
      reopen: () => {},
    })
    await expect(restorer.run({ ...(await emptyState()), blobs: blobs() })).rejects.toMatchObject({
      reason: 'STORAGE_FAILED',
      message: expect.stringContaining('not enough free space'),
      help: 'nothing was changed; on the machine of this node, free space on the disk, then send the whole backup again',
    })
    expect(await readdir(dataFolder)).toEqual([])
  } finally {
    await rm(dataFolder, { recursive: true, force: true })
  }
})
