import { MarketplaceBuilder } from '../../src/compose/marketplace-builder.js'
import { type EmbeddedRegistry, openMemoryRegistry } from '../../src/embedded.js'
import { Gateway } from '../../src/gateway/gateway.js'
import { silentLogger } from '../../src/runtime/logger.js'
import { nodeClock } from '../../src/runtime/node-clock.js'

/** A gateway on a free port, in front of a registry in memory. */
export interface MemoryGateway extends AsyncDisposable {
  readonly gateway: Gateway
  readonly registry: EmbeddedRegistry
}

export async function startMemoryGateway(): Promise<MemoryGateway> {
  const registry = await openMemoryRegistry()
  const { registry: packages, store, search, replication } = registry
  const gateway = await Gateway.start({
    listen: '127.0.0.1:0',
    connect: () =>
      new MarketplaceBuilder()
        .withRegistry(packages)
        .withPackageStore(store)
        .withSearchEngine(search)
        .withReplication(replication)
        .build(),
    clock: nodeClock,
    logger: silentLogger,
  })
  return {
    gateway,
    registry,
    async [Symbol.asyncDispose]() {
      await gateway[Symbol.asyncDispose]()
      await registry[Symbol.asyncDispose]()
    },
  }
}
