import { cachedImageName, remoteName } from '../../access/upstream-image-names.js'
import { upstreamFor } from '../../access/upstream-names.js'
import { listedAnnotations, manifestContents } from '../../archive/oci/stored-manifest.js'
import type { Digest } from '../../model/content-hash.js'
import { MarketplaceError, unlessRefused } from '../../model/error.js'
import {
  EMPTY_DIGEST,
  formatDigest,
  type ImageTag,
  type ManifestReference,
  type RepositoryRef,
  repositoryName,
  toRepository,
} from '../../model/image-name.js'
import type { ReadDemand } from '../../model/read-demand.js'
import { newRequestId } from '../../model/request-id.js'
import { type CachedManifestFacts, cachedImageKey } from '../../model/upstream-image.js'
import type { UpstreamVersionId } from '../../model/upstream-package.js'
import { Semaphore } from '../../runtime/semaphore.js'
import { once } from '../../runtime/streams.js'
import { repositoryNotFound } from '../../state/image/image-refusals.js'
import type { StateView } from '../../state/state-view.js'
import type { StoredVersion } from '../../state/upstream/cached-versions.js'
import type { Absence, FetchedManifest, Referrer } from '../../upstream/oci-client.js'
import { DOCUMENT_LIMITS } from '../../upstream/upstream-documents.js'
import { UpstreamFailure } from '../../upstream/upstream-failure.js'
import { ruleAgainstImage } from '../../upstream/upstream-rules.js'
import type { CallOptions, RegistryContext, ReplicatedBlob } from '../context.js'
import { readWhole } from '../image/manifest-bytes.js'
import { openView } from '../read-view.js'
import { mayAskFor } from './cache-usage.js'
import {
  type Asked,
  cachedIn,
  isAbsence,
  missing,
  type Place,
  refuseIfBarred,
  withUpstream,
} from './image-place.js'
import { LayerFetch } from './layer-fetch.js'
import { type Outcome, RecentAnswers } from './recent-answers.js'
import { proposeCached } from './upstream-fetches.js'

export const IMAGE_CACHE_LIMITS = {
  /** Blobs that one node fetches at the same time. */
  fetchesMax: 24,
  waitingMax: 10_000,
  waitMs: 5 * 60_000,
  /** Tags whose last check a node remembers. */
  checksMax: 100_000,
  /** Entries of all lists of tags that it remembers. */
  listedTagsMax: 500_000,
  /** A caller for whom something is cached waits this long for the upstream. containerd gives up after 30 s. */
  staleAfterMs: 5_000,
} as const

type Context = Pick<
  RegistryContext,
  | 'state'
  | 'blobs'
  | 'ociClient'
  | 'upstreamClient'
  | 'upstreamUses'
  | 'clock'
  | 'random'
  | 'logger'
  | 'isMirror'
>

/** A repository as a client asks for it. */
export interface ImageQuestion {
  readonly ref: RepositoryRef
  /** The registry that the client means, if it uses this one as a mirror. */
  readonly host?: string | undefined
  readonly demand: ReadDemand
  readonly options: CallOptions
}

type Found<T> = Pick<Place, 'index' | 'name'> & T
type Manifest = Omit<FetchedManifest, 'parsed'>

/** What the upstream said about a tag, and the digest that was stored for it before. */
interface TagCheck {
  readonly found: Digest | Absence
  readonly before: Digest | undefined
}

/** A pull-through cache for the images of other registries. What is cached can be pulled with the upstream gone. */
export class UpstreamImages {
  readonly #checks: RecentAnswers<TagCheck>
  readonly #manifests: RecentAnswers<Manifest | Absence>
  readonly #tags: RecentAnswers<readonly string[] | Absence>
  readonly #layers = new Map<string, LayerFetch>()
  readonly #fetches: Semaphore

