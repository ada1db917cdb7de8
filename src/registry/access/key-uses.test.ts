import { expect, test } from 'vitest'
import { runFor } from '../../../test/sim/run-until.js'
import { SimClock } from '../../../test/sim/sim-clock.js'
import { access, changes, realKey } from '../../../test/state/access.js'
import { NOON_MS, quota, raise } from '../../../test/state/history.js'
import { Replica } from '../../../test/state/replica.js'
import type { Command } from '../../model/command.js'
import { MarketplaceError } from '../../model/error.js'
import { silentLogger } from '../../runtime/logger.js'
import { proposeFor } from './caller-protocol.js'
import { KeyUses } from './key-uses.js'

const { keyId } = realKey('ada')
const HOUR_MS = 3_600_000

/** Two nodes of one cluster, and what they propose. */
async function nodes(clusterVersion = 3) {
  const replica = await Replica.open()
  await replica.apply(raise(clusterVersion))
  await replica.apply(access(changes.claim('ada'), 'ada'))
  const simulated = new SimClock()
  const sim = simulated.forNode()
  const proposed: Command[] = []
  const failures: MarketplaceError[] = []
  const clock = {
    wallMs: () => NOON_MS + simulated.now,
    monotonicMs: () => sim.monotonicMs(),
    after: sim.after.bind(sim),
  }
  const state = {
    applied: { clusterVersion },
    view: async () => replica.view(),
    propose: async (command: Command) => {
      const failure = failures.shift()
      if (failure !== undefined) throw failure
      proposed.push(command)
      return { result: await replica.apply(command, clock.wallMs()), index: replica.machine.appliedIndex }
    },
  }
  const random = { bytes: (count: number) => new Uint8Array(count), below: () => 0 }
  const node = () => new KeyUses({ state, clock, random, logger: silentLogger } as never)
  const use = async () => {
    await using view = replica.view()
    return view.access.keyUse(keyId)
  }
  return { one: node(), other: node(), state, proposed, failures, use, simulated }
}

test('a busy key costs one small write an hour, even if it uses two nodes', async () => {
  const { one, other, proposed, use, simulated } = await nodes()
  for (let count = 0; count < 100; count++) one.note(keyId, 'npm')
  await one.flush()
  other.note(keyId, 'npm')
  await other.flush()
  one.note(keyId, 'npm')
  await one.flush()
  expect(proposed).toHaveLength(1)
  expect(await use()).toMatchObject({ door: 'npm' })
  await runFor(simulated, HOUR_MS)
  one.note(keyId, 'npm')
  await one.flush()
  expect(proposed).toHaveLength(2)
})

test('another protocol is noted at once, by itself after a moment', async () => {
  const { one, proposed, use, simulated } = await nodes()
  one.note(keyId, 'npm')
  await one.flush()
  one.note(keyId, 'cargo')
  expect(proposed).toHaveLength(1)
  await runFor(simulated, 5_001)
  await one.flush()
  expect(proposed).toHaveLength(2)
  expect(await use()).toMatchObject({ door: 'cargo' })
})

test('a use that could not be proposed is noted with the next one', async () => {
  const { one, failures, use } = await nodes()
  failures.push(new MarketplaceError({ reason: 'NOT_PROPOSED', message: 'no leader', help: 'wait' }))
  one.note(keyId, 'http')
  await one.flush()
  expect(await use()).toMatchObject({ door: 'grpc' })
  one.note(keyId, 'http')
  await one[Symbol.asyncDispose]()
  expect(await use()).toMatchObject({ door: 'http' })
})

// A member of c377fdf stops at a protocol that it cannot decode.
test.each([
  [3, 'http'],
  [4, 'pypi'],
])('at cluster version %i, the log has a use and a write through /pypi/ as %s', async (version, door) => {
  const { one, state, proposed } = await nodes(version)
  one.note(keyId, 'pypi')
  await one.flush()
  await proposeFor(state as never, quota('acme', {}, 7), { caller: { protocol: 'pypi' } } as never)
  expect(proposed).toMatchObject([
    { type: 'keyUses', uses: [{ keyId, door }] },
    { type: 'setQuota', door },
  ])
})
