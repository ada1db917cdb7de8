import { link, readdir } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import type { Digest } from '../model/content-hash.js'
import { hasReason } from '../model/error.js'
import { makeFolder } from '../runtime/make-folder.js'
import { blobsInSnapshot } from '../state/snapshot/snapshot-blobs.js'
import { historyInSnapshot } from '../state/snapshot/snapshot-history.js'
import { extendAccessLog } from './backup-access-log.js'
import { onDisk, removeFile } from './backup-files.js'
import { BackupFolder, CHART_FOLDER, LATEST, MANIFEST, type WholeBackup } from './backup-folder.js'
import type { BackupManifest } from './backup-manifest.js'
import { foundingOf, lastEventsOf, nextName, nextSequence } from './generations.js'
import { statOf } from './unreadable-path.js'

/**
 * Turns the backups of release 0.1.0 into generations: the single one of a folder, and the subfolders of the chart's job. Each
 * restores under its old path before, during and after this. If it is interrupted, the next call continues.
 * @returns the subfolders that are damaged, and stay as they are
 */
export async function adoptOlderBackups(folder: BackupFolder): Promise<string[]> {
  const damaged: string[] = []
  await folder.keepDamagedManifest()
  if (folder.manifest !== undefined && folder.manifest.founding === undefined) {
    // Another run may have changed the manifest before this one got the lock.
    const single = await BackupFolder.open(folder.path)
    if (single.manifest.founding === undefined) await adopt(folder, single, LATEST, new Set())
  }
  const copied = new Set<Digest>()
  const entries = await readdir(folder.path, { withFileTypes: true })
  const subfolders = entries.filter((entry) => entry.isDirectory() && CHART_FOLDER.test(entry.name))
  for (const name of subfolders.map((entry) => entry.name).sort()) {
    const path = join(folder.path, name)
    if (name !== 'unfinished' && (await statOf(join(path, MANIFEST))) !== undefined) {
      const source = await openIfIntact(path)
      if (source === undefined) {
        damaged.push(name)
        continue
      }
      await adopt(folder, source, name, copied)
      await removeFile(join(path, MANIFEST))
    }
    await folder.removeSubfolder(name)
  }
  return damaged
}

async function openIfIntact(path: string): Promise<WholeBackup | undefined> {
  try {
    const source = await BackupFolder.open(path)
    // A subfolder with generations of its own would lose them.
    if (source.manifest.founding !== undefined) return undefined
    return (await source.hasState(source.manifest)) ? source : undefined
  } catch (error) {
    if (hasReason(error, 'VERIFICATION_FAILED')) return undefined
    throw error
  }
}

/** @param copied the blobs that are known to be intact in `folder` */
async function adopt(
  folder: BackupFolder,
  source: WholeBackup,
  name: string,
  copied: Set<Digest>,
): Promise<void> {
  const { intact } = await folder.generations()
  const manifest = await convert(folder, source, copied)
  const isKnown = intact.some((each) => each.manifest.state.sha256 === manifest.state.sha256)
  if (name !== LATEST) return folder.addGeneration({ name, manifest })
  const writtenMs = (await statOf(join(source.path, MANIFEST)))?.mtimeMs ?? manifest.logTimeMs
  const newest = { ...manifest, sequence: nextSequence(intact) }
  if (!isKnown) await folder.addGeneration({ name: nextName(intact, writtenMs), manifest: newest })
  await folder.complete(newest)
}

/** Brings the files of a backup into the folder, and returns its manifest with the lines that older releases did not write. */
async function convert(
  folder: BackupFolder,
  source: WholeBackup,
  copied: Set<Digest>,
): Promise<BackupManifest> {
  const { manifest } = source
  if (!(await source.hasState(manifest))) return { ...manifest, founding: manifest.state.sha256.slice(0, 8) }
  const { intact } = await folder.generations()
  const read = (): AsyncIterable<Uint8Array> => source.readState(manifest.state.file)
  const isInPlace = source.path === folder.path
  const referenced = new Set<Digest>()
  for await (const { digest } of blobsInSnapshot(read())) {
    referenced.add(digest)
    if (!isInPlace && !copied.has(digest) && (await copyBlob(source, folder, digest))) copied.add(digest)
  }
  const history = await historyInSnapshot(read(), lastEventsOf(intact))
  const founding = foundingOf({ ...manifest, ...history }, manifest.state.sha256, intact)
  await extendAccessLog(folder, { ...manifest, founding }, history, referenced)
  const state = isInPlace ? manifest.state : await folder.writeState(manifest.index, read())
  return { ...manifest, state, founding, lastEvent: history.lastEvent }
}

/** Returns whether the target has an intact copy afterwards. */
async function copyBlob(source: BackupFolder, target: BackupFolder, digest: Digest): Promise<boolean> {
  if ((await target.blobFile(digest))?.sha256 === digest) return true
  if ((await source.blobFile(digest))?.sha256 !== digest) return false
  const path = target.blobPath(digest)
  await onDisk(path, () => makeFolder(dirname(path)))
  // Some network volumes have no hard links.
  await link(source.blobPath(digest), path).catch(() => target.writeBlob(digest, source.readBlob(digest)))
  return true
}
