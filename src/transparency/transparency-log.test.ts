import { beforeEach, expect, test } from 'vitest'
import { runFor, runUntil } from '../../test/sim/run-until.js'
import { SeededRandom } from '../../test/sim/seeded-random.js'
import { SimClock } from '../../test/sim/sim-clock.js'
import { SimNetwork } from '../../test/sim/sim-network.js'
import { signerOf } from '../../test/state/access.js'
import { metadata, register } from '../../test/state/history.js'
import type { Command } from '../model/command.js'
import type { ClusterId, HistoryId, NodeId } from '../model/node-id.js'
import { MemoryState } from '../node/memory-state.js'
import type { ReplicatedState } from '../node/replicated-state.js'
import { silentLogger } from '../runtime/logger.js'
import { MemoryMetrics } from '../runtime/memory-metrics.js'
import type { StateView } from '../state/state-view.js'
import type { StoredCheckpoint } from '../state/transparency/log-signers.js'
import { MemoryKeyValueStore } from '../storage/memory/memory-key-value-store.js'
import { OpensslVerifier } from '../trust/openssl-verifier.js'
import { publishForm, signedFormSha256 } from '../trust/signed-form.js'
import { isAgreed, parseCheckpoint } from '../trust/transparency/checkpoint.js'
import { LogDuties } from './log-duties.js'
import { TransparencyLog } from './transparency-log.js'

const ids = ['node-1', 'node-2', 'node-3', 'node-4'] as NodeId[]
const verifier = new OpensslVerifier()

let clock: SimClock
let voters: readonly NodeId[]
let network: SimNetwork
/** Whether new signers are missing in the next view. On a real node, entries flush a moment after they were applied. */
let flushesLate: boolean
let nodes: {
  state: MemoryState
  log: TransparencyLog
  duties: LogDuties
  metrics: MemoryMetrics
  restarted: () => TransparencyLog
}[]

const settle = <T>(promise: Promise<T>) => runUntil(clock, promise)
const node = (number: number) => nodes[number - 1] as (typeof nodes)[number]
const signersOf = (number: number) => ({
  id: ids[number - 1] as NodeId,
  publicKey: signerOf(ids[number - 1] as string).publicKey,
})

/** Applies a command on some nodes, or on all as a log does. */
async function apply(command: Command, on = nodes) {
  const [first] = await Promise.all(on.map(({ state }) => state.propose(command)))
  // A checkpoint of the last second would still do.
  await runFor(clock, 1_000)
  return first as Awaited<ReturnType<ReplicatedState['propose']>>
}

/** A publish that names anna's key, signed by whoever `by` is. */
function publish(id: string, by = 'anna'): Command {
  const form = publishForm(metadata(id), undefined)
  const { keyId, publicKey } = signerOf('anna')
  return register(id, {
    content: undefined,
    signatures: [{ ...signerOf(by).sign(form), keyId }],
    verifiedKeys: [{ keyId, publicKey }],
    signedFormSha256: signedFormSha256(form),
  })
}

beforeEach(async () => {
  clock = new SimClock()
  voters = ids.slice(0, 3)
  flushesLate = false
  const random = new SeededRandom(1)
  network = new SimNetwork({ clock, random: random.fork('network') })
  nodes = []
  for (const id of ids) {
    const state = await MemoryState.open({
      clusterId: 'c1'.repeat(16) as ClusterId,
      historyId: 'd1'.repeat(16) as HistoryId,
      nodeId: 'node-1' as NodeId,
      store: new MemoryKeyValueStore(),
      clock: clock.forNode(),
    })
    const metrics = new MemoryMetrics()
    const transport = network.endpoint(id, { clock: clock.forNode() })
    transport.setPeers(ids.map((peer) => ({ id: peer, address: peer })))
    let earlier: StateView | undefined
    const seen: ReplicatedState = {
      nodeId: id,
      clusterId: state.clusterId,
      historyId: state.historyId,
      applied: state.applied,
      voterSets: () => [voters],
      view: async (options) => {
        const view = options?.minIndex === undefined ? earlier : undefined
        if (view !== undefined) earlier = undefined
        return view ?? state.view(options)
      },
      status: () => ({ ...state.status(), role: id === ids[0] ? 'leader' : 'follower' }),
      onLanded: (listener) => state.onLanded(listener),
      propose: async (command) => {
        const before = flushesLate && command.type === 'signers' ? await state.view() : undefined
        const applied = await apply(command)
        earlier = before
        return applied
      },
    }
    const keys = {
      publicKey: signerOf(id).publicKey,
      sign: (message: Uint8Array) => signerOf(id).sign(message).value,
      peerKey: (peer: NodeId) => signerOf(peer).publicKey,
    }
    const parts = { state: seen, clock: clock.forNode(), logger: silentLogger }
    const log = new TransparencyLog({ ...parts, transport, keys, verifier, metrics })
    log.serve()
    const witnesses = { sign: async (signed: StoredCheckpoint) => signed, close: () => {} }
    const duties = new LogDuties({ ...parts, log, witnesses, random: random.fork(id) })
    duties.start()
    const restarted = () => new TransparencyLog({ ...parts, transport, keys, verifier, metrics })
    nodes.push({ state, log, duties, metrics, restarted })
  }
  await runFor(clock, 3_000)
})

