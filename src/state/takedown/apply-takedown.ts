import { isImageTarget, isOfUpstream, type TakedownChange } from '../../access/takedown-change.js'
import type { Digest } from '../../model/content-hash.js'
import { EMPTY_DIGEST } from '../../model/image-name.js'
import { encodeIndexMetadata } from '../../model/index-metadata.js'
import type { PackageId } from '../../model/package-id.js'
import type { UpstreamVersionId } from '../../model/upstream-package.js'
import type { ApplyContext } from '../apply-context.js'
import { readBlobReference } from '../blob/blob-references.js'
import { appendChanges } from '../change-feed.js'
import { keys } from '../key-layout.js'
import { readFiles } from '../package/files.js'
import { readIndexMetadata, writeIndexMetadata } from '../package/index-metadata.js'
import { changedNow, readPackage, writePackage } from '../package/packages.js'
import { withoutContent } from '../package/unpublish.js'
import { readVersion } from '../package/versions.js'
import type { StateWriter } from '../stored-value.js'
import { readCachedFiles } from '../upstream/cached-files.js'
import { evictVersion, readCachedVersion } from '../upstream/cached-versions.js'
import { takeImageDown } from './image-takedown.js'
import {
  blockArchive,
  blockCachedFile,
  readBlobTakedown,
  readTakedown,
  takedownKey,
  writeTakedown,
} from './takedowns.js'

interface Files {
  readonly sha256?: Digest | undefined
  readonly readmeSha256?: Digest | undefined
}

/**
 * Takes a version down. It need not be here: an upstream's is then never fetched, and after a restore of an older backup the number stays
 * used. A file that another version has too stays for that version.
 * @returns whether something changed
 */
export function takeDown(context: ApplyContext, { target, reason }: TakedownChange): boolean {
  if (isImageTarget(target)) return takeImageDown(context, target, reason)
  const { writer, index, counters } = context
  if (readTakedown(writer, target) !== undefined) return false
  const { sha256, readmeSha256 } = isOfUpstream(target)
    ? removeCached(context, target)
    : removeOwn(context, target, reason)
  const takedown = { index, atMs: counters.logTimeMs, reason, sha256 }
  for (const file of isOfUpstream(target) ? readCachedFiles(writer, target) : []) {
    evictVersion(context, file)
    if (file.sha256 !== EMPTY_DIGEST) blockCachedFile(writer, file.sha256, takedown)
  }
  blockArchive(writer, target, takedown)
  const files = isOfUpstream(target) ? [] : readFiles(writer, target)
  // All empty files have the same hash, and nothing to remove.
  for (const file of files.filter((each) => each.sha256 !== EMPTY_DIGEST))
    writeTakedown(writer, keys.blobTakedown(file.sha256), { ...takedown, sha256: file.sha256 })
  if (readmeSha256 === undefined || readBlobReference(writer, readmeSha256) !== undefined) return true
  if (readBlobTakedown(writer, readmeSha256)?.sha256 !== readmeSha256)
    writeTakedown(writer, keys.blobTakedown(readmeSha256), takedown)
  return true
}

/** The files of a version that was unpublished or purged may still be on the disks. */
function removeOwn(context: ApplyContext, id: PackageId, reason: string): Files {
  const { writer } = context
  const [record, version] = [readPackage(writer, id), readVersion(writer, id)]
  if (record === undefined || version === undefined) return {}
  const { metadata, content, unpublished } = version
  if (unpublished !== undefined) return { ...unpublished, sha256: unpublished.contentSha256 }
  const cargo = readIndexMetadata(writer, id)?.cargo
  const after = withoutContent(context, record, version, `taken down (${reason})`)
  // The index goes on listing a crate, as yanked.
  if (cargo !== undefined) writeIndexMetadata(writer, id, encodeIndexMetadata({ npm: undefined, cargo }))
  writePackage(writer, changedNow(context, after))
  const hasLostTag = after.tags?.length !== record.tags?.length
  // Released clients know no other kind of change for it.
  appendChanges(context, [
    { kind: 'unpublished', id: metadata.id },
    ...(hasLostTag ? [{ kind: 'tagsChanged' as const, scope: record.ref }] : []),
  ])
  return { sha256: content?.sha256, readmeSha256: metadata.readmeSha256 }
}

function removeCached(context: ApplyContext, id: UpstreamVersionId): Files {
  evictVersion(context, id)
  return { sha256: readCachedVersion(context.writer, id)?.sha256 }
}

/** Takes back what a stolen key did to a version of an upstream, which can be fetched again. Those of this registry are gone. */
export function removeDistrustedTakedown(writer: StateWriter, { target }: TakedownChange): void {
  if (!isOfUpstream(target)) return
  const takedown = readTakedown(writer, target)
  if (takedown === undefined) return
  writer.delete(takedownKey(target))
  for (const { sha256 } of [takedown, ...readCachedFiles(writer, target)])
    if (sha256 !== undefined && readBlobTakedown(writer, sha256)?.index === takedown.index)
      writer.delete(keys.blobTakedown(sha256))
}
