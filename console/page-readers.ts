// `build.mjs` bundles this module, and workers of the gateway's pool load it. The gateway itself imports only its types.
import { ArchiveReader } from '../src/archive/archive-reader.js'
import { defineReaders, type StoredFile } from '../src/runtime/content/content-reader.js'
import { changesOf, diffsOf } from './files/changes.js'
import { excerptOf } from './files/text.js'
import { type Block, unpack } from './files/unpack.js'
import { formatReadme } from './readme.js'
import { sdistEntries, zipEntries } from './release/pypi-entries.js'

/** The entries of each kind of archive. */
const ENTRIES = {
  'tar.gz': (chunks: AsyncIterable<Uint8Array>) => new ArchiveReader(chunks).entries(),
  zip: zipEntries,
  sdist: sdistEntries,
}

export type Packing = keyof typeof ENTRIES

function unpackBlock(archive: StoredFile, packing: Packing, block: number): Promise<Block> {
  return unpack(ENTRIES[packing](archive.read(0, archive.sizeBytes)), block)
}

/** The readers of the web UI. */
export const READERS = defineReaders({ formatReadme, unpackBlock, excerptOf, changesOf, diffsOf })
