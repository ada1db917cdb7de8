import type { ImagePage, ShownTag } from '../../client/calls/image-calls.js'
import type { MarketplaceClient } from '../../client/marketplace-client.js'
import { createdAtMsOf, kindOf, runnable } from '../../formats/oci/archive/image-details.js'
import {
  type Descriptor,
  MANIFEST_TYPES,
  manifestInvalid,
  parseManifest,
} from '../../formats/oci/archive/image-manifest.js'
import type { OciSource } from '../../formats/oci/cli/oci-source.js'
import type { Absence } from '../../formats/oci/upstream/oci-client.js'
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
import type { Refused } from './source.js'
import { SourceTrouble } from './source-server.js'

/** A larger config is not read for its time. */
const CONFIG_BYTES_MAX = 1024 * 1024
/** Manifests of one repository that stay in memory between ordering and copying. Registries limit how many may be fetched. */
const CACHED_BYTES_MAX = 16 * 1024 * 1024
/** An image that states no time counts as the oldest, so that it pushes out nothing that exists only here. */
const UNKNOWN_TIME_MS = 1
/** Puts 1.9 before 1.10. */
const TAG_ORDER = new Intl.Collator('en', { numeric: true })

/** A tag that the import sets. */
interface WantedTag {
  readonly tag: ImageTag
  readonly digest: Digest
  readonly createdAtMs: number
}

interface ManifestBytes {
  readonly bytes: Uint8Array
  readonly mediaType: string
}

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
  /** Whether the names are those of the source's catalog. It keeps a repository after its last tag was deleted. */
  readonly isFromCatalog: boolean
  /** Undefined: only compare. */
  readonly signer: Signer | undefined
  /** Limits the blobs that are fetched at once. */
  readonly slots: Semaphore
  /** Where this import puts blobs; undefined if that failed. Other repositories mount them. */
  readonly holders: Map<Digest, Promise<RepositoryRef | undefined>>
  onPublished(): void
  /** Called for each tag that is left out because cleanup has removed it here. */
  onSkipped(): void
  onRefused(refused: Refused): void
  onDifference(difference: ImageDifference): void
}

