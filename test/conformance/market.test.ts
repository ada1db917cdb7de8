import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { DEFAULT_TIMES } from '../../src/client/client-builder.js'
import { callerParts } from '../../src/client/client-parts.js'
import { CallerIdentity } from '../../src/client/transport/caller-identity.js'
import { EndpointPool } from '../../src/client/transport/endpoint.js'
import { GatewayEndpoint } from '../../src/client/transport/gateway-endpoint.js'
import { RpcClient } from '../../src/client/transport/rpc-client.js'
import { Session } from '../../src/client/transport/session.js'
import { webClock, webRandom } from '../../src/client/transport/web-runtime.js'
import { MarketplaceBuilder } from '../../src/compose/marketplace-builder.js'
import {
  packageStoreConformance,
  type RegistryHarness,
  type ReplicationHarness,
  registryConformance,
  replicationConformance,
  type SearchEngineHarness,
  searchEngineConformance,
} from '../../src/conformance.js'
import {
  type EmbeddedRegistry,
  openLocalRegistry,
  openMemoryRegistry,
  openPackageStore,
} from '../../src/embedded.js'
import { plainChannel } from '../../src/rpc/peer-security.js'
import { LogLines, startGateway } from '../integration/gateway-fixture.js'
import { newSigner } from '../integration/package-fixture.js'
import { TestCluster } from '../integration/test-cluster.js'
import { IS_LONG } from '../suites.js'

/** What all four suites of a registry work with. */
type MarketHarness = RegistryHarness & SearchEngineHarness & ReplicationHarness & { close(): Promise<void> }

function embedded(opened: EmbeddedRegistry, cleanUp: () => Promise<void> = async () => {}): MarketHarness {
  const { registry, store, search, replication } = opened
  return {
    registry,
    store,
    search,
    replication,
    close: async () => {
      await opened[Symbol.asyncDispose]()
      await cleanUp()
    },
  }
}

async function inFolder<T>(
  open: (folder: string) => Promise<T>,
): Promise<{ opened: T; cleanUp: () => Promise<void> }> {
  const folder = await mkdtemp(join(tmpdir(), 'ggen-market-conformance-'))
  // A merge of the search index that was dropped may write one more file.
  const cleanUp = () => rm(folder, { recursive: true, force: true, maxRetries: 10, retryDelay: 50 })
  return { opened: await open(folder), cleanUp }
}

async function local(search: 'tantivy' | 'memory'): Promise<MarketHarness> {
  const { opened, cleanUp } = await inFolder((folder) => openLocalRegistry({ folder, search }))
  return embedded(opened, cleanUp)
}

/** The second of two registries in one folder: its calls go to the first over a socket. */
async function shared(): Promise<MarketHarness> {
  const { opened, cleanUp } = await inFolder(async (folder) => {
    const holder = await openLocalRegistry({ folder })
    return { holder, guest: await openLocalRegistry({ folder }) }
  })
  return embedded(opened.guest, async () => {
    await opened.holder[Symbol.asyncDispose]()
    await cleanUp()
  })
}

async function clustered(nodes: number): Promise<MarketHarness & { readonly endpoints: readonly string[] }> {
  const cluster = await TestCluster.start(nodes)
  const caller = cluster.caller()
  const parts = callerParts(caller, undefined)
  return {
    ...parts,
    endpoints: cluster.endpoints,
    close: async () => {
      await parts.close()
      await cluster[Symbol.asyncDispose]()
    },
  }
}

async function behindGateway(): Promise<MarketHarness> {
  const cluster = await TestCluster.start(1)
  const gateway = await startGateway(cluster.endpoints, new LogLines())
  // A gateway takes work on the nodes only with a key.
  const identity = new CallerIdentity(newSigner(), webClock, webRandom)
  const pool = new EndpointPool([new GatewayEndpoint(gateway.publicUrl, plainChannel, identity)], 0)
  const parts = callerParts(new RpcClient(pool, new Session(), webClock, webRandom, DEFAULT_TIMES), undefined)
  return {
    ...parts,
    close: async () => {
      await parts.close()
      await gateway[Symbol.asyncDispose]()
      await cluster[Symbol.asyncDispose]()
    },
  }
}

/** The long ones only combine parts that the others have. */
const markets: Record<string, { members?: number; isLong?: true; make: () => Promise<MarketHarness> }> = {
  'in memory': { make: async () => embedded(await openMemoryRegistry()) },
  'embedded in a folder, tantivy': { make: () => local('tantivy') },
  'embedded in a folder, index in memory': { isLong: true, make: () => local('memory') },
  'in a folder that another program has open': { isLong: true, make: shared },
  'a cluster of one, over gRPC': { members: 1, isLong: true, make: () => clustered(1) },
  'a cluster of one, at the URL of its gateway': { members: 1, make: behindGateway },
  'a cluster of three, over gRPC': { members: 3, make: () => clustered(3) },
}

/** What a client says of its replicas, beside the registry that it works on. */
const clients: Record<string, { members?: number; make: () => Promise<MarketHarness> }> = {
  'a client of a registry and a replication of the caller’s own': {
    make: async () => {
      const own = await openMemoryRegistry()
      const client = new MarketplaceBuilder()
        .withRegistry(own.registry)
        .withPackageStore(own.store)
        .withReplication(own.replication)
        .build()
      return { ...embedded(own, () => client.close()), replication: client.replication }
    },
  },
  'a client of a cluster of three': {
    members: 3,
    make: async () => {
      const harness = await clustered(3)
      const client = new MarketplaceBuilder().withCluster(harness.endpoints).build()
      const close = async () => {
        await client.close()
        await harness.close()
      }
      return { ...harness, replication: client.replication, close }
    },
  },
}
for (const [name, { members, make }] of Object.entries(clients))
  replicationConformance(name, make, { members })

for (const [name, { members, isLong, make }] of Object.entries(markets)) {
  if (isLong && !IS_LONG) continue
  registryConformance(name, make, { files: true })
  packageStoreConformance(name, make, { leases: true })
  searchEngineConformance(name, make)
  replicationConformance(name, make, { members })
}

packageStoreConformance('packages only, in memory', async () => {
  const store = await openPackageStore(undefined)
  return { store, close: async () => store[Symbol.asyncDispose]() }
})
packageStoreConformance('packages only, in a folder', async () => {
  const { opened: store, cleanUp } = await inFolder((folder) => openPackageStore(folder))
  return {
    store,
    close: async () => {
      await store[Symbol.asyncDispose]()
      await cleanUp()
    },
  }
})
