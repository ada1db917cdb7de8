import { beforeEach, describe, expect, test } from 'vitest'
import { runFor } from '../../../test/sim/run-until.js'
import { SimClock } from '../../../test/sim/sim-clock.js'
import { CLUSTER_VERSION, type Command, type RequestId } from '../../model/command.js'
import { decodeCommand, encodeCommand } from '../../model/command-codec.js'
import type { KeyId } from '../../model/metadata.js'
import { type NodeId, toNodeId } from '../../model/node-id.js'
import { parsePackageId } from '../../model/package-id.js'
import type { ProposeResult } from '../../raft/raft.js'
import { type CommandResult, refused } from '../../state/command-result.js'
import { ClusterVersion } from '../identity/cluster-version.js'
import { decodeForward, type ForwardMessage } from './forward-codec.js'
import { TICK_STEP_MS_MAX } from './leader-intake.js'
import { PROPOSAL_QUEUE_DEFAULTS, ProposalQueue } from './proposal-queue.js'

const self = toNodeId('node-1')
const leader = toNodeId('node-2')
const other = toNodeId('node-3')

function tick(n: number): Command {
  return { type: 'tick', requestId: n.toString(16).padStart(32, '0') as RequestId }
}

/** A write that older builds do not support. */
function quota(n: number): Command {
  return { type: 'setQuota', requestId: n.toString(16).padStart(32, '0') as RequestId, quota: {} }
}

function typesOf(batch: readonly Uint8Array[] | undefined): string[] | undefined {
  return batch?.map((payload) => decodeCommand(payload).type)
}

/** All these writes have the same request id. */
function yank(id: string): Command {
  const verifiedKey = { keyId: '00'.repeat(8) as KeyId, publicKey: new Uint8Array(32) }
  const requestId = 'ab'.repeat(16) as RequestId
  return {
    type: 'yank',
    requestId,
    id: parsePackageId(id),
    signedAtMs: 1,
    verifiedKey,
    signature: new Uint8Array(64),
  }
}

let clock: SimClock
let sent: { to: NodeId; message: ForwardMessage }[]
let proposed: (readonly Uint8Array[])[]
let stamps: number[]
let logTimeMs: number
let answer: ProposeResult
let mayStamp: boolean
let awaitsClocks: boolean
let isUpToDate: boolean
let version: ClusterVersion
let inForce: number
let backfillFrom: number | undefined

function makeQueue(options = PROPOSAL_QUEUE_DEFAULTS): ProposalQueue {
  const node = clock.forNode()
  return new ProposalQueue(
    {
      self,
      ticketsAbove: 0,
      clock: node,
      raft: {
        propose: (payloads, stampMs) => {
          proposed.push(payloads)
          stamps.push(stampMs)
          return answer
        },
      },
      send: (to, bytes) => sent.push({ to, message: decodeForward(bytes) }),
      schedule: () => {},
      logTimeMs: () => logTimeMs,
      mayStamp: () => mayStamp,
      awaitsClocks: () => awaitsClocks,
      isUpToDate: () => isUpToDate,
      version,
    },
    options,
  )
}

/** The error reason that a write ends with, or the index at which it was applied. */
async function end(work: Promise<{ index: number }>): Promise<string | number> {
  return work.then(
    (applied) => applied.index,
    (error: { reason: string }) => error.reason,
  )
}

beforeEach(() => {
  clock = new SimClock()
  sent = []
  proposed = []
  stamps = []
  logTimeMs = 0
  answer = { ok: true, term: 2, firstIndex: 10 }
  mayStamp = true
  awaitsClocks = false
  isUpToDate = true
  version = new ClusterVersion(() => [
    { id: leader, voter: true },
    { id: other, voter: true },
  ])
  inForce = CLUSTER_VERSION
  backfillFrom = undefined
  version.follow(() => ({ clusterVersion: inForce, backfillFrom }))
})

