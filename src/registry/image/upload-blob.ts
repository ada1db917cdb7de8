import { readSignedText } from '../../access/signed-change.js'
import type { BlobUploads, OwnedUpload } from '../../blob/upload-sessions.js'
import { checkUploadState, isOutOfOrder, UNKNOWN_DIGEST, type UploadState } from '../../model/blob-upload.js'
import type { SignedStatement } from '../../model/command.js'
import { hasReason, MarketplaceError } from '../../model/error.js'
import { IMAGES_CLUSTER_VERSION, repositoryName } from '../../model/image-name.js'
import { LIMITS } from '../../model/limit.js'
import { refusalError, refusalOf } from '../../state/command-result.js'
import type { ImageRequest } from '../../state/image/image-plan.js'
import type { StateView } from '../../state/state-view.js'
import { readImageChange } from '../../trust/image-change.js'
import { keyIdOf } from '../../trust/public-key.js'
import { verifyStatement } from '../../trust/statement.js'
import { checkStatementSize } from '../access/access.js'
import { withCause } from '../access/refusal-cause.js'
import type { CallOptions, RegistryContext, ReplicatedBlob } from '../context.js'
import { exactly } from '../publish/publish.js'
import { checkUploadSize } from '../publish/upload.js'
import { StoredUploads } from './stored-uploads.js'

/** Bytes between two checks of the quota, while a blob of unknown size arrives. */
const CHECK_EVERY_BYTES = 4 * 1024 * 1024

export type SignedRequest = Pick<ImageRequest, 'change' | 'signer'>

/** An upload, and a `linkBlob` that says whose it is. Its digest may be {@link UNKNOWN_DIGEST}. */
export interface SignedUpload {
  readonly statement: SignedStatement
  readonly upload: UploadState
}

/** @throws SIGNATURE_INVALID, INVALID_ARGUMENT */
export function readSignedChange(
  { state, verifier }: RegistryContext,
  statement: SignedStatement,
): SignedRequest & { readonly signedAtMs: number } {
  checkStatementSize(statement)
  verifyStatement('change', statement, verifier)
  const { change, signedAtMs } = readSignedText(statement.text, state.clusterId, readImageChange)
  const { publicKey } = statement
  return { change, signedAtMs, signer: { keyId: keyIdOf(publicKey), publicKey } }
}

/** Throws what apply would refuse. */
export function checkChange(view: StateView, request: ImageRequest): void {
  const refusal = refusalOf(() => view.images.plan(view.accessFacts(), request))
  if (refusal !== undefined)
    throw refusalError(withCause(view, refusal, request.change.ref, request.signer.keyId))
}

/**
 * Adds bytes to an upload. Right and quota are checked before the first one is read. A refusal after that ends the upload.
 * @param lengthBytes size of the source, if it is known
 * @throws NOT_ALLOWED, NOT_OWNER, QUOTA_EXCEEDED, LIMIT_EXCEEDED, PURGED, and as `BlobUploads.append`
 */
export async function appendUpload(
  context: RegistryContext,
  { lengthBytes, ...signed }: SignedUpload & { readonly lengthBytes: number | undefined },
  source: AsyncIterable<Uint8Array>,
  options: CallOptions = {},
): Promise<UploadState> {
  const { request, upload, digest } = readUpload(context, signed)
  const { caller } = options
  let checkedBytes = upload.sizeBytes + (lengthBytes ?? 0)
  checkUploadSize(context, caller, checkedBytes)
  await checkBlob(context, request, checkedBytes, options)
  async function* checked() {
    let sizeBytes = upload.sizeBytes
    for await (const chunk of lengthBytes === undefined ? source : exactly(source, lengthBytes, 'the blob')) {
      sizeBytes += chunk.length
      checkUploadSize(context, caller, sizeBytes)
      if (sizeBytes >= checkedBytes + CHECK_EVERY_BYTES) {
        checkedBytes = sizeBytes
        await checkBlob(context, request, sizeBytes, options, 'stale')
      }
      yield chunk
    }
    if (sizeBytes > checkedBytes) await checkBlob(context, request, sizeBytes, options, 'stale')
  }
  const declared = digest === UNKNOWN_DIGEST ? {} : { digest, ...(lengthBytes && { sizeBytes: lengthBytes }) }
  const keyBytesMax = LIMITS.waitingBytesMax + (caller?.known?.publishes ? LIMITS.largeBlobBytesMax : 0)
  return uploadsOf(context, options)
    .append(upload, checked(), { declared, keyBytesMax })
    .catch((error: unknown) => endIfRefused(context, upload, error))
}

