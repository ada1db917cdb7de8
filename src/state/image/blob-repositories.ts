import { hexToBytes } from '../../model/codec.js'
import type { Digest } from '../../model/content-hash.js'
import type { RepositoryRef } from '../../model/image-name.js'
import { decodeOwnerScope, encodeOwnerScope } from '../../model/owner-scope.js'
import { packageKey } from '../../model/package-id.js'
import { KeyBuilder } from '../key-builder.js'
import { TABLE } from '../key-layout.js'
import { bodyEncoder, readBody, type StateReader, type StateWriter } from '../stored-value.js'
import { existing } from './image-rows.js'

// Which repositories refer to a blob or a manifest, so that a takedown reaches all of them. They are numbered from 0 without gaps, because
// apply cannot list a range, and a base layer may be in too many for one value.

const start = (digest: Digest) => new KeyBuilder().of(TABLE.blobRepository).raw(hexToBytes(digest))
const countKey = (digest: Digest) => start(digest).finish()
const positionKey = (digest: Digest, position: number) => start(digest).byte(1).number(position).finish()
const entryKey = (digest: Digest, ref: RepositoryRef) => start(digest).byte(2).text(packageKey(ref)).finish()

interface Entry {
  readonly position: number
  /** 2 if the repository has the same bytes as a blob and as a manifest. */
  readonly references: number
}

export function* repositoriesWith(reader: StateReader, digest: Digest): Generator<RepositoryRef> {
  const count = readCount(reader, digest)
  for (let position = 0; position < count; position++) yield repositoryAt(reader, digest, position)
}

/** False for a row whose bytes were taken down. */
export function hasBytes(reader: StateReader, ref: RepositoryRef, digest: Digest): boolean {
  return readEntry(reader, digest, ref) !== undefined
}

export function addRepository(writer: StateWriter, digest: Digest, ref: RepositoryRef): void {
  const before = readEntry(writer, digest, ref)
  const position = before?.position ?? readCount(writer, digest)
  place(writer, digest, ref, { position, references: (before?.references ?? 0) + 1 })
  if (before === undefined) writeCount(writer, digest, position + 1)
}

/** The last repository takes the position. @returns false if there was no reference, because of a takedown */
export function removeRepository(writer: StateWriter, digest: Digest, ref: RepositoryRef): boolean {
  const entry = readEntry(writer, digest, ref)
  if (entry === undefined) return false
  const { position, references } = entry
  if (references > 1) {
    place(writer, digest, ref, { position, references: references - 1 })
    return true
  }
  const last = readCount(writer, digest) - 1
  if (position < last) {
    const moved = repositoryAt(writer, digest, last)
    place(writer, digest, moved, {
      ...existing(readEntry(writer, digest, moved), `blob ${digest}`),
      position,
    })
  }
  writer.delete(positionKey(digest, last))
  writer.delete(entryKey(digest, ref))
  writeCount(writer, digest, last)
  return true
}

function repositoryAt(reader: StateReader, digest: Digest, position: number): RepositoryRef {
  const ref = readBody(reader, positionKey(digest, position), decodeOwnerScope)
  return existing(ref, `repository ${position} of blob ${digest}`) as RepositoryRef
}

function readEntry(reader: StateReader, digest: Digest, ref: RepositoryRef): Entry | undefined {
  return readBody(reader, entryKey(digest, ref), (input) => ({
    position: input.uint(),
    references: input.uint(),
  }))
}

function place(
  writer: StateWriter,
  digest: Digest,
  ref: RepositoryRef,
  { position, references }: Entry,
): void {
  writer.put(entryKey(digest, ref), bodyEncoder().uint(position).uint(references).view())
  const out = bodyEncoder()
  encodeOwnerScope(out, ref)
  writer.put(positionKey(digest, position), out.view())
}

function readCount(reader: StateReader, digest: Digest): number {
  return readBody(reader, countKey(digest), (input) => input.uint()) ?? 0
}

function writeCount(writer: StateWriter, digest: Digest, count: number): void {
  if (count === 0) writer.delete(countKey(digest))
  else writer.put(countKey(digest), bodyEncoder().uint(count).view())
}
