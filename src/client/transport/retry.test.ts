import { expect, test } from 'vitest'
import { runUntil } from '../../../test/sim/run-until.js'
import { SeededRandom } from '../../../test/sim/seeded-random.js'
import { SimClock } from '../../../test/sim/sim-clock.js'
import { diskFull } from '../../model/disk-full.js'
import { MarketplaceError } from '../../model/error.js'
import { pause } from '../../runtime/clock.js'
import { NothingSent, withRetry } from './retry.js'

/** Runs attempts at three nodes that fail in turn with these errors, then succeed. */
async function attempts(failures: readonly ('lasting' | 'passing')[]) {
  const time = new SimClock()
  let made = 0
  const work = withRetry(
    { clock: time.forNode(), random: new SeededRandom(1), nodes: 3, totalMs: 60_000, kind: 'read' },
    async () => {
      const failure = failures[made++]
      if (failure === undefined) return 'answered'
      const reason = new MarketplaceError({ reason: 'UNREACHABLE', message: failure, help: 'set --ca' })
      throw new NothingSent(reason, failure === 'lasting')
    },
  )
  const end = await runUntil(
    time,
    work.catch((error: Error) => error.message),
  )
  return { end, made }
}

test('what no attempt can cure ends a call once every node has said so, and with its own words', async () => {
  expect(await attempts(['lasting', 'lasting', 'lasting', 'lasting'])).toEqual({ end: 'lasting', made: 3 })
})

test('one node that can recover is reason enough to go on', async () => {
  const failures = ['lasting', 'passing', 'lasting', 'lasting'] as const
  expect(await attempts(failures)).toEqual({ end: 'answered', made: 5 })
})

test('if a call is given up, a node that answered says why, not one that is down', async () => {
  const time = new SimClock()
  const reasons = ['NO_LEADER', 'UNREACHABLE', 'UNREACHABLE'] as const
  let made = 0
  const work = withRetry(
    { clock: time.forNode(), random: new SeededRandom(1), nodes: 3, totalMs: 5_000, kind: 'read' },
    async () => {
      const reason = reasons[made++ % reasons.length] ?? 'UNREACHABLE'
      throw new MarketplaceError({ reason, message: `it said ${reason}`, help: '' })
    },
  )
  const end = await runUntil(
    time,
    work.catch((error: Error) => error.message),
  )
  expect(end).toMatch(/^gave up after \d+ attempts: it said NO_LEADER$/)
})

test('if a write that may have taken effect cannot be repeated, its outcome is unknown', async () => {
  const time = new SimClock()
  let made = 0
  const work = withRetry(
    { clock: time.forNode(), random: new SeededRandom(1), nodes: 1, totalMs: 60_000, kind: 'write' },
    async () => {
      if (made++ === 0) throw new MarketplaceError({ reason: 'UNREACHABLE', message: 'it broke', help: '' })
      throw new NothingSent(
        new MarketplaceError({ reason: 'FOLDER_LOCKED', message: 'in use', help: '' }),
        true,
      )
    },
  )
  const end = await runUntil(
    time,
    work.catch((error: MarketplaceError) => `${error.reason}: ${error.message}`),
  )
  expect(end).toBe('OUTCOME_UNKNOWN: gave up after 2 attempts: in use')
})

test.each([
  [['full', 'full', 'full'], 'STORAGE_FAILED'],
  [['full', 'down', 'full'], 'STORAGE_FAILED'],
  [['OUTCOME_UNKNOWN', 'full', 'full', 'full'], 'OUTCOME_UNKNOWN'],
  [['full', 'full', 'NO_LEADER', 'full', 'answers'], undefined],
] as const)('a write to three nodes that meets %j ends there, with %s', async (answers, reason) => {
  const time = new SimClock()
  let made = 0
  const work = withRetry(
    { clock: time.forNode(), random: new SeededRandom(1), nodes: 3, totalMs: 60_000, kind: 'write' },
    async () => {
      const answer = answers[made++] ?? 'answers'
      if (answer === 'answers') return undefined
      if (answer === 'full') throw diskFull(['node-1'])
      const parts = { message: answer, help: '' }
      if (answer === 'down') throw new NothingSent(new MarketplaceError({ reason: 'UNREACHABLE', ...parts }))
      throw new MarketplaceError({ reason: answer, ...parts })
    },
  )
  const end = await runUntil(
    time,
    work.catch((error: MarketplaceError) => error),
  )
  expect([end?.reason, made]).toEqual([reason, answers.length])
  if (reason !== undefined) expect(end?.message).toContain('the disk of node-1 is full')
})

test.each([1, 3])(
  'a last attempt with too little time does not hide the answer before it (%i nodes)',
  async (nodes) => {
    const time = new SimClock()
    const clock = time.forNode()
    const work = withRetry(
      { clock, random: new SeededRandom(1), nodes, totalMs: 10_000, kind: 'write' },
      async () => {
        const isFirst = time.now === 0
        await pause(clock, isFirst ? 9_000 : 1_000)
        const reason = isFirst ? 'NOT_CAUGHT_UP' : 'DEADLINE'
        throw new MarketplaceError({ reason, message: `it said ${reason}`, help: '' })
      },
    )
    await expect(runUntil(time, work)).rejects.toMatchObject({
      reason: 'OUTCOME_UNKNOWN',
      message: 'gave up after 2 attempts: it said NOT_CAUGHT_UP',
    })
  },
)
