import { hash } from 'node:crypto'
import {
  checkManifestSize,
  MANIFEST_TYPES,
  manifestInvalid,
  type ParsedManifest,
} from '../../formats/oci/archive/image-manifest.js'
import { IMAGE_READERS } from '../../formats/oci/archive/image-readers.js'
import { assert } from '../../model/assert.js'
import type { UploadState } from '../../model/blob-upload.js'
import type { RequestId, SignedStatement } from '../../model/command.js'
import type { Digest } from '../../model/content-hash.js'
import { MarketplaceError } from '../../model/error.js'
import type { ManifestFacts } from '../../model/image.js'
import { EMPTY_DIGEST, formatDigest, IMAGE_IMPORT_CLUSTER_VERSION } from '../../model/image-name.js'
import { blobLost } from '../../model/missing-blob.js'
import { once } from '../../runtime/streams.js'
import { isAboutCopies } from '../../state/blob/holders.js'
import { refusalError } from '../../state/command-result.js'
import { mayAttachSboms } from '../../state/image/image-plan.js'
import { linkNotFound } from '../../state/image/image-refusals.js'
import type { RepositoryRows } from '../../state/image/image-rows.js'
import type { ImageChange } from '../../trust/image-change.js'
import { proposeFor } from '../access/caller-protocol.js'
import { withCause } from '../access/refusal-cause.js'
import { changeRefusal } from '../access/signing-time.js'
import { isLost } from '../blob/stored-copy.js'
import { senderOf } from '../content-sender.js'
import type { CallOptions, RegistryContext, ReplicatedBlob } from '../context.js'
import { requireRequestId } from '../package/change.js'
import { ensureBlob } from '../publish/uploaded-blob.js'
import { readWhole } from './manifest-bytes.js'
import { isLeftFromTakedown } from './refused-image.js'
import { checkBlob, checkChange, finishUpload, readSignedChange, type SignedRequest } from './upload-blob.js'

/** A proposal is refused if the members changed and too few of the current ones hold the blob. One change of members has two steps. */
const TRIES_MAX = 3

export interface SignedImageChange {
  readonly statement: SignedStatement
  readonly requestId: RequestId | undefined
  /** The bytes for `putManifest`. Empty if they were uploaded before. */
  readonly manifest: Uint8Array
  /** Only checks the change, as if its blob had this size. */
  readonly dryRunBytes?: number | undefined
  /** The upload that `linkBlob` finishes. */
  readonly upload?: UploadState | undefined
  /** For the `putManifest` of an import: when the image was built. An older cluster version does without it. */
  readonly createdAtMs?: number | undefined
}

/**
 * Changes a repository of images. A blob is acknowledged once a majority holds it. Idempotent.
 * @throws SIGNATURE_INVALID, SIGNATURE_STALE, HASH_MISMATCH, SIZE_MISMATCH, ARCHIVE_INVALID, MEMBERS_OUTDATED, NO_QUORUM, and as `planImageChange`
 */
export async function changeImage(
  context: RegistryContext,
  { statement, manifest, dryRunBytes, upload, ...given }: SignedImageChange,
  options: CallOptions = {},
): Promise<{ readonly index: number; readonly changed: boolean }> {
  const { state } = context
  const requestId = requireRequestId(given.requestId)
  // The members verify it again. This only keeps what cannot be valid out of the log.
  const { change, signer, signedAtMs } = readSignedChange(context, statement)
  if (dryRunBytes !== undefined)
    return { index: await checkBlob(context, { change, signer }, dryRunBytes, options), changed: false }
  const { blob, facts } = upload
    ? { blob: await finishUpload(context, { change, signer }, upload, options) }
    : await storeBlob(context, { change, signer }, manifest, options)
  const createdAtMs =
    state.applied.clusterVersion >= IMAGE_IMPORT_CLUSTER_VERSION ? given.createdAtMs : undefined
  const command = { type: 'imageChange', requestId, statement, manifest: facts, createdAtMs } as const
  for (let tries = 1; ; tries++) {
    const copies = blob && (tries > 1 ? await context.blobs.ensure(blob.digest) : blob)
    const held = { holders: copies?.holders ?? [], leaseEndMs: copies?.leaseEndMs ?? 0 }
    const { result } = await proposeFor(
      state,
      { ...command, ...held, sizeBytes: blob?.sizeBytes ?? 0 },
      options,
    )
    if (isAboutCopies(result) && tries < TRIES_MAX) continue
    if (result.type === 'refused') throw changeRefusal(result, signedAtMs)
    assert(result.type === 'packageChanged', () => `a change to an image had the result ${result.type}`)
    if (blob !== undefined) context.uploads.remove([blob.digest])
    return { index: result.index, changed: result.changed }
  }
}

