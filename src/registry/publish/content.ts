import type { BlobInfo, BlobStore } from '../../blob/blob-store.js'
import { type ContentHash, type Digest, sha256Hash } from '../../model/content-hash.js'
import { hasReason, MarketplaceError } from '../../model/error.js'
import type { RepositoryRef } from '../../model/image-name.js'
import { blobLost } from '../../model/missing-blob.js'
import { hasFiles } from '../../model/name-prefix.js'
import type { PackageId } from '../../model/package-id.js'
import { formatPackageId } from '../../model/package-id.js'
import type { PackageQuery, ReadDemand } from '../../model/read-demand.js'
import type { Clock } from '../../runtime/clock.js'
import type { BlobUsage, StateView } from '../../state/state-view.js'
import { findCopy, isLost } from '../blob/stored-copy.js'
import type { CallOptions, RegistryContext } from '../context.js'
import { checkInRepository } from '../image/find-image.js'
import { isLeftFromTakedown } from '../image/refused-image.js'
import { noteDownload } from '../inventory/downloaders.js'
import type { ListDemand } from '../package/listing.js'
import { findVersion, refuseGone } from '../package/lookup.js'
import { type Page, type PlaceCodec, requestedPage } from '../page.js'
import { openView } from '../read-view.js'
import { asBlobStore } from '../upstream/file-parts.js'
import { isHiddenBlob } from './uploaded-blob.js'

export interface DownloadDemand extends ReadDemand {
  /** Optional if `id` is given. */
  readonly contentHash?: ContentHash | undefined
  /** The version whose content is downloaded. Its downloads are counted. */
  readonly id?: PackageQuery | undefined
  /** The repository of images that must have the blob. */
  readonly repository?: RepositoryRef | undefined
  readonly offset: number
  /** 0: up to the end. */
  readonly length: number
  /** Whether a hash is enough for content that only distrusted versions have. A backup needs all content. */
  readonly withDistrusted?: boolean | undefined
}

export interface Download {
  readonly index: number
  readonly info: BlobInfo
  readonly yanked: boolean
  readonly yankReason?: string | undefined
  readonly body: AsyncIterable<Uint8Array>
  /**
   * Call this once, after the last byte is sent. It counts the download if it names a version and
   * reached the end of the blob. If the stream breaks after that, before the client has everything,
   * the client's retry is counted again. No node can know that it is the same download.
   */
  readonly sent: () => void
}

/**
 * Opens a blob from this node, or from another member that has it.
 * @throws INVALID_ARGUMENT, PACKAGE_NOT_FOUND, VERSION_NOT_FOUND, VERSION_DISTRUSTED, PURGED, NO_CONTENT, HASH_MISMATCH,
 *   BLOB_NOT_FOUND, BLOB_CORRUPT
 */
export async function download(
  context: RegistryContext,
  demand: DownloadDemand,
  options: CallOptions = {},
): Promise<Download> {
  const target: Target = await locate(context, demand, options).catch((error: unknown) =>
    locateAtUpstream(context, demand, options, error),
  )
  const { blobs = context.blobs } = target
  const info = await findCopy(blobs, target.digest, target.sizeBytes)
  if (info === undefined)
    throw (await isLost(context, target.digest)) ? blobLost(target.digest) : blobNotFound(target.digest)
  const end = demand.length === 0 ? info.sizeBytes : demand.offset + demand.length
  if (demand.offset > info.sizeBytes || end > info.sizeBytes) throw outside(demand, info)
  const whole = demand.offset === 0 && end === info.sizeBytes
  const { body } = await blobs.read(
    target.digest,
    whole ? undefined : { offset: demand.offset, lengthBytes: end - demand.offset },
  )
  const { id } = target
  return {
    index: target.index,
    info,
    yanked: target.yanked,
    yankReason: target.yankReason,
    body,
    sent: () => {
      // A client that already has every byte may ask for the rest. It gets nothing, and was counted
      // before.
      const sentLast = end === info.sizeBytes && demand.offset < end
      if (id === undefined || !sentLast) return
      context.downloads.count(id)
    },
  }
}

interface Target extends Pick<Download, 'index' | 'yanked' | 'yankReason'> {
  readonly digest: Digest
  /** What the state says; 0 if it does not know. */
  readonly sizeBytes: number
  readonly id?: PackageId | undefined
  /** Set if the blob is still being fetched. */
  readonly blobs?: Pick<BlobStore, 'info' | 'read'> | undefined
}

