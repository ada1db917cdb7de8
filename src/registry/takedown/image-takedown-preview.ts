import { cachedImageName } from '../../access/upstream/upstream-image-names.js'
import type { Digest } from '../../model/content-hash.js'
import { undefinedOn } from '../../model/error.js'
import type { ImageManifest } from '../../model/image.js'
import {
  formatImage,
  type ManifestReference,
  type RepositoryRef,
  repositoryName,
  toRepository,
} from '../../model/image-name.js'
import { LIMITS } from '../../model/limit.js'
import { manifestNotFound } from '../../state/image/image-refusals.js'
import type { StateView } from '../../state/state-view.js'
import type { CallOptions, RegistryContext } from '../context.js'
import { LongWork } from '../long-work.js'
import { openView } from '../read-view.js'

/** Repositories that the preview names for a blob that stays. */
const USERS_SHOWN_MAX = 5

/** What the takedown of a manifest or a blob would do. image_service.proto explains the fields. */
export interface ImageTakedownPreview {
  readonly index: number
  readonly digest: Digest
  readonly reason: string | undefined
  readonly places: string[]
  readonly manifests: Digest[]
  readonly blobs: Digest[]
  readonly kept: { readonly digest: Digest; readonly repositories: string[] }[]
  readonly namedBy: string[]
  readonly referrers: string[]
  readonly unusedBlobs: Digest[]
  readonly partial: boolean
}

/** A digest need not be in the repository: its manifest may have been deleted. @throws VERSION_NOT_FOUND for a tag; CANCELLED */
export async function previewImageTakedown(
  context: Pick<RegistryContext, 'state' | 'clock'>,
  ref: RepositoryRef,
  reference: ManifestReference,
  options: CallOptions = {},
): Promise<ImageTakedownPreview> {
  await using view = (await openView(context, {}, options)).unfiltered
  const { images, upstreams } = view
  const cachedName = cachedImageName(upstreams.settings.upstreams, repositoryName(ref)) ?? ''
  const digest =
    'tag' in reference
      ? (images.in(ref).tag(reference.tag)?.digest ?? upstreams.imageTag(cachedName, reference.tag)?.digest)
      : reference.digest
  if (digest === undefined) throw manifestNotFound(ref, reference)
  const plan = images.planTakedown(digest)
  const holders = [...images.repositoriesWith(digest)]
  const [namedBy, referrers, unusedBlobs]: [string[], string[], Digest[]] = [[], [], []]
  const work = new LongWork(context.clock, 'the preview', LIMITS.matchMs / 2, options)
  // A large registry must not keep an admin from removing a secret.
  const isWhole = await (async () => {
    for (const each of plan.manifests.filter(({ digest }) => plan.blocked.has(digest))) {
      await work.step()
      for (const digest of await images.referrers(
        each.ref,
        each.digest,
        undefined,
        LIMITS.pageEntriesMax + 1,
      ))
        if (!plan.blocked.has(digest)) referrers.push(formatImage(each.ref, { digest }))
    }
    for (const each of holders) {
      const rows = images.in(each)
      if (!rows.link(digest)?.manifests && !rows.manifest(digest)?.parents) continue
      for await (const manifest of images.allManifests(each)) {
        await work.step()
        if ([...manifest.blobs, ...manifest.manifests].includes(digest))
          namedBy.push(...namesOf(view, each, manifest))
      }
    }
    for await (const link of images.allLinks(ref)) {
      await work.step()
      const goes = link.digest === digest || plan.blobs.includes(link.digest)
      if (link.manifests === 0 && !goes && images.hasBytes(ref, link.digest)) unusedBlobs.push(link.digest)
    }
    return true
  })().catch(undefinedOn('DEADLINE'))
  const kept = plan.kept.map((each) => {
    const repositories = []
    for (const user of plan.usersOf(each))
      if (repositories.push(repositoryName(user)) === USERS_SHOWN_MAX) break
    return { digest: each, repositories }
  })
  const lists = {
    places: holders
      .flatMap((each) => {
        const manifest = images.in(each).manifest(digest)
        return manifest === undefined ? [formatImage(each, { digest })] : namesOf(view, each, manifest)
      })
      .concat(upstreams.repositoriesWith(digest).map((name) => formatImage(toRepository(name), { digest }))),
    manifests: [...plan.blocked].slice(1),
    blobs: plan.blobs.filter(
      (each) => view.blobs.isReferenced(each) && upstreams.repositoriesWith(each).length === 0,
    ),
    kept,
    namedBy,
    referrers,
    unusedBlobs,
  }
  const cuts = Object.values(lists).flatMap((list: unknown[]) => list.splice(LIMITS.pageEntriesMax))
  const takedown = view.takedowns.ofBlob(digest)
  const reason = takedown?.sha256 === digest && lists.places.length === 0 ? takedown.reason : undefined
  return { index: view.appliedIndex, digest, reason, ...lists, partial: isWhole !== true || cuts.length > 0 }
}

/** By its tags, or else by its digest. */
function namesOf(view: StateView, ref: RepositoryRef, manifest: ImageManifest): string[] {
  const tags = view.images.in(ref).tagsOf(manifest, LIMITS.pageEntriesMax + 1)
  return (tags.length > 0 ? tags.sort().map((tag) => ({ tag })) : [{ digest: manifest.digest }]).map((each) =>
    formatImage(ref, each),
  )
}
