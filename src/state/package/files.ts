import type { RegisterCommand } from '../../model/command.js'
import { LIMITS } from '../../model/limit.js'
import { encodePackageId } from '../../model/metadata-codec.js'
import { hasFiles } from '../../model/name-prefix.js'
import { formatPackageId, type PackageId } from '../../model/package-id.js'
import {
  type AddedFile,
  decodeAddedFile,
  encodeAddedFile,
  type FileFields,
  type FileHead,
  type ReleaseFile,
} from '../../model/release-file.js'
import type { ApplyContext } from '../apply-context.js'
import { addBlobReference } from '../blob/blob-references.js'
import { type RefusedResult, refused } from '../command-result.js'
import { keys } from '../key-layout.js'
import { bodyEncoder, readBody, type StateReader, type StateWriter } from '../stored-value.js'
import { recordAddedFile } from '../transparency/record-event.js'
import { indexFileKeys } from './file-keys.js'
import { readShownVersion, readVersion } from './versions.js'

// The errors of this file are stored with their requests and hashed, so released texts never change.

/** The files of a version, in the order in which they were added. A version that was removed keeps the list. None if it has an archive. */
export function readFiles(reader: StateReader, id: PackageId): readonly ReleaseFile[] {
  if (!hasFiles(id)) return []
  const files = readBody(reader, keys.files(id, id.version), (input) =>
    input.list(() => ({ ...decodeAddedFile(input), addedIndex: input.uint(), addedAtMs: input.uint() })),
  )
  return files ?? []
}

/** The archive or the files that a version refers to now. */
export function readContents(reader: StateReader, id: PackageId): readonly Omit<FileHead, 'name'>[] {
  if (hasFiles(id)) return readVersion(reader, id)?.unpublished ? [] : readFiles(reader, id)
  const content = readShownVersion(reader, id)?.content
  return content === undefined ? [] : [content]
}

/** Refuses other bytes under a known name, and a file too many. */
export function checkFile(
  id: PackageId,
  files: readonly ReleaseFile[],
  file: AddedFile,
): RefusedResult | undefined {
  const known = files.find(({ identity }) => identity === file.identity)
  if (known !== undefined && known.sha256 !== file.sha256)
    return refused({
      reason: 'VERSION_EXISTS',
      field: 'file.name',
      message: `file ${known.name} already exists with sha256 ${known.sha256}; offered: sha256 ${file.sha256}`,
      help: 'a published file never changes: publish a higher version',
      details: { storedSha256: known.sha256, offeredSha256: file.sha256 },
    })
  if (known !== undefined || files.length < LIMITS.filesPerVersionMax) return undefined
  return refused({
    reason: 'LIMIT_EXCEEDED',
    field: 'file',
    message: `${formatPackageId(id)} has ${LIMITS.filesPerVersionMax} files, the limit`,
    help: 'publish further files under another version',
  })
}

/** Adds a file to a stored version. Call it only after every check has passed. */
export function storeFile(
  context: ApplyContext,
  id: PackageId,
  before: readonly ReleaseFile[],
  { file, fileMetadata, fileKeys, verifiedKeys }: Pick<RegisterCommand, 'verifiedKeys'> & FileFields,
): void {
  const { writer, index, counters } = context
  const out = bodyEncoder()
  const files = [...before, { ...file, addedIndex: index, addedAtMs: counters.logTimeMs }]
  out.list(files, (each) => encodeAddedFile(out, each).uint(each.addedIndex).uint(each.addedAtMs))
  writer.put(keys.files(id, id.version), out.view())
  writeFileMetadata(writer, id, file.identity, fileMetadata)
  if (fileKeys !== undefined) indexFileKeys(writer, id, fileKeys)
  const recent = bodyEncoder()
  encodePackageId(recent, id)
  writer.put(keys.recentFile(index), recent.view())
  addBlobReference(writer, file.sha256, file.sizeBytes)
  recordAddedFile(context, id, file, verifiedKeys)
}

/** The index metadata of a file, as JSON. Undefined if its publish had none. */
export function readFileMetadata(reader: StateReader, id: PackageId, identity: string): string | undefined {
  return readBody(reader, keys.fileMetadata(id, id.version, identity), (input) => input.text())
}

/** @param json undefined removes what is stored */
export function writeFileMetadata(
  writer: StateWriter,
  id: PackageId,
  identity: string,
  json: string | undefined,
): void {
  const key = keys.fileMetadata(id, id.version, identity)
  if (json !== undefined) writer.put(key, bodyEncoder().text(json).view())
  else if (writer.get(key) !== undefined) writer.delete(key)
}
