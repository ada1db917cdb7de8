import type { AccessContext } from '../../access/access-store.js'
import { canRead, holderOf, isHiddenFrom, isInTokenScope } from '../../access/authority.js'
import { assertNever } from '../../model/assert.js'
import type { ImageCommand, VerifiedKey } from '../../model/command.js'
import type { Digest } from '../../model/content-hash.js'
import { INVENTORY_CLUSTER_VERSION } from '../../model/distribution.js'
import { MarketplaceError, unlessRefused } from '../../model/error.js'
import type { ImageManifest } from '../../model/image.js'
import { SBOM_TYPES } from '../../model/image.js'
import { CACHED_SBOMS, EMPTY_DIGEST, type ImageTag, type RepositoryRef } from '../../model/image-name.js'
import { LIMITS } from '../../model/limit.js'
import { packageKey } from '../../model/package-id.js'
import type { ImageChange } from '../../trust/image-change.js'
import type { ImageEvent } from '../../trust/transparency/image-event.js'
import { checkSigners, isHiddenFromSigners } from '../access/signer-check.js'
import { type RefusedResult, refusalError } from '../command-result.js'
import { DistrustedVersions } from '../package/distrusted-versions.js'
import { readOwnership } from '../package/ownership.js'
import { checkQuota } from '../policy/quota.js'
import type { StateReader } from '../stored-value.js'
import { readBlobTakedown } from '../takedown/takedowns.js'
import { checkNameIsOwn } from '../upstream/own-names.js'
import { unhidingOf } from '../upstream/unhidden-names.js'
import { hasBytes } from './blob-repositories.js'
import {
  linkNotFound,
  manifestNotFound,
  referenceMissing,
  stillNamed,
  tagImmutable,
  takenDown,
} from './image-refusals.js'
import { existing, RepositoryRows } from './image-rows.js'
import type { NewManifest, RepositoryWriter } from './repository-writer.js'
import { immutableIn } from './tag-patterns.js'

// The errors of this file are stored with their requests and hashed, so released texts never change.

/** A change with all that its checks depend on. */
export interface ImageRequest<Change = ImageChange>
  extends Pick<ImageCommand, 'sizeBytes' | 'manifest' | 'createdAtMs'> {
  readonly change: Change
  readonly signer: VerifiedKey
}

type RequestFor<Action> = ImageRequest<ImageChange & { readonly action: Action }>

/** A change that has passed its checks. */
export interface ImagePlan {
  /** A blob that the repository gains from an upload, so a majority must hold it. */
  readonly uploaded?: Digest | undefined
  /** Its leaf in the transparency log, if it changes something. Blobs have none: the digest of their manifest covers them. */
  readonly event?: ImageEvent
  write(writer: RepositoryWriter): void
}

/**
 * Checks a change by point reads, and writes nothing. Apply decides by it. A node asks it first, so that a refused push stores no bytes.
 * @throws NOT_OWNER, NOT_ALLOWED, KEY_REVOKED, BLOB_NOT_FOUND, VERSION_NOT_FOUND, BLOB_MISSING, BLOB_REFERENCED, PURGED, LIMIT_EXCEEDED,
 *   QUOTA_EXCEEDED, VERSION_EXISTS, NAME_NOT_RESERVED
 */
