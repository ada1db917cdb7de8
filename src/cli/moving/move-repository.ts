import {
  type Descriptor,
  MANIFEST_TYPES,
  manifestInvalid,
  parseManifest,
} from '../../archive/oci/image-manifest.js'
import type { ImagePage } from '../../client/calls/image-calls.js'
import type { MarketplaceClient } from '../../client/marketplace-client.js'
import type { Digest } from '../../model/content-hash.js'
import { hasReason, MarketplaceError } from '../../model/error.js'
import {
  EMPTY_DIGEST,
  formatDigest,
  type ImageTag,
  type RepositoryRef,
  toImageDigest,
  toImageTag,
  toRepository,
} from '../../model/image-name.js'
import { LIMITS } from '../../model/limit.js'
import type { Semaphore } from '../../runtime/semaphore.js'
import type { Signer } from '../../trust/signer.js'
import type { Absence } from '../../upstream/oci-client.js'
import type { OciSource } from './oci-source.js'
import type { Refused } from './source.js'
import { SourceTrouble } from './source-server.js'

/** A tag or a referrer of the source that is missing here, or a tag that has another manifest here. */
export interface ImageDifference {
  readonly package: string
  readonly what: 'tag' | 'referrer'
  readonly tag?: string
  /** Digests. */
  readonly there: string
  readonly here?: string | undefined
}

/** What the repositories of one import share. */
export interface ImageMove {
  readonly client: MarketplaceClient
  readonly source: OciSource
  /** Undefined: only compare. */
  readonly signer: Signer | undefined
  /** Limits the blobs that are fetched at once. */
  readonly slots: Semaphore
  /** Where this import puts blobs; undefined if that failed. Other repositories mount them. */
  readonly holders: Map<Digest, Promise<RepositoryRef | undefined>>
  onPublished(): void
  onRefused(refused: Refused): void
  onDifference(difference: ImageDifference): void
}

/** Copies all tags of a repository, with their manifests, blobs and referrers. It fetches only what is missing, and removes nothing. */
export async function moveRepository(move: ImageMove, name: string): Promise<void> {
  await attempt(move, { package: name }, () => new RepositoryMove(move, name).run())
}

/** Reports a refusal, so that the import goes on. */
async function attempt(
  move: ImageMove,
  about: Omit<Refused, 'error'>,
  work: () => Promise<void>,
): Promise<void> {
  try {
    await work()
  } catch (cause) {
    const error = move.source.troubleOf(cause)
    if (!(error instanceof MarketplaceError)) throw error
    move.onRefused({ ...about, error })
  }
}

class RepositoryMove {
  readonly #ref: RepositoryRef
  readonly #remote: string
  /** The manifests that are here. */
  readonly #here = new Set<Digest>()
  /** Those of them that the source has, in the order in which they were met. */
  readonly #shared = new Set<Digest>()

  constructor(
    private readonly move: ImageMove,
    private readonly name: string,
  ) {
    this.#ref = toRepository(name)
    this.#remote = move.source.nameThere(name)
  }

