import type { Digest } from '../model/content-hash.js'
import { hasReason } from '../model/error.js'
import type { NodeId } from '../model/node-id.js'
import type { PeerTransport } from '../rpc/peer-transport.js'
import {
  decodeFetchReply,
  decodeInfoReply,
  decodeStoreReply,
  encodeFetchRequest,
  encodeInfoRequest,
  encodeStoreRequest,
  FETCH_PROCEDURE,
  INFO_PROCEDURE,
  type InfoReply,
  STORE_PROCEDURE,
  type StoreReply,
  type StoreRequest,
} from './blob-message.js'
import type { BlobRange } from './blob-store.js'

export interface PeerLimits {
  /** A peer that sends nothing for this long, before its reply or within a body, counts as unreachable for this request. */
  readonly silenceMs: number
  /** The same limit while the peer stores a blob; it is higher because a disk may be slow. */
  readonly storeSilenceMs: number
}

/** Part of a blob that a peer is sending. */
export interface PeerBody {
  readonly peer: NodeId
  /** Size of the whole blob. */
  readonly sizeBytes: number
  readonly body: AsyncIterable<Uint8Array>
}

/** Calls the blob procedures of other nodes. */
export class BlobPeers {
  constructor(
    private readonly transport: PeerTransport,
    private readonly limits: PeerLimits,
  ) {}

  /** Sends a blob. Resolves once the blob and a lease for it are on the peer's disk. */
  async store(peer: NodeId, request: StoreRequest, body: AsyncIterable<Uint8Array>): Promise<StoreReply> {
    const call = { header: encodeStoreRequest(request), body }
    const deadlineMs = this.limits.storeSilenceMs
    const reply = await this.transport.call(peer, STORE_PROCEDURE, call, { deadlineMs })
    return decodeStoreReply(reply.header)
  }

  /** Asks whether a peer holds a blob. With `keep`, the peer also takes out a new lease for it. */
  async info(peer: NodeId, digest: Digest, keep: boolean): Promise<InfoReply> {
    const call = { header: encodeInfoRequest({ digest, keep }) }
    const deadlineMs = this.limits.silenceMs
    const reply = await this.transport.call(peer, INFO_PROCEDURE, call, { deadlineMs })
    return decodeInfoReply(reply.header)
  }

  /** Starts to read a range from a peer. @throws BLOB_NOT_FOUND if the peer does not hold the blob; UNREACHABLE; DEADLINE */
  async fetch(peer: NodeId, digest: Digest, range: BlobRange): Promise<PeerBody> {
    const call = { header: encodeFetchRequest({ digest, ...range }) }
    const deadlineMs = this.limits.silenceMs
    const reply = await this.transport.call(peer, FETCH_PROCEDURE, call, { deadlineMs })
    return { peer, sizeBytes: decodeFetchReply(reply.header).sizeBytes, body: reply.body ?? nothing() }
  }
}

/** Whether this error is a peer's definite answer that it has no good copy of the blob. */
export function saysNotHeld(error: unknown): boolean {
  return hasReason(error, 'BLOB_NOT_FOUND', 'BLOB_CORRUPT')
}

async function* nothing(): AsyncGenerator<Uint8Array> {}