/** Copies the tags of a repository, oldest first, with their manifests, blobs and referrers. It fetches only what is missing, and removes nothing. */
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
  readonly #cached = new Map<Digest, ManifestBytes>()
  #cachedBytes = 0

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
    const listed = await source.images.tags(source.registry, this.#remote)
    if (listed === 'absent' && move.isFromCatalog) return
    const tags = this.#present(listed, name)
    if (signer !== undefined) await client.images.checkPush(signer, this.#ref)
    const manifests = await all<{ digest: Digest }>((last) =>
      client.images.listManifests(this.#ref, { after: last?.digest }),
    )
    for (const { digest } of manifests) this.#here.add(digest)
    const tagged = await all<ShownTag>((last) => client.images.listTags(this.#ref, { after: last?.tag }))
    const tagsHere = new Map<string, ShownTag>(tagged.map((each) => [each.tag, each]))
    const wanted: WantedTag[] = []
    for (const tag of tags)
      await attempt(move, { package: name, version: tag }, async () => {
        const found = await this.#compareTag(toImageTag(tag), tagsHere.get(tag))
        if (found !== undefined) wanted.push(found)
      })
    wanted.sort((a, b) => a.createdAtMs - b.createdAtMs || TAG_ORDER.compare(a.tag, b.tag))
    for (const each of wanted)
      await attempt(move, { package: name, version: each.tag }, () => this.#copy(each.digest, each))
    // The set grows meanwhile, since a referrer may have referrers.
    for (const subject of this.#shared)
      await attempt(move, { package: name, version: formatDigest(subject) }, () =>
        this.#moveReferrers(subject),
      )
  }

  /** Returns the tag if it is to be set. */
  async #compareTag(tag: ImageTag, tagHere: ShownTag | undefined): Promise<WantedTag | undefined> {
    const here = tagHere?.digest
    const { source, signer, onDifference } = this.move
    const { images, registry } = source
    const what = `${this.name}:${tag}`
    const there =
      this.#present(await images.head(registry, this.#remote, `manifests/${tag}`), what).digest ??
      this.#present(await images.manifest(registry, this.#remote, { tag }), what).digest
    if (there === here) {
      await this.#copy(there)
      return undefined
    }
    if (here === undefined && (await this.#wasCleanedUp(tag, there))) {
      this.move.onSkipped()
      return undefined
    }
    // A tag stays on a manifest that was pushed only here.
    const isOnlyHere = async (digest: Digest) =>
      typeof (await images.head(registry, this.#remote, `manifests/${formatDigest(digest)}`)) === 'string'
    if (signer !== undefined && (here === undefined || tagHere?.isImported || !(await isOnlyHere(here))))
      return { tag, digest: there, createdAtMs: await this.#createdAtMs(there) }
    onDifference({
      package: this.name,
      what: 'tag',
      tag,
      there: formatDigest(there),
      here: here && formatDigest(here),
    })
    return undefined
  }

  async #wasCleanedUp(tag: ImageTag, digest: Digest): Promise<boolean> {
    try {
      await this.move.client.images.getManifest(this.#ref, { tag })
      return false
    } catch (error) {
      if (!hasReason(error, 'VERSION_NOT_FOUND', 'PURGED', 'VERSION_DISTRUSTED')) throw error
      return error.details.removedDigest === formatDigest(digest)
    }
  }

  /** An index is at least as new as its first image. */
  async #createdAtMs(digest: Digest, depth = 0): Promise<number> {
    const manifest = parseManifest((await this.#fetch(digest)).bytes)
    const isImage = kindOf(manifest.artifactType) === 'image'
    const config = isImage && manifest.config ? await this.#fetchConfig(manifest.config) : undefined
    const ownMs = Math.max(UNKNOWN_TIME_MS, createdAtMsOf(manifest, config))
    const first = runnable(manifest)[0] ?? manifest.manifests[0]
    if (first === undefined || depth >= LIMITS.manifestDepthMax) return ownMs
    if (!(await this.#isManifest(first, false))) return ownMs
    return Math.max(ownMs, await this.#createdAtMs(first.digest, depth + 1))
  }

  async #fetchConfig({ digest, sizeBytes }: Descriptor): Promise<Uint8Array | undefined> {
    if (sizeBytes === 0 || sizeBytes > CONFIG_BYTES_MAX) return undefined
    const { images, registry } = this.move.source
    const found = await images.blob(registry, this.#remote, digest, async ({ body }) => {
      const chunks: Uint8Array[] = []
      let readBytes = 0
      for await (const chunk of body) {
        readBytes += chunk.length
        if (readBytes <= sizeBytes) chunks.push(chunk)
      }
      return Buffer.concat(chunks)
    })
    return typeof found === 'string' ? undefined : found
  }

  async #fetch(digest: Digest): Promise<ManifestBytes> {
    const cached = this.#cached.get(digest)
    if (cached !== undefined) return cached
    const { images, registry } = this.move.source
    const found = this.#present(
      await images.manifest(registry, this.#remote, { digest }),
      this.#named(digest),
    )
    this.#cachedBytes += found.bytes.length
    if (this.#cachedBytes <= CACHED_BYTES_MAX) this.#cached.set(digest, found)
    return found
  }

  /** Undefined if the manifest is not here. Cleanup may have removed it since the import began. */
  async #readHere(digest: Digest): Promise<ManifestBytes | undefined> {
    if (!this.#here.has(digest)) return undefined
    try {
      const { content, manifest } = await this.move.client.images.getManifest(this.#ref, { digest })
      return { bytes: content, mediaType: manifest.mediaType }
    } catch (error) {
      if (hasReason(error, 'VERSION_NOT_FOUND')) return undefined
      throw error
    }
  }

  async #moveReferrers(subject: Digest): Promise<void> {
    const { move, name } = this
    for (const { digest: there } of await move.source.images.referrers(
      move.source.registry,
      this.#remote,
      subject,
    )) {
      const digest = toImageDigest(there)
      if (move.signer === undefined && !this.#here.has(digest))
        move.onDifference({ package: name, what: 'referrer', there })
      // No rule for tags would remove the referrer of an image that cleanup has removed meanwhile.
      else if ((await this.#readHere(subject)) !== undefined)
        await attempt(move, { package: name, version: there }, () => this.#copy(digest))
    }
  }

  /** Makes sure that a manifest is here with all that it names. It writes nothing if it is, and there are no tags. */
  async #copy(digest: Digest, wanted?: WantedTag, depth = 0): Promise<void> {
    const { client, signer, onPublished } = this.move
    const tags = wanted === undefined ? [] : [wanted.tag]
    if (this.#shared.has(digest) && tags.length === 0) return
    if (depth > LIMITS.manifestDepthMax)
      throw manifestInvalid(`it is nested in more than ${LIMITS.manifestDepthMax} levels`)
    const local = await this.#readHere(digest)
    const isHere = local !== undefined
    // What cleanup has just removed comes back only for a new tag.
    if (!isHere && this.#here.has(digest) && wanted === undefined) return
    const { bytes, mediaType } = local ?? (await this.#fetch(digest))
    const { config, layers, manifests } = parseManifest(bytes)
    const blobs = new Map([...(config ? [config] : []), ...layers].map((each) => [each.digest, each]))
    for (const child of manifests)
      if (await this.#isManifest(child, isHere)) await this.#copy(child.digest, undefined, depth + 1)
      else blobs.set(child.digest, child)
    if (signer !== undefined && !isHere) {
      const copied = await Promise.allSettled(
        [...blobs.values()].map((each) => this.move.slots.run(() => this.#copyBlob(signer, each))),
      )
      for (const each of copied) if (each.status === 'rejected') throw each.reason
    }
    if (signer !== undefined && (!isHere || tags.length > 0))
      await client.images.putManifest(signer, this.#ref, bytes, {
        mediaType,
        tags,
        createdAtMs: wanted?.createdAtMs,
      })
    if (!isHere) onPublished()
    this.#here.add(digest)
    this.#shared.add(digest)
  }

  /** Older build caches name layers in an index. */
  async #isManifest({ digest, mediaType }: Descriptor, isParentHere: boolean): Promise<boolean> {
    if (isParentHere) return this.#here.has(digest)
    if (Object.values<string | undefined>(MANIFEST_TYPES).includes(mediaType)) return true
    const { images, registry } = this.move.source
    return typeof (await images.head(registry, this.#remote, `blobs/${formatDigest(digest)}`)) === 'string'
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
    const pushing = source.images.blob(source.registry, this.#remote, digest, ({ body }) =>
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