describe('the stamp of an entry', () => {
  /** Appends and applies each command after its pause. Returns how far each moved log time. */
  async function stepsOf(
    aheadMs: number,
    ...writes: [pauseMs: number, command: Command][]
  ): Promise<number[]> {
    const queue = makeQueue()
    queue.onLeader(self)
    logTimeMs = clock.forNode().wallMs() + aheadMs
    const steps: number[] = []
    for (const [pauseMs, command] of writes) {
      await runFor(clock, pauseMs)
      void end(queue.submit(command))
      queue.flush()
      queue.onApplied({ command, result: { type: 'ticked' }, index: 10, term: 2 })
      const before = logTimeMs
      logTimeMs = Math.max(logTimeMs, stamps.at(-1) ?? 0)
      steps.push(logTimeMs - before)
    }
    return steps
  }

  test('after the clock was set back, ticks move log time as fast as time passes, and other writes do not', async () => {
    const steps = await stepsOf(
      3_600_000,
      [0, tick(1)],
      [5_000, tick(2)],
      [1_000, quota(3)],
      [1_000, tick(4)],
      [0, tick(5)],
    )
    expect(steps).toEqual([0, 5_000, 0, 2_000, 0])
  })

  test('a tick after a long pause does not undo what the clock has caught up', async () => {
    expect(await stepsOf(3_600_000, [0, tick(1)], [600_000, tick(2)])).toEqual([0, TICK_STEP_MS_MAX])
  })

  test('is the wall clock again once that has caught up', async () => {
    await stepsOf(1_000, [0, tick(1)], [5_000, tick(2)])
    expect(stamps.at(-1)).toBe(clock.forNode().wallMs())
  })
})

