import { translateCaretRequirement } from '../formats/cargo/archive/caret-requirement.js'
import { nearest } from '../model/nearest.js'
import { asTable, entryOf, textOf } from './plain-value.js'
import { manifestInvalid, type RawDependency } from './raw-manifest.js'
import { statedText } from './stated-text.js'

const TEXTS = [
  'name',
  'namespace',
  'version',
  'kind',
  'description',
  'license',
  'repository',
  'homepage',
  'language',
]
/** Keys of `[package]` whose values are lists. */
export const LISTS = ['authors', 'keywords', 'categories', 'capabilities']
/** All keys of `[package]` that this registry defines. */
export const PACKAGE_KEYS = [...TEXTS, ...LISTS]
const DEPENDENCY_KEYS = ['version', 'namespace', 'optional']

/** Refuses unknown keys. A misspelt key would be ignored silently, and a published version cannot be corrected. */
export function refuseUnknown(
  file: string,
  found: readonly string[],
  known: readonly string[],
  what: string,
): void {
  const unknown = found.find((key) => !known.includes(key))
  if (unknown === undefined) return
  throw manifestInvalid(
    file,
    `${what} ${JSON.stringify(unknown)} is unknown; use one of ${known.join(', ')}`,
    undefined,
    unknown,
  )
}

/** Reads `name = "requirement"` or `name = { version, optional, namespace }`. @throws FILE_INVALID */
export function readTomlDependency(file: string, name: string, value: unknown): RawDependency {
  const table = asTable(value)
  const path = `dependencies.${name}`
  const original = typeof value === 'string' ? value : textOf(table, 'version')
  if (original === undefined) {
    throw manifestInvalid(
      file,
      `dependency ${name} has no requirement: write ${name} = "^1.0.0" or { version = "^1.0.0" }`,
      undefined,
      path,
    )
  }
  // Other keys have no meaning here, such as `path` and `features` of cargo, and are ignored.
  const alike = Object.keys(table ?? {}).filter((key) => nearest(key, DEPENDENCY_KEYS) !== undefined)
  refuseUnknown(file, alike, DEPENDENCY_KEYS, `key of ${path}`)
  const namespace = statedText(file, table, 'namespace', `${path}.namespace`)
  const optional = entryOf(table, 'optional') ?? false
  if (typeof optional !== 'boolean')
    throw manifestInvalid(file, `${path}.optional is neither true nor false`, undefined, `${path}.optional`)
  return {
    name: namespace === undefined ? name : `${namespace}/${name}`,
    kind: optional ? 'optional' : 'normal',
    original,
    requirement: translateCaretRequirement(original),
  }
}
