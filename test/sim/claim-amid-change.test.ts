import { expect, test } from 'vitest'
import { type NodeId, toNodeId } from '../../src/model/node-id.js'
import { access, changes } from '../state/access.js'
import { runFor, runUntil, runUntilSo } from './run-until.js'
import { SeededRandom } from './seeded-random.js'
import { SimClock } from './sim-clock.js'
import { SimNetwork } from './sim-network.js'
import { SimNode } from './sim-node.js'

const PATIENCE_MS = 20_000

test('a cluster goes on if its members change while the registry is being claimed', async () => {
  const clock = new SimClock()
  const random = new SeededRandom(7)
  const network = new SimNetwork({ clock, random: random.fork('network') })
  const members = [1, 2, 3].map((at) => ({ id: toNodeId(`node-${at}`), address: `node-${at}:7500` }))
  const nodes = members.map(({ id }) => {
    const node = new SimNode({
      id,
      seed: { clusterToken: 'claimed', members },
      clock,
      network,
      random: random.fork(id),
      syncMsMax: 2,
      tailEntries: 100,
      skewMs: 0,
      driftPpm: 0,
      trace: () => {},
      traceDetail: () => {},
    })
    node.boot()
    return node
  })
  const find = () => nodes.find(({ node }) => node?.status().role === 'leader')
  await runUntilSo(clock, () => find() !== undefined, 'a leader', PATIENCE_MS)
  await runFor(clock, 1_000)
  const leading = find()
  const leader = leading?.node
  if (leading === undefined || leader === undefined) return expect.unreachable()
  const sign = (change: Parameters<typeof access>[0]) =>
    access(change, 'ada', { clusterId: leader.clusterId, signedAtMs: clock.forNode().wallMs() })

  // The others make up a majority, and apply the claim before the leader has it on its disk.
  leading.disk.extraMs = 300
  const claimed = leader.propose(sign(changes.claim('ada')))
  const others = nodes.filter((node) => node !== leading)
  await runUntilSo(clock, () => others.every(({ node }) => node?.applied.access), 'a claim', PATIENCE_MS)
  expect(leader.applied.access).toBeUndefined()
  const member = { id: 'node-4' as NodeId, address: 'node-4:7500' }
  expect(leader.changeMembership([{ type: 'add-learner', member }])).toMatchObject({ ok: false })
  leading.disk.extraMs = 0

  expect((await runUntil(clock, claimed)).result).toMatchObject({ type: 'accessChanged' })
  await runFor(clock, 5_000)
  const added = await runUntil(clock, leader.propose(sign(changes.add('bob'))))
  expect(added.result).toMatchObject({ type: 'accessChanged' })
})
