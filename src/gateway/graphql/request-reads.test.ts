import { graphql } from 'graphql'
import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest'
import type { MarketplaceClient } from '../../client/marketplace-client.js'
import { MarketplaceBuilder } from '../../compose/marketplace-builder.js'
import { parsePackageId } from '../../model/package-id.js'
import { MemoryMetrics } from '../../runtime/memory-metrics.js'
import { nodeClock } from '../../runtime/node-clock.js'
import { Ed25519Signer } from '../../trust/signer.js'
import { GatewayCaller } from '../callers.js'
import type { Reading } from '../rest/route.js'
import { text } from '../rest/schema.js'
import { GRAPHQL_LIMITS } from './query-limits.js'
import { registrySchema } from './registry-schema.js'
import { RequestReads } from './request-reads.js'

const schema = registrySchema()
const metrics = new MemoryMetrics()
let client: MarketplaceClient
let reads: RequestReads

beforeAll(async () => {
  client = new MarketplaceBuilder().withMemoryStorage().withMetrics(metrics).build()
  const signers = [Ed25519Signer.fromSeed(new Uint8Array(32).fill(7))]
  for (let n = 0; n < 60; n++) {
    const id = parsePackageId(`acme/web${n}@1.${n}.0`)
    const lists = { authors: [], keywords: [], categories: [], capabilities: [], dependencies: [] }
    await client.register({ metadata: { id, kind: 'library', ...lists }, signers })
  }
})

afterAll(() => client.close())

beforeEach(() => {
  reads = new RequestReads(new GatewayCaller(client, undefined, nodeClock), {})
})

/** Returns how often the client was asked for what, by the name of the call. */
async function callsDuring(work: () => Promise<unknown>): Promise<Record<string, number>> {
  const count = async () => {
    const family = (await metrics.snapshot()).find(({ name }) => name.endsWith('client_call_seconds'))
    const series = family?.series ?? []
    return new Map(series.map((each) => [String(each.labels.call), 'count' in each ? each.count : 0]))
  }
  const before = await count()
  await work()
  const made = [...(await count())].map(([call, after]) => [call, after - (before.get(call) ?? 0)] as const)
  return Object.fromEntries(made.filter(([, times]) => times > 0))
}

async function run(source: string) {
  const { data, errors } = await graphql({ schema, source, contextValue: reads })
  expect(errors).toBeUndefined()
  // biome-ignore lint/suspicious/noExplicitAny: whatever was asked for
  return data as any
}

test('50 packages with their latest version take two calls', async () => {
  let found: { readonly id: object; readonly latest: object }[] = []
  const calls = await callsDuring(async () => {
    const query = '{ packages(limit: 50) { entries { id { name version } latest { id { name version } } } } }'
    found = (await run(query)).packages.entries
  })
  expect(calls).toEqual({ listPackages: 1, checkUpdates: 1 })
  expect(found).toHaveLength(50)
  for (const { id, latest } of found) expect(latest).toEqual({ id })
})

test('what a query names several times is read once', async () => {
  const query = `{
    a: package(namespace: "acme", name: "web1") { name stats { versions } }
    b: package(namespace: "acme", name: "web1") { kind stats { packages } latest { package { name } } }
    packages(limit: 1) { entries { id { name } } }
    again: packages(limit: 1) { entries { kind } }
  }`
  expect(await callsDuring(() => run(query))).toEqual({
    getPackage: 1,
    stats: 1,
    checkUpdates: 1,
    listPackages: 1,
  })
})

/** A reading that answers at once, from a state with this index. */
function readingAt(index: number): Reading<string> {
  return {
    operation: `readingAt${index}`,
    summary: '',
    query: {},
    answer: text(''),
    read: async () => ({ index, historyId: 'one', body: 'found' }),
  }
}

const readAll = (readings: readonly Reading<string>[]) =>
  Promise.allSettled(readings.map((each, n) => reads.read(each, { name: `${n}` }, {})))

test('an answer names the oldest state of its parts', async () => {
  expect(reads.reflected).toBeUndefined()
  await readAll([7, 3, 5].map(readingAt))
  expect(reads.reflected).toEqual({ index: 3, historyId: 'one' })
})

test('only so many calls run at once, and the others follow', async () => {
  let running = 0
  let most = 0
  const slow: Reading<string> = {
    ...readingAt(1),
    async read() {
      most = Math.max(most, ++running)
      await new Promise(setImmediate)
      running--
      return { index: 1, historyId: 'one', body: 'found' }
    },
  }
  const outcomes = await readAll(Array(100).fill(slow))
  expect(outcomes.filter(({ status }) => status === 'fulfilled')).toHaveLength(100)
  expect(most).toBe(GRAPHQL_LIMITS.callsAtOnceMax)
})

test('nothing more is read for a client that has left', async () => {
  let asked = 0
  const impatient = new RequestReads(new GatewayCaller(client, undefined, nodeClock), {}, () => asked === 40)
  const counting: Reading<string> = {
    ...readingAt(1),
    async read() {
      asked++
      return { index: 1, historyId: 'one', body: 'found' }
    },
  }
  const all = Array.from({ length: 100 }, (_, n) => impatient.read(counting, { name: `${n}` }, {}))
  expect((await Promise.allSettled(all)).at(-1)).toMatchObject({ reason: { reason: 'CANCELLED' } })
  expect(asked).toBe(40)
})

test('a query that needs too many calls gets the first ones, and an error for each of the others', async () => {
  const { callsMax } = GRAPHQL_LIMITS
  const outcomes = await readAll(Array(callsMax + 1).fill(readingAt(1)))
  expect(outcomes.filter(({ status }) => status === 'fulfilled')).toHaveLength(callsMax)
  expect(outcomes.at(-1)).toMatchObject({
    reason: { reason: 'LIMIT_EXCEEDED', message: expect.stringContaining(`${callsMax}`) },
  })
})
