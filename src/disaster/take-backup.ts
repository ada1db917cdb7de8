import type { StateStream } from '../client/calls/backup-call.js'
import type { MarketplaceClient } from '../client/marketplace-client.js'
import type { Digest } from '../model/content-hash.js'
import { hasReason, MarketplaceError } from '../model/error.js'
import { blobsInSnapshot } from '../state/snapshot/snapshot-blobs.js'
import { historyInSnapshot, type SnapshotHistory } from '../state/snapshot/snapshot-history.js'
import { extendAccessLog } from './backup-access-log.js'
import { isDiskFull } from './backup-files.js'
import { BackupFolder } from './backup-folder.js'
import { BackupLock } from './backup-lock.js'
import type { BackupManifest } from './backup-manifest.js'
import {
  continues,
  foundingOf,
  type Generation,
  KEEP_DEFAULTS,
  type KeepRule,
  lastEventsOf,
  type NewState,
  nextName,
  nextSequence,
} from './generations.js'
import { adoptOlderBackups } from './older-layouts.js'
import { type KeptGenerations, pruneBackups, pruneFullFolder } from './prune-backups.js'

/** Blobs fetched at the same time. This keeps the node's disk and the local disk busy together; more would not help. */
const FETCHES_MAX = 4
/** Attempts to fetch the state if the transfer breaks off. Each attempt asks another node. */
const STATE_TRIES_MAX = 3
/** Attempts if files go while the backup runs. */
const BACKUP_TRIES_MAX = 3

export interface BackupOptions {
  /** Whether to read without a quorum. The backup may then lack the newest writes. Default false. */
  readonly stale?: boolean
  /** Which generations stay. Default: {@link KEEP_DEFAULTS}. */
  readonly keep?: KeepRule
  /** Whether to back up a state that does not continue those of the folder. Default false. */
  readonly acceptsOther?: boolean
  readonly onProgress?: (progress: BackupProgress) => void
}

export interface BackupProgress {
  readonly phase: 'state' | 'blobs'
  /** Bytes of the state received so far, or of the blobs checked or fetched so far. */
  readonly bytes: number
  readonly blobs: number
}

export interface BackupSummary extends BackupManifest, KeptGenerations {
  /** Blobs that were fetched because the folder did not hold them, or held a damaged copy. */
  readonly fetched: { readonly count: number; readonly bytes: number }
}

type BackupClient = Pick<MarketplaceClient, 'stateStream' | 'download'>

/** One run, over all its attempts. */
interface Run {
  readonly client: BackupClient
  readonly folder: BackupFolder
  readonly options: BackupOptions
  readonly generations: readonly Generation[]
  /** The sizes of the blobs whose hashes this run has checked. */
  readonly verified: Map<Digest, number>
  readonly fetched: { count: number; bytes: number }
}

interface Attempt {
  readonly manifest: BackupManifest & { readonly founding: string }
  readonly history: SnapshotHistory
  readonly referenced: ReadonlySet<Digest>
}

/**
 * Adds a generation to a folder: the state of a running cluster at one log index, and every blob that it refers to. Undamaged blobs
 * from an earlier or interrupted backup are not fetched again. The hash of every blob is checked, old or new. Blobs that no node
 * has are listed in `lost`. Earlier generations expire once the new one is complete, or before that if the disk is full.
 * @throws CLUSTER_MISMATCH if the state does not continue those of the folder; FOLDER_LOCKED, FILE_INVALID; errors of the cluster
 */
export async function takeBackup(
  client: BackupClient,
  path: string,
  options: BackupOptions = {},
): Promise<BackupSummary> {
  const folder = await BackupFolder.openOrMake(path)
  await using lock = await BackupLock.acquire(path)
  const damagedFolders = await adoptOlderBackups(folder)
  for (let isPruned = false; ; isPruned = true) {
    try {
      const summary = await addBackup(client, folder, lock, options)
      return { ...summary, damaged: [...summary.damaged, ...damagedFolders] }
    } catch (error) {
      if (!isDiskFull(error)) throw error
      if (isPruned) throw diskFull(error, [])
      const damaged = await pruneFullFolder(folder, lock, options.keep ?? KEEP_DEFAULTS)
      if (damaged.length > 0) throw diskFull(error, damaged)
    }
  }
}

async function addBackup(
  client: BackupClient,
  folder: BackupFolder,
  lock: BackupLock,
  options: BackupOptions,
): Promise<BackupSummary> {
  const { intact: generations, damaged } = await folder.generations()
  // The user may have removed the generation that the file `manifest` is a copy of.
  const newest = generations.at(-1)
  if (damaged.length === 0 && newest !== undefined) {
    await folder.complete(newest.manifest)
    // Runs that fail night after night must not fill the disk with states.
    await folder.removeOtherStates(generations)
  }
  const run: Run = {
    client,
    folder,
    options,
    generations,
    verified: new Map(),
    fetched: { count: 0, bytes: 0 },
  }
  let attempt = await fetchAll(run)
  // Takedowns and `cluster usage --collect` remove files at once. A newer state no longer refers to them.
  for (let tries = 1; attempt.manifest.lost !== undefined && tries < BACKUP_TRIES_MAX; tries++)
    attempt = await fetchAll(run)

  const { manifest, history, referenced } = attempt
  await lock.renew()
  await extendAccessLog(folder, manifest, history, referenced)
  await folder.addGeneration({ name: nextName(generations, Date.now()), manifest })
  await folder.complete(manifest)
  const kept = await pruneBackups(folder, lock, { ...manifest, ...history }, options.keep ?? KEEP_DEFAULTS)
  return { ...manifest, ...kept, fetched: run.fetched }
}

