import { formatTarget, isOfUpstream, type TakedownTarget } from '../../access/takedown-change.js'
import { bytesToHex, type Decoder } from '../../model/codec.js'
import type { Digest } from '../../model/content-hash.js'
import { type ErrorParts, MarketplaceError } from '../../model/error.js'
import { LIMITS } from '../../model/limit.js'
import type { UpstreamVersionId } from '../../model/upstream-package.js'
import type { ApplyContext } from '../apply-context.js'
import { type RefusedResult, refused } from '../command-result.js'
import { keys, ranges, TABLE } from '../key-layout.js'
import type { RangeReader } from '../range-reader.js'
import { bodyEncoder, decodeBody, readBody, type StateReader, type StateWriter } from '../stored-value.js'

// The errors of this file are stored with their requests and hashed, so released texts never change.

/** How long a lease lasts for a readme that was taken down, in log time. This may change only with a new cluster version. */
export const README_LEASE_MS = 20_000

/** It is stored for its version, for its archive or each of its files, and for its readme if no other version had that. A manifest is like an archive, and its blobs are like readmes. */
export interface Takedown {
  readonly index: number
  /** Log time. */
  readonly atMs: number
  readonly reason: string
  /** Of the archive. Absent if the registry never had one. */
  readonly sha256?: Digest | undefined
}

export function takedownKey(target: TakedownTarget): Uint8Array {
  return isOfUpstream(target) ? keys.upstreamTakedown(target) : keys.takedown(target, target.version)
}

export function readTakedown(reader: StateReader, target: TakedownTarget): Takedown | undefined {
  return readBody(reader, takedownKey(target), decodeTakedown)
}

export function readBlobTakedown(reader: StateReader, digest: Digest): Takedown | undefined {
  return readBody(reader, keys.blobTakedown(digest), decodeTakedown)
}

export function writeTakedown(writer: StateWriter, key: Uint8Array, takedown: Takedown): void {
  const out = bodyEncoder().uint(takedown.index).uint(takedown.atMs).text(takedown.reason)
  writer.put(key, out.optional(takedown.sha256, (digest) => out.hex(digest, 32)).view())
}

/** Stores the takedown of a version, and of its archive if that is known. */
export function blockArchive(writer: StateWriter, target: TakedownTarget, takedown: Takedown): void {
  writeTakedown(writer, takedownKey(target), takedown)
  const { sha256 } = takedown
  // That of an upstream's version can be taken back, and must not take an earlier one with it.
  if (sha256 === undefined || (isOfUpstream(target) && archiveRefusal(writer, sha256) !== undefined)) return
  writeTakedown(writer, keys.blobTakedown(sha256), takedown)
}

/** Blocks a file of an upstream's version, unless an earlier takedown has. */
export function blockCachedFile(writer: StateWriter, sha256: Digest, takedown: Takedown): void {
  if (archiveRefusal(writer, sha256) === undefined)
    writeTakedown(writer, keys.blobTakedown(sha256), { ...takedown, sha256 })
}

function decodeTakedown(input: Decoder): Takedown {
  const [index, atMs, reason] = [input.uint(), input.uint(), input.text()]
  return { index, atMs, reason, sha256: input.optional(() => input.hex(32) as Digest) }
}

/**
 * Returns the log time up to which leases of a blob are void. Nodes remove the blob in spite of them, and apply accepts no version that
 * relies on one. An archive never comes back. A readme may, in an upload that began after the takedown: the next version often has the same.
 * Such a lease is short, because it may also be that of a late copy, or of a node whose clock is ahead.
 */
export function readLeasesVoidUntilMs(
  reader: StateReader,
  digest: Digest,
  logTimeMs: number,
): number | undefined {
  const takedown = readBlobTakedown(reader, digest)
  if (takedown === undefined) return undefined
  if (takedown.sha256 === digest) return Number.MAX_SAFE_INTEGER
  return Math.max(takedown.atMs, logTimeMs - README_LEASE_MS) + LIMITS.blobLeaseMs
}

