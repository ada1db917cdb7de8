import { LRUCache } from 'lru-cache'
import { detailsOf, kindOf, NO_DETAILS, runnable } from '../../formats/oci/archive/image-details.js'
import type { Annotations } from '../../formats/oci/archive/image-manifest.js'
import { IMAGE_READERS } from '../../formats/oci/archive/image-readers.js'
import type { Digest } from '../../model/content-hash.js'
import { MarketplaceError } from '../../model/error.js'
import type {
  ImageDetails,
  ImageManifest,
  Repository,
  RepositorySummary,
  TaggedImage,
} from '../../model/image.js'
import type { ImageTag, RepositoryRef } from '../../model/image-name.js'
import { packageKey } from '../../model/package-id.js'
import type { Clock, Timer } from '../../runtime/clock.js'
import type { RepositoryRows } from '../../state/image/image-rows.js'
import type { StateView } from '../../state/state-view.js'
import { STORED_CONTENT } from '../content-sender.js'
import type { RegistryContext } from '../context.js'
import { readWhole } from './manifest-bytes.js'
import { isListed, manifestRefusal, takedownRefusal } from './refused-image.js'

/** A larger manifest or config is not read. */
export const DESCRIBED_BYTES_MAX = 256 * 1024
/** A blob may have to come from a peer. Searches and the search index wait no longer for it. */
const WAIT_MS = 2_000
/** Repositories of one list that are read at the same time. */
const READS_MAX = 64
const CACHED_MANIFESTS_MAX = 4_096
const CACHED_ANNOTATIONS_BYTES_MAX = 8 * 1024 * 1024
/** Tags and manifests among which one is sought to stand for its repository. */
const CANDIDATES_MAX = 16
/** Under such a tag, cosign and older clients store what is about another manifest. */
const REFERRER_TAG = /^sha256-([0-9a-f]{64})(?:\.|$)/

interface Described {
  readonly details: ImageDetails
  /** The blobs that they come from. */
  readonly sources: readonly Digest[]
}

/** Reads what manifests say about themselves, and caches it. What cannot be read is left out. */
export class ImageDescriber {
  readonly #cached = new LRUCache<string, Described>({ max: CACHED_MANIFESTS_MAX })
  readonly #annotations = new LRUCache<Digest, Annotations>({
    max: CACHED_MANIFESTS_MAX,
    maxSize: CACHED_ANNOTATIONS_BYTES_MAX,
    sizeCalculation: (annotations) => JSON.stringify(annotations).length,
  })

  constructor(
    private readonly parts: Pick<RegistryContext, 'blobs' | 'content'> & { readonly clock: Clock },
  ) {}

  async details(view: StateView, ref: RepositoryRef, manifest: ImageManifest): Promise<ImageDetails> {
    const key = `${packageKey(ref)}@${manifest.digest}`
    const found = this.#cached.get(key) ?? (await this.#read(view.images.in(ref), manifest))
    if (found === undefined || found.sources.some((digest) => takedownRefusal(view, ref, digest)))
      return guessedDetails(manifest)
    this.#cached.set(key, found)
    return found.details
  }

  /** Returns the annotations that a list of referrers shows of a manifest. @throws BLOB_NOT_FOUND, BLOB_CORRUPT, UNREACHABLE */
  async annotations(digest: Digest): Promise<Annotations> {
    const cached = this.#annotations.get(digest)
    if (cached !== undefined) return cached
    const bytes = await readWhole(this.parts, digest)
    const annotations = await this.parts.content.run(STORED_CONTENT, IMAGE_READERS.listedAnnotations, bytes)
    this.#annotations.set(digest, annotations)
    return annotations
  }

  async summary(view: StateView, repository: Repository): Promise<RepositorySummary> {
    const { ref, manifests, tags, changedAtMs, bytes: sizeBytes } = repository
    const [shownTag, manifest] = await representativeOf(view, repository)
    const details = manifest === undefined ? NO_DETAILS : await this.details(view, ref, manifest)
    return { ref, manifests, tags, changedAtMs, sizeBytes, shownTag, details }
  }

  async summaries(view: StateView, repositories: readonly Repository[]): Promise<RepositorySummary[]> {
    const all: RepositorySummary[] = []
    while (all.length < repositories.length) {
      const some = repositories.slice(all.length, all.length + READS_MAX)
      all.push(...(await Promise.all(some.map((each) => this.summary(view, each)))))
    }
    return all
  }

  /** Returns undefined if a blob or a worker cannot be had in time. */
  async #read(rows: RepositoryRows, manifest: ImageManifest): Promise<Described | undefined> {
    let timer: Timer | undefined
    const late = new Promise<undefined>((resolve) => {
      timer = this.parts.clock.after(WAIT_MS, () => resolve(undefined))
    })
    const unreadable = (error: unknown) =>
      error instanceof MarketplaceError ? undefined : Promise.reject(error)
    const read = (digest: Digest) => Promise.race([readWhole(this.parts, digest), late]).catch(unreadable)
    return Promise.race([describe(this.parts.content, rows, manifest, read), late])
      .catch(unreadable)
      .finally(() => timer?.cancel())
  }
}

