import { hasReason } from '../model/error.js'
import { blobsInSnapshot } from '../state/snapshot/snapshot-blobs.js'
import { readAccessLog } from './backup-access-log.js'
import { BackupFolder } from './backup-folder.js'
import type { BackupManifest } from './backup-manifest.js'

/** One damaged file of a backup. */
export interface BackupDamage {
  readonly file: string
  readonly what: string
}

export interface BackupCheck {
  readonly manifest: BackupManifest
  readonly blobs: { readonly count: number; readonly bytes: number }
  /** The names of all generations in the folder, oldest first. */
  readonly generations: readonly string[]
  /** Empty if every byte is still as it was backed up. */
  readonly damaged: readonly BackupDamage[]
}

/**
 * Checks the hashes of the state file and of every blob that the state refers to. This needs no running cluster.
 * @throws FILE_INVALID if there is no backup; VERIFICATION_FAILED if the manifest itself is damaged; VERSION_UNSUPPORTED
 */
export async function checkBackup(
  path: string,
  onProgress: (blobs: { readonly count: number; readonly bytes: number }) => void = () => {},
): Promise<BackupCheck> {
  const folder = await BackupFolder.open(path)
  const { manifest } = folder
  const generations = (await folder.generations()).intact.map(({ name }) => name)
  const damaged: BackupDamage[] = []
  const blobs = { count: 0, bytes: 0 }
  const { file, sha256, sizeBytes } = manifest.state
  const state = await folder.stateFile(file)
  if (state === undefined) damaged.push({ file, what: 'it is missing' })
  else if (state.sizeBytes !== sizeBytes)
    damaged.push({ file, what: `it has ${state.sizeBytes} bytes instead of ${sizeBytes}` })
  else if (state.sha256 !== sha256)
    damaged.push({ file, what: `it hashes to ${state.sha256} instead of ${sha256}` })
  if (damaged.length > 0) return { manifest, blobs, generations, damaged }
  const { removed, damage } = await readAccessLog(folder, manifest.founding)
  if (damage !== undefined) damaged.push(damage)
  const lost = new Set(manifest.lost)
  try {
    for await (const blob of blobsInSnapshot(folder.readState(file))) {
      if (removed.has(blob.digest)) continue
      const kept = await folder.blobFile(blob.digest)
      const name = `blobs/${blob.digest.slice(0, 2)}/${blob.digest.slice(2)}`
      const missing = lost.has(blob.digest)
        ? 'no node had it; all other files can be restored'
        : 'it is missing'
      if (kept === undefined) damaged.push({ file: name, what: missing })
      else if (kept.sha256 !== blob.digest)
        damaged.push({ file: name, what: `its ${kept.sizeBytes} bytes hash to ${kept.sha256}` })
      blobs.count++
      blobs.bytes += kept?.sizeBytes ?? 0
      onProgress(blobs)
    }
  } catch (error) {
    if (!hasReason(error, 'STATE_CORRUPT')) throw error
    damaged.push({ file, what: error.message })
  }
  return { manifest, blobs, generations, damaged }
}
