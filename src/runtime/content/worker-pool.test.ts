import { hash, randomBytes } from 'node:crypto'
import { expect, onTestFinished, test, vi } from 'vitest'
import { workerFile } from '../../../test/workers/bundled-worker.js'
import { FAULTY_READERS } from '../../../test/workers/faulty-readers.js'
import { isRunning } from '../process-identity.js'
import { budgetFor } from './budget.js'
import { FairQueue } from './fair-queue.js'
import { IN_PLACE_BYTES_MAX } from './in-place.js'
import { POOL_LIMITS, WorkerPool } from './worker-pool.js'
import { WorkerProcess } from './worker-process.js'

const MIB = 1024 * 1024
const CONTENT = Buffer.from('content')

function poolWith(budget: object = {}, clock = { monotonicMs: () => 0 }) {
  return new WorkerPool({
    workerFile: workerFile('faulty-worker'),
    clock,
    budgetFor: () => ({ processorMs: 60_000, memoryBytes: 64 * MIB, ...budget }),
  })
}

function fileOf(bytes: Buffer) {
  return {
    sizeBytes: bytes.length,
    async *read(offset: number, length: number) {
      for (let at = offset; at < offset + length; at += 50_000)
        yield bytes.subarray(at, Math.min(at + 50_000, offset + length))
    },
  }
}

test.each([
  ['loop', { processorMs: 200 }, '0.2 seconds of processor time'],
  ['array', {}, '64 MiB of memory'],
  ['split', {}, '64 MiB of memory'],
  ['buffers', {}, '64 MiB of memory'],
] as const)(
  'the fault %s is refused with its limit, and the jobs beside and after it succeed',
  async (name, budget, limit) => {
    await using pool = poolWith(budget)
    const faulty = pool.run('eve', FAULTY_READERS[name] as typeof FAULTY_READERS.split, CONTENT)
    const others = ['eve', 'bob'].map((sender) => pool.run(sender, FAULTY_READERS.pid))
    await expect(faulty).rejects.toMatchObject({
      reason: 'LIMIT_EXCEEDED',
      message: expect.stringContaining(limit),
    })
    expect(await Promise.all(others)).not.toContain(process.pid)
  },
)

test('content that ran past its budget costs no further worker for a while, but other content does', async () => {
  const clock = { monotonicMs: vi.fn(() => 0) }
  await using pool = poolWith({}, clock)
  const endsWorker = async (content: Buffer) => {
    const before = await pool.run('eve', FAULTY_READERS.pid)
    await expect(pool.run('eve', FAULTY_READERS.buffers, content)).rejects.toThrow('MiB of memory')
    return before !== (await pool.run('eve', FAULTY_READERS.pid))
  }
  expect(await endsWorker(CONTENT)).toBe(true)
  expect(await endsWorker(Buffer.from(CONTENT))).toBe(false)
  expect(await endsWorker(Buffer.from('other'))).toBe(true)
  clock.monotonicMs.mockReturnValue(POOL_LIMITS.refusedMs)
  expect(await endsWorker(CONTENT)).toBe(true)
})

test('a worker that the system kills, or that cannot start, is no fault of the content', async () => {
  await using pool = poolWith()
  await expect(pool.run('bob', FAULTY_READERS.killed, CONTENT)).rejects.toMatchObject({
    reason: 'OVERLOADED',
  })
  await using broken = new WorkerPool({ workerFile: workerFile('missing'), clock: { monotonicMs: () => 0 } })
  await expect(broken.run('bob', FAULTY_READERS.pid)).rejects.toMatchObject({ reason: 'OVERLOADED' })
})

test("the caller gets a reader's refusal whole, and the very error of a file that cannot be read", async () => {
  await using pool = poolWith()
  await expect(pool.run('bob', FAULTY_READERS.refuse)).rejects.toMatchObject({
    reason: 'ARCHIVE_INVALID',
    field: 'file',
    help: 'pack it',
  })
  const error = new Error('the disk has failed')
  const file = {
    sizeBytes: MIB,
    async *read() {
      yield CONTENT
      throw error
    },
  }
  await expect(pool.run('bob', FAULTY_READERS.hash, file)).rejects.toBe(error)
})

