import type { StateStream } from '../client/calls/backup-call.js'
import type { MarketplaceClient } from '../client/marketplace-client.js'
import type { Digest } from '../model/content-hash.js'
import { hasReason, MarketplaceError } from '../model/error.js'
import { blobsInSnapshot } from '../state/snapshot/snapshot-blobs.js'
import type { ReferencedBlob } from '../state/state-view.js'
import { BackupFolder } from './backup-folder.js'
import type { BackupManifest } from './backup-manifest.js'

/** Blobs fetched at the same time. This keeps the node's disk and the local disk busy together; more would not help. */
const FETCHES_MAX = 4
/** Attempts to fetch the state if the transfer breaks off. Each attempt asks another node. */
const STATE_TRIES_MAX = 3
/** Attempts if files go while the backup runs. */
const BACKUP_TRIES_MAX = 3

export interface BackupOptions {
  /** Whether to read without a quorum. The backup may then lack the newest writes. Default false. */
  readonly stale?: boolean
  readonly onProgress?: (progress: BackupProgress) => void
}

export interface BackupProgress {
  readonly phase: 'state' | 'blobs'
  /** Bytes of the state received so far, or of the blobs checked or fetched so far. */
  readonly bytes: number
  readonly blobs: number
}

export interface BackupSummary extends BackupManifest {
  /** Blobs that were fetched because the folder did not hold them, or held a damaged copy. */
  readonly fetched: { readonly count: number; readonly bytes: number }
}

/**
 * Takes a consistent backup of a running cluster: the state at one log index, and every blob that it refers to. Undamaged blobs
 * from an earlier or interrupted backup are not fetched again. The hash of every blob is checked, old or new. Files that were
 * taken down are removed from the folder.
 * @throws CLUSTER_MISMATCH if the folder holds a backup of another cluster; FILE_INVALID; errors of the cluster
 */
export async function takeBackup(
  client: Pick<MarketplaceClient, 'stateStream' | 'download'>,
  path: string,
  options: BackupOptions = {},
): Promise<BackupSummary> {
  const folder = await BackupFolder.openOrMake(path)
  for (let attempt = 1; ; attempt++)
    try {
      return await takeOnce(client, folder, options)
    } catch (error) {
      // A takedown removes files at once. A newer state no longer refers to them.
      if (!hasReason(error, 'PURGED', 'BLOB_NOT_FOUND')) throw error
      if (attempt === BACKUP_TRIES_MAX) throw lacksFile(error)
    }
}

async function takeOnce(
  client: Pick<MarketplaceClient, 'stateStream' | 'download'>,
  folder: BackupFolder,
  options: BackupOptions,
): Promise<BackupSummary> {
  const { header, state } = await fetchState(client, folder, options)
  const blobs = { count: 0, bytes: 0 }
  const fetched = { count: 0, bytes: 0 }
  const take = async (blob: ReferencedBlob) => {
    let kept = await folder.blobFile(blob.digest)
    if (kept?.sha256 !== blob.digest) {
      const body = client.download({
        sha256: blob.digest,
        withDistrusted: true,
        ...(options.stale && { demand: STALE }),
      })
      kept = await folder.writeBlob(blob.digest, body)
      fetched.count++
      fetched.bytes += kept.sizeBytes
    }
    blobs.count++
    blobs.bytes += kept.sizeBytes
    options.onProgress?.({ phase: 'blobs', bytes: blobs.bytes, blobs: blobs.count })
  }
  const takenDown = new Set<Digest>()
  await forEach(
    blobsInSnapshot(folder.readState(state.file), (digest) => takenDown.add(digest)),
    take,
  )
  if (takenDown.size > 0)
    for await (const { digest } of blobsInSnapshot(folder.readState(state.file))) takenDown.delete(digest)
  const { clusterId, historyId, index, term, logTimeMs } = header
  const manifest: BackupManifest = { clusterId, historyId, index, term, logTimeMs, state, blobs }
  await folder.complete(manifest)
  // Only now: the previous backup needed them.
  for (const digest of takenDown) await folder.removeBlob(digest)
  return { ...manifest, fetched }
}

