import { createHash } from 'node:crypto'
import type { Digest } from '../model/content-hash.js'
import { hasReason, MarketplaceError } from '../model/error.js'
import type { NodeId } from '../model/node-id.js'
import type { Random } from '../runtime/random.js'
import { blobCorrupt, blobNotFound } from './blob-error.js'
import { type BlobPeers, saysNotHeld } from './blob-peers.js'
import type { BlobInfo, BlobStore } from './blob-store.js'

/** The place to look when no peer has a blob. */
export const BEHIND = 'tiered storage'

type Source = NodeId | typeof BEHIND

/** Reads blobs from other nodes, or else from tiered storage. It continues with the next source if one fails. */
export class PeerRead {
  constructor(
    private readonly peers: BlobPeers,
    private readonly candidates: () => readonly NodeId[],
    private readonly random: Random,
    private readonly behind?: Pick<BlobStore, 'info' | 'read'>,
  ) {}

  /**
   * Asks all peers at once and returns the answer of the first one that holds the blob. If none does, it asks tiered storage.
   * @returns undefined if all reply that they do not hold it
   * @throws UNREACHABLE if none that replied holds it and some did not reply
   */
  async locate(digest: Digest): Promise<(BlobInfo & { readonly holder: Source }) | undefined> {
    const silent: Source[] = []
    const found = await firstDefined(
      this.candidates().map(async (peer) => {
        try {
          const { found } = await this.peers.info(peer, digest, false)
          return found === undefined ? undefined : { digest, sizeBytes: found.sizeBytes, holder: peer }
        } catch (error) {
          if (!saysNotHeld(error)) silent.push(peer)
          return undefined
        }
      }),
    )
    if (found !== undefined) return found
    const kept = await this.behind?.info(digest).catch(() => void silent.push(BEHIND))
    if (kept !== undefined) return { ...kept, holder: BEHIND }
    if (silent.length > 0) throw unreachable(digest, silent)
    return undefined
  }

  /**
   * Streams the bytes from `start` to `end`, from one source or from several in turn, beginning with `first`. If that is
   * the whole blob, it is hashed, and the last piece is held back until the hash is verified.
   * @throws BLOB_NOT_FOUND, BLOB_CORRUPT, UNREACHABLE
   */
  async *stream(info: BlobInfo, start: number, end: number, first?: Source): AsyncGenerator<Uint8Array> {
    const { digest, sizeBytes } = info
    const hash = start === 0 && end === sizeBytes ? createHash('sha256') : undefined
    const silent: Source[] = []
    let offset = start
    if (sizeBytes === 0 && hash?.digest('hex') !== digest) throw blobCorrupt(digest, 'is empty')
    if (offset === end) return
    for (const peer of this.#order(first)) {
      try {
        const range = { offset, lengthBytes: end - offset }
        const sent =
          peer === BEHIND ? this.behind?.read(digest, range) : this.peers.fetch(peer, digest, range)
        for await (const piece of (await sent)?.body ?? []) {
          if (piece.length > end - offset) throw new Error(`${peer} sent too much of ${digest}`)
          hash?.update(piece)
          offset += piece.length
          if (offset === end) {
            const found = hash?.digest('hex') ?? digest
            if (found !== digest) throw blobCorrupt(digest, `hashes to ${found} as ${peer} sent it`)
          }
          yield piece
          if (offset === end) return
        }
      } catch (error) {
        // The reader already has the earlier bytes, and any of them may be wrong. Only a new read can succeed.
        if (offset === end) throw error
        if (!saysNotHeld(error)) silent.push(peer)
      }
    }
    if (silent.length > 0) throw unreachable(digest, silent)
    throw blobNotFound(digest)
  }

  /** Returns all sources: `first`, then the other peers in random order to spread the load, then tiered storage. */
  #order(first: Source | undefined): readonly Source[] {
    const others = this.candidates().filter((peer) => peer !== first)
    const order: Source[] = first === undefined ? [] : [first]
    while (others.length > 0) order.push(...others.splice(this.random.below(others.length), 1))
    return this.behind === undefined || first === BEHIND ? order : [...order, BEHIND]
  }
}

function unreachable(digest: Digest, silent: readonly Source[]): MarketplaceError {
  return new MarketplaceError({
    reason: 'UNREACHABLE',
    message: `blob ${digest} is not on this node and could not be read from ${silent.join(', ')}`,
    help: 'retry, or use another node',
    details: { silent: silent.join() },
  })
}

/** Returns the sources that an error of {@link PeerRead} names as silent. All others have said that they lack the blob. */
export function silentIn(error: unknown): readonly string[] | undefined {
  return hasReason(error, 'UNREACHABLE') ? error.details.silent?.split(',') : undefined
}

/** Resolves with the first value that is defined, or with undefined once all are undefined. The promises must not reject. */
export function firstDefined<T>(promises: readonly Promise<T | undefined>[]): Promise<T | undefined> {
  return new Promise((resolve) => {
    let open = promises.length
    if (open === 0) resolve(undefined)
    for (const promise of promises)
      void promise.then((value) => {
        open--
        if (value !== undefined || open === 0) resolve(value)
      })
  })
}