describe('proposals', () => {
  test('a write that the leader appends ends with its applied result', async () => {
    const queue = makeQueue()
    queue.onLeader(self)
    const work = queue.submit(tick(1))
    queue.flush()
    expect(proposed).toHaveLength(1)
    queue.onApplied({ command: tick(1), result: { type: 'ticked' }, index: 10, term: 2 })
    expect(await end(work)).toBe(10)
    expect(queue.waiting).toBe(0)
  })

  test('a follower forwards a write once, even if it flushes twice', async () => {
    const queue = makeQueue()
    queue.onLeader(leader)
    const work = queue.submit(tick(1))
    queue.flush()
    queue.flush()
    expect(sent.map(({ to, message }) => [to, message.type])).toEqual([[leader, 'propose']])
    queue.onApplied({ command: tick(1), result: { type: 'ticked' }, index: 11, term: 2 })
    expect(await end(work)).toBe(11)
  })

  describe('the leader changes after forwarding', () => {
    let queue: ProposalQueue
    let work: Promise<string | number>

    beforeEach(() => {
      queue = makeQueue()
      queue.onLeader(leader)
      work = end(queue.submit(tick(1)))
      queue.flush()
    })

    test('no news of the write: its outcome is unknown after a short wait, and it is not forwarded again', async () => {
      queue.onLeader(other)
      queue.flush()
      await runFor(clock, PROPOSAL_QUEUE_DEFAULTS.settleMs)
      expect(await work).toBe('OUTCOME_UNKNOWN')
      expect(sent).toHaveLength(1)
    })

    test('the next leader has the entry: the write ends with its applied result', async () => {
      queue.onForward(leader, { type: 'accepted', ticket: 1, term: 2, index: 10 })
      queue.onLeader(other)
      queue.onApplied({ command: tick(1), result: { type: 'ticked' }, index: 10, term: 2 })
      expect(await work).toBe(10)
    })

    test('another entry took its place: NOT_PROPOSED', async () => {
      queue.onForward(leader, { type: 'accepted', ticket: 1, term: 2, index: 10 })
      queue.onLeader(undefined)
      queue.onLeader(other)
      queue.onApplied({ command: undefined, result: undefined, index: 9, term: 2 })
      expect(queue.waiting).toBe(1)
      queue.onApplied({ command: undefined, result: undefined, index: 10, term: 3 })
      expect(await work).toBe('NOT_PROPOSED')
    })

    test('a received snapshot skips its place: the outcome is unknown', async () => {
      queue.onForward(leader, { type: 'accepted', ticket: 1, term: 2, index: 10 })
      queue.onLeader(other)
      queue.onApplied({ command: undefined, result: undefined, index: 20, term: 3 })
      expect(queue.waiting).toBe(1)
      await runFor(clock, PROPOSAL_QUEUE_DEFAULTS.settleMs)
      expect(await work).toBe('OUTCOME_UNKNOWN')
    })

    test('the old leader declined it: it goes to the next one, and keeps its full deadline', async () => {
      queue.onLeader(other)
      queue.onForward(leader, { type: 'refused', ticket: 1, reason: 'not-leader', members: [] })
      queue.flush()
      expect(sent.map(({ to }) => to)).toEqual([leader, other])
      await runFor(clock, PROPOSAL_QUEUE_DEFAULTS.deadlineMs - 1)
      expect(queue.waiting).toBe(1)
      await runFor(clock, 1)
      expect(await work).toBe('OUTCOME_UNKNOWN')
    })
  })

  test('the same leader is elected again in a later term, and another entry took the place: NOT_PROPOSED', async () => {
    const queue = makeQueue()
    queue.onLeader(leader)
    const work = end(queue.submit(tick(1)))
    queue.flush()
    queue.onForward(leader, { type: 'accepted', ticket: 1, term: 2, index: 10 })
    queue.onLeader(leader)
    queue.onApplied({ command: undefined, result: undefined, index: 10, term: 4 })
    expect(await work).toBe('NOT_PROPOSED')
  })

  test('an entry at its place changes nothing after the write has ended', async () => {
    const queue = makeQueue()
    queue.onLeader(self)
    const work = end(queue.submit(tick(1)))
    queue.flush()
    queue.onLeader(other)
    await runFor(clock, PROPOSAL_QUEUE_DEFAULTS.settleMs)
    queue.onApplied({ command: undefined, result: undefined, index: 10, term: 3 })
    expect([await work, queue.waiting]).toEqual(['OUTCOME_UNKNOWN', 0])
  })

  test('an answer meant for an earlier process names a wrong place: the write still ends with its own entry', async () => {
    const queue = makeQueue()
    queue.onLeader(leader)
    const work = end(queue.submit(tick(1)))
    queue.flush()
    queue.onForward(leader, { type: 'accepted', ticket: 1, term: 2, index: 10 })
    queue.onForward(leader, { type: 'accepted', ticket: 1, term: 2, index: 11 })
    queue.onLeader(other)
    queue.onApplied({ command: tick(99), result: { type: 'ticked' }, index: 10, term: 2 })
    queue.onApplied({ command: tick(1), result: { type: 'ticked' }, index: 11, term: 2 })
    expect(await work).toBe(11)
  })

  test('a duplicate refusal does not affect the next attempt', async () => {
    const queue = makeQueue()
    queue.onLeader(leader)
    const work = end(queue.submit(tick(1)))
    queue.flush()
    queue.onForward(leader, { type: 'refused', ticket: 1, reason: 'transferring', members: [] })
    await runFor(clock, PROPOSAL_QUEUE_DEFAULTS.declinedMs)
    queue.flush()
    queue.onForward(leader, { type: 'refused', ticket: 1, reason: 'transferring', members: [] })
    queue.onForward(leader, { type: 'accepted', ticket: 2, term: 2, index: 10 })
    queue.stop()
    expect(await work).toBe('OUTCOME_UNKNOWN')
  })

  test('a change of leader just before the deadline does not extend the wait', async () => {
    const queue = makeQueue()
    queue.onLeader(self)
    const work = end(queue.submit(tick(1), 100))
    queue.flush()
    await runFor(clock, 90)
    queue.onLeader(undefined)
    await runFor(clock, 10)
    expect(queue.waiting).toBe(0)
    expect(await work).toBe('OUTCOME_UNKNOWN')
  })

  test('while a leader transfers its leadership, its own writes wait and then go to the next leader', async () => {
    answer = { ok: false, reason: 'transferring', leader: other }
    const queue = makeQueue()
    queue.onLeader(self)
    const work = queue.submit(tick(1))
    queue.onForward(other, { type: 'propose', ticket: 5, payload: encodeCommand(tick(9)) })
    queue.flush()
    queue.flush()
    expect(sent.map(({ message }) => message.type)).toEqual(['refused'])
    queue.onLeader(other)
    queue.flush()
    expect(sent.map(({ message }) => message.type)).toEqual(['refused', 'propose'])
    queue.onApplied({ command: tick(1), result: { type: 'ticked' }, index: 12, term: 3 })
    expect(await end(work)).toBe(12)
  })

  test('the connection breaks after forwarding: the outcome is unknown', async () => {
    const queue = makeQueue()
    queue.onLeader(leader)
    const work = queue.submit(tick(1))
    queue.flush()
    queue.onPeerLost(leader)
    expect(await end(work)).toBe('OUTCOME_UNKNOWN')
  })

  test('a write submitted while the connection to the leader is broken waits for the connection', async () => {
    const queue = makeQueue()
    queue.onLeader(leader)
    queue.onPeerLost(leader)
    const work = queue.submit(tick(1))
    queue.flush()
    expect(sent).toHaveLength(0)
    queue.onPeerFound(leader)
    queue.flush()
    expect(sent).toHaveLength(1)
    queue.onPeerLost(leader)
    expect(await end(work)).toBe('OUTCOME_UNKNOWN')
  })

  test('a write submitted while the connection to the leader is broken goes to the next leader', async () => {
    const queue = makeQueue()
    queue.onLeader(leader)
    queue.onPeerLost(leader)
    const work = queue.submit(tick(1))
    queue.flush()
    queue.onLeader(other)
    queue.flush()
    expect(sent).toHaveLength(1)
    queue.onPeerLost(other)
    expect(await end(work)).toBe('OUTCOME_UNKNOWN')
  })

  test('after a leader steps down, the outcome of its appended writes is unknown', async () => {
    const queue = makeQueue()
    queue.onLeader(self)
    const work = end(queue.submit(tick(1)))
    queue.flush()
    queue.onLeader(undefined)
    await runFor(clock, PROPOSAL_QUEUE_DEFAULTS.settleMs)
    expect(await work).toBe('OUTCOME_UNKNOWN')
  })

  test('no leader until the deadline: NOT_PROPOSED', async () => {
    const queue = makeQueue()
    const work = queue.submit(tick(1), 500)
    queue.flush()
    while (clock.runNext()) {}
    expect(await end(work)).toBe('NOT_PROPOSED')
    expect(sent).toEqual([])
  })

  test('a write that waits for a leader is sent as soon as there is one', async () => {
    const queue = makeQueue()
    const work = queue.submit(tick(1))
    queue.flush()
    queue.onLeader(leader)
    queue.flush()
    expect(sent).toHaveLength(1)
    queue.onApplied({ command: tick(1), result: { type: 'ticked' }, index: 12, term: 2 })
    expect(await end(work)).toBe(12)
  })

  test('a write that is appended but not applied by the deadline: the outcome is unknown', async () => {
    const queue = makeQueue()
    queue.onLeader(self)
    const work = queue.submit(tick(1), 500)
    queue.flush()
    while (clock.runNext()) {}
    expect(await end(work)).toBe('OUTCOME_UNKNOWN')
  })

  test('a leader whose clock differs from the majority refuses writes as CLOCK_SKEW', async () => {
    mayStamp = false
    const queue = makeQueue()
    queue.onLeader(self)
    const work = queue.submit(tick(1))
    queue.flush()
    expect(await end(work)).toBe('CLOCK_SKEW')
    expect(proposed).toEqual([])
  })

  test('own and forwarded writes wait until the leader has compared its clock with the others', () => {
    awaitsClocks = true
    const queue = makeQueue()
    queue.onLeader(self)
    void end(queue.submit(tick(1)))
    queue.onForward(other, { type: 'propose', ticket: 5, payload: encodeCommand(tick(9)) })
    queue.flush()
    expect(proposed).toEqual([])
    awaitsClocks = false
    queue.flush()
    expect(proposed.map((batch) => batch.length)).toEqual([2])
  })

  test('own and forwarded writes are appended in one batch, and each forwarder gets the index of its write', () => {
    const queue = makeQueue()
    queue.onLeader(self)
    void end(queue.submit(tick(1)))
    queue.onForward(other, { type: 'propose', ticket: 5, payload: encodeCommand(tick(9)) })
    queue.flush()
    expect(proposed[0]).toHaveLength(2)
    expect(sent).toEqual([{ to: other, message: { type: 'accepted', ticket: 5, term: 2, index: 11 } }])
  })

  test('a node that is not the leader refuses forwarded writes', () => {
    const queue = makeQueue()
    queue.onLeader(leader)
    queue.onForward(other, { type: 'propose', ticket: 5, payload: new Uint8Array([1]) })
    expect(sent).toEqual([{ to: other, message: { type: 'refused', ticket: 5, reason: 'not-leader' } }])
  })

  test('a refusal by the leader ends the write', async () => {
    const queue = makeQueue()
    queue.onLeader(leader)
    const work = queue.submit(tick(1))
    queue.flush()
    queue.onForward(leader, { type: 'refused', ticket: 1, reason: 'overloaded', members: [] })
    expect(await end(work)).toBe('OVERLOADED')
  })

  test('after a leader declines a write during a transfer, all writes wait for a pause and are then sent to it', async () => {
    const queue = makeQueue()
    queue.onLeader(leader)
    void end(queue.submit(tick(1)))
    queue.flush()
    queue.onForward(leader, { type: 'refused', ticket: 1, reason: 'transferring', members: [] })
    void end(queue.submit(tick(2)))
    queue.flush()
    expect(sent).toHaveLength(1)
    await runFor(clock, PROPOSAL_QUEUE_DEFAULTS.declinedMs)
    queue.flush()
    expect(sent.map(({ to }) => to)).toEqual([leader, leader, leader])
  })

  test('a write that the leader declined until the deadline: NOT_PROPOSED', async () => {
    const queue = makeQueue()
    queue.onLeader(leader)
    const work = end(queue.submit(tick(1), 10))
    queue.flush()
    queue.onForward(leader, { type: 'refused', ticket: 1, reason: 'stopping', members: [] })
    await runFor(clock, 10)
    expect(await work).toBe('NOT_PROPOSED')
  })

  test('a refusal from a node that was not asked is ignored', async () => {
    const queue = makeQueue()
    queue.onLeader(leader)
    const work = queue.submit(tick(1))
    queue.flush()
    queue.onForward(other, { type: 'refused', ticket: 1, reason: 'not-leader' })
    queue.onApplied({ command: tick(1), result: { type: 'ticked' }, index: 13, term: 2 })
    expect(await end(work)).toBe(13)
  })

  test('a write above the limit of waiting writes is refused as OVERLOADED', async () => {
    const queue = makeQueue({ ...PROPOSAL_QUEUE_DEFAULTS, waitersMax: 2 })
    const first = end(queue.submit(tick(1)))
    const second = end(queue.submit(tick(2)))
    expect(await end(queue.submit(tick(3)))).toBe('OVERLOADED')
    queue.stop()
    expect([await first, await second]).toEqual(['NOT_PROPOSED', 'NOT_PROPOSED'])
  })

  test('a retry during the first attempt is submitted after that attempt has ended', async () => {
    const queue = makeQueue()
    queue.onLeader(self)
    const first = queue.submit(tick(1))
    const retry = queue.submit(tick(1))
    queue.flush()
    queue.onApplied({ command: tick(1), result: { type: 'ticked' }, index: 10, term: 2 })
    expect(await end(first)).toBe(10)
    await Promise.resolve()
    queue.flush()
    expect(proposed).toHaveLength(2)
    queue.onApplied({ command: tick(1), result: { type: 'ticked' }, index: 11, term: 2 })
    expect(await end(retry)).toBe(11)
  })

  test('the leader refuses a forwarded write that it cannot decode', () => {
    const queue = makeQueue()
    queue.onLeader(self)
    queue.onForward(other, { type: 'propose', ticket: 5, payload: new Uint8Array([9, 9, 9]) })
    queue.flush()
    expect(proposed).toEqual([])
    expect(sent).toEqual([{ to: other, message: { type: 'refused', ticket: 5, reason: 'not-understood' } }])
  })

  test('a different write with the same request id does not end this one', async () => {
    const queue = makeQueue()
    queue.onLeader(self)
    const work = queue.submit(yank('a@1.0.0'))
    queue.flush()
    queue.onApplied({ command: yank('b@1.0.0'), result: { type: 'ticked' }, index: 9, term: 2 })
    expect(queue.waiting).toBe(1)
    queue.onApplied({ command: yank('a@1.0.0'), result: { type: 'ticked' }, index: 10, term: 2 })
    expect(await end(work)).toBe(10)
  })

  describe('an earlier attempt of the same request was refused for missing copies or a full request table', () => {
    const copies = refused({ reason: 'BLOB_MISSING', field: 'holders', message: '', help: '' })
    const room = refused({ reason: 'REQUEST_TABLE_FULL', message: '', help: '' })
    const command = yank('a@1.0.0')
    const done: CommandResult = { type: 'ticked' }
    const accepted = (index: number): ForwardMessage & { type: 'accepted' } => ({
      type: 'accepted',
      ticket: 1,
      term: 2,
      index,
    })

    test.each([copies, room])('the leader waits for its own entry: $reason', async (result) => {
      const queue = makeQueue()
      queue.onLeader(self)
      const done10 = queue.submit(command)
      queue.flush()
      queue.onApplied({ command, result, index: 8, term: 1 })
      queue.onApplied({ command, result, index: 9, term: 2 })
      expect(queue.waiting).toBe(1)
      queue.onApplied({ command, result: done, index: 10, term: 2 })
      expect(await done10).toEqual({ result: done, index: 10 })
    })

    test('a follower waits for its own entry, before and after it knows the index', async () => {
      const queue = makeQueue()
      queue.onLeader(leader)
      const written = queue.submit(command)
      queue.onApplied({ command, result: copies, index: 7, term: 2 })
      queue.flush()
      expect(sent).toHaveLength(1)
      queue.onApplied({ command, result: copies, index: 8, term: 2 })
      queue.onForward(leader, accepted(10))
      queue.onApplied({ command, result: copies, index: 9, term: 2 })
      expect(queue.waiting).toBe(1)
      queue.onApplied({ command, result: done, index: 10, term: 2 })
      expect(await written).toEqual({ result: done, index: 10 })
    })

    test('the refusal of its own entry ends the write, even if it is applied before the index is known', async () => {
      const queue = makeQueue()
      queue.onLeader(leader)
      const written = queue.submit(command)
      queue.flush()
      queue.onApplied({ command, result: copies, index: 9, term: 2 })
      queue.onApplied({ command, result: copies, index: 10, term: 2 })
      queue.onForward(leader, accepted(10))
      expect(await written).toEqual({ result: copies, index: 10 })
    })
  })

  test('stopping ends appended writes as OUTCOME_UNKNOWN and unsent ones as NOT_PROPOSED', async () => {
    const queue = makeQueue()
    queue.onLeader(self)
    const appended = end(queue.submit(tick(1)))
    queue.flush()
    const unsent = end(queue.submit(tick(2)))
    queue.stop()
    expect([await appended, await unsent]).toEqual(['OUTCOME_UNKNOWN', 'NOT_PROPOSED'])
    expect(await end(queue.submit(tick(3)))).toBe('NOT_PROPOSED')
  })
})