test.each([
  [IN_PLACE_BYTES_MAX, IN_PLACE_BYTES_MAX, true],
  [IN_PLACE_BYTES_MAX + 1, 0, false],
  [10, IN_PLACE_BYTES_MAX + 1, false],
])(
  'a file of %i bytes that unpacks to %i is read in place: %s',
  async (sizeBytes, unpackedBytes, isInPlace) => {
    await using pool = poolWith()
    const bytes = randomBytes(sizeBytes)
    const { sha256, pid } = await pool.run('bob', FAULTY_READERS.hash, fileOf(bytes), unpackedBytes)
    expect(sha256).toBe(hash('sha256', bytes.subarray(1)))
    expect(pid === process.pid).toBe(isInPlace)
    expect(await pool.run('bob', FAULTY_READERS.pid, fileOf(bytes))).toBe(process.pid)
  },
)

test('a file that fails after its last byte, as one with a wrong hash does, fails its job', async () => {
  await using pool = poolWith()
  const error = new Error('the hash differs')
  const file = {
    sizeBytes: MIB,
    async *read() {
      yield Buffer.alloc(MIB)
      throw error
    },
  }
  await expect(pool.run('bob', FAULTY_READERS.drain, file)).rejects.toBe(error)
})

test.each([
  ['small bytes for a linear reader', true, [Buffer.alloc(IN_PLACE_BYTES_MAX)], true],
  ['larger ones', true, [Buffer.alloc(IN_PLACE_BYTES_MAX), { text: 'a' }], false],
  ['small bytes for another reader', false, [CONTENT], false],
  ['a small file and a long text', false, [fileOf(CONTENT), 'a'.repeat(IN_PLACE_BYTES_MAX + 1)], false],
])('only bounded work stays in place: %s', async (_, isLinear, input, isInPlace) => {
  await using pool = poolWith()
  const pid = await pool.run('bob', { ...FAULTY_READERS.pid, isLinear }, ...input)
  expect(pid === process.pid).toBe(isInPlace)
})

test('a document does not wait for archives, not even for those of its own sender', async () => {
  await using pool = poolWith()
  let open = () => {}
  const opened = new Promise<void>((resolve) => {
    open = resolve
  })
  const slow = {
    sizeBytes: MIB,
    async *read() {
      await opened
      yield Buffer.alloc(MIB)
    },
  }
  using run = vi.spyOn(WorkerProcess.prototype, 'run')
  const archives = ['bob', 'eve'].map((sender) => pool.run(sender, FAULTY_READERS.drain, slow))
  await expect.poll(() => run.mock.calls.length).toBe(POOL_LIMITS.workersMax)
  expect(await pool.run('bob', FAULTY_READERS.pid)).not.toBe(process.pid)
  open()
  await Promise.all(archives)
})

test('a closed pool has no workers, and starts none', async () => {
  const pool = poolWith()
  const pid = await pool.run('bob', FAULTY_READERS.pid)
  await pool[Symbol.asyncDispose]()
  expect(isRunning(pid)).toBe(false)
  await expect(pool.run('bob', FAULTY_READERS.pid)).rejects.toMatchObject({ reason: 'SHUTTING_DOWN' })
})

test.each([
  [1, 'abcaba'],
  [2, 'abcaba'],
])('with %i places, senders take turns, and each has one at most', async (places, expected) => {
  const queue = new FairQueue(places)
  let order = ''
  await Promise.all(
    [...'aaabbc'].map((sender) =>
      queue.run(sender, async () => {
        order += sender
      }),
    ),
  )
  expect(order).toBe(expected)
})

test('the budget grows with the content', () => {
  expect([0, MIB, 1_000 * MIB].map(budgetFor)).toEqual([
    { processorMs: 5_000, memoryBytes: 256 * MIB },
    { processorMs: 25_000, memoryBytes: 1_280 * MIB },
    { processorMs: 160_000, memoryBytes: 2_048 * MIB },
  ])
})

test('a task starts beside another only once that has had its head start', async () => {
  vi.useFakeTimers()
  onTestFinished(() => void vi.useRealTimers())
  const queue = new FairQueue(2, 1_000)
  const finish = new Map<string, () => void>()
  for (const sender of 'abc')
    void queue.run(sender, () => new Promise<void>((end) => finish.set(sender, end)))
  const startedAfter = async (ms: number) => {
    await vi.advanceTimersByTimeAsync(ms)
    return [...finish.keys()].join('')
  }
  expect(await startedAfter(999)).toBe('a')
  finish.get('a')?.()
  expect(await startedAfter(0)).toBe('ab')
  expect(await startedAfter(999)).toBe('ab')
  expect(await startedAfter(1)).toBe('abc')
})
