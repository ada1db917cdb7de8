import { CRATE_PREFIXES_CLUSTER_VERSION } from '../formats/cargo/model/crate-prefix.js'
import { SCOPES_CLUSTER_VERSION } from '../model/prefix-scope.js'
import { CRATES_CLUSTER_VERSION, splitCrates } from './package/ownership.js'
import { QUOTA_CLUSTER_VERSION } from './policy/quota.js'
import { countAll, countCratePrefixes, countLongPrefixes } from './policy/quota-migrations.js'
import type { StateWriter } from './stored-value.js'

/** What each cluster version derives from the existing state, once, when the cluster rises to it. */
const MIGRATIONS = [
  [QUOTA_CLUSTER_VERSION, countAll],
  [CRATES_CLUSTER_VERSION, splitCrates],
  [CRATE_PREFIXES_CLUSTER_VERSION, countCratePrefixes],
  [SCOPES_CLUSTER_VERSION, countLongPrefixes],
] as const

/** Runs the migrations of the cluster versions above one, up to another. @param lastIndex of the entry before the raise */
export function migrateState(writer: StateWriter, from: number, to: number, lastIndex: number): void {
  for (const [version, migrate] of MIGRATIONS) if (from < version && to >= version) migrate(writer, lastIndex)
}
