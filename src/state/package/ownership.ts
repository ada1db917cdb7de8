import { CARGO, CRATES_NAMESPACE } from '../../formats/cargo/model/cargo-format.js'
import { bytesEqual } from '../../model/codec.js'
import type { VerifiedKey } from '../../model/command.js'
import { FORMATS, managerOf } from '../../model/format.js'
import type { KeyId } from '../../model/metadata.js'
import { decodePackageId } from '../../model/metadata-codec.js'
import type { OwnerScope } from '../../model/owner-scope.js'
import { type PackageRef, packageKey } from '../../model/package-id.js'
import type { ApplyContext } from '../apply-context.js'
import { type RefusedResult, refused } from '../command-result.js'
import { keys } from '../key-layout.js'
import { bodyEncoder, readBody, type StateReader, type StateWriter } from '../stored-value.js'
import { readKey, writeKey } from './signing-keys.js'

/**
 * The owners of a name; all rules about them are in this file. The first publish into a namespace claims the namespace
 * for every key that signed it. Names without a namespace are claimed one by one, and so are those in `crates`. A package inside a namespace belongs
 * to the namespace's owners until it gets separate owners (owner-change.ts); then it belongs to these alone.
 */
export interface Ownership {
  /** In the order in which they were added. Empty only if a restore has removed them all: the name then stays taken. */
  readonly keyIds: readonly KeyId[]
  /** Log index of the claim, or of the change that gave the package separate owners. */
  readonly claimedIndex: number
  /** Where the owners were read: the package itself, or its namespace. */
  readonly scope: OwnerScope
}

/** The owners who may publish and change a package: its separate owners, or else those of its namespace. */
export function readOwnership(reader: StateReader, ref: PackageRef): Ownership | undefined {
  if (ref.namespace === undefined) return readOwners(reader, ref)
  return readOwners(reader, ref) ?? readOwners(reader, { namespace: ref.namespace })
}

/** The owners of a name that nothing was published under: only its namespace can have some. */
export function readOwnershipOfNew(reader: StateReader, ref: PackageRef): Ownership | undefined {
  return readOwners(reader, ref.namespace === undefined ? ref : { namespace: ref.namespace })
}

/** The owners stored for exactly this scope. */
export function readOwners(reader: StateReader, scope: OwnerScope): Ownership | undefined {
  return readBody(reader, scopeKey(scope), (input) => ({
    keyIds: input.list(() => input.hex(8) as KeyId),
    claimedIndex: input.uint(),
    scope,
  }))
}

export function writeOwners(
  writer: StateWriter,
  scope: OwnerScope,
  keyIds: readonly KeyId[],
  claimedIndex: number,
): void {
  const out = bodyEncoder()
  out.list(keyIds, (keyId) => out.hex(keyId, 8)).uint(claimedIndex)
  writer.put(scopeKey(scope), out.view())
}

/** Refuses a second key with a known key id. Key ids are short hashes, and the first key with an id keeps it. */
export function checkKeyId(reader: StateReader, key: VerifiedKey, field: string): RefusedResult | undefined {
  const known = readKey(reader, key.keyId)
  if (known === undefined || bytesEqual(known.publicKey, key.publicKey)) return undefined
  return refused({
    reason: 'SIGNATURE_INVALID',
    field,
    message: `key id ${key.keyId} already stands for another public key`,
    help: 'make a new key and sign again',
  })
}

export function notOwner(ownership: Ownership, signers: readonly VerifiedKey[], help: string): RefusedResult {
  const owners = ownership.keyIds.join(', ')
  const holder = owners === '' ? 'no key since a restore' : `key ${owners}`
  const signed = signers.map((signer) => signer.keyId).join(', ')
  return refused({
    reason: 'NOT_OWNER',
    field: 'signatures',
    message: `${describeScope(ownership.scope)} belongs to ${holder}; this was signed by ${signed}`,
    help,
    details: { owners, signers: signed },
  })
}

/** Stores the key if it is new. */
export function keepKey(
  writer: StateWriter,
  key: VerifiedKey,
  at: { readonly index: number; readonly logTimeMs: number },
): void {
  if (writer.get(keys.key(key.keyId)) !== undefined) return
  writeKey(writer, {
    keyId: key.keyId,
    publicKey: key.publicKey,
    firstIndex: at.index,
    firstSeenAtMs: at.logTimeMs,
  })
}

/** Makes keys the owners of a name or namespace that has none. Call it only after every check has passed. */
export function claim(
  { writer, clusterVersion, index }: ApplyContext,
  ref: PackageRef,
  claimants: readonly KeyId[],
): void {
  const keyIds = [...new Set(claimants)]
  const { namespace } = ref
  const isByName = namespace === undefined || isOwnedByName({ namespace }, clusterVersion)
  writeOwners(writer, isByName ? ref : { namespace }, keyIds, index)
}

/** The first cluster version in which no key owns {@link CRATES_NAMESPACE}. */
export const CRATES_CLUSTER_VERSION = 3

/** Whether the packages in a namespace are claimed one by one. */
export function isOwnedByName(scope: OwnerScope, clusterVersion: number): boolean {
  return FORMATS[managerOf(scope)].ownedBy === 'name' && clusterVersion >= CRATES_CLUSTER_VERSION
}

/**
 * Gives the owners of the namespace `crates` their packages in it one by one, and ends their claim to the rest. Runs once, when the cluster
 * rises to the version in which nobody owns the namespace. Takes a few microseconds for each log index, and nothing if nobody owns it.
 */
export function splitCrates(writer: StateWriter, lastIndex: number): void {
  const scope = { namespace: CRATES_NAMESPACE }
  const before = readOwners(writer, scope)
  if (before === undefined) return
  for (let index = 1; index <= lastIndex; index++) {
    const id = readBody(writer, keys.recent(index), decodePackageId)
    if (id !== undefined && CARGO.hasName(id) && readOwners(writer, id) === undefined)
      writeOwners(writer, id, before.keyIds, before.claimedIndex)
  }
  writer.delete(scopeKey(scope))
}

function scopeKey(scope: OwnerScope): Uint8Array {
  if (scope.name === undefined) return keys.namespaceOwner(scope.namespace)
  return scope.namespace === undefined ? keys.nameOwner(scope.name) : keys.packageOwner(scope)
}

export function describeScope(scope: OwnerScope): string {
  if (scope.name === undefined) return `namespace ${scope.namespace}`
  return scope.namespace === undefined ? `name ${scope.name}` : `package ${packageKey(scope)}`
}