async function fetchAll(run: Run): Promise<Attempt> {
  const { client, folder, options, generations } = run
  const { header, state } = await fetchState(client, folder, options)
  const { clusterId, historyId, index, term, logTimeMs } = header
  // The file `manifest` also counts if its generation is damaged or was removed.
  const known =
    generations.length === 0 && folder.manifest
      ? [{ name: 'manifest', manifest: folder.manifest }]
      : generations
  const history = await historyInSnapshot(folder.readState(state.file), lastEventsOf(known))
  const next: NewState = { clusterId, historyId, index, sharedEvents: history.sharedEvents }
  const newest = known.at(-1)
  if (newest !== undefined && !continues(next, known) && options.acceptsOther !== true)
    throw notContinued(folder.path, newest.manifest, next)

  const blobs = { count: 0, bytes: 0 }
  const referenced = new Set<Digest>()
  const lost: Digest[] = []
  await forEach(blobsInSnapshot(folder.readState(state.file)), async ({ digest }) => {
    referenced.add(digest)
    const sizeBytes = run.verified.get(digest) ?? (await fetchBlob(run, digest))
    if (sizeBytes === undefined) {
      lost.push(digest)
      return
    }
    run.verified.set(digest, sizeBytes)
    blobs.count++
    blobs.bytes += sizeBytes
    options.onProgress?.({ phase: 'blobs', bytes: blobs.bytes, blobs: blobs.count })
  })
  const manifest = {
    clusterId,
    historyId,
    index,
    term,
    logTimeMs,
    state,
    blobs,
    founding: foundingOf(next, state.sha256, known),
    lastEvent: history.lastEvent,
    sequence: nextSequence(generations),
    lost: lost.length > 0 ? lost.sort() : undefined,
  }
  return { manifest, history, referenced }
}

/** Returns the size of a blob once the folder has it intact. Undefined if no node has it intact either. */
async function fetchBlob(
  { client, folder, options, fetched }: Run,
  digest: Digest,
): Promise<number | undefined> {
  const kept = await folder.blobFile(digest)
  if (kept?.sha256 === digest) return kept.sizeBytes
  try {
    const body = client.download({
      sha256: digest,
      withDistrusted: true,
      ...(options.stale && { demand: STALE }),
    })
    const { sizeBytes } = await folder.writeBlob(digest, body)
    fetched.count++
    fetched.bytes += sizeBytes
    return sizeBytes
  } catch (error) {
    const isDamaged = error instanceof MarketplaceError && error.code === 'DATA_LOSS'
    if (isDamaged || hasReason(error, 'PURGED', 'BLOB_NOT_FOUND', 'HASH_MISMATCH', 'SIZE_MISMATCH'))
      return undefined
    throw error
  }
}

const STALE = { consistency: 'stale' } as const

async function fetchState(
  client: Pick<MarketplaceClient, 'stateStream'>,
  folder: BackupFolder,
  options: BackupOptions,
): Promise<{ readonly header: StateStream; readonly state: BackupManifest['state'] }> {
  for (let attempt = 1; ; attempt++) {
    await using stream = await client.stateStream(options.stale === true ? STALE : {})
    try {
      const body = counted(stream.body, (bytes) => options.onProgress?.({ phase: 'state', bytes, blobs: 0 }))
      const state = await folder.writeState(stream.index, body, (written) => checkState(written, stream))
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

function notContinued(path: string, newest: BackupManifest, state: NewState): MarketplaceError {
  const message =
    newest.clusterId === state.clusterId
      ? `this registry, at log index ${state.index}, lacks changes that the backup in ${path} has, at log index ${newest.index}: it was founded again, or this node is behind`
      : `${path} holds a backup of cluster ${newest.clusterId}, but this is cluster ${state.clusterId}, which was not restored from it`
  return new MarketplaceError({
    reason: 'CLUSTER_MISMATCH',
    field: path,
    message,
    help: 'no backup was changed. If the registry lost its data, restore it from this folder. Otherwise use another folder, or add --yes: the earlier generations then stay',
    details: { theirs: state.clusterId, ours: newest.clusterId },
  })
}

function diskFull(cause: MarketplaceError, damaged: readonly string[]): MarketplaceError {
  const { reason, field, message } = cause
  if (damaged.length === 0) {
    const help =
      'free space on that disk, or keep fewer generations: `--keep 1 --keep-weekly 0` frees the most'
    return new MarketplaceError({ reason, field, message, help, cause })
  }
  return new MarketplaceError({
    reason,
    field,
    message: `${message}, and none is freed while a generation is damaged: ${damaged.join(', ')}`,
    help: 'free space on that disk. Or find an intact generation with `--check FOLDER/TIME`, and delete the manifests of the damaged ones',
    cause,
  })
}
