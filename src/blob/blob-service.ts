import type { Digest } from '../model/content-hash.js'
import { hasReason } from '../model/error.js'
import type { PeerCall, PeerReply, PeerTransport } from '../rpc/peer-transport.js'
import {
  decodeFetchRequest,
  decodeInfoRequest,
  decodeStoreRequest,
  encodeFetchReply,
  encodeInfoReply,
  encodeStoreReply,
  FETCH_PROCEDURE,
  INFO_PROCEDURE,
  STORE_PROCEDURE,
} from './blob-message.js'
import type { KeptBlobStore } from './kept-blob-store.js'

/** Serves the blob procedures to peers: stores their blobs, takes out leases, and sends blobs from its own disk. */
export class BlobService {
  readonly #arriving = new Map<Digest, number>()

  constructor(
    private readonly ownDisk: KeptBlobStore,
    /** The current log time, at which new leases start. */
    private readonly logTimeMs: () => number,
    /** Duration of a lease, in log time. */
    private readonly leaseMs: number,
    /** Called with a blob that was found damaged while it was sent. */
    private readonly damaged: (digest: Digest) => void,
  ) {}

  serveOn(transport: PeerTransport): void {
    transport.serve(STORE_PROCEDURE, (_from, call) => this.#store(call))
    transport.serve(FETCH_PROCEDURE, (_from, call) => this.#fetch(call))
    transport.serve(INFO_PROCEDURE, (_from, call) => this.#info(call))
  }

  /** Whether a peer is sending this blob right now. */
  isArriving(digest: Digest): boolean {
    return this.#arriving.has(digest)
  }

  /** Returns the log time at which a lease taken out now ends. */
  leaseEndMs(): number {
    return this.logTimeMs() + this.leaseMs
  }

  async #store(call: PeerCall): Promise<PeerReply> {
    const expect = decodeStoreRequest(call.header)
    let leaseEndMs = 0
    const keepUntilMs = () => {
      leaseEndMs = this.leaseEndMs()
      return leaseEndMs
    }
    this.#arrives(expect.digest, 1)
    try {
      const info = await this.ownDisk.write(call.body ?? empty(), expect, { keepUntilMs })
      return { header: encodeStoreReply({ ...info, leaseEndMs }) }
    } finally {
      this.#arrives(expect.digest, -1)
    }
  }

  async #fetch(call: PeerCall): Promise<PeerReply> {
    const { digest, ...range } = decodeFetchRequest(call.header)
    const { info, body } = await this.ownDisk.read(digest, range)
    return { header: encodeFetchReply(info), body: this.#watched(digest, body) }
  }

  async #info(call: PeerCall): Promise<PeerReply> {
    const { digest, keep } = decodeInfoRequest(call.header)
    const leaseEndMs = keep ? this.leaseEndMs() : 0
    const info = keep ? await this.ownDisk.keep(digest, leaseEndMs) : await this.ownDisk.info(digest)
    const found = info === undefined ? {} : { found: { sizeBytes: info.sizeBytes, leaseEndMs } }
    return { header: encodeInfoReply(found) }
  }

  async *#watched(digest: Digest, body: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
    try {
      yield* body
    } catch (error) {
      if (hasReason(error, 'BLOB_CORRUPT')) this.damaged(digest)
      throw error
    }
  }

  #arrives(digest: Digest | undefined, change: number): void {
    if (digest === undefined) return
    const count = (this.#arriving.get(digest) ?? 0) + change
    if (count > 0) this.#arriving.set(digest, count)
    else this.#arriving.delete(digest)
  }
}

async function* empty(): AsyncGenerator<Uint8Array> {}
