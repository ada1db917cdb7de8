import { realpath } from 'node:fs/promises'
import { assertNever } from '../../model/assert.js'
import { decodeFileText } from '../../model/file-text.js'
import type { Manifest } from '../manifest.js'
import { parseToml } from '../manifest-text.js'
import { asTable } from '../plain-value.js'
import { manifestInvalid } from '../raw-manifest.js'
import type { ChosenFiles } from './chosen-files.js'
import { packFiles } from './pack-files.js'
import { plainFiles } from './plain-files.js'

/**
 * Returns the files that a folder publishes, by the rules of the tool to which its manifest belongs.
 * @param bytes content of the manifest, which must be valid
 * @throws FILE_INVALID, LIMIT_EXCEEDED
 */
export async function chooseFiles(
  path: string,
  { file: manifest, isGgen }: Pick<Manifest, 'file' | 'isGgen'>,
  bytes: Uint8Array,
): Promise<ChosenFiles> {
  // Rules come from the folders above the real folder, not above a link to it.
  const folder = await realpath(path)
  const text = () => decodeFileText(bytes, (why, cause) => manifestInvalid(manifest, why, cause))
  switch (manifest) {
    case 'package.toml':
      return isGgen ? packFiles(folder, manifest) : plainFiles(folder, manifest)
    case 'pack.toml':
    case 'gpack.toml':
      return packFiles(folder, manifest)
    // The libraries of the next two are loaded only when a package needs them, so that other commands start faster.
    case 'package.json': {
      const { npmFiles } = await import('../../formats/npm/archive/npm-files.js')
      return npmFiles(folder, asTable(JSON.parse(text())) ?? {})
    }
    case 'Cargo.toml': {
      const { cargoFiles } = await import('../../formats/cargo/archive/cargo-files.js')
      return cargoFiles(folder, parseToml(manifest, text()))
    }
    default:
      return assertNever(manifest, 'manifest')
  }
}
