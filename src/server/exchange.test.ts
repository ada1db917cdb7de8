import { afterEach, beforeEach, expect, test } from 'vitest'
import { access, changes, signerOf } from '../../test/state/access.js'
import { register, requestId, sha256 } from '../../test/state/history.js'
import { MemoryBlobStore } from '../blob/memory-blob-store.js'
import type { Command } from '../model/command.js'
import type { ClusterId, HistoryId, NodeId } from '../model/node-id.js'
import { MemoryState } from '../node/memory-state.js'
import type { PassedCheckpoint, PeerExchange } from '../order/peer-exchange.js'
import { DistrustedContent } from '../registry/publish/distrusted-content.js'
import type { Logger } from '../runtime/logger.js'
import { silentMetrics } from '../runtime/metrics.js'
import { nodeClock } from '../runtime/node-clock.js'
import { MemoryKeyValueStore } from '../storage/memory/memory-key-value-store.js'
import { OpensslVerifier } from '../trust/openssl-verifier.js'
import {
  checkpointText,
  formatNote,
  originOf,
  signatureLine,
  signerName,
} from '../trust/transparency/checkpoint.js'
import { Exchange } from './exchange.js'

const members = ['node-1', 'node-2', 'node-3'] as NodeId[]
const strangers = ['eve', 'mallory', 'trudy'] as NodeId[]
const webFile = sha256('content of acme/web@1.0.0')

let state: MemoryState
let disk: MemoryBlobStore
let exchange: Exchange
let newest: { size: number; note: string }
let lines: string[]

const eventually = <T>(ask: () => T) => expect.poll(ask, { timeout: 20_000 })

/** Opens a registry whose log names the members, and has some packages. */
async function openRegistry(...ids: string[]): Promise<MemoryState> {
  const registry = await MemoryState.open({
    clusterId: 'c1'.repeat(16) as ClusterId,
    historyId: 'd1'.repeat(16) as HistoryId,
    nodeId: 'node-1' as NodeId,
    store: new MemoryKeyValueStore(),
    clock: { ...nodeClock, wallMs: () => 1_790_000_000_000 },
  })
  const signers = members.map((id) => ({ id, publicKey: signerOf(id).publicKey }))
  const commands: Command[] = [
    { type: 'signers', requestId: requestId(1), signers },
    ...ids.map((id) => register(id)),
  ]
  for (const command of commands) await registry.propose(command)
  return registry
}

/** Signs the first leaves of a registry, or all. */
async function sign(
  registry: MemoryState,
  size?: number,
  by = members,
  origin = originOf(registry.clusterId),
) {
  await using view = await registry.view()
  const head = { size: size ?? view.tree.size, root: view.tree.root(size) }
  const text = checkpointText(origin, head)
  const lineOf = (id: NodeId) => {
    const { publicKey } = signerOf(id)
    return signatureLine(
      signerName(origin, id),
      publicKey,
      signerOf(id).sign(new TextEncoder().encode(text)).value,
    )
  }
  return { size: head.size, note: formatNote(text, by.map(lineOf)) }
}

/** What an honest peer answers. */
async function passedBy(registry: MemoryState, knownSize: number): Promise<PassedCheckpoint> {
  const { size, note } = await sign(registry)
  await using view = await registry.view()
  return { note, consistency: view.tree.consistencyProof(knownSize, size) }
}

function open(): Exchange {
  const say = (fields: object, message: string) => void lines.push(`${message} ${JSON.stringify(fields)}`)
  const logger: Logger = { debug() {}, info: say, warn: say, error: say, child: () => logger }
  return new Exchange({
    context: { state, verifier: new OpensslVerifier(), distrustedContent: new DistrustedContent() },
    log: {
      newest: async () => newest,
      take: (checkpoint) => {
        newest = checkpoint
      },
      checkpoint: () => Promise.reject(new Error('cut off')),
      admitted() {},
    },
    ownDisk: disk,
    logger,
    metrics: silentMetrics,
  })
}

function peersWith(parts: { offered?: PassedCheckpoint; file?: Buffer; isClosed?: boolean }): PeerExchange {
  const { offered, file, isClosed = false } = parts
  return {
    address: '',
    isClosed,
    fetch: async (_digest, _sizeBytesMax, take) => {
      if (file === undefined) return false
      await take(
        (async function* () {
          yield file
        })(),
      )
      return true
    },
    async *checkpoints() {
      if (offered !== undefined) yield { peer: 'peer-7', checkpoint: offered }
    },
    async [Symbol.asyncDispose]() {},
  }
}

