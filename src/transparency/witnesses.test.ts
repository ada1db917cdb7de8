import { afterEach, beforeEach, expect, test } from 'vitest'
import { runFor } from '../../test/sim/run-until.js'
import { SimClock } from '../../test/sim/sim-clock.js'
import { signerOf } from '../../test/state/access.js'
import { register } from '../../test/state/history.js'
import { TestWitness } from '../../test/transparency/witness.mjs'
import type { ClusterId, HistoryId, NodeId } from '../model/node-id.js'
import { MemoryState } from '../node/memory-state.js'
import { type Logger, silentLogger } from '../runtime/logger.js'
import { MemoryMetrics } from '../runtime/memory-metrics.js'
import { NodeOutbound } from '../runtime/outbound/node-outbound.js'
import { MemoryKeyValueStore } from '../storage/memory/memory-key-value-store.js'
import { OpensslVerifier } from '../trust/openssl-verifier.js'
import {
  checkpointText,
  formatNote,
  originOf,
  parseCheckpoint,
  signatureLine,
  signerName,
  verifierKey,
} from '../trust/transparency/checkpoint.js'
import { cosignaturesBy, parseWitnessKey } from '../trust/transparency/cosignature.js'
import { RETRY_MS, ROUND_MS, Witnesses } from './witnesses.js'

const clusterId = 'c1'.repeat(16) as ClusterId
const origin = originOf(clusterId)
const member = signerOf('node-1')
const memberName = signerName(origin, 'node-1' as NodeId)
const verifier = new OpensslVerifier()

let clock: SimClock
let state: MemoryState
let ada: TestWitness
let bea: TestWitness
let logged: string[]
let metrics: MemoryMetrics
let asking: Witnesses
let published = 0

const logger: Logger = {
  ...silentLogger,
  warn: (_fields: unknown, message: string) => logged.push(message),
  info: (_fields: unknown, message: string) => logged.push(message),
}

/** Publishes some packages, and returns the tree as the members sign it. */
async function grow(leaves: number) {
  for (let i = 0; i < leaves; i++) await state.propose(register(`acme/web@1.${published++}.0`))
  await using view = await state.view()
  const { size } = view.tree
  const text = checkpointText(origin, { size, root: view.tree.root() })
  const signature = member.sign(new TextEncoder().encode(text)).value
  return { size, note: formatNote(text, [signatureLine(memberName, member.publicKey, signature)]) }
}

/** Asks the witnesses, and stores what they signed as the leader does. Returns who has signed. */
async function sign(checkpoint: Awaited<ReturnType<typeof grow>>, by = asking) {
  await runFor(clock, ROUND_MS)
  const signed = await by.sign(checkpoint)
  if (signed === undefined) return undefined
  await state.propose({ type: 'checkpointNote', requestId: 'ab'.repeat(16) as never, ...signed })
  return namesIn(signed.note)
}

function namesIn(note: string) {
  const read = parseCheckpoint(note)
  const witnesses = [ada, bea].map(({ key }) => parseWitnessKey(key))
  return read && cosignaturesBy(witnesses, read, verifier).map(({ name }) => name)
}

function witnessesAt(...witnesses: readonly { url: string; key: string; mayBePrivate?: boolean }[]) {
  const places = witnesses.map(({ url, key, mayBePrivate = true }) => ({
    ...parseWitnessKey(key),
    url,
    mayBePrivate,
  }))
  return new Witnesses(places, {
    state,
    outbound: new NodeOutbound(),
    verifier,
    clock: clock.forNode(),
    logger,
    metrics,
  })
}

const openState = () =>
  MemoryState.open({
    clusterId,
    historyId: 'd1'.repeat(16) as HistoryId,
    nodeId: 'node-1' as NodeId,
    store: new MemoryKeyValueStore(),
    clock: clock.forNode(),
  })

beforeEach(async () => {
  clock = new SimClock()
  logged = []
  metrics = new MemoryMetrics()
  state = await openState()
  ada = await new TestWitness('ada.example/witness').listen()
  bea = await new TestWitness('bea.example').listen()
  for (const witness of [ada, bea]) witness.addLog(origin, [verifierKey(memberName, member.publicKey)])
  asking = witnessesAt(ada, bea)
})

