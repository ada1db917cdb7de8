import type { Reflected } from '../../interface/answer.js'
import type { ReplicaRole, Replication } from '../../interface/replication.js'
import type { SignedVersion } from '../../model/signed-write.js'
import type { RpcClient } from '../transport/rpc-client.js'
import { ClusterAdministration } from './cluster-administration.js'
import { ClusterRegistry } from './cluster-registry.js'

/** {@link Replication} on a cluster's ClusterService. */
export class ClusterReplication extends ClusterAdministration implements Replication {
  readonly #caller: RpcClient
  readonly #registry: ClusterRegistry

  constructor(caller: RpcClient) {
    super()
    this.#caller = caller
    this.#registry = new ClusterRegistry(caller)
  }

  async initialize(): Promise<void> {
    await this.syncFromLeader()
  }

  async replicate(version: SignedVersion): Promise<Reflected> {
    const { index, historyId } = await this.#registry.register(version)
    return { index, historyId }
  }

  async role(): Promise<ReplicaRole> {
    const { nodes, answeredBy } = await this.clusterStatus()
    return nodes.find(({ id }) => id === answeredBy)?.role ?? 'unknown'
  }

  /** Waits by making a linearizable read, which reflects every write acknowledged before it. */
  async syncFromLeader(): Promise<Reflected> {
    const { index, historyId } = await this.#registry.getStats()
    return { index, historyId }
  }

  protected override async cluster(): Promise<RpcClient> {
    return this.#caller
  }
}
