// An index of versions by the keys of their files. Tools that know no name of a package ask by such a key, as debuggers do for symbols.
import { encodePackageId } from '../../model/metadata-codec.js'
import type { PackageId } from '../../model/package-id.js'
import { keys } from '../key-layout.js'
import { bodyEncoder, readBody, type StateReader, type StateWriter } from '../stored-value.js'

function readFileKeys(reader: StateReader, id: PackageId): readonly string[] | undefined {
  return readBody(reader, keys.versionFileKeys(id, id.version), (input) => input.list(() => input.text()))
}

/** Apply cannot list a range, so each version also keeps the list of its keys. */
export function indexFileKeys(writer: StateWriter, id: PackageId, added: readonly string[]): void {
  const all = [...new Set([...(readFileKeys(writer, id) ?? []), ...added])]
  const list = bodyEncoder()
  list.list(all, (each) => list.text(each))
  writer.put(keys.versionFileKeys(id, id.version), list.view())
  for (const fileKey of added) {
    const out = bodyEncoder()
    encodePackageId(out, id)
    writer.put(keys.fileKey(fileKey, id), out.view())
  }
}

export function removeFileKeys(writer: StateWriter, id: PackageId): void {
  const all = readFileKeys(writer, id)
  if (all === undefined) return
  for (const fileKey of all) writer.delete(keys.fileKey(fileKey, id))
  writer.delete(keys.versionFileKeys(id, id.version))
}
