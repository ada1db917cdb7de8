// Builds of snapshots come without end, so one retention rule is built in. Apply uses this file, so its results never change.
import { SNAPSHOT_RETENTION } from '../../access/policy-retention.js'
import type { Digest } from '../../model/content-hash.js'
import type { KeyId } from '../../model/metadata.js'
import { versionsOf } from '../../model/name-prefix.js'
import type { PackageRef } from '../../model/package-id.js'
import type { SignedRule } from './policies.js'

/** It holds where the defaults of the registry do, and spares imported builds. After a restore, it waits for an admin as other rules do. */
export const SNAPSHOT_RULE: SignedRule = {
  ...SNAPSHOT_RETENTION,
  isBuiltIn: true,
  setIndex: 1,
  keyId: '0'.repeat(16) as KeyId,
  proofSha256: '0'.repeat(64) as Digest,
}

export function builtInRulesOf(ref: PackageRef): readonly SignedRule[] {
  return versionsOf(ref).snapshotOf === undefined ? [] : [SNAPSHOT_RULE]
}
