import { MemoryBlobStore } from '../../src/blob/memory-blob-store.js'
import { openBackendRegistry } from '../../src/compose/backend-registry.js'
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
}