  async run(): Promise<void> {
    const { move, name } = this
    const { client, source, signer } = move
    const tags = this.#present(await source.client.tags(source.registry, this.#remote), name)
    if (signer !== undefined) await client.images.checkPush(signer, this.#ref)
    const manifests = await all<{ digest: Digest }>((last) =>
      client.images.listManifests(this.#ref, { after: last?.digest }),
    )
    for (const { digest } of manifests) this.#here.add(digest)
    const tagged = await all<{ tag: string; digest: Digest }>((last) =>
      client.images.listTags(this.#ref, { after: last?.tag }),
    )
    const digests = new Map(tagged.map(({ tag, digest }) => [tag, digest]))
    for (const tag of tags)
      await attempt(move, { package: name, version: tag }, () =>
        this.#moveTag(toImageTag(tag), digests.get(tag)),
      )
    // The set grows meanwhile, since a referrer may have referrers.
    for (const subject of this.#shared)
      await attempt(move, { package: name, version: formatDigest(subject) }, () =>
        this.#moveReferrers(subject),
      )
  }

  async #moveTag(tag: ImageTag, here: Digest | undefined): Promise<void> {
    const { source, signer, onDifference } = this.move
    const { client, registry } = source
    const what = `${this.name}:${tag}`
    const there =
      this.#present(await client.head(registry, this.#remote, `manifests/${tag}`), what).digest ??
      this.#present(await client.manifest(registry, this.#remote, { tag }), what).digest
    if (there === here) return this.#copy(there)
    // A tag stays on a manifest that was pushed only here.
    const isOnlyHere = async (digest: Digest) =>
      typeof (await client.head(registry, this.#remote, `manifests/${formatDigest(digest)}`)) === 'string'
    if (signer !== undefined && (here === undefined || !(await isOnlyHere(here))))
      return this.#copy(there, [tag])
    onDifference({
      package: this.name,
      what: 'tag',
      tag,
      there: formatDigest(there),
      here: here && formatDigest(here),
    })
  }

  async #moveReferrers(subject: Digest): Promise<void> {
    const { move, name } = this
    for (const { digest: there } of await move.source.client.referrers(
      move.source.registry,
      this.#remote,
      subject,
    )) {
      const digest = toImageDigest(there)
      if (move.signer === undefined && !this.#here.has(digest))
        move.onDifference({ package: name, what: 'referrer', there })
      else await attempt(move, { package: name, version: there }, () => this.#copy(digest))
    }
  }

  /** Makes sure that a manifest is here with all that it names. It writes nothing if it is, and there are no tags. */
  async #copy(digest: Digest, tags: readonly ImageTag[] = [], depth = 0): Promise<void> {
    const { client, source, signer, onPublished } = this.move
    if (this.#shared.has(digest) && tags.length === 0) return
    if (depth > LIMITS.manifestDepthMax)
      throw manifestInvalid(`it is nested in more than ${LIMITS.manifestDepthMax} levels`)
    const isHere = this.#here.has(digest)
    const { bytes, mediaType } = isHere
      ? await client.images
          .getManifest(this.#ref, { digest })
          .then(({ content, manifest }) => ({ ...manifest, bytes: content }))
      : this.#present(
          await source.client.manifest(source.registry, this.#remote, { digest }),
          this.#named(digest),
        )
    const { config, layers, manifests } = parseManifest(bytes)
    const blobs = new Map([...(config ? [config] : []), ...layers].map((each) => [each.digest, each]))
    for (const child of manifests)
      if (await this.#isManifest(child, isHere)) await this.#copy(child.digest, [], depth + 1)
      else blobs.set(child.digest, child)
    if (signer !== undefined && !isHere) {
      const copied = await Promise.allSettled(
        [...blobs.values()].map((each) => this.move.slots.run(() => this.#copyBlob(signer, each))),
      )
      for (const each of copied) if (each.status === 'rejected') throw each.reason
    }
    if (signer !== undefined && (!isHere || tags.length > 0))
      await client.images.putManifest(signer, this.#ref, bytes, { mediaType, tags })
    if (!isHere) onPublished()
    this.#here.add(digest)
    this.#shared.add(digest)
  }

  /** Older build caches name layers in an index. */
  async #isManifest({ digest, mediaType }: Descriptor, isParentHere: boolean): Promise<boolean> {
    if (isParentHere) return this.#here.has(digest)
    if (Object.values<string | undefined>(MANIFEST_TYPES).includes(mediaType)) return true
    const { client, registry } = this.move.source
    return typeof (await client.head(registry, this.#remote, `blobs/${formatDigest(digest)}`)) === 'string'
  }

  async #copyBlob(signer: Signer, { digest, isForeign }: Descriptor): Promise<void> {
    const { client, source, holders } = this.move
    const ref = this.#ref
    const succeeds = (call: Promise<unknown>) =>
      call.then(
        () => true,
        (error: unknown) => (hasReason(error, 'BLOB_NOT_FOUND') ? false : Promise.reject(error)),
      )
    if (await succeeds(client.images.getBlob(ref, digest))) return
    const mount = (from?: RepositoryRef) =>
      succeeds(client.images.change(signer, { action: 'linkBlob', ref, digest, ...(from && { from }) }))
    if (digest === EMPTY_DIGEST) return void (await mount())
    const before = holders.get(digest)
    const from = before && (await before)
    if (from !== undefined && (await mount(from))) return
    const pushing = source.client.blob(source.registry, this.#remote, digest, (body) =>
      client.images.pushBlob(signer, ref, body),
    )
    holders.set(
      digest,
      pushing.then(
        () => ref,
        () => undefined,
      ),
    )
    const pushed = await pushing
    if (!isForeign || pushed !== 'absent') this.#present(pushed, this.#named(digest))
  }

  #named(digest: Digest): string {
    return `${this.name}@${formatDigest(digest)}`
  }

  /** @throws SourceTrouble */
  #present<T extends object>(found: T | Absence, what: string): T {
    if (typeof found !== 'string') return found
    const { url } = this.move.source.registry
    throw new SourceTrouble(
      found === 'absent'
        ? {
            reason: 'PACKAGE_NOT_FOUND',
            message: `${url} does not have ${what}`,
            help: 'check the address and the name',
          }
        : {
            reason: 'NOT_ALLOWED',
            message: `${url} refuses ${what}`,
            help: 'check the name, or give USER:PASSWORD with --token-file',
          },
    )
  }
}

/** Reads all pages of a list. A repository that is not here has none. */
async function all<Entry>(read: (last: Entry | undefined) => Promise<ImagePage<Entry>>): Promise<Entry[]> {
  const found: Entry[] = []
  try {
    for (let hasMore = true; hasMore; ) {
      const page = await read(found.at(-1))
      found.push(...page.entries)
      hasMore = page.hasMore
    }
  } catch (error) {
    if (!hasReason(error, 'PACKAGE_NOT_FOUND')) throw error
  }
  return found
}