/** Reads only blobs of the repository: a manifest can name a foreign one by any digest. */
async function describe(
  pool: RegistryContext['content'],
  rows: RepositoryRows,
  manifest: ImageManifest,
  read: (digest: Digest) => Promise<Uint8Array | undefined>,
): Promise<Described | undefined> {
  const sources = [manifest.digest]
  if (manifest.sizeBytes > DESCRIBED_BYTES_MAX) return { details: guessedDetails(manifest), sources }
  const bytes = await read(manifest.digest)
  if (bytes === undefined) return undefined
  const parsed = await pool.run(STORED_CONTENT, IMAGE_READERS.parseManifest, bytes)
  const entry = runnable(parsed)[0] ?? parsed.manifests[0]
  const image = entry && rows.manifest(entry.digest)
  if (image !== undefined) {
    const first = await describe(pool, rows, image, read)
    return first && { details: detailsOf(parsed, first.details), sources: [...sources, ...first.sources] }
  }
  const config =
    kindOf(parsed.artifactType) !== 'artifact' && parsed.config && rows.link(parsed.config.digest)
  if (!config || config.sizeBytes === 0 || config.sizeBytes > DESCRIBED_BYTES_MAX)
    return { details: detailsOf(parsed), sources }
  const content = await read(config.digest)
  if (content === undefined) return undefined
  const details = await pool.run(STORED_CONTENT, IMAGE_READERS.detailsOf, parsed, content)
  return { details, sources: [...sources, config.digest] }
}

/** What the state alone says. */
function guessedDetails({ depth, artifactType }: ImageManifest): ImageDetails {
  return { ...NO_DETAILS, kind: depth > 0 && artifactType === undefined ? 'image' : kindOf(artifactType) }
}

/** Returns the manifest that stands for a repository, with its tag. */
async function representativeOf(
  view: StateView,
  { ref, lastTag }: Repository,
): Promise<readonly [tag: ImageTag | undefined, manifest: ImageManifest | undefined]> {
  const rows = view.images.in(ref)
  const subject = REFERRER_TAG.exec(lastTag ?? '')?.[1] as Digest | undefined
  const signed = subject && rows.manifest(subject)
  const newest = signed ? rows.tagsOf(signed, 1)[0] : lastTag
  const isShown = (row: TaggedImage) => !REFERRER_TAG.test(row.tag) && isListed(view, ref, row)
  const named = [newest, 'latest' as ImageTag].flatMap((tag) => (tag && rows.tag(tag)) || [])
  const row = named.find(isShown) ?? (await view.images.tags(ref, undefined, CANDIDATES_MAX)).find(isShown)
  if (row !== undefined) return [row.tag, rows.manifest(row.digest)]
  const some = await view.images.manifests(ref, undefined, CANDIDATES_MAX)
  const isImage = (each: ImageManifest) => each.expiredAtMs === undefined && each.subject === undefined
  return [undefined, some.find((each) => isImage(each) && !manifestRefusal(view, ref, each))]
}
