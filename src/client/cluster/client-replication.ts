import type { Reflected } from '../../interface/answer.js'
import type { Replication, ReplicationStatus } from '../../interface/replication.js'
import type { SignedVersion } from '../../model/signed-write.js'
import type { ClientCalls } from '../calls/client-calls.js'

/**
 * `client.replication`. Opens the client's parts with the first call, and makes the client's reads reflect its writes.
 */
export class ClientReplication implements Replication {
  constructor(private readonly calls: ClientCalls) {}

  initialize(): Promise<void> {
    return this.calls.counted('initialize', ({ replication }) => replication.initialize())
  }

  replicate(version: SignedVersion): Promise<Reflected> {
    return this.calls.write('replicate', ({ replication }) => replication.replicate(version))
  }

  role() {
    return this.calls.counted('role', ({ replication }) => replication.role())
  }

  clusterStatus(): Promise<ReplicationStatus> {
    return this.calls.counted('clusterStatus', ({ replication }) => replication.clusterStatus())
  }

  addPeer(id: string, peerAddress: string) {
    return this.calls.counted('addPeer', ({ replication }) => replication.addPeer(id, peerAddress))
  }

  removePeer(id: string) {
    return this.calls.counted('removePeer', ({ replication }) => replication.removePeer(id))
  }

  syncFromLeader(): Promise<Reflected> {
    return this.calls.counted('syncFromLeader', ({ replication }) => replication.syncFromLeader())
  }

  replicationLag() {
    return this.calls.counted('replicationLag', ({ replication }) => replication.replicationLag())
  }
}
