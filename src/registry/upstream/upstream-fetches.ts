import { hash } from 'node:crypto'
import { gunzipped } from '../../archive/gunzipped.js'
import { FORMATS } from '../../format/format.js'
import type { UpstreamCommand } from '../../model/command.js'
import type { Digest } from '../../model/content-hash.js'
import { hasReason, MarketplaceError } from '../../model/error.js'
import { checkBlobSize } from '../../model/metadata-rules.js'
import { newRequestId } from '../../model/request-id.js'
import type { CachedVersion, UpstreamProtocol, UpstreamVersionId } from '../../model/upstream-package.js'
import { pause } from '../../runtime/clock.js'
import { Semaphore } from '../../runtime/semaphore.js'
import { once, startingWith } from '../../runtime/streams.js'
import { isAboutCopies } from '../../state/blob/holders.js'
import { refusalError } from '../../state/command-result.js'
import { strongestHash, withHash } from '../../upstream/integrity.js'
import type { OfferedVersion } from '../../upstream/npm-document.js'
import { UPSTREAM_ADAPTERS } from '../../upstream/upstream-adapter.js'
import type { ReachedUpstream } from '../../upstream/upstream-client.js'
import { UpstreamFailure, unexpectedStatus } from '../../upstream/upstream-failure.js'
import type { ReplicatedBlob } from '../context.js'
import { CACHED_CONTENTS, storedFileOf } from './cached-contents.js'
import type { UpstreamContext } from './upstream-packages.js'

/** Of what is kept beside an archive. It is part of the log. */
const MANIFEST_BYTES_MAX = 256 * 1024
/** Archives that one node fetches at the same time. */
const FETCHES_MAX = 24
const WAITING_MAX = 10_000
/** No client waits longer. */
const WAIT_MS = 5 * 60_000
/** Most proposals of one version: members may change meanwhile, as for a publish. */
const COPIES_TRIES_MAX = 4

/** A larger archive goes to the disk of this node before anybody gets it. */
const SMALL_BYTES_MAX = 2 * 1024 * 1024
/** Archives that are stored at the same time. More would take the disks and processors that installs need. */
const STORES_MAX = 1
/** Thousands of them may take their time. */
const STORE_WAIT_MS = 6 * 60 * 60_000
/** After each one, the others get this multiple of its time. */
const STORE_PAUSE_RATIO = 2
/** Small archives that are only in memory. Beyond this, they go to the disk of this node too. */
const UNSTORED_BYTES_MAX = 64 * 1024 * 1024
/** An install is over if nobody has fetched anything for so long: tools unpack for a while. Storing waits for that … */
const REST_MS = 10_000
/** … but no longer than this. */
const STORE_WITHIN_MS = 120_000
const LOOK_MS = 500
/** So few archives are stored at once. */
const FEW = 16

interface Fetched {
  readonly kept: CachedVersion
  /** Set if the archive is small. */
  readonly archive?: Uint8Array
  /** Settles when the version is kept on a majority, or if that failed. */
  readonly stored: Promise<void>
}

/**
 * Fetches archives from upstream registries, once for all who want one, and keeps them on a majority. They are handed on as soon as their hash is
 * right, because an install has to wait for the network, but not for three disks.
 */
export class UpstreamFetches {
  readonly #underWay = new Map<string, Promise<Fetched>>()
  readonly #fetches: Semaphore
  readonly #stores: Semaphore
  #unstoredBytes = 0
  #fetching = 0
  #unstored = 0
  #fetchedMs = Number.NEGATIVE_INFINITY

  constructor(private readonly context: UpstreamContext) {
    const queue = { clock: context.clock, waitingMax: WAITING_MAX, what: 'upstream download' } as const
    this.#fetches = new Semaphore(FETCHES_MAX, queue)
    this.#stores = new Semaphore(STORES_MAX, queue)
  }

