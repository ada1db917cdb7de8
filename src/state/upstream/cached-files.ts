import type { Digest } from '../../model/content-hash.js'
import { FORMATS } from '../../model/format.js'
import type { CachedVersion, UpstreamVersionId } from '../../model/upstream-package.js'
import { keys } from '../key-layout.js'
import { bodyEncoder, readBody, type StateReader, type StateWriter } from '../stored-value.js'

type CachedFile = UpstreamVersionId & Pick<CachedVersion, 'sha256'>

/** Lists the files that were ever fetched of a version with several. Apply reads no ranges, and a takedown needs them all. */
export function readCachedFiles(reader: StateReader, id: UpstreamVersionId): CachedFile[] {
  const { protocol, name } = id
  const files = readBody(reader, keys.upstreamFiles(id), (input) =>
    input.list(() => ({ protocol, name, version: input.text(), sha256: input.hex(32) as Digest })),
  )
  return files ?? []
}

/** Does nothing for a version that has one archive. */
export function noteCachedFile(writer: StateWriter, file: CachedFile): void {
  if (FORMATS[file.protocol].files === undefined) return
  const before = readCachedFiles(writer, file)
  if (before.some(({ version }) => version === file.version)) return
  const out = bodyEncoder()
  out.list([...before, file], ({ version, sha256 }) => out.text(version).hex(sha256, 32))
  writer.put(keys.upstreamFiles(file), out.view())
}

/** Lists the repositories for which a manifest or a blob was ever cached. A takedown needs them all. */
export function readCachedImageNames(reader: StateReader, digest: Digest): string[] {
  return readBody(reader, keys.upstreamImageNames(digest), (input) => input.list(() => input.text())) ?? []
}

export function noteCachedImage(writer: StateWriter, name: string, digest: Digest): void {
  const before = readCachedImageNames(writer, digest)
  if (before.includes(name)) return
  const out = bodyEncoder()
  out.list([...before, name], (each) => out.text(each))
  writer.put(keys.upstreamImageNames(digest), out.view())
}