/** @throws BLOB_NOT_FOUND */
export async function uploadStatus(context: RegistryContext, signed: SignedUpload): Promise<UploadState> {
  return uploadsOf(context).status(readUpload(context, signed).upload)
}

/** @throws BLOB_NOT_FOUND */
export async function cancelUpload(context: RegistryContext, signed: SignedUpload): Promise<void> {
  await uploadsOf(context).cancel(readUpload(context, signed).upload)
}

/**
 * Stores the blob of an upload, unless its link would be refused. The key has sent the bytes, so it does not matter whether a hidden
 * repository has them too.
 * @throws as {@link appendUpload} and `BlobUploads.finish`
 */
export async function finishUpload(
  context: RegistryContext,
  request: SignedRequest,
  state: UploadState,
  options: CallOptions,
): Promise<ReplicatedBlob> {
  const { upload, digest } = ownedBy(request, state)
  checkUploadSize(context, options.caller, upload.sizeBytes)
  await checkBlob(context, request, upload.sizeBytes, options).catch((error: unknown) =>
    endIfRefused(context, upload, error),
  )
  const blob = await uploadsOf(context, options).finish(upload, digest)
  // It counts until it is linked.
  context.uploads.add(options.caller, [blob])
  return blob
}

function uploadsOf(context: RegistryContext, options: CallOptions = {}): BlobUploads {
  return context.sharesStores ? new StoredUploads(context, options) : context.blobUploads
}

/** Throws what the leader or apply would refuse for a blob of this size. Returns the index of the state that it read. */
export async function checkBlob(
  context: RegistryContext,
  request: SignedRequest,
  sizeBytes: number,
  { deadlineMs }: CallOptions,
  consistency: 'linearizable' | 'stale' = 'linearizable',
): Promise<number> {
  await using view = await context.state.view({ consistency, deadlineMs })
  const { clusterVersion } = context.state.applied
  if (clusterVersion < IMAGES_CLUSTER_VERSION)
    throw new MarketplaceError({
      reason: 'MEMBERS_OUTDATED',
      message: `images need cluster version ${IMAGES_CLUSTER_VERSION}, and the cluster has ${clusterVersion}`,
      help: 'nothing was changed. Upgrade or start all members; `ggen-market cluster status` shows their releases',
    })
  checkChange(view, { ...request, sizeBytes })
  return view.appliedIndex
}

/** Nothing could finish an upload after these. */
async function endIfRefused(context: RegistryContext, upload: OwnedUpload, error: unknown): Promise<never> {
  const isRefusal = hasReason(
    error,
    ...(['QUOTA_EXCEEDED', 'LIMIT_EXCEEDED', 'SIZE_MISMATCH', 'PURGED'] as const),
    ...(['NOT_ALLOWED', 'NOT_OWNER', 'KEY_REVOKED'] as const),
  )
  if (isRefusal && !isOutOfOrder(error) && upload.place !== '')
    await uploadsOf(context)
      .cancel(upload)
      .catch(() => {})
  throw error
}

function readUpload(context: RegistryContext, { statement, upload }: SignedUpload) {
  const { signedAtMs, ...request } = readSignedChange(context, statement)
  // No member applies this statement, and the audit log shows old ones.
  if (Math.abs(signedAtMs - context.clock.wallMs()) > LIMITS.signedAtSkewMs)
    throw new MarketplaceError({
      reason: 'SIGNATURE_STALE',
      field: 'statement',
      message: `the statement was signed at ${signedAtMs}, and the clock of this node shows ${Math.floor(context.clock.wallMs())}`,
      help: 'correct the clock that is wrong, and sign it again',
    })
  return { request, ...ownedBy(request, upload) }
}

function ownedBy({ change, signer: { keyId } }: SignedRequest, state: UploadState) {
  if (change.action !== 'linkBlob' || change.from !== undefined)
    throw new MarketplaceError({
      reason: 'INVALID_ARGUMENT',
      field: 'statement',
      message: 'an upload needs a statement that links a blob, without `from`',
      help: 'sign the action linkBlob with repository and digest',
    })
  const upload: OwnedUpload = { ...checkUploadState(state), keyId, repository: repositoryName(change.ref) }
  return { upload, digest: change.digest }
}
