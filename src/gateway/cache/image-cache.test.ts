import { expect, test, vi } from 'vitest'
import { toImageTag, toRepository } from '../../model/image-name.js'
import type { GatewayCaller } from '../callers.js'
import type { Grant } from '../edge/authorizer.js'
import { IMAGE_ENTRY_BYTES, ImageCache } from './image-cache.js'

const CONTENT_BYTES = 5_000
const newGrant = (): Grant => ({ mode: 'private', isPublisher: false, isReadOnly: true })

/** A cache with room for two manifests. */
function setUp() {
  let change = () => {}
  const feed = {
    demand: { minIndex: 7 },
    onChange(listener: (changes: []) => void) {
      change = () => listener([])
    },
  }
  const getManifest = vi.fn(async () => ({ manifest: {}, content: new Uint8Array(CONTENT_BYTES) }))
  const newCaller = () => ({ client: { images: { getManifest } } }) as unknown as GatewayCaller
  const [ada, bob] = [newCaller(), newCaller()]
  const grants = new Map([ada, bob].map((each) => [each, newGrant()]))
  const current = (caller: GatewayCaller) => grants.get(caller)
  const cache = new ImageCache(feed, { current }, 2 * (CONTENT_BYTES + IMAGE_ENTRY_BYTES))
  const pull = (tag = 'a', caller = ada) =>
    cache.manifest(caller, toRepository('acme/web'), { tag: toImageTag(tag) })
  return { ada, bob, grants, getManifest, pull, change: () => change() }
}

test('pulls of one caller share a call, and another caller makes its own', async () => {
  const { bob, getManifest, pull } = setUp()
  await Promise.all([pull(), pull()])
  await pull()
  expect(getManifest).toHaveBeenCalledTimes(1)
  await pull('a', bob)
  expect(getManifest).toHaveBeenCalledTimes(2)
})

test('with each new grant a node hears of the pull, and without a grant of every pull', async () => {
  const { ada, grants, getManifest, pull } = setUp()
  await pull()
  grants.set(ada, newGrant())
  await pull()
  grants.delete(ada)
  await pull()
  await pull()
  const call = [expect.anything(), { tag: 'a' }, { minIndex: 7, isPull: true }]
  expect(getManifest.mock.calls).toEqual([call, call, call, call])
})

test('an answer that was under way at a change is not kept, even if the change is hidden', async () => {
  const { getManifest, pull, change } = setUp()
  const first = pull()
  change()
  await first
  await pull()
  expect(getManifest).toHaveBeenCalledTimes(2)
})

test('a failure is not kept', async () => {
  const { getManifest, pull } = setUp()
  getManifest.mockRejectedValueOnce(new Error('no node'))
  await expect(pull()).rejects.toThrow('no node')
  await expect(pull()).resolves.toBeDefined()
})

test('at the limit of bytes, the manifest that was used longest ago goes', async () => {
  const { getManifest, pull } = setUp()
  for (const tag of 'abaca') await pull(tag)
  expect(getManifest).toHaveBeenCalledTimes(3)
  await pull('b')
  expect(getManifest).toHaveBeenCalledTimes(4)
})
