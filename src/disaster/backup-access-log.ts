import { basename, dirname, join } from 'node:path'
import { DecodeError } from '../model/codec.js'
import type { Digest } from '../model/content-hash.js'
import { MarketplaceError } from '../model/error.js'
import type { LoggedOwnerRemoval } from '../state/package/owner-removal.js'
import { blobsInSnapshot } from '../state/snapshot/snapshot-blobs.js'
import { historyInSnapshot, type SnapshotHistory } from '../state/snapshot/snapshot-history.js'
import { sealText, unsealText } from '../storage/sealed-text.js'
import { type LoggedChange, toLoggedChange } from '../trust/later-revocations.js'
import { readIfThere } from './backup-files.js'
import { BackupFolder, CHART_FOLDER, LATEST, MANIFEST, type WholeBackup } from './backup-folder.js'
import type { BackupManifest } from './backup-manifest.js'
import { statOf } from './unreadable-path.js'

const FIRST_LINE = 'ggen-marketplace access log 1'

/** What all backups of one registry have seen. A restore of any generation repeats the later revocations and takedowns in it. */
export interface BackupAccessLog {
  /** Oldest first. */
  readonly changes: readonly LoggedChange[]
  /** Oldest first. */
  readonly ownerRemovals: readonly LoggedOwnerRemoval[]
  /** Files that were taken down, and that the folder therefore lacks. */
  readonly removed: ReadonlySet<Digest>
  /** Set if the log's file is missing or damaged. The log then has only what the states in the folder know. */
  readonly damage?: { readonly file: string; readonly what: string }
}

const EMPTY: BackupAccessLog = { changes: [], ownerRemovals: [], removed: new Set() }

/** Reads the log of a registry, or rebuilds it from its generations. Backups of release 0.1.0 have no founding and no log. */
export async function readAccessLog(
  folder: BackupFolder,
  founding: string | undefined,
): Promise<BackupAccessLog> {
  if (founding === undefined) return EMPTY
  const file = fileOf(founding)
  const bytes = await readIfThere(join(folder.path, file))
  try {
    if (bytes === undefined) throw new DecodeError('it is missing')
    return decodeLog(bytes)
  } catch (error) {
    if (!(error instanceof DecodeError)) throw error
    return { ...(await rebuildLog(folder, founding)), damage: { file, what: error.message } }
  }
}

function decodeLog(bytes: Uint8Array): BackupAccessLog {
  const [first, ...lines] = unsealText(bytes)
  if (first !== FIRST_LINE) throw new DecodeError(`it does not start with "${FIRST_LINE}"`)
  const values = (prefix: string): string[] =>
    lines.filter((line) => line.startsWith(prefix)).map((line) => line.slice(prefix.length))
  return {
    changes: values('change ').map((json) => JSON.parse(json) as LoggedChange),
    ownerRemovals: values('owner ').map((json) => JSON.parse(json) as LoggedOwnerRemoval),
    removed: new Set(values('removed ') as Digest[]),
  }
}

async function rebuildLog(folder: BackupFolder, founding: string): Promise<BackupAccessLog> {
  let log = EMPTY
  for (const { manifest } of (await folder.generations()).intact) {
    if (manifest.founding !== founding || !(await folder.hasState(manifest))) continue
    const history = await historyInSnapshot(folder.readState(manifest.state.file))
    const referenced = new Set<Digest>()
    for await (const { digest } of blobsInSnapshot(folder.readState(manifest.state.file)))
      referenced.add(digest)
    log = extended(log, manifest.logTimeMs, history, referenced)
  }
  return log
}

/**
 * Adds what a state knows. Nothing is forgotten: a registry that was restored lacks the changes after its generation.
 * @param referenced the blobs of that state
 */
export async function extendAccessLog(
  folder: BackupFolder,
  { founding, logTimeMs }: BackupManifest & { readonly founding: string },
  history: SnapshotHistory,
  referenced: ReadonlySet<Digest>,
): Promise<void> {
  const log = extended(await readAccessLog(folder, founding), logTimeMs, history, referenced)
  const lines = [
    FIRST_LINE,
    ...log.changes.map((change) => `change ${JSON.stringify(change)}`),
    ...log.ownerRemovals.map((removal) => `owner ${JSON.stringify(removal)}`),
    ...[...log.removed].map((digest) => `removed ${digest}`),
  ]
  await folder.writeFile(fileOf(founding), sealText(lines))
}

function extended(
  log: BackupAccessLog,
  backedUpAtMs: number,
  history: SnapshotHistory,
  referenced: ReadonlySet<Digest>,
): BackupAccessLog {
  const known = new Set([...log.changes, ...log.ownerRemovals].map(({ signature }) => signature))
  const changes = changesOf(history).filter(({ signature }) => !known.has(signature))
  const removals = history.ownerRemovals.filter(({ signature }) => !known.has(signature))
  return {
    changes: [...log.changes, ...changes],
    ownerRemovals: [...log.ownerRemovals, ...removals.map((removal) => ({ ...removal, backedUpAtMs }))],
    removed: new Set([...log.removed, ...history.takenDown].filter((digest) => !referenced.has(digest))),
  }
}

/** Returns the log for a restore. In the folder of an older chart, that is the one in the state of `latest`. @throws VERIFICATION_FAILED */
export async function newestAccessLog(backup: WholeBackup): Promise<BackupAccessLog> {
  const { founding } = backup.manifest
  if (founding !== undefined) return readAccessLog(backup, founding)
  const path = join(dirname(backup.path), LATEST)
  const isOlderCopy = CHART_FOLDER.test(basename(backup.path)) && path !== backup.path
  if (!isOlderCopy || (await statOf(join(path, MANIFEST))) === undefined) return EMPTY
  try {
    const latest = await BackupFolder.open(path)
    const history = await historyInSnapshot(latest.readState(latest.manifest.state.file))
    // Each of these folders has its own files, so takedowns have removed none.
    return extended(EMPTY, latest.manifest.logTimeMs, { ...history, takenDown: [] }, new Set())
  } catch (cause) {
    throw new MarketplaceError({
      reason: 'VERIFICATION_FAILED',
      field: path,
      message: `the newest access log cannot be read from ${path}: ${(cause as Error).message}`,
      help: 'move that folder away: a restore then repeats no revocation or takedown from after its generation',
      cause,
    })
  }
}

function changesOf({ accessChanges }: SnapshotHistory): LoggedChange[] {
  return accessChanges.map((change) => toLoggedChange({ ...change, ...change.statement }))
}

function fileOf(founding: string): string {
  return `access-log-${founding}`
}