/** Makes sure that a majority holds the blob that a change brings. A manifest is parsed only if the signer may push, and checked before it is stored. */
async function storeBlob(
  context: RegistryContext,
  { change, signer }: SignedRequest,
  given: Uint8Array,
  options: CallOptions,
): Promise<{ readonly blob?: ReplicatedBlob; readonly facts?: ManifestFacts }> {
  const uploaded = (digest: Digest) => ensureBlob(context, digest, options, 'file')
  if (change.action === 'linkBlob' && change.from === undefined && change.digest !== EMPTY_DIGEST)
    return { blob: await uploaded(change.digest) }
  if (change.action === 'linkBlob' && (await isLost(context, change.digest))) {
    // Only a signer that may mount the blob learns that it is lost. Its client then uploads it.
    await checkBlob(context, { change, signer }, 0, options)
    throw blobLost(change.digest)
  }
  if (change.action === 'linkBlob' && change.from !== undefined) {
    await using view = await context.state.view({ deadlineMs: options.deadlineMs })
    // The client then uploads it, if it has the bytes.
    if (isLeftFromTakedown(view, change.digest)) throw linkNotFound(change.from, change.digest)
  }
  if (change.action !== 'putManifest') return {}
  const { digest } = change
  const before = given.length === 0 ? await uploaded(digest) : undefined
  checkManifestSize(before?.sizeBytes ?? given.length)
  const bytes = before === undefined ? given : await readWhole(context, digest)
  checkDigest(digest, bytes)
  let facts: ManifestFacts
  {
    // The blobs may have come through another node a moment ago.
    await using view = await context.state.view({ deadlineMs: options.deadlineMs })
    const refusal = view.owners.signerRefusal(change.ref, [signer])
    if (refusal !== undefined && !mayAttachSboms(view.accessFacts(), view.images.in(change.ref), signer))
      throw refusalError(withCause(view, refusal, change.ref, signer.keyId))
    const parsed = await context.content.run(senderOf(options), IMAGE_READERS.parseManifest, bytes)
    facts = factsOf(view.visibleTo(options.caller?.visibility).images.in(change.ref), change, parsed)
    checkChange(view, { change, signer, sizeBytes: bytes.length, manifest: facts })
  }
  return {
    facts,
    blob: before ?? (await context.blobs.write(once(bytes), { digest, sizeBytes: bytes.length })),
  }
}

/** @throws ARCHIVE_INVALID, SIZE_MISMATCH */
function factsOf(
  rows: RepositoryRows,
  { mediaType }: ImageChange & { readonly action: 'putManifest' },
  parsed: ParsedManifest,
): ManifestFacts {
  if (parsed.statesMediaType && parsed.mediaType !== mediaType)
    throw manifestInvalid(`it has the mediaType ${parsed.mediaType}, but is pushed as ${mediaType}`)
  const [blobs, manifests] = [new Set<Digest>(), new Set<Digest>()]
  const add = (to: Set<Digest>, named: Sized, found: Sized | undefined) => {
    if (found !== undefined && found.sizeBytes !== named.sizeBytes) throw otherSize(named, found)
    to.add(named.digest)
  }
  for (const each of [...(parsed.config ? [parsed.config] : []), ...parsed.layers]) {
    const link = rows.link(each.digest)
    if (link !== undefined || !each.isForeign) add(blobs, each, link)
  }
  for (const each of parsed.manifests) {
    const child = rows.storedManifest(each.digest)
    const link = child === undefined ? rows.link(each.digest) : undefined
    const isManifestType = Object.values<string | undefined>(MANIFEST_TYPES).includes(each.mediaType)
    if (link === undefined || isManifestType) add(manifests, each, child)
    else add(blobs, each, link)
  }
  const { artifactType, subject } = parsed
  return { artifactType, subject: subject?.digest, blobs: [...blobs], manifests: [...manifests] }
}

interface Sized {
  readonly digest: Digest
  readonly sizeBytes: number
}

function otherSize(named: Sized, found: Sized): MarketplaceError {
  return new MarketplaceError({
    reason: 'SIZE_MISMATCH',
    field: 'manifest',
    message: `the manifest gives ${formatDigest(named.digest)} the size ${named.sizeBytes}, but it has ${found.sizeBytes} bytes`,
    help: 'no client could pull this image: build it again',
  })
}

function checkDigest(digest: Digest, bytes: Uint8Array): void {
  const actual = hash('sha256', bytes, 'hex') as Digest
  if (actual === digest) return
  throw new MarketplaceError({
    reason: 'HASH_MISMATCH',
    field: 'digest',
    message: `the manifest has the digest ${formatDigest(actual)}, but is pushed as ${formatDigest(digest)}`,
    help: 'send its bytes unchanged',
  })
}