  constructor(private readonly context: Context) {
    const { clock } = context
    const { checksMax, listedTagsMax, fetchesMax, waitingMax } = IMAGE_CACHE_LIMITS
    const ttlMs = (found: unknown) =>
      found === undefined ? 0 : isAbsence(found) ? DOCUMENT_LIMITS.absentMs : DOCUMENT_LIMITS.freshMs
    this.#checks = new RecentAnswers(clock, checksMax, (each) =>
      ttlMs('answer' in each ? each.answer.found : undefined),
    )
    this.#manifests = new RecentAnswers(clock, checksMax, () => 0)
    this.#tags = new RecentAnswers(
      clock,
      listedTagsMax,
      (each) => ttlMs('answer' in each ? each.answer : undefined),
      ({ length }) => length + 1,
    )
    this.#fetches = new Semaphore(fetchesMax, { clock, waitingMax, what: 'upstream download' })
  }

  /** @throws PACKAGE_NOT_FOUND if no upstream answers for the name; VERSION_NOT_FOUND, UPSTREAM_REFUSED, UPSTREAM_FAILED, PURGED */
  async manifest(
    question: ImageQuestion,
    reference: ManifestReference,
  ): Promise<Found<Manifest & { readonly stale: boolean }>> {
    const { digest, stale } =
      'tag' in reference ? await this.#resolve(question, reference.tag) : { ...reference, stale: false }
    const { place, read: cached } = await this.#look(question, (view, place) => {
      refuseIfBarred(view, place, digest, 'tag' in reference ? reference.tag : undefined)
      return cachedIn(view, cachedImageKey(place.name, 'manifests', digest))
    })
    const found = await this.#manifestOf(place, digest, cached)
    if (isAbsence(found)) throw missing('VERSION_NOT_FOUND', place, reference, found)
    return { index: place.index, name: place.name, ...found, stale }
  }

  /**
   * @param purpose `read` begins to fetch a blob that is not cached
   * @returns `fetch` while it is fetched
   * @throws BLOB_NOT_FOUND, and as {@link manifest}
   */
  async blob(
    question: ImageQuestion,
    digest: Digest,
    purpose: 'read' | 'size',
  ): Promise<Found<{ readonly sizeBytes: number; readonly isCached: boolean; readonly fetch?: LayerFetch }>> {
    const { place, read: cached } = await this.#look(question, (view, place) => {
      refuseIfBarred(view, place, digest)
      const [blob, manifest] = (['blobs', 'manifests'] as const).map((kind) =>
        cachedIn(view, cachedImageKey(place.name, kind, digest)),
      )
      return blob ?? manifest
    })
    const { index, name } = place
    if (cached !== undefined && !(await this.context.blobs.isLost(digest))) {
      if (purpose === 'read') this.context.upstreamUses.note(cached)
      return { index, name, sizeBytes: cached.sizeBytes, isCached: true }
    }
    const asked = withUpstream(place)
    if (digest === EMPTY_DIGEST) return { index, name, sizeBytes: 0, isCached: true }
    if (purpose === 'size') {
      const path = cachedImageKey(name, 'blobs', digest).version
      const found = await this.context.ociClient.head(asked.upstream, remoteName(asked.upstream, name), path)
      if (isAbsence(found)) throw missing('BLOB_NOT_FOUND', place, { digest }, found)
      if (found.sizeBytes !== undefined) return { index, name, sizeBytes: found.sizeBytes, isCached: false }
    }
    const fetch = this.#fetchBlob(asked, digest)
    return { index, name, sizeBytes: (await fetch.info()).sizeBytes, isCached: false, fetch }
  }

  /** Lists all tags that no rule blocks, in ASCII order. @throws PACKAGE_NOT_FOUND, UPSTREAM_FAILED */
  async tags(question: ImageQuestion): Promise<Found<{ readonly tags: readonly string[] }>> {
    const { place, read: pulled } = await this.#look(question, (view, { name }) =>
      view.upstreams.imageTags(name),
    )
    const { index, name, rules } = place
    const outcome = await this.#ask(place, pulled.length > 0, ({ upstream }, patience) =>
      this.#tags.get(`${upstream.setIndex} ${name}`, () =>
        this.context.ociClient.tags(upstream, remoteName(upstream, name), patience),
      ),
    )
    if ('failure' in outcome && pulled.length === 0) throw outcome.failure
    const found =
      'failure' in outcome || (outcome.answer === 'doubtful' && pulled.length > 0) ? pulled : outcome.answer
    if (isAbsence(found)) throw repositoryNotFound(question.ref)
    return {
      index,
      name,
      tags: rules.length === 0 ? found : found.filter((tag) => !ruleAgainstImage(rules, name, [tag])),
    }
  }

  /** @throws PACKAGE_NOT_FOUND, UPSTREAM_REFUSED, UPSTREAM_FAILED, PURGED */
  async referrers(
    question: ImageQuestion,
    subject: Digest,
  ): Promise<Found<{ readonly referrers: readonly Referrer[] }>> {
    const { place, read: isCached } = await this.#look(question, (view, place) => {
      refuseIfBarred(view, place, subject)
      return cachedIn(view, cachedImageKey(place.name, 'manifests', subject)) !== undefined
    })
    const { index, name } = place
    const outcome = await this.#ask(place, isCached, ({ upstream }, patience) =>
      this.context.ociClient.referrers(upstream, remoteName(upstream, name), subject, patience).then(
        (answer) => ({ answer }),
        (failure: unknown) => ({ failure }),
      ),
    )
    if ('answer' in outcome) return { index, name, referrers: outcome.answer }
    if (!isCached) throw outcome.failure
    const { read: all } = await this.#look(question, (view) =>
      view.upstreams.versions({ protocol: 'oci', name }),
    )
    const referrers = []
    for (const { manifest, evicted, sha256, sizeBytes: size } of all) {
      const facts: CachedManifestFacts = JSON.parse(manifest)
      if (evicted || facts.subject !== subject) continue
      const bytes = await readWhole(this.context, sha256)
      referrers.push({
        mediaType: facts.mediaType,
        digest: formatDigest(sha256),
        size,
        artifactType: manifestContents(bytes).artifactType,
        annotations: listedAnnotations(bytes),
      })
    }
    return { index, name, referrers }
  }

  /** Reads the state once. @throws PACKAGE_NOT_FOUND if the name belongs to this registry */
  async #look<T>(
    { ref, host, demand, options }: ImageQuestion,
    read: (view: StateView, place: Place) => T | Promise<T>,
  ): Promise<{ readonly place: Place; readonly read: T }> {
    await using view = await openView(this.context, demand, options)
    const { upstreams, reserved, rules } = view.upstreams.settings
    const name = cachedImageName(upstreams, repositoryName(ref), host)
    if (
      name === undefined ||
      !unlessRefused(() => toRepository(name)) ||
      !mayAskFor(view, { protocol: 'oci', name }, reserved)
    )
      throw repositoryNotFound(ref)
    const place = { index: view.appliedIndex, name, upstream: upstreamFor(upstreams, 'oci', name), rules }
    return { place, read: await read(view, place) }
  }

  async #resolve(question: ImageQuestion, tag: ImageTag): Promise<{ digest: Digest; stale: boolean }> {
    const { place, read } = await this.#look(question, (view, place) => {
      const known = view.upstreams.imageTag(place.name, tag)
      return {
        known,
        isCached:
          known !== undefined && cachedIn(view, cachedImageKey(place.name, 'manifests', known)) !== undefined,
      }
    })
    const { known, isCached } = read
    const outcome = await this.#ask(place, isCached, (asked, patience) =>
      this.#checks.get(`${asked.upstream.setIndex} ${asked.name} ${tag}`, () =>
        this.#check(asked, tag, known, patience),
      ),
    )
    if (known !== undefined && isCached && ('failure' in outcome || outcome.answer.found === 'doubtful'))
      return { digest: known, stale: true }
    if ('failure' in outcome) throw outcome.failure
    const { found, before } = outcome.answer
    // Another node has checked it since.
    if (known !== undefined && known !== before) return { digest: known, stale: false }
    if (isAbsence(found)) throw missing('VERSION_NOT_FOUND', place, { tag }, found)
    return { digest: found, stale: false }
  }

  /** Asks for the digest of a tag. A new one counts once its manifest is here. */
  async #check(
    place: Asked,
    tag: ImageTag,
    before: Digest | undefined,
    patience: Patience,
  ): Promise<TagCheck> {
    const { ociClient, state, random } = this.context
    const { upstream, name } = place
    const remote = remoteName(upstream, name)
    const head = await ociClient.head(upstream, remote, `manifests/${tag}`, patience)
    const stated = isAbsence(head) ? head : head.digest
    if (stated === 'doubtful' || stated === (before ?? 'absent')) return { found: stated, before }
    let found: TagCheck['found'] = 'absent'
    if (stated !== 'absent') {
      // Nothing is fetched for a pull that is refused.
      if (stated !== undefined && (await this.#isBarred(place, stated, tag))) return { found: stated, before }
      const manifest =
        stated === undefined
          ? await this.#store(name, await ociClient.manifest(upstream, remote, { tag }, patience))
          : await this.#manifestOf(place, stated, undefined, patience)
      if (isAbsence(manifest)) return { found: 'doubtful', before }
      found = manifest.digest
    }
    const tagged = { name, tag, digest: isAbsence(found) ? undefined : found }
    if (tagged.digest !== before)
      await this.#write(name, () =>
        state.propose({ type: 'upstream', requestId: newRequestId(random), tagged }),
      )
    return { found, before }
  }

  async #isBarred({ name, rules }: Place, digest: Digest, tag: ImageTag): Promise<boolean> {
    await using view = await this.context.state.view({ consistency: 'stale' })
    return (
      (view.takedowns.archiveRefusal(digest) ??
        ruleAgainstImage(rules, name, [tag, formatDigest(digest)])) !== undefined
    )
  }

  async #manifestOf(
    place: Place,
    digest: Digest,
    cached: StoredVersion<'oci'> | undefined,
    patience?: Patience,
  ): Promise<Manifest | Absence> {
    const read = async (row: StoredVersion<'oci'>) => {
      this.context.upstreamUses.note(row)
      const { mediaType }: CachedManifestFacts = JSON.parse(row.manifest)
      return { digest, mediaType, bytes: await readWhole(this.context, digest) }
    }
    if (cached !== undefined && !(await this.context.blobs.isLost(digest))) return read(cached)
    const { upstream, name } = withUpstream(place)
    const outcome = await this.#manifests.get(`${name} ${digest}`, async () => {
      const newest = await this.#newest(cachedImageKey(name, 'manifests', digest))
      if (newest !== undefined && !(await this.context.blobs.isLost(digest))) return read(newest)
      return this.#store(
        name,
        await this.context.ociClient.manifest(upstream, remoteName(upstream, name), { digest }, patience),
      )
    })
    if ('failure' in outcome) throw outcome.failure
    return outcome.answer
  }

  async #store(name: string, found: FetchedManifest | Absence): Promise<Manifest | Absence> {
    if (isAbsence(found)) return found
    const { digest, mediaType, bytes, parsed } = found
    const facts: CachedManifestFacts = { mediaType, subject: parsed.subject?.digest }
    await this.#keep(cachedImageKey(name, 'manifests', digest), facts, () =>
      this.context.blobs.write(once(bytes), { digest, sizeBytes: bytes.length }),
    )
    return { digest, mediaType, bytes }
  }

  #fetchBlob(place: Asked, digest: Digest): LayerFetch {
    const { blobs, ociClient } = this.context
    const { upstream, name } = place
    const [id, key] = [cachedImageKey(name, 'blobs', digest), `${name} ${digest}`]
    const running = this.#layers.get(key)
    if (running !== undefined) return running
    let isNew = false
    const fetch = new LayerFetch(this.context, digest, async (watch) => {
      const newest = await this.#newest(id)
      if (newest !== undefined && !(await blobs.isLost(digest)))
        return { digest, sizeBytes: newest.sizeBytes }
      const download = () =>
        ociClient.blob(upstream, remoteName(upstream, name), digest, (body, sizeBytes) =>
          blobs.hold(watch(body, sizeBytes), sizeBytes === undefined ? {} : { sizeBytes }),
        )
      const held = await this.#fetches.run(download, IMAGE_CACHE_LIMITS.waitMs)
      if (isAbsence(held)) throw missing('BLOB_NOT_FOUND', place, { digest }, held)
      isNew = true
      return held
    })
    this.#layers.set(key, fetch)
    // Readers do not wait for the majority.
    fetch.held
      .then(() => (isNew ? this.#keep(id, {}, () => blobs.ensure(digest)) : undefined))
      .catch(() => {})
      .finally(() => this.#layers.delete(key))
    return fetch
  }

  #keep(id: UpstreamVersionId<'oci'>, facts: object, store: () => Promise<ReplicatedBlob>): Promise<void> {
    return this.#write(id.name, async () => {
      const blob = await store()
      const { digest: sha256, sizeBytes } = blob
      await proposeCached(this.context, { ...id, sha256, sizeBytes, manifest: JSON.stringify(facts) }, blob)
    })
  }

  /** A failure is logged, and the pull goes on: the upstream still has the image. */
  async #write(repository: string, write: () => Promise<unknown>): Promise<void> {
    try {
      await write()
    } catch (error) {
      if (!(error instanceof MarketplaceError)) throw error
      this.context.logger.warn(
        { repository, error: String(error) },
        'could not cache a part of an image; it is fetched again when somebody wants it',
      )
    }
  }

  /** Reads what another request or node may have fetched a moment ago. Without a majority, it finds nothing. */
  async #newest(id: UpstreamVersionId<'oci'>): Promise<StoredVersion<'oci'> | undefined> {
    try {
      await using view = await this.context.state.view()
      return cachedIn(view, id)
    } catch (error) {
      if (error instanceof MarketplaceError) return undefined
      throw error
    }
  }

  /** @param hasFallback whether the caller can answer from the cache. It then waits only briefly, and the question goes on for the next one */
  async #ask<T>(
    place: Place,
    hasFallback: boolean,
    ask: (place: Asked, patience: Patience) => Promise<Outcome<T>>,
  ): Promise<Outcome<T>> {
    const { clock, upstreamClient } = this.context
    const { upstream } = place
    if (upstream === undefined) return { failure: repositoryNotFound(toRepository(place.name)) }
    if (!hasFallback) return ask({ ...place, upstream }, {})
    const asking = ask({ ...place, upstream }, { retryWithinMs: DOCUMENT_LIMITS.refreshRetryMs })
    const waitMs = upstreamClient.isDown(upstream)
      ? DOCUMENT_LIMITS.waitWhileDownMs
      : IMAGE_CACHE_LIMITS.staleAfterMs
    return new Promise((resolve) => {
      const timer = clock.after(waitMs, () =>
        resolve({ failure: new UpstreamFailure(upstream, `it has not answered after ${waitMs / 1000} s`) }),
      )
      asking.then(resolve).finally(() => timer.cancel())
    })
  }
}

type Patience = { readonly retryWithinMs?: number }
