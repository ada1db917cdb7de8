import { expect, test } from 'vitest'
import { MemoryBlobStore } from '../../src/blob/memory-blob-store.js'
import { openBackendRegistry } from '../../src/compose/backend-registry.js'
import { expectRefusal } from '../../src/conformance/refusal.js'
import { anna, metadataOf, signedVersion } from '../../src/conformance/signed-package.js'
import {
  type Backend,
  packageStoreConformance,
  registryConformance,
  replicationConformance,
  searchEngineConformance,
} from '../../src/conformance.js'
import { MemoryKeyValueStore } from '../../src/storage/memory/memory-key-value-store.js'
import { SharedOrder } from './memory-order.js'

/** Bytes in memory, as a backend. */
function bytes(): Backend {
  const store = new MemoryBlobStore()
  return {
    place: 'memory',
    openBytes: async () => Object.assign(store, { [Symbol.asyncDispose]: async () => {} }),
  }
}

const markets: Record<string, () => Backend> = {
  'a shared order and shared bytes': () => {
    const shared = new SharedOrder()
    return { ...bytes(), openOrder: async () => shared.open() }
  },
  'a state and bytes of one process': () => ({
    ...bytes(),
    openState: async () => new MemoryKeyValueStore(),
  }),
}

for (const [name, backend] of Object.entries(markets)) {
  const make = async () => {
    const opened = await openBackendRegistry({ backends: [backend()], search: 'memory' })
    return { ...opened, close: async () => opened[Symbol.asyncDispose]() }
  }
  registryConformance(name, make, { files: true })
  packageStoreConformance(name, make, { leases: true })
  searchEngineConformance(name, make)
  replicationConformance(name, make)

  // Not in the conformance suite, which search engines for earlier releases must keep passing.
  test(`${name}: formats filter, and are counted on request; an unknown one is refused`, async () => {
    await using opened = await openBackendRegistry({ backends: [backend()], search: 'memory' })
    const { registry, search } = opened
    const { index: minIndex } = await registry.register(signedVersion(metadataOf('acme/web@1.0.0'), {}, anna))
    const query = 'web'
    expect((await search.search({ query: 'web format:ggen,npm', minIndex })).total).toBe(1)
    expect((await search.search({ query, filter: { formats: ['npm', 'oci'] }, minIndex })).total).toBe(0)
    expect((await search.facets({ query, facets: ['formats'], minIndex })).facets).toEqual([
      { facet: 'formats', values: [{ value: 'ggen', count: 1 }] },
    ])
    expect((await search.search({ query: '-format:cobol' })).total).toBe(1)
    const unknown = search.search({ query, filter: { formats: ['cobol'] } })
    expect((await expectRefusal(unknown, 'INVALID_ARGUMENT')).help).toContain('pypi')
  })
}