beforeEach(async () => {
  state = await openRegistry('acme/web@1.0.0', 'acme/web@2.0.0')
  newest = await sign(state, 2)
  disk = new MemoryBlobStore()
  lines = []
  exchange = open()
})

afterEach(() => exchange[Symbol.asyncDispose]())

test('cut off, a node takes the newer checkpoint of a peer', async () => {
  exchange.start(peersWith({ offered: await passedBy(state, 2) }))
  await eventually(() => newest.size).toBe(3)
  expect(lines).toEqual([])
})

test.each([
  ['rewound', async () => ({ ...(await sign(state, 1)), consistency: [] })],
  ['forked', async () => passedBy(await openRegistry('acme/evil@1.0.0', 'acme/web@2.0.0'), 2)],
  // It continues what was signed, but not what this node has.
  ['forked', async () => passedBy(await openRegistry('acme/web@1.0.0', 'acme/evil@2.0.0'), 2)],
  ['forked', async () => ({ ...(await passedBy(state, 2)), consistency: [] })],
  ['signers', async () => ({ ...(await passedBy(state, 2)), ...(await sign(state, 3, strangers)) })],
  [
    'signers',
    async () => ({ ...(await passedBy(state, 2)), ...(await sign(state, 3, members.slice(1, 2))) }),
  ],
  [
    'otherLog',
    async () => ({ ...(await passedBy(state, 2)), ...(await sign(state, 3, members, 'another')) }),
  ],
  ['unreadable', async () => ({ note: 'no checkpoint\n', consistency: [] })],
])('a %s checkpoint is refused, and the log names the peer', async (fault, offer) => {
  const before = newest
  exchange.start(peersWith({ offered: await offer() }))
  await eventually(() => lines).toEqual([
    `a checkpoint of a peer was refused {"peer":"peer-7","fault":"${fault}"}`,
  ])
  expect(newest).toBe(before)
})

test('a checkpoint with more than this node has is no reason for trouble, but serves nothing', async () => {
  const other = await openRegistry('acme/web@1.0.0', 'acme/web@2.0.0', 'acme/web@3.0.0')
  exchange.start(peersWith({ offered: await passedBy(other, 2) }))
  await eventually(() => lines).toEqual(['a peer knows changes that this node lacks {"peer":"peer-7"}'])
  expect(newest.size).toBe(2)
})

test('only files in the signed part of the log are fetched', async () => {
  exchange.start(peersWith({ file: Buffer.from('content of acme/web@1.0.0') }))
  expect(await exchange.bring(webFile)).toBe(true)
  expect(await disk.info(webFile)).toBeDefined()
  exchange.start(peersWith({ file: Buffer.from('content of acme/web@2.0.0') }))
  const unsigned = sha256('content of acme/web@2.0.0')
  expect(await exchange.bring(unsigned)).toBe(false)
  newest = await sign(state, 3, strangers)
  expect(await exchange.bring(unsigned)).toBe(false)
  newest = await sign(state)
  expect(await exchange.bring(unsigned)).toBe(true)
  expect(await exchange.bring(sha256('nothing of this registry'))).toBe(false)
})

test('peers get only files that the registry has published', async () => {
  const range = { offset: 0 }
  const chunksOf = async function* (text: string) {
    yield Buffer.from(text)
  }
  expect(await exchange.shared.open(webFile, range)).toBeUndefined()
  await disk.write(chunksOf('content of acme/web@1.0.0'))
  expect((await exchange.shared.open(webFile, range))?.info.digest).toBe(webFile)
  const { digest } = await disk.write(chunksOf('not published yet'))
  expect(await exchange.shared.open(digest, range)).toBeUndefined()
})

test('a private registry exchanges nothing, unless a key keeps strangers out', async () => {
  const { clusterId } = state
  await state.propose(access(changes.claim('ada'), 'ada', { clusterId }))
  await state.propose(access(changes.mode('private'), 'ada', { clusterId }))
  expect(state.applied.access?.mode).toBe('private')
  const file = Buffer.from('content of acme/web@1.0.0')
  exchange.start(peersWith({ file }))
  await eventually(() => lines.join()).toContain('nothing is exchanged: the registry is private')
  expect(await exchange.bring(webFile)).toBe(false)
  expect(await exchange.shared.checkpoint(0)).toBeUndefined()
  await using closed = open()
  closed.start(peersWith({ file, isClosed: true }))
  expect(await closed.bring(webFile)).toBe(true)
  expect(await closed.shared.open(webFile, { offset: 0 })).toBeDefined()
  expect(await exchange.shared.open(webFile, { offset: 0 })).toBeUndefined()
  expect((await closed.shared.checkpoint(0))?.note).toBe(newest.note)
})
