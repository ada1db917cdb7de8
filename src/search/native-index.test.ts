import { execFileSync, spawn } from 'node:child_process'
import { mkdtempSync, readFile, rmSync, statSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, describe, expect, test } from 'vitest'
import { found, searchDocument, searchIndexConformance, upsert } from '../../test/conformance/search-index.js'
import type { HistoryId } from '../model/node-id.js'
import { openNativeIndex } from './native-index.js'

const root = mkdtempSync(join(tmpdir(), 'ggen-native-index-'))
const history = 'history-1' as HistoryId
let folders = 0
const folder = () => join(root, `${folders++}`)

afterAll(() => rmSync(root, { recursive: true }))

searchIndexConformance('the native index', () => openNativeIndex(folder(), history))

describe('the native index', () => {
  test('a new index is empty and says so; when opened again, it has its content; another history discards it', async () => {
    const path = folder()
    const first = await openNativeIndex(path, history)
    expect(first.opened).toMatchObject({
      appliedIndex: 0,
      historyId: history,
      discarded: { reason: 'absent' },
    })
    await first.apply([upsert('acme/web')], 12)
    await first[Symbol.asyncDispose]()
    const second = await openNativeIndex(path, history)
    expect(second.opened.appliedIndex).toBe(12)
    expect(second.opened.discarded).toBeUndefined()
    expect(await found(second, 'web')).toEqual(['acme/web'])
    await second[Symbol.asyncDispose]()
    const third = await openNativeIndex(path, 'history-2' as HistoryId)
    expect(third.opened).toMatchObject({ appliedIndex: 0, discarded: { reason: 'history' } })
    expect(third.opened.discarded?.message).toContain('history-1')
    await third[Symbol.asyncDispose]()
  })

  test.skipIf(process.platform === 'win32')('only the owner may read its folders', async () => {
    const path = folder()
    await (await openNativeIndex(path, history))[Symbol.asyncDispose]()
    for (const each of [path, join(path, 'g-1')]) expect(statSync(each).mode & 0o777).toBe(0o700)
  })

  test('a folder in use is refused', async () => {
    const path = folder()
    const first = await openNativeIndex(path, history)
    await expect(openNativeIndex(path, history)).rejects.toMatchObject({ reason: 'FOLDER_LOCKED' })
    await first[Symbol.asyncDispose]()
    await (await openNativeIndex(path, history))[Symbol.asyncDispose]()
  })

  test('a folder that cannot be created is refused', async () => {
    await expect(openNativeIndex('/proc/none/search', history)).rejects.toMatchObject({
      reason: 'STORAGE_FAILED',
    })
  })

  test('words of a description are found in their other grammatical forms', async () => {
    const index = await openNativeIndex(folder(), history)
    await index.apply([upsert('p', { description: 'Parses configuration files quickly' })], 1)
    await index.commit()
    for (const text of ['parsing', 'parser parse', 'configurations', '"parse configuration files"']) {
      expect([text, await found(index, text)]).toEqual([text, ['p']])
    }
    await index[Symbol.asyncDispose]()
  })

  test('the first search after a quiet time waits for changes whose commit was put off', async () => {
    const index = await openNativeIndex(folder(), history, { commitAfterMs: 60 })
    await index.apply([upsert('acme/web')], 1)
    // Long enough that a search must see the change, and far from the 600 ms after which it is published without one.
    await new Promise((resolve) => setTimeout(resolve, 100))
    expect(await found(index, 'web')).toEqual(['acme/web'])
    await index[Symbol.asyncDispose]()
  })

  test('searches are refused if the queue is full; queued ones are answered', async () => {
    const index = await openNativeIndex(folder(), history, { searchQueueMax: 2, searchThreads: 1 })
    await index.apply(
      Array.from({ length: 2_000 }, (_, i) =>
        upsert(`p-${i}`, { description: 'the same few words again and again' }),
      ),
      1,
    )
    await index.commit()
    const searches = Array.from({ length: 200 }, () => index.search({ text: 'few words aga', limit: 1_000 }))
    const outcomes = await Promise.allSettled(searches)
    const refused = outcomes.filter((outcome) => outcome.status === 'rejected')
    expect(outcomes.length - refused.length).toBeGreaterThanOrEqual(2)
    expect(refused.length).toBeGreaterThan(0)
    for (const { reason } of refused) expect(reason).toMatchObject({ reason: 'OVERLOADED' })
    expect(index.stats().searchesRefused).toBe(refused.length)
    await index[Symbol.asyncDispose]()
  })

  test('a full queue of changes applies back-pressure and loses nothing', async () => {
    const index = await openNativeIndex(folder(), history, { queueBytesMax: 20_000 })
    for (let i = 1; i <= 200; i++) {
      await index.apply([upsert(`p-${i}`, { description: 'x '.repeat(4_000) })], i)
      expect(index.stats().queuedBytes).toBeLessThanOrEqual(20_000)
    }
    expect((await index.commit()).appliedIndex).toBe(200)
    expect(index.stats().documents).toBe(200)
    await index[Symbol.asyncDispose]()
  })

  test('the index still writes, commits and answers while all threads of libuv are blocked', async () => {
    const index = await openNativeIndex(folder(), history)
    const pipe = join(root, 'pipe')
    execFileSync('mkfifo', [pipe])
    // Opening a pipe for reading waits for a writer. Until then, each call blocks one thread of the pool.
    const blocked = Array.from(
      { length: 8 },
      () => new Promise<void>((resolve) => readFile(pipe, () => resolve())),
    )
    await index.apply([upsert('p')], 1)
    await index.commit()
    expect(await found(index, 'p')).toEqual(['p'])
    let released = false
    const all = Promise.all(blocked).then(() => {
      released = true
    })
    expect(released).toBe(false)
    // Each writer releases only the readers that wait at that moment, so this opens the pipe again and again.
    const writing =
      'const fs = require("node:fs"); for (;;) { fs.closeSync(fs.openSync(process.argv[1], "w")) }'
    const writer = spawn(process.execPath, ['-e', writing, pipe])
    await all
    writer.kill('SIGKILL')
    await index[Symbol.asyncDispose]()
  })

  test('numbers that Rust cannot read are refused before they reach the queue', async () => {
    const index = await openNativeIndex(folder(), history)
    for (const bad of [{ quality: Number.NaN }, { publishedAtMs: 1.5 }, { packageNumber: -1 }]) {
      await expect(index.apply([upsert('p', bad)], 1)).rejects.toThrow('invalid numbers for p')
    }
    await index.apply([upsert('p')], 1)
    expect((await index.commit()).appliedIndex).toBe(1)
    await index[Symbol.asyncDispose]()
  })

  test('waitFor fails if the index is closed meanwhile', async () => {
    const index = await openNativeIndex(folder(), history)
    const refused = expect(index.waitFor(5, 60_000)).rejects.toMatchObject({ reason: 'SHUTTING_DOWN' })
    await index[Symbol.asyncDispose]()
    await refused
  })

  test('a rebuild with more documents than one batch includes all of them', async () => {
    const index = await openNativeIndex(folder(), history)
    async function* many() {
      for (let i = 0; i < 1_000; i++) yield searchDocument(`p-${i}`)
    }
    const heard: number[] = []
    await index.rebuild(many(), 40, (count) => heard.push(count))
    expect(heard).toEqual([256, 512, 768, 1_000])
    expect((await index.search({ text: '', limit: 1 })).total).toBe(1_000)
    await index[Symbol.asyncDispose]()
  })
})