/** @param absence why no repository of this registry serves it */
async function locateAtUpstream(
  context: RegistryContext,
  demand: DownloadDemand,
  options: CallOptions,
  absence: unknown,
): Promise<Target> {
  const { repository: ref, contentHash } = demand
  if (ref === undefined || contentHash === undefined || !hasReason(absence, 'BLOB_NOT_FOUND')) throw absence
  const { digest } = contentHash
  const { index, file, isCached } = await context.upstreamImages
    .blob({ ref, demand, options }, digest, 'read')
    .catch((error: unknown) => Promise.reject(hasReason(error, 'PACKAGE_NOT_FOUND') ? absence : error))
  const blobs = isCached ? undefined : asBlobStore(context.blobs, digest, file)
  return { index, digest, sizeBytes: file.sizeBytes ?? 0, yanked: false, blobs }
}

async function locate(context: RegistryContext, demand: DownloadDemand, options: CallOptions) {
  await using view = await openView(context, demand, options)
  const index = view.appliedIndex
  const sizeOf = (digest: Digest): number => view.blobs.reference(digest)?.sizeBytes ?? 0
  // A backup reads everything, which is no use.
  const use = (digest: Digest) => {
    if (!demand.withDistrusted && view.downloads.isUnrecorded(digest, context.clock.wallMs()))
      context.downloads.use(digest)
  }
  if (demand.id === undefined) {
    if (demand.contentHash === undefined) throw nothingNamed()
    const { digest } = demand.contentHash
    if (demand.repository !== undefined) {
      checkInRepository(view, demand.repository, digest)
      // An image is in the history by its manifest, so layers are left out.
      if (view.images.in(demand.repository).manifest(digest)) noteDownload(context, view, digest, options)
      return { index, digest, sizeBytes: sizeOf(digest), yanked: false }
    }
    if (options.caller?.backsUp !== true && (await isHiddenBlob(context, view, digest, options)))
      throw context.isMirror && !demand.withDistrusted ? unreferenced(digest) : blobNotFound(digest)
    const refusal = demand.withDistrusted ? undefined : await context.distrustedContent.refusal(view, digest)
    if (refusal !== undefined) throw refusal
    // A store that was down may still have it.
    const isGone = view.takedowns.ofBlob(digest) !== undefined && !view.blobs.isReferenced(digest)
    // A backup needs every blob that the state refers to.
    if (isGone || (!isForBackup(context, demand, options) && isLeftFromTakedown(view, digest)))
      throw view.takedowns.archiveRefusal(digest) ?? blobNotFound(digest)
    if (context.isMirror && !demand.withDistrusted && !view.blobs.isReferenced(digest))
      throw unreferenced(digest)
    use(digest)
    if (!isForBackup(context, demand, options)) noteDownload(context, view, digest, options)
    return { index, digest, sizeBytes: sizeOf(digest), yanked: false }
  }
  const version = findVersion(view, demand.id)
  refuseGone(view, version)
  const { id } = version.metadata
  const asked = demand.contentHash?.digest
  const digest = hasFiles(id) ? fileOf(view, id, asked) : version.content?.sha256
  if (digest === undefined) throw noContent(formatPackageId(id))
  if (asked !== undefined && asked !== digest) {
    throw new MarketplaceError({
      reason: 'HASH_MISMATCH',
      field: 'content_hash',
      message: `the content of ${formatPackageId(id)} has sha256 ${digest}, but the request names ${asked}`,
      help: 'send the hash of this version, or leave out content_hash or id',
      details: { found: digest, expected: asked },
    })
  }
  use(digest)
  noteDownload(context, view, digest, options)
  return {
    index,
    digest,
    sizeBytes: sizeOf(digest),
    id,
    yanked: version.yanked,
    yankReason: version.yankReason,
  }
}

/** In an open registry, anybody may take one. */
function isForBackup({ state }: RegistryContext, demand: DownloadDemand, { caller }: CallOptions): boolean {
  const isOpen = (state.applied.access?.mode ?? 'open') === 'open'
  return demand.withDistrusted === true && (isOpen || caller === undefined || caller.backsUp === true)
}

/** @throws INVALID_ARGUMENT unless the hash is that of one of the version's files; VERSION_DISTRUSTED */
function fileOf(view: StateView, id: PackageId, asked: Digest | undefined): Digest {
  if (view.files(id).some(({ sha256 }) => sha256 === asked)) return asked as Digest
  const hidden = view.storedFiles(id).find(({ sha256 }) => sha256 === asked)
  if (hidden !== undefined) throw view.distrusted.fileRefusal(id, hidden)
  throw new MarketplaceError({
    reason: 'INVALID_ARGUMENT',
    field: 'content_hash',
    message: `${formatPackageId(id)} has files, and the request names ${asked === undefined ? 'none of them' : `sha256 ${asked}, which none of them has`}`,
    help: `set content_hash to the hash of one; \`ggen-market info ${formatPackageId(id)}\` lists them`,
  })
}

