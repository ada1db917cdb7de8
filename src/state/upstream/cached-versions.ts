import type { UpstreamCommand } from '../../model/command.js'
import {
  type CachedVersion,
  decodeCachedVersion,
  encodeCachedVersion,
  type UpstreamVersionId,
} from '../../model/upstream-package.js'
import type { ApplyContext } from '../apply-context.js'
import { addBlobReference } from '../blob/blob-references.js'
import { checkHolders } from '../blob/holders.js'
import { checkNotCollected } from '../blob/shared-garbage.js'
import { type CommandResult, refused } from '../command-result.js'
import { keys } from '../key-layout.js'
import { bodyEncoder, readBody, type StateReader, type StateWriter } from '../stored-value.js'

/** A version of another registry that is cached here, as stored. */
export interface StoredVersion extends CachedVersion {
  /** Whether the upstream no longer has it. */
  readonly withdrawn: boolean
}

type Kept = NonNullable<UpstreamCommand['kept']>

/**
 * Notes what a node has learned from an upstream registry. The first content of a version stays for ever: a registry that gives other bytes
 * later is refused.
 */
export function applyUpstream(context: ApplyContext, command: UpstreamCommand): CommandResult {
  const { writer } = context
  const { kept, withdrawn = [], npmKeys = [] } = command
  for (const id of withdrawn) {
    const before = readCachedVersion(writer, id)
    if (before !== undefined && before.withdrawn !== id.withdrawn)
      writeCachedVersion(writer, { ...before, withdrawn: id.withdrawn })
  }
  if (npmKeys.length > 0) addNpmKeys(writer, npmKeys)
  return (kept && keep(context, kept)) ?? { type: 'ticked' }
}

function keep(context: ApplyContext, kept: Kept): CommandResult | undefined {
  const { writer, counters, index, changes } = context
  const before = readCachedVersion(writer, kept)
  if (before !== undefined) return before.sha256 === kept.sha256 ? undefined : otherContent(before, kept)
  const missing = checkHolders(context, kept) ?? checkNotCollected(context, [kept.sha256], kept.leaseEndMs)
  if (missing !== undefined) return missing
  writeCachedVersion(writer, { ...kept, withdrawn: false })
  addBlobReference(writer, kept.sha256, kept.sizeBytes)
  // Members that missed the upload fetch it at once.
  changes.push({ index, logTimeMs: counters.logTimeMs, records: [], blobs: [kept.sha256] })
  return undefined
}

export function readCachedVersion(reader: StateReader, id: UpstreamVersionId): StoredVersion | undefined {
  return readBody(reader, keys.upstreamVersion(id), decodeStoredVersion)
}

export function decodeStoredVersion(input: Parameters<typeof decodeCachedVersion>[0]): StoredVersion {
  return { ...decodeCachedVersion(input), withdrawn: input.bool() }
}

function writeCachedVersion(writer: StateWriter, version: StoredVersion): void {
  writer.put(
    keys.upstreamVersion(version),
    encodeCachedVersion(bodyEncoder(), version).bool(version.withdrawn).view(),
  )
}

export function readNpmKeys(reader: StateReader): readonly string[] {
  return readBody(reader, keys.upstreamNpmKeys(), (input) => input.list(() => input.text())) ?? []
}

/** Old keys stay: the versions that they signed are still here. */
function addNpmKeys(writer: StateWriter, npmKeys: readonly string[]): void {
  const before = readNpmKeys(writer)
  const all = [...new Set([...before, ...npmKeys])]
  if (all.length === before.length) return
  const out = bodyEncoder()
  out.list(all, (key) => out.text(key))
  writer.put(keys.upstreamNpmKeys(), out.view())
}

function otherContent(before: StoredVersion, kept: Kept): CommandResult {
  const { name, version, sha256 } = before
  return refused({
    reason: 'HASH_MISMATCH',
    field: 'version',
    message: `${name}@${version} is kept here with sha256 ${sha256}, and the upstream registry now gives ${kept.sha256}`,
    help: 'a version never changes: tell whoever runs the upstream registry',
  })
}
