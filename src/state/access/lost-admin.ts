import { keys } from '../key-layout.js'
import type { KeyValueStore } from '../key-value-store.js'
import { seal, snapshotReader } from '../stored-value.js'
import { encodeAccessSettings, readAccessSettings } from './state-access-store.js'

/** Lets somebody claim a restored registry again, because the keys of all its admins are lost. Its mode, accounts and other roles stay. */
export async function releaseClaim(store: KeyValueStore): Promise<void> {
  await using snapshot = store.snapshot()
  const settings = readAccessSettings(snapshotReader(snapshot, () => {}))
  if (settings === undefined) return
  const key = keys.accessSettings()
  const value = seal(key, encodeAccessSettings({ ...settings, claimedIndex: 0 }))
  await store.write([{ type: 'put', key, value }], { sync: true })
}