test('with conditions and no text, packages come by popularity and quality, and say why', async () => {
  await using index = await openNativeIndex(folder(), history)
  await index.apply(
    [
      upsert('a', { packageNumber: 1, quality: 0.1 }),
      upsert('b', { packageNumber: 2, quality: 0.9 }),
      upsert('c', { packageNumber: 3, quality: 0.1 }),
    ],
    1,
  )
  await index.commit()
  await index.setPopularity([[3, 1_000]])
  const conditions = { required: { facets: { kinds: ['library'] } }, excluded: {} }
  const { hits } = await index.search({ text: '', limit: 5, conditions, explain: true })
  expect(hits.map(({ key }) => key)).toEqual(['c', 'b', 'a'])
  expect(hits[0]?.parts).toMatchObject({ relevance: 0, popularity: expect.closeTo(0.2) })
  expect(await found(index, '')).toEqual(['a', 'b', 'c'])
})

test('packages are hidden in each window of a large segment, also after one without any', async () => {
  await using index = await openNativeIndex(folder(), history)
  const isHidden = (n: number) => n % 7 === 0 && (n < 4_096 || n >= 8_192)
  const numbers = Array.from({ length: 9_000 }, (_, n) => n)
  await index.apply(
    numbers.map((n) => upsert(`${isHidden(n) ? 'payroll' : 'acme'}/p${n}`, { packageNumber: n + 1 })),
    1,
  )
  await index.optimize()
  const hidden = { namespaces: ['other', 'payroll'], exceptions: ['payroll/p0', 'payroll/p8995'] }
  const conditions = { required: { nameWords: ['payroll'] }, excluded: {} }
  const { hits } = await index.search({ text: '', limit: 5, conditions, hidden })
  expect(hits.map(({ key }) => key).sort()).toEqual(hidden.exceptions)
  const { total } = await index.search({ text: '', limit: 1, hidden })
  expect(total).toBe(numbers.filter((n) => !isHidden(n)).length + 2)
})
