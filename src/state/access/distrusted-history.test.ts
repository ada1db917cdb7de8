import fc from 'fast-check'
import { expect, test } from 'vitest'
import { access, changes, realKey, signerOf } from '../../../test/state/access.js'
import { Log, NOON_MS, raise, register } from '../../../test/state/history.js'
import { MemoryKeyValueStore } from '../../../test/state/memory-key-value-store.js'
import { hasLastingAdmin } from '../../access/authority.js'
import type { Command } from '../../model/command.js'
import { parsePackageId } from '../../model/package-id.js'
import type { Entry } from '../../raft/entry.js'
import { TABLE } from '../key-layout.js'
import { readSnapshot, writeSnapshot } from '../snapshot/snapshot.js'
import { StateMachine } from '../state-machine.js'
import { StateView } from '../state-view.js'

const { add, claim, grant, key, revoke, token } = changes
const STEP_MS = 5_000
const RUNS = { seed: 20_261_201, numRuns: 60, endOnFailure: true }

/** Signing is slow, so all commands are made once. */
const FIRST = [
  raise(3),
  access(claim('ada'), 'ada'),
  access(add('zoe'), 'ada'),
  access(grant('zoe', 'admin'), 'ada'),
]
const GIFTS = [
  access(add('bob'), 'ada'),
  access(grant('bob', 'admin'), 'ada'),
  access(key('bob', 'bob2'), 'bob'),
  access(add('carl'), 'bob2'),
  access(grant('carl', 'publisher'), 'bob'),
  access(token('carl', 'ci'), 'carl'),
  access(add('carl', 'carl2'), 'zoe'),
  access(grant('carl', 'owner', 'acme/'), 'zoe'),
]
const THEFTS = ['ada', 'bob', 'carl'].flatMap((who) =>
  [2, 6, 12].map((steps) => access(revoke(who, NOON_MS + steps * STEP_MS), 'zoe')),
)
const SIGNERS = ['ada', 'bob', 'bob2', 'carl', 'carl2', 'ci']
const IDS = SIGNERS.flatMap((who) => ['1.0.0', '1.1.0', '1.2.0'].map((version) => `${who}@${version}`))
const PUBLISHES = IDS.map((id, at): Command => {
  const who = id.slice(0, id.indexOf('@'))
  const signatures = [
    { keyId: signerOf(who).keyId, algorithm: 'ed25519' as const, value: new Uint8Array(64) },
  ]
  return register(id, { request: at + 1, verifiedKeys: [realKey(who)], signatures })
})

const histories = fc
  .array(
    fc.oneof(
      { weight: 5, arbitrary: fc.constantFrom(...GIFTS) },
      { weight: 5, arbitrary: fc.constantFrom(...PUBLISHES) },
      { weight: 1, arbitrary: fc.constantFrom(...THEFTS) },
    ),
    { minLength: 10, maxLength: 40, size: 'max' },
  )
  .map((commands) => {
    const log = new Log().configuration()
    log.stampMs = NOON_MS
    for (const command of [...FIRST, ...commands]) {
      log.stampMs += STEP_MS
      log.command(command)
    }
    return log.entries
  })

async function run(entries: readonly Entry[], size: number): Promise<MemoryKeyValueStore> {
  const store = new MemoryKeyValueStore()
  const machine = await StateMachine.open(store)
  for (let from = 0; from < entries.length; from += size)
    await machine.land(machine.apply(entries.slice(from, from + size)))
  return store
}

const replicated = (store: MemoryKeyValueStore) =>
  store.dump().filter(([key]) => key.charCodeAt(0) !== TABLE.local)
const refused = (store: MemoryKeyValueStore) => {
  const { distrusted } = StateView.open(store)
  return IDS.filter((id) => distrusted.refusal(parsePackageId(id)) !== undefined)
}

test('every member distrusts the same versions, also after a snapshot, and somebody can always administer', async () => {
  let count = 0
  const property = fc.asyncProperty(histories, fc.integer({ min: 2, max: 9 }), async (entries, size) => {
    const one = await run(entries, 1)
    const other = await run(entries, size)
    expect(replicated(other)).toEqual(replicated(one))
    const copy = new MemoryKeyValueStore()
    await readSnapshot(writeSnapshot(one.snapshot()), copy)
    expect(refused(copy)).toEqual(refused(one))
    const view = StateView.open(one)
    expect(hasLastingAdmin(view.accessFacts().book, {})).toBe(true)
    for await (const { ref, versions } of view.records())
      for (const { version } of versions) expect(view.distrusted.refusal({ ...ref, version })).toBeUndefined()
    count += refused(one).length
  })
  await fc.assert(property, RUNS)
  expect(count).toBeGreaterThan(20)
})
