import type { Annotations } from '../../formats/oci/archive/image-manifest.js'
import type { Digest } from '../../model/content-hash.js'
import {
  type ImageManifest,
  listedRepository,
  type Repository,
  type RepositorySummary,
  type TaggedImage,
} from '../../model/image.js'
import type { ImageTag, RepositoryRef } from '../../model/image-name.js'
import { LIMITS } from '../../model/limit.js'
import type { Namespace } from '../../model/package-id.js'
import type { ReadDemand } from '../../model/read-demand.js'
import { repositoryNotFound } from '../../state/image/image-refusals.js'
import { existing } from '../../state/image/image-rows.js'
import type { StateView } from '../../state/state-view.js'
import { Names } from '../access/names.js'
import type { CallOptions, RegistryContext } from '../context.js'
import { LongWork } from '../long-work.js'
import { openView } from '../read-view.js'
import { isListed, manifestRefusal } from './refused-image.js'

/** Tags that a listed manifest shows. */
export const SHOWN_TAGS_MAX = 16
/** A page of referrers ends once its manifests have more bytes or more annotations than this. */
const REFERRERS_BYTES_MAX = 1024 * 1024
const REFERRERS_ANNOTATIONS_MAX = 10_000

/** OCI's clients name the last entry that they have, so these listings have no page tokens. */
export interface ImageListDemand<Key> extends ReadDemand {
  readonly after?: Key | undefined
  /** 0: the most. */
  readonly limit: number
  /** Whether the answer also has what only people need. */
  readonly withDetails?: boolean | undefined
}

export interface ImagePage<Entry> {
  readonly index: number
  readonly entries: readonly Entry[]
  readonly hasMore: boolean
}

export async function listRepositories(
  context: RegistryContext,
  namespace: Namespace | undefined,
  demand: ImageListDemand<RepositoryRef>,
  options: CallOptions = {},
): Promise<ImagePage<Repository | RepositorySummary>> {
  await using view = await openView(context, demand, options)
  const read = (last: Repository | undefined, limit: number) =>
    view.images.repositories(last?.ref ?? demand.after, limit, namespace)
  const page = await pageOf(context, view, demand, read, (each) => listedRepository(each) !== undefined)
  const entries = page.entries.flatMap((each) => listedRepository(each) ?? [])
  return { ...page, entries: demand.withDetails ? await context.describer.summaries(view, entries) : entries }
}

interface TagDetails {
  readonly account: string | undefined
  readonly pulls: number
  readonly isImmutable: boolean
}

/** @throws PACKAGE_NOT_FOUND */
export async function listTags(
  context: RegistryContext,
  ref: RepositoryRef,
  demand: ImageListDemand<string>,
  options: CallOptions = {},
): Promise<
  ImagePage<TaggedImage & Partial<TagDetails>> & {
    readonly repository: Repository | RepositorySummary
  }
> {
  await using view = await openView(context, demand, options)
  const repository = findRepository(view, ref)
  const read = (last: TaggedImage | undefined, limit: number) =>
    view.images.tags(ref, last?.tag ?? demand.after, limit)
  const page = await pageOf(context, view, demand, read, (tag) => isListed(view, ref, tag))
  if (!demand.withDetails) return { repository, ...page }
  const names = new Names(view)
  const isImmutable = view.images.immutableIn(ref)
  const entries = page.entries.map((each) => ({
    ...each,
    account: names.accountOf(each.keyId),
    pulls: view.images.pulls(ref, each.digest),
    isImmutable: isImmutable(each.tag),
  }))
  const summary = await context.describer.summary(view, repository)
  return { ...page, entries, repository: { ...summary, pulls: view.images.pulls(ref) } }
}

/** @throws PACKAGE_NOT_FOUND */
export async function listManifests(
  context: RegistryContext,
  ref: RepositoryRef,
  demand: ImageListDemand<Digest>,
  options: CallOptions = {},
): Promise<ImagePage<ImageManifest & { readonly tags: readonly ImageTag[] }>> {
  await using view = await openView(context, demand, options)
  findRepository(view, ref)
  const read = (last: ImageManifest | undefined, limit: number) =>
    view.images.manifests(ref, last?.digest ?? demand.after, limit)
  const page = await pageOf(
    context,
    view,
    demand,
    read,
    (each) => each.expiredAtMs === undefined && manifestRefusal(view, ref, each) === undefined,
  )
  const rows = view.images.in(ref)
  return {
    ...page,
    entries: page.entries.map((each) => ({ ...each, tags: rows.tagsOf(each, SHOWN_TAGS_MAX) })),
  }
}

/** Lists the manifests that have a subject. Neither that nor the repository need exist. */
export async function listReferrers(
  context: RegistryContext,
  ref: RepositoryRef,
  subject: Digest,
  demand: ImageListDemand<Digest> & { readonly artifactType?: string | undefined },
  options: CallOptions = {},
): Promise<ImagePage<ImageManifest & { readonly annotations: Annotations }>> {
  await using view = await openView(context, demand, options)
  const rows = view.images.in(ref)
  const read = async (last: ImageManifest | undefined, limit: number) => {
    const digests = await view.images.referrers(ref, subject, last?.digest ?? demand.after, limit)
    return digests.map((digest) => existing(rows.manifest(digest), `manifest ${digest}`))
  }
  const isWanted = (each: ImageManifest) =>
    each.artifactType === (demand.artifactType ?? each.artifactType) &&
    manifestRefusal(view, ref, each) === undefined
  const page = await pageOf(context, view, demand, read, isWanted)
  const entries = []
  let bytes = 0
  let annotationCount = 0
  for (const manifest of page.entries) {
    if (bytes > REFERRERS_BYTES_MAX || annotationCount > REFERRERS_ANNOTATIONS_MAX) break
    const annotations = await context.describer.annotations(manifest.digest)
    bytes += manifest.sizeBytes
    annotationCount += Object.keys(annotations).length
    entries.push({ ...manifest, annotations })
  }
  return { ...page, entries, hasMore: page.hasMore || entries.length < page.entries.length }
}

/** @throws PACKAGE_NOT_FOUND */
export function findRepository(view: StateView, ref: RepositoryRef): Repository {
  const repository = listedRepository(view.images.in(ref).repository())
  if (repository === undefined) throw repositoryNotFound(ref)
  return repository
}

async function pageOf<Row>(
  { clock }: RegistryContext,
  view: StateView,
  demand: { readonly limit: number },
  read: (last: Row | undefined, limit: number) => Promise<readonly Row[]>,
  isWanted: (row: Row) => boolean = () => true,
): Promise<ImagePage<Row>> {
  const size = Math.min(demand.limit || LIMITS.pageEntriesMax, LIMITS.pageEntriesMax)
  const found: Row[] = []
  // Checking a manifest costs a read for each of its layers.
  const work = new LongWork(clock, 'the listing', LIMITS.matchMs, {})
  for (let batch: readonly Row[] = []; found.length <= size; ) {
    batch = await read(batch.at(-1), size + 1)
    for (const row of batch) {
      if (isWanted(row)) found.push(row)
      await work.step()
    }
    if (batch.length <= size) break
  }
  return { index: view.appliedIndex, entries: found.slice(0, size), hasMore: found.length > size }
}
