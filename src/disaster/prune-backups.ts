import type { Digest } from '../model/content-hash.js'
import { blobsInSnapshot } from '../state/snapshot/snapshot-blobs.js'
import { readAccessLogIfIntact } from './backup-access-log.js'
import type { BackupFolder } from './backup-folder.js'
import type { BackupLock } from './backup-lock.js'
import { descendsFrom, expired, type KeepRule, type NewState } from './generations.js'

/** The generations of a folder by name, oldest first. */
export interface KeptGenerations {
  readonly generations: readonly string[]
  /** Those with something that the newest one never had. Only the user removes them. */
  readonly diverged: readonly string[]
  /** Manifests and subfolders of generations that cannot be restored. */
  readonly damaged: readonly string[]
}

/**
 * Removes expired generations, then the files that none names, and those that were taken down. While a generation is damaged, it may
 * name any file, so only takedowns remove files.
 * @param newest the state of the newest generation. Only generations that it descends from can expire
 */
export async function pruneBackups(
  folder: BackupFolder,
  lock: BackupLock,
  newest: NewState,
  rule: KeepRule,
): Promise<KeptGenerations> {
  const { intact, damaged } = await folder.generations()
  const diverged = intact.slice(0, -1).filter(({ manifest }) => !descendsFrom(newest, manifest))
  const old = expired(
    intact.filter((each) => !diverged.includes(each)),
    rule,
  )
  for (const generation of old) await folder.removeGeneration(generation)
  const kept = intact.filter((each) => !old.includes(each))

  const needed = new Set<Digest>()
  const takenDown = new Set<Digest>()
  for (const { name, manifest } of kept) {
    if (!(await folder.hasState(manifest))) {
      damaged.push(`${name}.manifest`)
      continue
    }
    const { removed } = await readAccessLogIfIntact(folder, manifest.founding)
    for (const digest of removed) takenDown.add(digest)
    for await (const { digest } of blobsInSnapshot(folder.readState(manifest.state.file)))
      if (!removed.has(digest)) needed.add(digest)
  }
  await lock.renew()
  if (damaged.length === 0) await folder.removeOtherStates(kept)
  await folder.removeBlobs((digest) => needed.has(digest) || (damaged.length > 0 && !takenDown.has(digest)))
  return { generations: kept.map(({ name }) => name), diverged: diverged.map(({ name }) => name), damaged }
}
