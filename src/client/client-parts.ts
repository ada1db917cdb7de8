import type { PackageStore } from '../interface/package-store.js'
import type { Registry } from '../interface/registry.js'
import type { Replication } from '../interface/replication.js'
import type { SearchEngine } from '../interface/search-engine.js'
import { MarketplaceError } from '../model/error.js'
import { ClusterPackageStore } from './cluster/cluster-package-store.js'
import { ClusterRegistry } from './cluster/cluster-registry.js'
import { ClusterReplication } from './cluster/cluster-replication.js'
import { ClusterSearch } from './cluster/cluster-search.js'
import type { RpcClient } from './transport/rpc-client.js'
import { VerifiedStore } from './verified-store.js'

/** The parts of a client, as chosen by its builder. */
export interface ClientParts {
  readonly registry: Registry
  readonly store: PackageStore
  readonly search: SearchEngine
  readonly replication: Replication
  /**
   * True if the store is separate from the registry. The client then publishes in two steps: it stores the content and
   * registers the version.
   */
  readonly storesContentItself: boolean
  /** Only for a cluster. */
  readonly caller?: RpcClient | undefined
  close(): Promise<void>
}

/** The parts of a client for a cluster. */
export function callerParts(caller: RpcClient, search: SearchEngine | undefined): ClientParts {
  return {
    registry: new ClusterRegistry(caller),
    store: new ClusterPackageStore(caller),
    search: search ?? new ClusterSearch(caller),
    replication: new ClusterReplication(caller),
    storesContentItself: false,
    caller,
    close: async () => caller.pool.close(),
  }
}

/** The parts of a client for objects that the caller provides. The client does not close them. */
export function ownParts(
  registry: Registry,
  store: PackageStore,
  { search, replication }: Partial<Pick<ClientParts, 'search' | 'replication'>>,
  close: () => Promise<void> = async () => {},
): ClientParts {
  return {
    registry,
    store: new VerifiedStore(store),
    search: search ?? NO_SEARCH,
    replication: replication ?? NO_REPLICATION,
    storesContentItself: true,
    close,
  }
}

const NO_SEARCH: SearchEngine = {
  search: noSearch,
  suggest: noSearch,
  facets: noSearch,
  similar: noSearch,
  autocorrect: noSearch,
  popularSearches: noSearch,
  async *rebuild() {
    yield await noSearch()
  },
  optimize: noSearch,
  stats: noSearch,
}

const NO_REPLICATION: Replication = {
  initialize: noReplication,
  replicate: noReplication,
  role: noReplication,
  clusterStatus: noReplication,
  addPeer: noReplication,
  removePeer: noReplication,
  syncFromLeader: noReplication,
  replicationLag: noReplication,
}

async function noSearch(): Promise<never> {
  throw broughtAlong('search', 'add a search engine with withSearchEngine')
}

async function noReplication(): Promise<never> {
  throw broughtAlong('replication', 'add one with withReplication')
}

function broughtAlong(what: string, help: string): MarketplaceError {
  return new MarketplaceError({
    reason: 'UNSUPPORTED',
    message: `the registry of this client has no ${what}`,
    help,
  })
}