  /**
   * @param document in which the version is
   * @param recorded the hash of an evicted version. Nobody gets other bytes
   * @throws UPSTREAM_FAILED, HASH_MISMATCH; for large archives the errors of the own disk, such as DISK_FULL
   */
  fetch(
    upstream: ReachedUpstream,
    id: UpstreamVersionId,
    document: Uint8Array,
    offered: OfferedVersion,
    recorded: Digest | undefined,
  ): Promise<Fetched> {
    const key = `${id.protocol} ${id.name} ${id.version}`
    const known = this.#underWay.get(key)
    if (known !== undefined) return known
    this.#fetching++
    const fetching = this.#fetches
      .run(() => this.#fetch(upstream, id, document, offered, recorded), WAIT_MS)
      .finally(() => {
        this.#fetching--
        this.#fetchedMs = this.context.clock.monotonicMs()
      })
    this.#underWay.set(key, fetching)
    fetching
      .then(({ stored }) => stored)
      .catch(() => {})
      .finally(() => this.#underWay.delete(key))
    return fetching
  }

  async #fetch(
    upstream: ReachedUpstream,
    id: UpstreamVersionId,
    document: Uint8Array,
    offered: OfferedVersion,
    recorded: Digest | undefined,
  ): Promise<Fetched> {
    const what = `${id.name}@${id.version}`
    const source = await this.context.upstreamDocuments.sourceOf(upstream, document, id.version)
    if (source === undefined) throw new UpstreamFailure(upstream, `it does not say where ${what} is`)
    const { url, needsToken, integrity, manifest } = source
    if (Buffer.byteLength(manifest) > MANIFEST_BYTES_MAX)
      throw new UpstreamFailure(upstream, `its manifest of ${what} has more than ${MANIFEST_BYTES_MAX} bytes`)
    const { takesWeakHashes } = UPSTREAM_ADAPTERS[id.protocol]
    const expected = strongestHash(integrity, takesWeakHashes)
    if (expected === undefined && !takesWeakHashes)
      throw new UpstreamFailure(upstream, `it names no hash for ${what}`)
    // Without the header, every coding is acceptable (RFC 9110 §12.5.3).
    const headers = { accept: '*/*', 'accept-encoding': 'identity' }
    const request = { url, needsToken, headers }
    const mismatch = (found: string) => otherHash(upstream, what, integrity, found)
    let isEncoded = false
    const download = (decode: (body: AsyncIterable<Uint8Array>) => AsyncIterable<Uint8Array>) =>
      this.context.upstreamClient.get(upstream, request, async ({ status, headers, body }) => {
        if (status !== 200) throw unexpectedStatus(upstream, `the archive of ${what}`, status)
        // Without a hash, a page for signing in would be kept for ever.
        if (expected === undefined && /^text\/html/.test(String(headers['content-type'])))
          throw new UpstreamFailure(upstream, `asked for ${what}, it answers with a web page`)
        isEncoded = headers['content-encoding'] === 'gzip'
        const limited = withinLimit(decode(body), id)
        const promised = expected ? withHash(limited, expected, mismatch) : limited
        return this.#receive(
          id,
          manifest,
          offered,
          recorded ? asRecorded(promised, recorded, upstream, what) : promised,
        )
      })
    // Some servers say gzip of the archive itself, and others compress it once more. Only the hash can tell.
    return download((body) => body).catch((error: unknown) => {
      if (!isEncoded || !hasReason(error, 'HASH_MISMATCH')) throw error
      // An error of zlib means that the bytes are wrong either way.
      return download(gunzipped).catch((next) =>
        Promise.reject(next instanceof MarketplaceError ? next : error),
      )
    })
  }

  /** @param archive throws at its end if its hash is wrong */
  async #receive(
    id: UpstreamVersionId,
    manifest: string,
    { publishedAtMs, license }: OfferedVersion,
    archive: AsyncGenerator<Uint8Array, void, undefined>,
  ): Promise<Fetched> {
    const { start, rest } = await readStart(archive, SMALL_BYTES_MAX)
    const { protocol, name, version } = id
    const { blobs } = this.context
    const keptOf = async (
      sha256: Digest,
      sizeBytes: number,
      archive?: Uint8Array,
    ): Promise<CachedVersion> => {
      const file = storedFileOf(blobs, { sha256, sizeBytes, archive })
      const inside = await CACHED_CONTENTS[protocol].inspect?.(version, file, manifest)
      return { protocol, name, version, manifest, publishedAtMs, license, sha256, sizeBytes, ...inside }
    }
    if (rest === undefined && this.#unstoredBytes + start.length <= UNSTORED_BYTES_MAX) {
      const content = { digest: hash('sha256', start) as Digest, sizeBytes: start.length }
      const kept = await keptOf(content.digest, start.length, start)
      this.#unstoredBytes += start.length
      const stored = this.#store(kept, () => blobs.write(once(start), content)).finally(() => {
        this.#unstoredBytes -= start.length
      })
      return { kept, archive: start, stored }
    }
    const { digest: sha256, sizeBytes } = await (rest === undefined
      ? blobs.hold(once(start), { sizeBytes: start.length })
      : blobs.hold(rest))
    const kept = await keptOf(sha256, sizeBytes)
    if (this.context.isMirror !== true) return { kept, stored: this.#store(kept, () => blobs.ensure(sha256)) }
    // A mirror serves only what its state refers to. The view makes it flush the reference.
    await proposeCached(this.context, kept, await blobs.ensure(sha256))
    await using _ = await this.context.state.view()
    return { kept, stored: Promise.resolve() }
  }

  /** Stores an archive that somebody has already got. A failure is logged: then the upstream still has it. */
  async #store(kept: CachedVersion, write: () => Promise<ReplicatedBlob>): Promise<void> {
    const { clock } = this.context
    const endMs = clock.monotonicMs() + STORE_WITHIN_MS
    this.#unstored++
    try {
      await this.#rest(endMs)
      const store = async () => {
        const beganMs = clock.monotonicMs()
        await proposeCached(this.context, kept, await write())
        await pause(clock, STORE_PAUSE_RATIO * (clock.monotonicMs() - beganMs))
      }
      await this.#stores.run(store, STORE_WAIT_MS)
    } catch (error) {
      const { name, version } = kept
      this.context.logger.warn(
        { package: `${name}@${version}`, error: String(error) },
        'could not keep a version of an upstream registry; it is fetched again when somebody wants it',
      )
    } finally {
      this.#unstored--
    }
  }

  /** Waits until an install is over. */
  async #rest(endMs: number): Promise<void> {
    const { clock } = this.context
    for (;;) {
      const nowMs = clock.monotonicMs()
      const isBusy = this.#fetching > 0 || nowMs - this.#fetchedMs < REST_MS
      if (!isBusy || this.#unstored <= FEW || nowMs >= endMs) return
      await pause(clock, LOOK_MS)
    }
  }
}