const STALE = { consistency: 'stale' } as const

async function fetchState(
  client: Pick<MarketplaceClient, 'stateStream'>,
  folder: BackupFolder,
  options: BackupOptions,
): Promise<{ readonly header: StateStream; readonly state: BackupManifest['state'] }> {
  for (let attempt = 1; ; attempt++) {
    await using stream = await client.stateStream(options.stale === true ? STALE : {})
    const known = folder.manifest
    if (known !== undefined && known.clusterId !== stream.clusterId)
      throw ofAnotherCluster(folder.path, known, stream)
    try {
      const body = counted(stream.body, (bytes) => options.onProgress?.({ phase: 'state', bytes, blobs: 0 }))
      const state = await folder.writeState(stream.historyId, stream.index, body, (written) =>
        checkState(written, stream),
      )
      return { header: stream, state }
    } catch (error) {
      if (attempt === STATE_TRIES_MAX || !hasReason(error, 'UNREACHABLE', 'DEADLINE', 'SHUTTING_DOWN'))
        throw error
    }
  }
}

/**
 * Checks that a received state is complete and matches what the node announced.
 * @throws VERIFICATION_FAILED, STATE_CORRUPT, VERSION_UNSUPPORTED
 */
export async function checkState(
  written: AsyncIterable<Uint8Array>,
  stream: Pick<StateStream, 'clusterId' | 'historyId' | 'index' | 'term' | 'nodeId'>,
): Promise<void> {
  const blobs = blobsInSnapshot(written)
  for (;;) {
    const next = await blobs.next()
    if (next.done !== true) continue
    const { clusterId, historyId, index, term } = next.value
    if (
      clusterId === stream.clusterId &&
      historyId === stream.historyId &&
      index === stream.index &&
      term === stream.term
    )
      return
    throw new MarketplaceError({
      reason: 'VERIFICATION_FAILED',
      message:
        `${stream.nodeId} announced the state at index ${stream.index}, term ${stream.term}, ` +
        `history ${stream.historyId}, but sent the state at index ${index}, term ${term}, history ${historyId}`,
      help: 'take the backup from another node, with --endpoint',
    })
  }
}

/**
 * Calls `run` for each item, up to {@link FETCHES_MAX} at the same time. After a failure it starts no more calls. It throws
 * once the running ones have ended.
 */
export async function forEach<T>(
  all: AsyncGenerator<T, unknown>,
  run: (one: T) => Promise<void>,
): Promise<void> {
  let failed = false
  const worker = async () => {
    for (;;) {
      const next = await all.next()
      if (next.done === true || failed) return
      try {
        await run(next.value)
      } catch (error) {
        failed = true
        throw error
      }
    }
  }
  const ended = await Promise.allSettled(Array.from({ length: FETCHES_MAX }, worker))
  await all.return(undefined)
  for (const one of ended) if (one.status === 'rejected') throw one.reason
}

async function* counted(
  source: AsyncIterable<Uint8Array>,
  progress: (bytes: number) => void,
): AsyncGenerator<Uint8Array> {
  let bytes = 0
  for await (const piece of source) {
    bytes += piece.length
    progress(bytes)
    yield piece
  }
}

function lacksFile({ reason, message, details }: MarketplaceError): MarketplaceError {
  const help =
    'if versions were taken down meanwhile, run the backup again. Otherwise run `ggen-market cluster verify`'
  return new MarketplaceError({ reason, message: `the backup is not complete: ${message}`, help, details })
}

function ofAnotherCluster(path: string, known: BackupManifest, stream: StateStream): MarketplaceError {
  return new MarketplaceError({
    reason: 'CLUSTER_MISMATCH',
    field: path,
    message: `${path} holds a backup of cluster ${known.clusterId}, but this is cluster ${stream.clusterId}`,
    help: 'use a separate backup folder for each cluster',
    details: { theirs: stream.clusterId, ours: known.clusterId },
  })
}
