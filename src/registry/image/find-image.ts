import type { Digest } from '../../model/content-hash.js'
import { MarketplaceError } from '../../model/error.js'
import type { BlobLink, ImageDetails, ImageManifest } from '../../model/image.js'
import {
  formatDigest,
  formatImage,
  type ManifestReference,
  type RepositoryRef,
} from '../../model/image-name.js'
import { LIMITS } from '../../model/limit.js'
import { blobLost } from '../../model/missing-blob.js'
import type { ReadDemand } from '../../model/read-demand.js'
import { linkNotFound, manifestNotFound } from '../../state/image/image-refusals.js'
import type { RepositoryRows } from '../../state/image/image-rows.js'
import type { StateView } from '../../state/state-view.js'
import { Names } from '../access/names.js'
import { isLost } from '../blob/stored-copy.js'
import type { CallOptions, RegistryContext } from '../context.js'
import { isScan, noteDownload } from '../inventory/downloaders.js'
import { checkPull } from '../inventory/image-checks.js'
import { openView } from '../read-view.js'
import { SHOWN_TAGS_MAX } from './list-images.js'
import { readWhole } from './manifest-bytes.js'
import { manifestRefusal, takedownRefusal } from './refused-image.js'

export interface ManifestDemand extends ReadDemand {
  /** Whether the answer has the bytes, if they are few enough. */
  readonly withContent?: boolean | undefined
  /** Whether it counts as a pull for cleanup, and the rules for pulls apply. */
  readonly isPull?: boolean | undefined
  /** Whether the answer also has what only people need. */
  readonly withDetails?: boolean | undefined
}

export interface FoundManifest {
  readonly index: number
  readonly manifest: ImageManifest
  readonly content?: Uint8Array
  readonly shown?: {
    readonly details: ImageDetails
    readonly account: string | undefined
    readonly tags: string[]
  }
}

/** @throws VERSION_NOT_FOUND, also if there is no such repository; PURGED, VERSION_DISTRUSTED, PULL_REFUSED */
export async function getManifest(
  context: RegistryContext,
  ref: RepositoryRef,
  reference: ManifestReference,
  demand: ManifestDemand,
  options: CallOptions = {},
): Promise<FoundManifest> {
  await using view = await openView(context, demand, options)
  if (demand.isPull && view.upstreams.unhiding(ref) === 'upstream') throw manifestNotFound(ref, reference)
  const manifest = findManifest(view, ref, reference)
  const { digest, sizeBytes } = manifest
  if (demand.isPull) await checkPull(context, view, { ref, reference, manifest }, options)
  if (demand.isPull && !isScan(options) && view.downloads.isUnrecorded(digest, context.clock.wallMs()))
    context.downloads.use(digest)
  if (demand.withContent) noteDownload(context, view, digest, options)
  const isInline = demand.withContent && sizeBytes <= LIMITS.inlineFileBytesMax
  return {
    index: view.appliedIndex,
    manifest,
    ...(demand.withDetails && {
      shown: {
        details: await context.describer.details(view, ref, manifest),
        account: new Names(view).accountOf(manifest.keyId),
        tags: view.images.in(ref).tagsOf(manifest, SHOWN_TAGS_MAX),
      },
    }),
    ...(isInline && { content: await readWhole(context, digest) }),
  }
}

/** @throws VERSION_NOT_FOUND, PURGED, VERSION_DISTRUSTED */
export function findManifest(
  view: StateView,
  ref: RepositoryRef,
  reference: ManifestReference,
): ImageManifest {
  const rows = view.images.in(ref)
  const tag = 'tag' in reference ? rows.tag(reference.tag) : undefined
  const digest = 'tag' in reference ? tag?.digest : reference.digest
  const manifest = digest && rows.manifest(digest)
  if (!manifest) throw removedByCleanup(rows, reference) ?? manifestNotFound(ref, reference)
  refuse(manifestRefusal(view, ref, manifest) ?? (tag && view.distrusted.pushRefusal(ref, reference, tag)))
  return manifest
}

function removedByCleanup(rows: RepositoryRows, reference: ManifestReference): MarketplaceError | undefined {
  const tombstone = 'tag' in reference ? rows.tombstone(reference.tag) : undefined
  if (tombstone === undefined) return undefined
  return new MarketplaceError({
    reason: 'VERSION_NOT_FOUND',
    field: 'reference',
    message: `there is no manifest ${formatImage(rows.ref, reference)}: the cleanup rule ${tombstone.rule} has removed it`,
    help: 'use another tag, or push the image again',
    details: { cleanupRule: tombstone.rule, removedDigest: formatDigest(tombstone.digest) },
  })
}

/**
 * @param named undefined for any repository that the caller may read
 * @throws BLOB_NOT_FOUND, also if its file is lost, so that a push sends it again; PURGED
 */
export async function getImageBlob(
  context: RegistryContext,
  named: RepositoryRef | undefined,
  digest: Digest,
  demand: ReadDemand,
  options: CallOptions = {},
): Promise<FoundLink> {
  const found = await findLink(context, named, digest, demand, options)
  if (await isLost(context, digest)) throw blobLost(digest)
  return found
}

interface FoundLink {
  readonly index: number
  readonly ref: RepositoryRef
  readonly link: BlobLink
}

async function findLink(
  context: RegistryContext,
  named: RepositoryRef | undefined,
  digest: Digest,
  demand: ReadDemand,
  options: CallOptions,
): Promise<FoundLink> {
  await using view = await openView(context, demand, options)
  const ref = named ?? repositoryWith(view, digest)
  const link = view.images.in(ref).link(digest)
  // A client that is told of a blob does not upload it, so at least half of its time must be left for the manifest. Log time may stand still.
  const nowMs = Math.max(view.logTimeMs, context.clock.wallMs())
  if (link === undefined || (link.manifests === 0 && nowMs - link.touchedAtMs > LIMITS.unusedLinkMs / 2))
    throw linkNotFound(ref, digest)
  refuse(takedownRefusal(view, ref, digest))
  return { index: view.appliedIndex, ref, link }
}

/** The view has no links of hidden repositories. @throws BLOB_NOT_FOUND */
function repositoryWith({ images }: StateView, digest: Digest): RepositoryRef {
  for (const ref of images.repositoriesWith(digest)) if (images.in(ref).link(digest) !== undefined) return ref
  throw new MarketplaceError({
    reason: 'BLOB_NOT_FOUND',
    field: 'digest',
    message: `no repository has the blob ${formatDigest(digest)}`,
    help: 'upload it',
  })
}

/** Checks that a repository has a blob or a manifest, before it is downloaded. @throws BLOB_NOT_FOUND, PURGED */
export function checkInRepository(view: StateView, ref: RepositoryRef, digest: Digest): void {
  const rows = view.images.in(ref)
  const link = rows.link(digest)
  const manifest = link === undefined ? rows.manifest(digest) : undefined
  if ((link ?? manifest) === undefined) throw linkNotFound(ref, digest)
  refuse(manifest === undefined ? takedownRefusal(view, ref, digest) : manifestRefusal(view, ref, manifest))
  // A push of an image that was taken down uploads its blobs before its manifest is refused.
  if (link?.manifests === 0 && view.takedowns.ofBlob(digest) !== undefined) throw linkNotFound(ref, digest)
}

function refuse(refusal: MarketplaceError | undefined): void {
  if (refusal !== undefined) throw refusal
}