describe('writes that older builds do not support', () => {
  beforeEach(() => {
    inForce = 1
  })

  test('are refused while a member does not support them; other writes are accepted', async () => {
    version.heard(leader, CLUSTER_VERSION)
    version.heard(other, 1)
    const queue = makeQueue()
    queue.onLeader(self)
    const refusals = queue.submit(quota(1)).catch((error: unknown) => error)
    void queue.submit(tick(2))
    queue.onForward(leader, { type: 'propose', ticket: 7, payload: encodeCommand(quota(3)) })
    queue.flush()
    expect(await refusals).toMatchObject({ reason: 'MEMBERS_OUTDATED', details: { members: other } })
    expect(sent).toEqual([
      { to: leader, message: { type: 'refused', ticket: 7, reason: 'members-outdated', members: [other] } },
    ])
    expect(proposed.map(typesOf)).toEqual([['tick']])
  })

  test('wait until a new leader knows what earlier ones have raised the version to', () => {
    isUpToDate = false
    const queue = makeQueue()
    queue.onLeader(self)
    void queue.submit(quota(1))
    queue.flush()
    expect(proposed).toEqual([])
    isUpToDate = true
    inForce = CLUSTER_VERSION
    queue.flush()
    expect(proposed.map(typesOf)).toEqual([['setQuota']])
  })

  test('are refused while the version of a member is unknown', async () => {
    version.heard(leader, CLUSTER_VERSION)
    const queue = makeQueue()
    queue.onLeader(self)
    const refusal = queue.submit(quota(1)).catch((error: unknown) => error)
    queue.flush()
    expect(await refusal).toMatchObject({ details: { members: other } })
    expect(proposed).toEqual([])
  })

  test('come after the entry that raises the version, which the leader appends once, when all members support it', () => {
    version.heard(leader, CLUSTER_VERSION)
    version.heard(other, CLUSTER_VERSION)
    const queue = makeQueue()
    queue.onLeader(self)
    void queue.submit(quota(1))
    queue.flush()
    void queue.submit(quota(2))
    queue.flush()
    queue.flush()
    expect(proposed.map(typesOf)).toEqual([['raiseVersion', 'setQuota'], ['setQuota']])
  })

  test('get the index after the entry that raises the version', async () => {
    for (const id of [leader, other]) version.heard(id, CLUSTER_VERSION)
    const queue = makeQueue()
    queue.onLeader(self)
    queue.onForward(leader, { type: 'propose', ticket: 7, payload: encodeCommand(quota(3)) })
    queue.flush()
    expect(sent.map(({ message }) => message)).toEqual([{ type: 'accepted', ticket: 7, term: 2, index: 11 }])
  })

  test('are accepted once the version is in force, even if the version of a member is unknown', () => {
    inForce = CLUSTER_VERSION
    const queue = makeQueue()
    queue.onLeader(self)
    void queue.submit(quota(1))
    queue.flush()
    expect(proposed.map(typesOf)).toEqual([['setQuota']])
  })

  test('a leader that is elected again raises the version again, if it is not in force yet', () => {
    for (const id of [leader, other]) version.heard(id, CLUSTER_VERSION)
    const queue = makeQueue()
    queue.onLeader(self)
    queue.flush()
    queue.onLeader(other)
    queue.onLeader(self)
    queue.flush()
    expect(proposed.map(typesOf)).toEqual([['raiseVersion'], ['raiseVersion']])
  })

  test('what is older than the transparency tree is added in portions, each once the one before is applied', () => {
    const queue = makeQueue()
    queue.onLeader(self)
    queue.flush()
    backfillFrom = 1
    queue.flush()
    void queue.submit(tick(1))
    queue.flush()
    backfillFrom = 1_001
    void queue.submit(tick(2))
    queue.flush()
    backfillFrom = undefined
    queue.flush()
    expect(proposed.map(typesOf)).toEqual([['backfillTree'], ['tick'], ['backfillTree', 'tick']])
  })

  test('a leader that is elected again adds a portion again that is not applied yet', () => {
    backfillFrom = 1
    const queue = makeQueue()
    queue.onLeader(self)
    queue.flush()
    queue.onLeader(other)
    queue.onLeader(self)
    queue.flush()
    expect(proposed.map(typesOf)).toEqual([['backfillTree'], ['backfillTree']])
  })

  test('a follower reports the outdated members that the leader named', async () => {
    const queue = makeQueue()
    queue.onLeader(leader)
    const refusal = queue.submit(quota(1)).catch((error: unknown) => error)
    queue.flush()
    queue.onForward(leader, {
      type: 'refused',
      ticket: 1,
      reason: 'members-outdated',
      members: [other],
    })
    expect(await refusal).toMatchObject({ reason: 'MEMBERS_OUTDATED', details: { members: other } })
  })
})

describe('a member of an older build', () => {
  test('is accepted until the newer version is in force, and refused afterwards', () => {
    inForce = 1
    expect(() => version.heard(other, 0)).not.toThrow()
    inForce = CLUSTER_VERSION
    expect(() => version.heard(leader, CLUSTER_VERSION)).not.toThrow()
    expect(() => version.heard(other, 0)).toThrow(/supports 0 at most/)
  })
})