/** Refuses a new version if its number or its archive was taken down, or if nodes may have removed its readme. */
export function checkNotTakenDown(
  { writer, counters }: Pick<ApplyContext, 'writer' | 'counters'>,
  target: TakedownTarget | undefined,
  digests: readonly Digest[],
  leaseEndMs: number,
): RefusedResult | undefined {
  const refusal = publishRefusal(writer, target, digests)
  if (refusal !== undefined) return refusal
  const lost = digests.find(
    (digest) => leaseEndMs <= (readLeasesVoidUntilMs(writer, digest, counters.logTimeMs) ?? -1),
  )
  if (lost === undefined) return undefined
  return refused({
    reason: 'BLOB_MISSING',
    field: 'holders',
    message: `${lost} was removed during the upload, because another version that had it was taken down`,
    help: 'upload the package again',
  })
}

function publishRefusal(
  reader: StateReader,
  target: TakedownTarget | undefined,
  digests: readonly Digest[],
): RefusedResult | undefined {
  const own = target && readTakedown(reader, target)
  if (target !== undefined && own !== undefined)
    return refused({
      reason: 'VERSION_EXISTS',
      field: 'metadata.id.version',
      message: `${formatTarget(target)} was taken down (${own.reason}), and its number is never given again`,
      help: 'publish a higher one',
    })
  const [archive] = digests.flatMap((digest) => archiveRefusal(reader, digest) ?? [])
  return archive && refused(archive)
}

export function archiveRefusal(
  reader: StateReader,
  digest: Digest,
): (ErrorParts & { field: string }) | undefined {
  const takedown = readBlobTakedown(reader, digest)
  if (takedown?.sha256 !== digest) return undefined
  return {
    reason: 'PURGED',
    field: 'content_hash',
    message: `the archive with sha256 ${digest} was taken down by an admin`,
    help: 'this registry neither gives nor takes these bytes',
    details: { takenDownAt: new Date(takedown.atMs).toISOString() },
  }
}

/** Reads what one frozen state says about takedowns. */
export class StoredTakedowns {
  constructor(
    private readonly reader: StateReader,
    private readonly ranges: RangeReader,
  ) {}

  of(target: TakedownTarget): Takedown | undefined {
    return readTakedown(this.reader, target)
  }

  ofBlob(digest: Digest): Takedown | undefined {
    return readBlobTakedown(this.reader, digest)
  }

  /** Returns the log time of the last takedown of a file after a log index, or 0. Reads all of them. */
  async lastAtMs(afterIndex: number): Promise<number> {
    const all = await this.ranges.list(ranges.blobTakedowns(), (key, body) =>
      decodeBody(key, body, decodeTakedown),
    )
    return all.reduce((last, { index, atMs }) => (index > afterIndex ? Math.max(last, atMs) : last), 0)
  }

  /** Returns the error for whoever asks for a version. Its reason is one that released clients know. */
  refusal(target: TakedownTarget): MarketplaceError | undefined {
    const takedown = this.of(target)
    if (takedown === undefined) return undefined
    const takenDownAt = new Date(takedown.atMs).toISOString()
    const { reason, sha256 } = takedown
    return new MarketplaceError({
      reason: 'PURGED',
      field: 'version',
      message: `${formatTarget(target)} was taken down by an admin at ${takenDownAt} (${reason})`,
      help: 'choose another version, and update your lock file',
      details: { takenDownAt, takedownReason: reason, ...(sha256 && { contentSha256: sha256 }) },
    })
  }

  /** Returns the error for whoever uploads an archive, or asks for it by its hash. It names no version, which may be restricted. */
  archiveRefusal(digest: Digest): MarketplaceError | undefined {
    const parts = archiveRefusal(this.reader, digest)
    return parts && new MarketplaceError(parts)
  }

  /** Returns why a version with these files cannot be published. */
  publishRefusal(target: TakedownTarget, digests: readonly Digest[]): RefusedResult | undefined {
    return publishRefusal(this.reader, target, digests)
  }

  /** Lists the versions of an upstream's package that were taken down, without build metadata. */
  upstreamVersions(of: Omit<UpstreamVersionId, 'version'>): Promise<string[]> {
    const range = ranges.upstreamTakedowns(of)
    return this.ranges.list(range, (key) => new TextDecoder().decode(key.subarray(range.from.length, -2)))
  }

  async isEmpty(): Promise<boolean> {
    return (await this.ranges.list({ ...ranges.table(TABLE.takedown), limit: 1 }, () => true)).length === 0
  }

  /** Lists the archives and readmes of all takedowns. Other versions may refer to some of them. */
  blobs(): Promise<Digest[]> {
    return this.ranges.list(ranges.blobTakedowns(), (key) => bytesToHex(key.subarray(2)) as Digest)
  }
}
