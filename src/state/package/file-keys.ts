// An index of versions by the keys of their files. Tools that know no name of a package ask by such a key, as debuggers do for symbols.
import { decodePackageId, encodePackageId } from '../../model/metadata-codec.js'
import { versionsOf } from '../../model/name-prefix.js'
import { foldName, type PackageId } from '../../model/package-id.js'
import { KeyBuilder } from '../key-builder.js'
import { ranges, TABLE, versionKey } from '../key-layout.js'
import type { RangeReader } from '../range-reader.js'
import { bodyEncoder, decodeBody, readBody, type StateReader, type StateWriter } from '../stored-value.js'

/** Reused for every key: one is finished before the next begins. */
const builder = new KeyBuilder()

function entryKey(fileKey: string, id: PackageId): Uint8Array {
  return builder
    .of(TABLE.fileKey)
    .text(fileKey)
    .text(id.namespace ?? '')
    .text(foldName(id.name))
    .text(versionsOf(id).identity(id.version))
    .finish()
}

function listKey(id: PackageId): Uint8Array {
  return versionKey(TABLE.versionFileKeys, id, id.version)
}

/** Lists the versions that have a file with this key. */
export async function* versionsWithFileKey(reader: RangeReader, fileKey: string): AsyncIterable<PackageId> {
  const range = ranges.prefix(builder.of(TABLE.fileKey).text(fileKey).finish())
  for await (const [key, body] of reader.pairs(range)) yield decodeBody(key, body, decodePackageId)
}

function readFileKeys(reader: StateReader, id: PackageId): readonly string[] | undefined {
  return readBody(reader, listKey(id), (input) => input.list(() => input.text()))
}

/** Apply cannot list a range, so each version also keeps the list of its keys. */
export function indexFileKeys(writer: StateWriter, id: PackageId, added: readonly string[]): void {
  const all = [...new Set([...(readFileKeys(writer, id) ?? []), ...added])]
  const list = bodyEncoder()
  list.list(all, (each) => list.text(each))
  writer.put(listKey(id), list.view())
  for (const fileKey of added) {
    const out = bodyEncoder()
    encodePackageId(out, id)
    writer.put(entryKey(fileKey, id), out.view())
  }
}

export function removeFileKeys(writer: StateWriter, id: PackageId): void {
  const all = readFileKeys(writer, id)
  if (all === undefined) return
  for (const fileKey of all) writer.delete(entryKey(fileKey, id))
  writer.delete(listKey(id))
}
