import { afterEach, beforeEach, expect, test } from 'vitest'
import { metadataOf, signedVersion } from '../../test/registry/signed-package.js'
import { type EmbeddedRegistry, openMemoryRegistry } from '../embedded.js'
import type { ListOptions } from '../interface/answer.js'
import { ForwardingRegistry } from '../interface/forwarding-registry.js'
import { MarketplaceError } from '../model/error.js'
import { MemoryMetrics } from '../runtime/memory-metrics.js'
import { nodeClock } from '../runtime/node-clock.js'
import { ClientCalls } from './calls/client-calls.js'
import { type ClientParts, ownParts } from './client-parts.js'
import { SessionRegistry } from './session-registry.js'
import { Session } from './transport/session.js'

/** Remembers what listings were asked for. */
class AskedRegistry extends ForwardingRegistry {
  readonly asked: (ListOptions | undefined)[] = []

  override listRecent(options?: ListOptions) {
    this.asked.push(options)
    return super.listRecent(options)
  }
}

let own: EmbeddedRegistry
let inner: AskedRegistry
let metrics: MemoryMetrics
let parts: () => Promise<ClientParts>
let registry: SessionRegistry

beforeEach(async () => {
  own = await openMemoryRegistry()
  inner = new AskedRegistry(own.registry)
  metrics = new MemoryMetrics()
  parts = async () => ownParts(inner, own.store, {})
  const session = new Session()
  registry = new SessionRegistry(new ClientCalls(() => parts(), { session, clock: nodeClock, metrics }))
})
afterEach(() => own[Symbol.asyncDispose]())

async function callsOf(family: string) {
  const families = await metrics.snapshot()
  return families.find(({ name }) => name === family)?.series.map(({ labels }) => labels.call)
}

test('a read asks for what was written before, beside what its caller asks for', async () => {
  await registry.listRecent({ pageSize: 5 })
  const { index, historyId } = await registry.register(signedVersion(metadataOf('acme/web@1.0.0')))
  const { entries } = await registry.listRecent({ pageSize: 5 })
  expect(entries).toHaveLength(1)
  await registry.listRecent({ minIndex: 1 })
  expect(inner.asked).toEqual([{ pageSize: 5 }, { pageSize: 5, minIndex: index, historyId }, { minIndex: 1 }])
})

test('every call is counted, also one that fails and one for which nothing could be opened', async () => {
  const opens = parts
  parts = () => Promise.reject(new MarketplaceError({ reason: 'FOLDER_LOCKED', message: 'in use', help: '' }))
  await expect(registry.listRecent()).rejects.toMatchObject({ reason: 'FOLDER_LOCKED' })
  parts = opens
  await expect(registry.isYanked({ name: 'none' } as never)).rejects.toMatchObject({
    reason: 'PACKAGE_NOT_FOUND',
  })
  await registry.listPackages()
  expect(await callsOf('client_call_seconds')).toEqual(['listRecent', 'isYanked', 'listPackages'])
})

test('many versions are registered one after the other if the registry takes no stream, and remembered', async () => {
  const versions = async function* () {
    for (const name of ['one', 'two']) yield signedVersion(metadataOf(`acme/${name}@1.0.0`))
  }
  let last = 0
  for await (const outcome of registry.registerMany(versions()))
    if ('receipt' in outcome) last = outcome.receipt.index
  await registry.listRecent()
  expect(inner.asked).toMatchObject([{ minIndex: last }])
})