/** Adds an archive that a majority holds to the cache. Repeats the proposal if the members change. */
export async function proposeCached(
  { state, blobs, random }: Pick<UpstreamContext, 'state' | 'blobs' | 'random'>,
  kept: CachedVersion<UpstreamProtocol>,
  blob: ReplicatedBlob,
): Promise<void> {
  const requestId = newRequestId(random)
  for (let tries = 1; ; tries++) {
    const { holders, leaseEndMs } = await blobs.findCommonHolders([
      tries === 1 ? blob : { ...blob, holders: [] },
    ])
    const command: UpstreamCommand = { type: 'upstream', requestId, kept: { ...kept, holders, leaseEndMs } }
    const { result } = await state.propose(command)
    if (result.type !== 'refused') return
    if (!isAboutCopies(result) || tries === COPIES_TRIES_MAX) throw refusalError(result)
  }
}

/**
 * Reads the begin of a stream.
 * @returns `start` alone if that is everything; else `rest` with all bytes, also those of the start
 */
async function readStart(
  source: AsyncGenerator<Uint8Array, void, undefined>,
  bytesMax: number,
): Promise<{ readonly start: Uint8Array; readonly rest?: AsyncIterable<Uint8Array> }> {
  const chunks: Uint8Array[] = []
  let bytes = 0
  for (;;) {
    const next = await source.next()
    if (next.done === true) return { start: Buffer.concat(chunks) }
    chunks.push(next.value)
    bytes += next.value.length
    if (bytes > bytesMax) return { start: new Uint8Array(), rest: startingWith(chunks, source) }
  }
}

/** The files of a version may be larger than an archive: only the limit of the blob store counts for them. */
async function* withinLimit(
  source: AsyncIterable<Uint8Array>,
  { protocol }: UpstreamVersionId,
): AsyncGenerator<Uint8Array, void, undefined> {
  let bytes = 0
  for await (const chunk of source) {
    bytes += chunk.length
    if (FORMATS[protocol].files === undefined) checkBlobSize(bytes)
    yield chunk
  }
}

/** Throws at the end of an archive that is not the one that was cached. */
function asRecorded(
  archive: AsyncIterable<Uint8Array>,
  recorded: Digest,
  { url }: ReachedUpstream,
  what: string,
) {
  const expected = { algorithm: 'sha256', value: Buffer.from(recorded, 'hex').toString('base64') } as const
  const changed = () =>
    new MarketplaceError({
      reason: 'HASH_MISMATCH',
      field: 'version',
      message: `${what} had sha256 ${recorded} before it was evicted from the cache, and ${url} now gives other bytes`,
      help: 'a version never changes: choose another one, and tell whoever runs that registry',
    })
  return withHash(archive, expected, changed)
}

function otherHash(
  { url }: ReachedUpstream,
  what: string,
  integrity: string,
  found: string,
): MarketplaceError {
  return new MarketplaceError({
    reason: 'HASH_MISMATCH',
    field: 'version',
    message: `${url} gives an archive of ${what} with the hash ${found}, and promises ${integrity}`,
    help: 'nothing was kept. Try again, and tell whoever runs that registry if it stays so',
  })
}
