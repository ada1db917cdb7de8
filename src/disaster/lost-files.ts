import type { Digest } from '../model/content-hash.js'
import { findBlobUsers, namesOfUsers } from '../state/blob/blob-users.js'
import { readSnapshot } from '../state/snapshot/snapshot.js'
import { StateView } from '../state/state-view.js'
import { MemoryKeyValueStore } from '../storage/memory/memory-key-value-store.js'
import { BackupFolder } from './backup-folder.js'

/** Names the versions and images that refer to these blobs. */
export async function packagesOf(view: StateView, digests: readonly Digest[]): Promise<string[]> {
  const users = await findBlobUsers(view, digests)
  return namesOfUsers(users.values())
}

/** Names the versions and images whose files a backup lacks. This loads its whole state into memory. */
export async function lostPackages(path: string): Promise<string[]> {
  const backup = await BackupFolder.open(path)
  await using store = new MemoryKeyValueStore()
  await readSnapshot(backup.readState(backup.manifest.state.file), store)
  await using view = StateView.open(store)
  return await packagesOf(view, backup.manifest.lost ?? [])
}
