import { stat } from 'node:fs/promises'
import { resolve } from 'node:path'
import { entryOf, type Table, tableOf } from '../../../archive/plain-value.js'
import { manifestInvalid } from '../../../archive/raw-manifest.js'

/** The fields of a Cargo.toml that choose the files of its package. */
export interface CargoFields {
  readonly include: readonly string[]
  readonly exclude: readonly string[]
  /** Absolute paths of its readme and licence. They are always packed, even from outside the package's folder. */
  readonly documents: readonly string[]
}

const FILE = 'Cargo.toml'
const READMES = ['README.md', 'README.txt', 'README']

/**
 * Reads the fields that choose files. Crates that inherit fields from their workspace are refused earlier, because only
 * `cargo package` can fill them in.
 * @throws FILE_INVALID
 */
export async function readCargoFields(folder: string, manifest: Table): Promise<CargoFields> {
  const own = tableOf(manifest, 'package')
  const documentOf = (name: string, defaults: readonly string[]) => {
    const value = entryOf(own, name)
    const names = typeof value === 'string' ? [value] : value === false ? [] : defaults
    return firstFile(names.map((each) => resolve(folder, each)))
  }
  const documents = [await documentOf('readme', READMES), await documentOf('license-file', [])]
  return {
    include: patternsIn('include', entryOf(own, 'include')),
    exclude: patternsIn('exclude', entryOf(own, 'exclude')),
    documents: documents.filter((path) => path !== undefined),
  }
}

/** Returns a list of patterns. Refuses an invalid list, because ignoring it would pack other files. */
function patternsIn(name: string, value: unknown): readonly string[] {
  if (value === undefined) return []
  if (Array.isArray(value) && value.every((each) => typeof each === 'string')) return value
  throw manifestInvalid(FILE, `"${name}" is not a list of texts`, undefined, `package.${name}`)
}

async function firstFile(paths: readonly string[]): Promise<string | undefined> {
  for (const path of paths) if ((await stat(path).catch(() => undefined))?.isFile()) return path
  return undefined
}
