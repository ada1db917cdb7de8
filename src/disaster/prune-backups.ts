import { join } from 'node:path'
import type { Digest } from '../model/content-hash.js'
import { blobsInSnapshot } from '../state/snapshot/snapshot-blobs.js'
import { historyInSnapshot } from '../state/snapshot/snapshot-history.js'
import { readAccessLog } from './backup-access-log.js'
import type { BackupFolder } from './backup-folder.js'
import type { BackupLock } from './backup-lock.js'
import { checkBackup } from './check-backup.js'
import { descendsFrom, expired, type KeepRule, lastEventsOf, type NewState } from './generations.js'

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
    const { removed } = await readAccessLog(folder, manifest.founding)
    for (const digest of removed) takenDown.add(digest)
    for await (const { digest } of blobsInSnapshot(folder.readState(manifest.state.file)))
      if (!removed.has(digest)) needed.add(digest)
  }
  await lock.renew()
  if (damaged.length === 0) await folder.removeOtherStates(kept)
  await folder.removeBlobs((digest) => needed.has(digest) || (damaged.length > 0 && !takenDown.has(digest)))
  return { generations: kept.map(({ name }) => name), diverged: diverged.map(({ name }) => name), damaged }
}

/**
 * Prunes a folder that has no room for a new generation, and writes nothing. No fresh backup replaces what goes, so it first checks
 * every byte of the newest whole generation.
 * @returns the manifests of damaged generations, which keep it from freeing space
 */
export async function pruneFullFolder(
  folder: BackupFolder,
  lock: BackupLock,
  rule: KeepRule,
): Promise<readonly string[]> {
  const { intact, damaged } = await folder.generations()
  const newest = intact.at(-1)
  if (newest === undefined || damaged.length > 0) return damaged
  if (!(await folder.hasState(newest.manifest))) return [`${newest.name}.manifest`]
  const history = await historyInSnapshot(folder.readState(newest.manifest.state.file), lastEventsOf(intact))
  const state = { ...newest.manifest, ...history }
  const whole = intact.findLast(
    ({ manifest }) => manifest.lost === undefined && descendsFrom(state, manifest),
  )
  if (whole !== undefined) {
    const check = await checkBackup(join(folder.path, whole.name))
    // A generation restores without the file of the access log.
    const log = await readAccessLog(folder, whole.manifest.founding)
    if (check.damaged.some(({ file }) => file !== log.damage?.file)) return [`${whole.name}.manifest`]
  }
  await lock.renew()
  await folder.removeStaleManifest(newest)
  return (await pruneBackups(folder, lock, state, rule)).damaged
}