export function planImageChange(reader: StateReader, facts: AccessContext, request: ImageRequest): ImagePlan {
  const { change, signer } = request
  const { ref } = change
  const rows = new RepositoryRows(reader, ref)
  if (!isScan(facts, rows, request))
    refuse(checkSigners(reader, facts, ref, [signer], readOwnership(reader, ref)))
  const isPush = change.action === 'linkBlob' || change.action === 'putManifest'
  const ownsName = rows.repository() !== undefined && unhidingOf(reader, ref) !== 'upstream'
  if (isPush && !ownsName && !holdsCachedSboms(facts, ref)) refuse(checkNameIsOwn(reader, ref))
  if (!isPush && facts.book.key(signer.keyId)?.token?.noDelete) throw mayNotDelete(signer)
  switch (change.action) {
    case 'linkBlob':
      return planLink(reader, facts, rows, { ...request, change })
    case 'putManifest':
      return planManifest(reader, rows, { ...request, change })
    case 'unlinkBlob': {
      const link = rows.link(change.digest)
      if (link === undefined) throw linkNotFound(ref, change.digest)
      if (link.manifests > 0) throw stillNamed(ref, change.digest, 'a manifest')
      return { write: (writer) => writer.unlinkBlob(link) }
    }
    case 'deleteManifest': {
      const manifest = rows.manifest(change.digest)
      if (manifest === undefined) throw manifestNotFound(ref, change)
      if (manifest.parents > 0) throw stillNamed(ref, change.digest, 'an index')
      refuseImmutable(reader, ref, rows.tagsOf(manifest))
      const event = { action: change.action, ref, digest: change.digest, tags: [] }
      return { event, write: (writer) => writer.removeManifest(manifest, 'deleted') }
    }
    case 'deleteTag': {
      const row = rows.tag(change.tag)
      if (row === undefined) throw manifestNotFound(ref, change)
      refuseImmutable(reader, ref, [row.tag])
      const event = { action: change.action, ref, digest: row.digest, tags: [row.tag] }
      return { event, write: (writer) => writer.removeTag(row) }
    }
    default:
      return assertNever(change, 'image change')
  }
}

/** Whether a token for scans may push to a repository: it can read it, and makes no new one for an image. */
export function mayAttachSboms(
  facts: AccessContext,
  rows: RepositoryRows,
  { keyId }: Pick<VerifiedKey, 'keyId'>,
): boolean {
  if (facts.book.key(keyId)?.token?.scan !== true) return false
  const holder = unlessRefused(() => holderOf(facts, keyId))
  if (holder === undefined || !canRead(facts, holder) || isHiddenFrom(facts, holder, rows.ref)) return false
  if (holdsCachedSboms(facts, rows.ref)) return true
  return isInTokenScope(facts.book, holder, rows.ref) && rows.repository() !== undefined
}

/** Such a token uploads blobs, and adds SBOMs. It sets no tag, so nobody pulls what it pushed in place of an image. */
function isScan(
  facts: AccessContext,
  rows: RepositoryRows,
  { change, signer, manifest }: ImageRequest,
): boolean {
  if (!mayAttachSboms(facts, rows, signer)) return false
  if (change.action === 'linkBlob') return true
  const isSbom = manifest?.subject !== undefined && SBOM_TYPES.includes(manifest.artifactType ?? '')
  return change.action === 'putManifest' && change.tags.length === 0 && isSbom
}

function holdsCachedSboms(
  { storedAtVersion = INVENTORY_CLUSTER_VERSION }: AccessContext,
  ref: RepositoryRef,
): boolean {
  return storedAtVersion >= INVENTORY_CLUSTER_VERSION && packageKey(ref) === packageKey(CACHED_SBOMS)
}

function mayNotDelete({ keyId }: VerifiedKey): MarketplaceError {
  return new MarketplaceError({
    reason: 'NOT_ALLOWED',
    field: 'signatures',
    message: `token ${keyId} may push, but not delete`,
    help: 'use a token that was made without --no-delete',
  })
}

function planLink(
  reader: StateReader,
  facts: AccessContext,
  rows: RepositoryRows,
  { change: { ref, digest, from }, signer, ...request }: RequestFor<'linkBlob'>,
): ImagePlan {
  const source = from && new RepositoryRows(reader, from).link(digest)
  if (from !== undefined && (source === undefined || isHiddenFromSigners(facts, from, [signer])))
    throw linkNotFound(from, digest)
  refuseTakenDown(reader, rows, digest)
  const own = rows.link(digest)
  const { sizeBytes } = own ?? source ?? request
  if (!own?.isCounted) refuse(checkQuota(reader, ref, sizeBytes, 0))
  return {
    uploaded: (own ?? source) === undefined && digest !== EMPTY_DIGEST ? digest : undefined,
    write: (writer) => writer.linkBlob(digest, sizeBytes),
  }
}

