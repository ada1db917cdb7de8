import { expect, test } from 'vitest'
import { Log, raise, register } from '../../test/state/history.js'
import { MemoryKeyValueStore } from '../../test/state/memory-key-value-store.js'
import { CLUSTER_VERSION } from '../model/command.js'
import { TABLE } from './key-layout.js'
import { StateMachine } from './state-machine.js'
import { WorkingSet } from './working-set.js'

test('of what all publishes need, nothing is read from the store again', async () => {
  const store = new MemoryKeyValueStore()
  const read: number[] = []
  const getSync = store.getSync.bind(store)
  store.getSync = (key) => {
    read.push(key[0] as number)
    return getSync(key)
  }
  const machine = await StateMachine.open(store)
  const log = new Log().configuration().command(raise(CLUSTER_VERSION))
  for (const name of ['first', 'second', 'third'])
    log.command(register(`acme/${name}@1.0.0`, { content: undefined }))
  for (const entry of log.entries) {
    read.length = 0
    await machine.land(machine.apply([entry]))
  }
  // Whether the package exists, whether the request was made before, and whether this number was taken down.
  expect(read.sort()).toEqual([TABLE.package, TABLE.request, TABLE.takedown])
})

test('a value that is too long for the cache does not leave the one before it there', () => {
  const store = new MemoryKeyValueStore()
  const working = new WorkingSet(store)
  const key = Uint8Array.of(TABLE.package, 1)
  for (const length of [1, 1_025]) {
    working.put(key, new Uint8Array(length))
    const { group, operations } = working.endGroup()
    for (const each of operations) if (each.type === 'put') store.overwrite(each.key, each.value)
    working.flushed(group)
    expect(working.get(key)).toHaveLength(length)
  }
})

test('the newest write of a key counts while groups are in flight, and after each flush', () => {
  const working = new WorkingSet(new MemoryKeyValueStore())
  const key = Uint8Array.of(TABLE.package, 1)
  const groups = [1, 2].map((value) => {
    working.put(key, Uint8Array.of(value))
    return working.endGroup().group
  })
  expect(working.get(key)).toEqual(Uint8Array.of(2))
  working.delete(key)
  for (const group of [...groups, working.endGroup().group]) {
    working.flushed(group)
    expect(working.get(key)).toBeUndefined()
  }
})
