import type { BlobRange, OpenedBlob } from '../blob/blob-store.js'
import type { Digest } from '../model/content-hash.js'
import type { ClusterId } from '../model/node-id.js'

/** The newest list of changes that the members have signed, as it goes from peer to peer. */
export interface PassedCheckpoint {
  /** A signed note. */
  readonly note: string
  /** Proves that the list only grew since the size that was asked about. */
  readonly consistency: readonly Uint8Array[]
}

/** What a node gives to peers that nobody trusts. */
export interface SharedRegistry {
  /** Peers of other registries have nothing to say to this one. */
  readonly clusterId: ClusterId
  /** Opens a part of a package file. Undefined if it is not on this node, or not for everybody. */
  open(digest: Digest, range: BlobRange): Promise<OpenedBlob | undefined>
  /** Undefined if this node has nothing newer. */
  checkpoint(knownSize: number): Promise<PassedCheckpoint | undefined>
}

/** Connections to peers that nobody trusts. Whoever uses it checks what they send. */
export interface PeerExchange extends AsyncDisposable {
  /** Where it listens, for the log. */
  readonly address: string
  /** Whether only peers with a common key can connect. */
  readonly isClosed: boolean
  /**
   * Asks one peer after the other for a file, until `take` accepts what one sends. It rejects if the bytes are wrong.
   * @param sizeBytesMax a peer that has a larger file is passed over
   * @returns whether a peer sent it
   */
  fetch(
    digest: Digest,
    sizeBytesMax: number,
    take: (body: AsyncIterable<Uint8Array>) => Promise<unknown>,
  ): Promise<boolean>
  /** Asks all peers for a checkpoint that is newer than the known one. */
  checkpoints(
    knownSize: number,
  ): AsyncIterable<{ readonly peer: string; readonly checkpoint: PassedCheckpoint }>
}
