import { basename, dirname, join } from 'node:path'
import { DecodeError } from '../model/codec.js'
import type { Digest } from '../model/content-hash.js'
import { hasReason, MarketplaceError } from '../model/error.js'
import { historyInSnapshot, type SnapshotHistory } from '../state/snapshot/snapshot-history.js'
import { sealText, unsealText } from '../storage/sealed-text.js'
import { type LoggedChange, toLoggedChange } from '../trust/later-revocations.js'
import { readIfThere } from './backup-files.js'
import { BackupFolder, CHART_FOLDER, LATEST, MANIFEST, type WholeBackup } from './backup-folder.js'
import { statOf } from './unreadable-path.js'

const FIRST_LINE = 'ggen-marketplace access log 1'

/** What all backups of one registry have seen. A restore of any generation repeats the later revocations and takedowns in it. */
export interface BackupAccessLog {
  /** Oldest first. */
  readonly changes: readonly LoggedChange[]
  /** Files that were taken down, and that the folder therefore lacks. */
  readonly removed: ReadonlySet<Digest>
}

const EMPTY: BackupAccessLog = { changes: [], removed: new Set() }

/** @throws VERIFICATION_FAILED if the file is damaged */
export async function readAccessLog(
  folder: BackupFolder,
  founding: string | undefined,
): Promise<BackupAccessLog> {
  if (founding === undefined) return EMPTY
  const path = join(folder.path, fileOf(founding))
  const bytes = await readIfThere(path)
  if (bytes === undefined) return EMPTY
  try {
    const [first, ...lines] = unsealText(bytes)
    if (first !== FIRST_LINE) throw new DecodeError(`it does not start with "${FIRST_LINE}"`)
    const values = (prefix: string): string[] =>
      lines.filter((line) => line.startsWith(prefix)).map((line) => line.slice(prefix.length))
    return {
      changes: values('change ').map((json) => JSON.parse(json) as LoggedChange),
      removed: new Set(values('removed ') as Digest[]),
    }
  } catch (error) {
    if (!(error instanceof DecodeError)) throw error
    throw new MarketplaceError({
      reason: 'VERIFICATION_FAILED',
      field: path,
      message: `${path} is damaged: ${error.message}`,
      help: 'the next backup writes it again. Or move it away: a restore then repeats no later revocation, and generations from before a takedown do not restore',
    })
  }
}

/** The same, but a damaged log counts as empty. */
export function readAccessLogIfIntact(
  folder: BackupFolder,
  founding: string | undefined,
): Promise<BackupAccessLog> {
  return readAccessLog(folder, founding).catch((error: unknown) => {
    if (hasReason(error, 'VERIFICATION_FAILED')) return EMPTY
    throw error
  })
}

/** Returns the file name of a backup's log if the folder has lost it. Backups of release 0.1.0 never had one. */
export async function missingAccessLog({ path, manifest }: WholeBackup): Promise<string | undefined> {
  if (manifest.founding === undefined) return undefined
  const file = fileOf(manifest.founding)
  return (await statOf(join(path, file))) === undefined ? file : undefined
}

/**
 * Adds what a state knows. Nothing is forgotten: a registry that was restored lacks the changes after its generation.
 * @param referenced the blobs of that state
 */
export async function extendAccessLog(
  folder: BackupFolder,
  founding: string,
  history: SnapshotHistory,
  referenced: ReadonlySet<Digest>,
): Promise<void> {
  const before = await readAccessLogIfIntact(folder, founding)
  const all = [...before.changes, ...changesOf(history)]
  const changes = new Map(all.map((change) => [change.signature, change]))
  const takenDown = new Set([...before.removed, ...history.takenDown])
  const removed = [...takenDown].filter((digest) => !referenced.has(digest))
  const lines = [
    FIRST_LINE,
    ...[...changes.values()].map((change) => `change ${JSON.stringify(change)}`),
    ...removed.map((digest) => `removed ${digest}`),
  ]
  await folder.writeFile(fileOf(founding), sealText(lines))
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
    return { ...EMPTY, changes: changesOf(history) }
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