/** The bytes of a withdrawn version stay on the disks for another day. Uploads that wait for their version are read at the members. */
function unreferenced(digest: Digest): MarketplaceError {
  return new MarketplaceError({
    reason: 'BLOB_NOT_FOUND',
    field: 'content_hash',
    message: `no version has content with sha256 ${digest}, and a mirror serves nothing else`,
    help: 'check the hash. If the version is new, or not registered yet, ask a member that is no mirror',
  })
}

/** Returns digest and size of a blob, or undefined if no reachable member has it. */
export async function describeBlob(
  context: RegistryContext,
  contentHash: ContentHash,
  demand: ReadDemand,
  options: CallOptions = {},
): Promise<{ readonly index: number; readonly info: BlobInfo | undefined }> {
  const { digest } = contentHash
  let index: number
  {
    await using view = await openView(context, demand, options)
    index = view.appliedIndex
    if (await isHiddenBlob(context, view, digest, options)) return { index, info: undefined }
  }
  return { index, info: await context.blobs.info(digest) }
}

/** @throws BLOB_NOT_FOUND */
export function requireBlob(info: BlobInfo | undefined, contentHash: ContentHash): BlobInfo {
  if (info !== undefined) return info
  throw blobNotFound(contentHash.digest)
}

/** Lists the blobs on this node, ordered by digest. */
export async function listBlobs(
  context: RegistryContext,
  demand: ListDemand,
  options: CallOptions = {},
): Promise<Page<BlobInfo>> {
  // Nodes can have different blobs, but the order of digests is the same, so a page token works on
  // every node.
  const query = { method: 'ListBlobs', arguments: [] }
  const page = requestedPage(context, query, demand.page, digestPlace)
  await using view = await openView(context, demand, options)
  const entries: BlobInfo[] = []
  let last: Digest | undefined
  for await (const info of visibleBlobs(context, view, page.after)) {
    if (entries.length === page.size) {
      last = entries.at(-1)?.digest
      break
    }
    entries.push(info)
  }
  return { index: view.appliedIndex, entries, nextPageToken: page.tokenAfter(last) }
}

/** If anything is hidden, this leaves out uploads that wait for their version too: nobody knows yet which scope they are for. */
async function* visibleBlobs(
  context: RegistryContext,
  view: StateView,
  after?: Digest,
): AsyncIterable<BlobInfo> {
  const describe = await context.restrictedContent.in(view)
  for await (const info of context.blobs.list(after))
    if (view.visibility.seesAll || describe(info.digest).references > 0) yield info
}

const digestPlace: PlaceCodec<Digest> = {
  write: (out, digest) => {
    out.hex(digest, 32)
  },
  read: (input) => input.hex(32) as Digest,
}

export async function blobStats(
  context: RegistryContext,
  demand: ReadDemand,
  options: CallOptions = {},
): Promise<{
  readonly index: number
  readonly blobs: number
  readonly bytes: number
  /** The blobs that versions of the whole registry refer to. */
  readonly usage: BlobUsage
}> {
  await using view = await openView(context, demand, options)
  const index = view.appliedIndex
  if (view.visibility.seesAll)
    return { index, usage: await view.blobs.usage(), ...(await context.blobs.stats()) }
  let [blobs, bytes] = [0, 0]
  for await (const { sizeBytes } of visibleBlobs(context, view))
    [blobs, bytes] = [blobs + 1, bytes + sizeBytes]
  const describe = await context.restrictedContent.in(view)
  return { index, blobs, bytes, usage: await view.blobs.usage((digest) => describe(digest).references) }
}

/** Progress of a check of this node's blobs. */
export interface IntegrityProgress {
  readonly checked: number
  /** Damaged blobs found since the previous report. */
  readonly damaged: readonly ContentHash[]
  readonly done: boolean
}

/** Number of blobs checked between two reports. */
const REPORT_BLOBS = 100
/** Longest time between two reports, so that a large blob does not look like a stalled node. */
const REPORT_MS = 5_000

function settlesBy(clock: Clock, atMs: number, work: Promise<unknown>): Promise<boolean> {
  return new Promise((resolve) => {
    const timer = clock.after(Math.max(0, atMs - clock.monotonicMs()), () => resolve(false))
    const settled = () => {
      timer.cancel()
      resolve(true)
    }
    work.then(settled, settled)
  })
}