afterEach(async () => {
  asking.close()
  await ada[Symbol.asyncDispose]()
  await bea[Symbol.asyncDispose]()
})

test('witnesses sign a log while it grows, whatever its sizes are', async () => {
  for (const leaves of [1, 1, 2, 3, 1, 6, 2, 9]) {
    const checkpoint = await grow(leaves)
    expect(await sign(checkpoint)).toEqual([ada.name, bea.name])
    expect(ada.sizeOf(origin)).toBe(checkpoint.size)
  }
  expect(ada.answers).toEqual(Array(8).fill(200))
  expect(logged).toEqual([])
})

test('a checkpoint that all have signed is not sent again, and the next one not at once', async () => {
  const checkpoint = await grow(1)
  expect(await sign(checkpoint)).toHaveLength(2)
  expect(await sign(checkpoint)).toBeUndefined()
  const next = await grow(1)
  expect(await sign(next)).toHaveLength(2)
  expect(await asking.sign(await grow(1))).toBeUndefined()
  expect(ada.answers).toEqual([200, 200])
})

test('a new leader learns from the witness what it signed last', async () => {
  await sign(await grow(5))
  const next = witnessesAt(ada, bea)
  expect(await sign(await grow(4), next)).toHaveLength(2)
  expect(ada.answers).toEqual([200, 409, 200])
  next.close()
})

test('a log that lost entries is not signed', async () => {
  const before = await grow(2)
  await sign(await grow(3))
  expect(await sign(before, witnessesAt(ada))).toBeUndefined()
  expect(ada.answers).toEqual([200, 409])
  expect(ada.sizeOf(origin)).toBe(5)
})

test('a log with another past is not signed', async () => {
  await sign(await grow(3))
  state = await openState()
  const other = witnessesAt(ada)
  expect(await sign(await grow(4), other)).toBeUndefined()
  expect([ada.answers, ada.sizeOf(origin)]).toEqual([[200, 409, 422], 3])
  other.close()
})

test('nothing is sent to a private address that the settings do not allow', async () => {
  const url = ada.url.replace('http:', 'https:')
  const guarded = witnessesAt({ url, key: ada.key, mayBePrivate: false })
  expect(await sign(await grow(1), guarded)).toBeUndefined()
  expect([ada.answers, logged]).toEqual([[], ['a witness does not sign the log']])
  guarded.close()
})

test('what a witness signed wrongly is left out', async () => {
  ada.fault = 'forges'
  expect(await sign(await grow(1))).toEqual([bea.name])
  expect(await metrics.exportPrometheus()).toContain(
    'log_witness_failures_total{witness="ada.example/witness"} 1',
  )
})

test('one that went away is named once, and signs again when it is back', async () => {
  await ada.stop()
  const checkpoint = await grow(1)
  expect(await sign(checkpoint)).toEqual([bea.name])
  for (let tries = 0; tries < 3; tries++) {
    await runFor(clock, RETRY_MS)
    expect(await sign(checkpoint)).toBeUndefined()
  }
  expect(logged).toEqual(['a witness does not sign the log'])
  await ada.listen()
  await runFor(clock, RETRY_MS)
  expect(await sign(checkpoint)).toEqual([ada.name, bea.name])
  expect(logged.at(-1)).toBe('a witness signs the log again')
})

test('one that never answers keeps nobody waiting for long, and others sign', async () => {
  ada.fault = 'hangs'
  expect(await sign(await grow(1))).toEqual([bea.name])
  expect(await sign(await grow(1))).toEqual([bea.name])
  expect(logged).toHaveLength(1)
})

test('the end of a node does not wait for an answer', async () => {
  ada.fault = 'hangs'
  const alone = witnessesAt(ada)
  const signing = sign(await grow(1), alone)
  await runFor(clock, ROUND_MS)
  alone.close()
  expect([await signing, logged]).toEqual([undefined, []])
})

test('the newest checkpoint with witnesses stays while they are away', async () => {
  await sign(await grow(2))
  await state.propose({ type: 'checkpointNote', requestId: 'cd'.repeat(16) as never, ...(await grow(1)) })
  await using view = await state.view()
  expect([view.tree.checkpoint?.size, view.tree.witnessed?.size]).toEqual([3, 2])
  expect(namesIn(view.tree.witnessed?.note ?? '')).toHaveLength(2)
})
