import { open } from 'node:fs/promises'
import { deflateRawSync } from 'node:zlib'
import { Zip, ZipPassThrough } from 'fflate'
import { MarketplaceError } from '../../../model/error.js'
import { entriesProblem } from '../archive/module-files.js'
import type { TreeFile } from './module-tree.js'

/** A zip without the extension for large archives counts its files in 16 bits. */
export const FILES_MAX = 65_534

const DEFLATE = 8

/** Takes its file in one piece. The streaming compressor of fflate makes a damaged stream of some real files, so zlib compresses. */
class DeflatedEntry extends ZipPassThrough {
  override compression = DEFLATE

  protected override process(bytes: Uint8Array, isFinal: boolean): void {
    this.ondata(null, deflateRawSync(bytes), isFinal)
  }
}

/** Writes the zip of a module. The same files give the same bytes, so a publish can be repeated. @throws FILE_INVALID */
export async function packModule(files: readonly TreeFile[], prefix: string, path: string): Promise<void> {
  const problem =
    files.length > FILES_MAX
      ? `it has ${files.length} files, the limit is ${FILES_MAX}`
      : entriesProblem(files)
  if (problem !== undefined)
    throw new MarketplaceError({
      reason: 'FILE_INVALID',
      field: 'PATH',
      message: `the module cannot be packed: ${problem}`,
      help: 'rename or remove files. An empty go.mod in a subfolder leaves that folder out',
    })
  await using target = await open(path, 'wx')
  const chunks: Uint8Array[] = []
  const zip = new Zip((error, chunk) => {
    if (error !== null) throw error
    chunks.push(chunk)
  })
  const flush = () => target.appendFile(Buffer.concat(chunks.splice(0)))
  for (const file of files.toSorted((one, other) => (one.path < other.path ? -1 : 1))) {
    const entry = new DeflatedEntry(prefix + file.path)
    // A zip has local times.
    entry.mtime = new Date(1980, 0, 1, 12)
    zip.add(entry)
    entry.push(await file.read(), true)
    await flush()
  }
  zip.end()
  await flush()
}