/**
 * Reads the blobs of this node and checks their hashes. Damaged ones are set aside, and the repair
 * fetches them again.
 * @throws BLOB_NOT_FOUND if the request names a blob that this node does not have
 */
export async function* verifyIntegrity(
  context: RegistryContext,
  contentHash: ContentHash | undefined,
  options: CallOptions = {},
): AsyncGenerator<IntegrityProgress, void, undefined> {
  const { clock } = context
  let checked = 0
  let damaged: ContentHash[] = []
  let reportedMs = clock.monotonicMs()
  for await (const info of blobsToVerify(context, contentHash, options)) {
    const verifying = context.blobs.verify(info.digest)
    while (!(await settlesBy(clock, reportedMs + REPORT_MS, verifying))) {
      yield { checked, damaged: [], done: false }
      reportedMs = clock.monotonicMs()
    }
    checked++
    if (!(await verifying)) {
      damaged.push(sha256Hash(info.digest))
      context.logger.error(
        { digest: info.digest },
        'set a damaged blob aside: its content does not match its sha256',
      )
    }
    if (checked % REPORT_BLOBS !== 0) continue
    yield { checked, damaged, done: false }
    damaged = []
  }
  yield { checked, damaged, done: true }
}

async function* blobsToVerify(
  context: RegistryContext,
  contentHash: ContentHash | undefined,
  options: CallOptions,
): AsyncIterable<BlobInfo> {
  const hides = options.caller?.visibility?.seesAll === false
  const list = (after?: Digest) =>
    hides ? visibleInBatches(context, options, after) : context.blobs.list(after)
  if (contentHash === undefined) {
    yield* list()
    return
  }
  for await (const info of list(predecessor(contentHash.digest))) {
    if (info.digest !== contentHash.digest) break
    yield info
    return
  }
  throw blobNotFound(contentHash.digest)
}

/** Yields the blobs that a caller sees. No view is open while the consumer works on one. */
async function* visibleInBatches(
  context: RegistryContext,
  options: CallOptions,
  after: Digest | undefined,
): AsyncIterable<BlobInfo> {
  for (let last = after; ; ) {
    const batch: BlobInfo[] = []
    {
      await using view = await openView(context, { consistency: 'stale' }, options)
      for await (const info of visibleBlobs(context, view, last)) {
        batch.push(info)
        if (batch.length === REPORT_BLOBS) break
      }
    }
    yield* batch
    if (batch.length < REPORT_BLOBS) return
    last = batch.at(-1)?.digest
  }
}

/**
 * Returns the next lower digest, so that a listing after it starts with this one. Undefined for the
 * lowest digest.
 */
function predecessor(digest: Digest): Digest | undefined {
  const value = BigInt(`0x${digest}`)
  return value === 0n ? undefined : ((value - 1n).toString(16).padStart(64, '0') as Digest)
}

/** Waits until this node meets the demand of a read, and returns the log index that it has then. */
export async function indexOf(
  context: Pick<RegistryContext, 'state'>,
  demand: ReadDemand,
  options: CallOptions,
): Promise<number> {
  await using view = await openView(context, demand, options)
  return view.appliedIndex
}

function nothingNamed(): MarketplaceError {
  return new MarketplaceError({
    reason: 'INVALID_ARGUMENT',
    field: 'content_hash',
    message: 'neither content_hash nor id is given',
    help: 'set content_hash to the hash of the content, id to a version, or both',
  })
}

function noContent(what: string): MarketplaceError {
  return new MarketplaceError({
    reason: 'NO_CONTENT',
    field: 'id',
    message: `${what} is a metadata-only version: it has no content to download, and never will`,
    help: 'choose another version',
  })
}

function blobNotFound(digest: Digest): MarketplaceError {
  return new MarketplaceError({
    reason: 'BLOB_NOT_FOUND',
    field: 'content_hash',
    message: `no reachable node holds a blob with sha256 ${digest}`,
    help: 'check the hash. If a version refers to it, try again when all nodes are up',
  })
}

function outside(demand: DownloadDemand, info: BlobInfo): MarketplaceError {
  return new MarketplaceError({
    reason: 'INVALID_ARGUMENT',
    field: demand.offset > info.sizeBytes ? 'offset' : 'length',
    message: `the range from byte ${demand.offset} to ${demand.length === 0 ? 'the end' : demand.offset + demand.length} is outside blob ${info.digest}, which has ${info.sizeBytes} bytes`,
    help: 'choose a range inside the blob. Length 0 means up to its end',
    details: { sizeBytes: String(info.sizeBytes) },
  })
}
