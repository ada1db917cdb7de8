import { type LockPinChange, readPinAttachment } from '../../access/upstream/lock-pins.js'
import { bytesToHex } from '../../model/codec.js'
import { MarketplaceError } from '../../model/error.js'
import { LIMITS } from '../../model/limit.js'
import {
  type CacheKey,
  decodeVersionId,
  encodeVersionId,
  isOfPackage,
  releaseIdentity,
  type UpstreamVersionId,
} from '../../model/upstream-package.js'
import { sha256 } from '../chain-hash.js'
import { keys } from '../key-layout.js'
import { bodyEncoder, readBody, type StateReader, type StateWriter } from '../stored-value.js'

// The errors of this file are stored with their requests and hashed, so released texts never change.

/** A lock file whose versions are never evicted. */
export interface PinnedLock {
  readonly lock: string
  readonly versions: number
}

/** @returns whether something changed. @throws INVALID_ARGUMENT, LIMIT_EXCEEDED */
export function changeLockPins(
  writer: StateWriter,
  change: LockPinChange,
  attachment: Uint8Array = new Uint8Array(),
): boolean {
  const { lock } = change
  const before = readLockVersions(writer, lock)
  const otherLocks = readPinnedLocks(writer).filter((each) => each.lock !== lock)
  if (change.action === 'unpinUpstreamLock') {
    if (before.length === 0) return false
    for (const id of before) countPin(writer, id, -1)
    writer.delete(keys.upstreamLock(lock))
    writePinnedLocks(writer, otherLocks)
    return true
  }
  if (bytesToHex(sha256(attachment)) !== change.versionsSha256) throw otherVersions()
  const all = new Map([...before, ...readPinAttachment(attachment)].map((id) => [identityOf(id), id]))
  const versions = [...all.values()]
  if (versions.length === before.length) return false
  if (otherLocks.length >= LIMITS.pinnedLocksMax)
    throw tooMany(`${otherLocks.length + 1} pinned lock files`, LIMITS.pinnedLocksMax)
  if (versions.length > LIMITS.lockPinVersionsMax)
    throw tooMany(`${versions.length} pinned versions of ${lock}`, LIMITS.lockPinVersionsMax)
  for (const id of versions.slice(before.length)) countPin(writer, id, 1)
  const out = bodyEncoder()
  out.list(versions, (id) => encodeVersionId(out, id))
  writer.put(keys.upstreamLock(lock), out.view())
  writePinnedLocks(writer, [...otherLocks, { lock, versions: versions.length }])
  return true
}

/** Whether a lock file pins an entry of the cache. It pins all files of a version. */
export function isPinnedByLock(reader: StateReader, id: CacheKey): boolean {
  return isOfPackage(id) && reader.get(keys.upstreamPinCount(id)) !== undefined
}

export function readPinnedLocks(reader: StateReader): readonly PinnedLock[] {
  const locks = readBody(reader, keys.upstreamCache('locks'), (input) =>
    input.list(() => ({ lock: input.text(), versions: input.uint() })),
  )
  return locks ?? []
}

function writePinnedLocks(writer: StateWriter, locks: readonly PinnedLock[]): void {
  const sorted = locks.toSorted((one, other) => (one.lock < other.lock ? -1 : 1))
  const out = bodyEncoder()
  out.list(sorted, ({ lock, versions }) => out.text(lock).uint(versions))
  writer.put(keys.upstreamCache('locks'), out.view())
}

function readLockVersions(reader: StateReader, lock: string): readonly UpstreamVersionId[] {
  const versions = readBody(reader, keys.upstreamLock(lock), (input) =>
    input.list(() => decodeVersionId(input)),
  )
  return versions?.filter(isOfPackage) ?? []
}

/** Counts the lock files that pin a version. */
function countPin(writer: StateWriter, id: UpstreamVersionId, step: 1 | -1): void {
  const count = (readBody(writer, keys.upstreamPinCount(id), (input) => input.uint()) ?? 0) + step
  if (count === 0) writer.delete(keys.upstreamPinCount(id))
  else writer.put(keys.upstreamPinCount(id), bodyEncoder().uint(count).view())
}

function identityOf(id: UpstreamVersionId): string {
  return `${id.protocol} ${id.name} ${releaseIdentity(id)}`
}

function otherVersions(): MarketplaceError {
  return new MarketplaceError({
    reason: 'INVALID_ARGUMENT',
    field: 'attachment',
    message: 'the versions are not those whose hash was signed',
    help: 'send the versions together with the signed text',
  })
}

function tooMany(what: string, limit: number): MarketplaceError {
  return new MarketplaceError({
    reason: 'LIMIT_EXCEEDED',
    field: 'arguments.lock',
    message: `there would be ${what}, the limit is ${limit}`,
    help: 'remove pins that are not needed any more: ggen-market upstream unpin lock:NAME',
  })
}