test('the members sign what was published, and any of them has the checkpoint', async () => {
  await apply(publish('acme/web@1.0.0'))
  for (const number of [1, 2, 3]) {
    const { note, size } = await settle(node(number).log.checkpoint())
    const checkpoint = parseCheckpoint(note)
    expect([size, checkpoint?.head.size]).toEqual([2, 2])
    expect(checkpoint && isAgreed(checkpoint, [1, 2, 3].map(signersOf), verifier)).toBe(true)
  }
})

test('a publish that a member let in without a signature gets into no checkpoint', async () => {
  await apply(publish('acme/web@1.0.0'))
  await settle(node(1).log.checkpoint())
  expect((await apply(publish('acme/web@6.6.6', 'eve'))).result.type).toBe('registered')
  await expect(settle(node(1).log.checkpoint())).rejects.toMatchObject({
    reason: 'NO_QUORUM',
    message: expect.stringContaining('acme/web@6.6.6'),
  })
  expect((await settle(node(1).log.checkpoint(2))).size).toBe(2)
  expect((await node(2).metrics.snapshot()).map(({ name }) => name)).toContain('log_refusals_total')
})

test('a node with another tree signs nothing for the others, and gets no checkpoint itself', async () => {
  await apply(publish('acme/web@1.0.0'), nodes.slice(1))
  await apply(publish('acme/web@2.0.0'), nodes.slice(0, 1))
  const { note } = await settle(node(2).log.checkpoint())
  expect(note).toContain('node-3')
  expect(note).not.toContain('node-1 ')
  await expect(settle(node(1).log.checkpoint())).rejects.toMatchObject({ reason: 'NO_QUORUM' })
})

test('after a change of members, the old ones sign for the new ones', async () => {
  voters = [ids[0], ids[1], ids[3]] as NodeId[]
  await runFor(clock, 5_000)
  await using view = await node(3).state.view()
  const [first, second] = view.tree.signerSets()
  expect(second?.signers.map(({ id }) => id)).toEqual(voters)
  for (const { set, members } of [
    { set: first, members: [1, 2, 3] },
    { set: second, members: [1, 2, 3] },
    { set: second, members: [1, 2, 4] },
  ]) {
    const checkpoint = parseCheckpoint(set?.note ?? '')
    expect(checkpoint && isAgreed(checkpoint, members.map(signersOf), verifier)).toBe(true)
    expect(checkpoint?.head.size).toBeGreaterThan(set?.position ?? 0)
  }
})

test('what witnesses sign is not stored before the old members had time to sign for the new ones', async () => {
  network.partition(ids.slice(1, 3), [ids[0], ids[3]] as NodeId[])
  voters = [ids[0], ids[3]] as NodeId[]
  await runFor(clock, 10_000)
  const lastNote = async () => {
    await using view = await node(1).state.view()
    const last = view.tree.signerSets().at(-1)
    expect(last?.signers.map(({ id }) => id)).toEqual(voters)
    return last?.note
  }
  expect(await lastNote()).toBeUndefined()
  network.heal()
  await apply(publish('acme/web@1.0.0'))
  await runFor(clock, 10_000)
  const checkpoint = parseCheckpoint((await lastNote()) ?? '')
  expect(checkpoint && isAgreed(checkpoint, [1, 2, 3].map(signersOf), verifier)).toBe(true)
})

test.each([false, true])(
  'members that will leave sign for those who stay (landing late: %s)',
  async (isLate) => {
    await runFor(clock, 5_000)
    flushesLate = isLate
    await settle(node(1).duties.handOver(ids.slice(0, 1)))
    voters = ids.slice(0, 1)
    await using view = await node(1).state.view()
    const last = view.tree.signerSets().at(-1)
    const checkpoint = parseCheckpoint(last?.note ?? '')
    expect(last?.signers.map(({ id }) => id)).toEqual(voters)
    expect(checkpoint && isAgreed(checkpoint, [1, 2, 3].map(signersOf), verifier)).toBe(true)
  },
)

test('a node that was restarted alone still has the last checkpoint that was stored', async () => {
  await runFor(clock, 5_000)
  for (const id of ids.slice(1)) network.crash(id)
  await apply(publish('acme/web@1.0.0'))
  const log = node(1).restarted()
  expect((await settle(log.checkpoint(1))).note).toContain('node-1')
  await expect(settle(log.checkpoint())).rejects.toMatchObject({ reason: 'NO_QUORUM' })
})

test('a node stops while the clock stands still, without waiting for its next round of duties', async () => {
  await expect(node(2).duties[Symbol.asyncDispose]()).resolves.toBeUndefined()
})
