import { expect, test, vi } from 'vitest'
import { MemoryBlobStore } from '../../src/blob/memory-blob-store.js'
import { LIMITS } from '../../src/model/limit.js'
import { parsePackageId } from '../../src/model/package-id.js'
import { MemoryState } from '../../src/node/memory-state.js'
import { SharedGarbageCollector } from '../../src/order/shared-garbage-collector.js'
import { silentLogger } from '../../src/runtime/logger.js'
import { nodeClock } from '../../src/runtime/node-clock.js'
import { nodeRandom } from '../../src/runtime/node-random.js'
import { once } from '../../src/runtime/streams.js'
import { TAKEDOWN_LEAVING_MS } from '../../src/state/blob/shared-garbage.js'
import { MemoryKeyValueStore } from '../../src/storage/memory/memory-key-value-store.js'
import { LOCAL_NODE } from '../../src/storage/registry-secret.js'
import { access, changes, realKey } from '../state/access.js'
import { configuration, NOON_MS, register, sha256 } from '../state/history.js'

const [archive, readme] = [sha256('secret'), sha256('readme')]

/** A registry on a shared store, whose only version was just taken down. */
async function takenDown() {
  const time = { nowMs: NOON_MS }
  const clock = { ...nodeClock, wallMs: () => time.nowMs++ }
  const { clusterId, historyId } = configuration()
  const state = await MemoryState.open({
    nodeId: LOCAL_NODE,
    clusterId,
    historyId,
    clock,
    store: new MemoryKeyValueStore(),
  })
  const store = new MemoryBlobStore()
  const put = (text: string) => store.write(once(Buffer.from(text)))
  let request = 1
  const publish = async (version: string, content: string) => {
    const leaseEndMs = state.applied.logTimeMs + LIMITS.blobLeaseMs
    for (const text of [content, 'readme']) await put(text)
    const parts = {
      verifiedKeys: [realKey('anna')],
      content,
      request: request++,
      metadata: { readmeSha256: readme },
    }
    return (
      await state.propose({ ...register(`acme/web@${version}`, parts), holders: [LOCAL_NODE], leaseEndMs })
    ).result
  }
  await state.propose(access(changes.claim('anna'), 'anna'))
  await publish('1.0.0', 'secret')
  await state.propose(
    access({ action: 'takedown', target: parsePackageId('acme/web@1.0.0'), reason: 'leak' }, 'anna'),
  )
  const garbage = new SharedGarbageCollector({
    state,
    store,
    clock,
    random: nodeRandom,
    logger: silentLogger,
  })
  const sweep = async () => {
    for (const digest of [archive, readme]) await garbage.collect(digest)
    return (await store.stats()).blobs
  }
  return { time, state, store, garbage, put, publish, sweep }
}

test('archive and readme leave a shared store at once, and the next version can have the readme', async () => {
  const { store, publish, sweep } = await takenDown()
  expect(await sweep()).toBe(0)
  expect(await publish('1.0.1', 'clean')).toMatchObject({ type: 'registered' })
  await sweep()
  expect(await store.info(readme)).toBeDefined()
})

test('no version can refer to a readme while it is deleted', async () => {
  const { store, garbage, publish } = await takenDown()
  await garbage.collect(archive)
  let result: unknown
  vi.spyOn(store, 'delete').mockImplementationOnce(async () => {
    result = await publish('1.0.1', 'clean')
  })
  await garbage.collect(readme)
  expect(result).toMatchObject({ type: 'refused', reason: 'BLOB_MISSING' })
})

test('an archive that arrives late goes too, and an old takedown costs no request and no entry', async () => {
  const { time, state, store, put, sweep } = await takenDown()
  await sweep()
  await put('secret')
  expect(await sweep()).toBe(0)
  time.nowMs += 60 * 60_000
  await sweep()
  const [info, propose] = [vi.spyOn(store, 'info'), vi.spyOn(state, 'propose')]
  await sweep()
  expect([info.mock.calls, propose.mock.calls]).toEqual([[], []])
})

test('a store that is away is caught up, and so is a deletion that failed', async () => {
  const { time, store, garbage, sweep } = await takenDown()
  vi.spyOn(store, 'info').mockRejectedValueOnce(new Error('away'))
  await expect(garbage.collect(readme)).rejects.toThrow('away')
  vi.spyOn(store, 'delete').mockRejectedValueOnce(new Error('failed'))
  await expect(sweep()).rejects.toThrow('failed')
  expect(await sweep()).toBe(1)
  time.nowMs += TAKEDOWN_LEAVING_MS
  expect(await sweep()).toBe(0)
})

test('only the leader deletes, but any node removes the copy that it has just written', async () => {
  const { state, store, garbage, sweep } = await takenDown()
  vi.spyOn(state, 'status').mockReturnValue({ ...state.status(), role: 'follower' })
  expect(await sweep()).toBe(2)
  await garbage.removeIfTakenDown(readme)
  expect(await store.info(readme)).toBeUndefined()
})