function planManifest(
  reader: StateReader,
  rows: RepositoryRows,
  { change, signer: { keyId }, sizeBytes, manifest, createdAtMs }: RequestFor<'putManifest'>,
): ImagePlan {
  const { action, ref, digest, mediaType, tags } = change
  if (manifest === undefined) throw referenceMissing(ref, digest)
  refuseTakenDown(reader, rows, digest)
  const moved = tags.filter((tag) => (rows.tag(tag)?.digest ?? digest) !== digest)
  refuseImmutable(reader, ref, moved)
  const stored = rows.storedManifest(digest)
  const isHere = stored !== undefined && stored.expiredAtMs === undefined
  if (isHere) for (const each of stored.blobs) refuseTakenDown(reader, rows, each)
  const added = isHere ? [] : withExpired(reader, rows, { ...manifest, digest, mediaType, sizeBytes })
  return {
    uploaded: stored === undefined ? digest : undefined,
    event: { action, ref, digest, tags },
    write(writer) {
      for (const each of added) writer.addManifest(each, keyId)
      if (isHere) writer.touchManifest(digest, keyId)
      for (const tag of tags) writer.setTag(tag, digest, keyId, createdAtMs)
    },
  }
}

/** Checks a new manifest. Returns the expired ones that it brings back, children first, and then itself. */
function withExpired(
  reader: StateReader,
  rows: RepositoryRows,
  pushed: NewManifest,
): readonly (NewManifest | ImageManifest)[] {
  const added = new Map<Digest, NewManifest | ImageManifest>()
  const uncounted = new Map<Digest, number>()
  let references = 0
  const add = (manifest: NewManifest | ImageManifest) => {
    for (const digest of manifest.blobs) {
      const link = rows.link(digest)
      if (link === undefined) throw referenceMissing(rows.ref, digest)
      refuseTakenDown(reader, rows, digest)
      if (!link.isCounted) uncounted.set(digest, link.sizeBytes)
    }
    for (const digest of manifest.manifests) {
      refuseTakenDown(reader, rows, digest)
      const child = rows.storedManifest(digest)
      if (child === undefined) throw referenceMissing(rows.ref, digest)
      if (child.depth >= LIMITS.manifestDepthMax) throw tooDeep()
      references += child.blobs.length + child.manifests.length
      if (references > LIMITS.indexReferencesMax) throw tooLarge()
      if (child.expiredAtMs !== undefined && !added.has(digest)) add(child)
    }
    added.set(manifest.digest, manifest)
  }
  add(pushed)
  const all = [...added.values()]
  const bytes = [...uncounted.values(), ...all.map(({ sizeBytes }) => sizeBytes)].reduce((a, b) => a + b)
  refuse(checkQuota(reader, rows.ref, bytes))
  return all
}

/** A tag that a stolen key set can always be corrected. */
function refuseImmutable(reader: StateReader, ref: RepositoryRef, tags: readonly ImageTag[]): void {
  if (tags.length === 0) return
  const [rows, distrusted] = [new RepositoryRows(reader, ref), new DistrustedVersions(reader)]
  const tag = tags
    .filter(immutableIn(reader, ref))
    .find((each) => !distrusted.hasPush(existing(rows.tag(each), `tag ${each}`)))
  if (tag !== undefined) throw tagImmutable(ref, tag)
}

function refuseTakenDown(reader: StateReader, rows: RepositoryRows, digest: Digest): void {
  const takedown = readBlobTakedown(reader, digest)
  if (takedown?.sha256 !== digest) return
  const wasHere = (rows.manifest(digest) ?? rows.link(digest)) && !hasBytes(reader, rows.ref, digest)
  throw takenDown(takedown, digest, wasHere ? rows.ref : undefined)
}

function refuse(refusal: RefusedResult | undefined): void {
  if (refusal !== undefined) throw refusalError(refusal)
}

function tooDeep(): MarketplaceError {
  return new MarketplaceError({
    reason: 'LIMIT_EXCEEDED',
    field: 'manifest',
    message: `the index is nested in more than ${LIMITS.manifestDepthMax} levels`,
    help: 'name the images in one index',
    details: { limit: String(LIMITS.manifestDepthMax) },
  })
}

function tooLarge(): MarketplaceError {
  return new MarketplaceError({
    reason: 'LIMIT_EXCEEDED',
    field: 'manifest',
    message: `the manifests of the index name more than ${LIMITS.indexReferencesMax} layers and manifests together`,
    help: 'split it into several indexes',
    details: { limit: String(LIMITS.indexReferencesMax) },
  })
}
