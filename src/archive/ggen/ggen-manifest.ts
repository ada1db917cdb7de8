import { translateCaretRequirement } from '../../formats/cargo/archive/caret-requirement.js'
import { nearest } from '../../model/nearest.js'
import { quoted } from '../../model/quoted.js'
import { asTable, asText, entryOf, type Table, tableOf, textOf, textsOf } from '../plain-value.js'
import { manifestInvalid, type RawDependency, type RawManifest } from '../raw-manifest.js'
import { statedText, statedTexts } from '../stated-text.js'
import { PACKAGE_KEYS, readTomlDependency, refuseUnknown } from '../toml-keys.js'

/** The manifest files of ggen, newest format first, each with the tables that may describe the package. */
const MAIN_TABLES = {
  'pack.toml': ['pack'],
  'gpack.toml': ['gpack', 'package'],
  'package.toml': ['package'],
} as const
export type GgenManifestName = keyof typeof MAIN_TABLES
export const GGEN_MANIFEST_NAMES = Object.keys(MAIN_TABLES) as readonly GgenManifestName[]

/** Keys of `[package]` and tables that ggen's `package.toml` has, and that of this registry does not. */
const GGEN_KEYS = ['id', 'full_name', 'author', 'category', 'tags', 'dependencies', 'metadata', 'features']
const GGEN_TABLES = [
  'marketplace',
  'install',
  'variables',
  'templates',
  'ontology',
  'sparql',
  'queries',
  'generation',
  'metadata',
  'features',
  'files',
  'examples',
  'docs',
  'documentation',
  'tests',
  'validation',
]
/** A key that is this close to one of ours is a misspelling. Short keys are close to each other anyway. */
const MISSPELT_EDITS_MAX = 2
const SHORT_KEY_LENGTH_MAX = 4
/** Of one table. Each key is compared with every known one. */
const SPELLCHECKED_KEYS_MAX = 256

/** Whether a `package.toml` is in ggen's format. Releases refused each such file, so no published version changes its meaning. */
export function isGgenPackageToml(root: Table): boolean {
  const own = tableOf(root, 'package')
  return (
    GGEN_KEYS.some((key) => entryOf(own, key) !== undefined) ||
    GGEN_TABLES.some((table) => entryOf(root, table) !== undefined)
  )
}

/**
 * Reads a manifest of ggen. Its formats have many tables and keys that only ggen needs. These are ignored, unless they look like a
 * misspelt key of this registry.
 * @throws FILE_INVALID
 */
export function readGgenManifest(file: GgenManifestName, root: Table): RawManifest {
  const tables = MAIN_TABLES[file]
  const main = tables.find((name) => tableOf(root, name) !== undefined) ?? tables[0]
  const own = tableOf(root, main)
  if (own === undefined) throw manifestInvalid(file, `it has no [${main}] table`, undefined, main)
  refuseMisspelt(file, root, ['dependencies'], 'table')
  refuseMisspelt(file, own, [...new Set([...PACKAGE_KEYS, ...GGEN_KEYS])], `key of [${main}]`)
  const text = (key: string) => statedText(file, own, key, `${main}.${key}`)
  const places = [own, tableOf(own, 'metadata'), tableOf(root, 'metadata')]
  // A list may be wrapped in a table of its own name: `[package.tags]`, and below it `tags = […]`.
  const listed = (...keys: string[]) => [
    ...new Set(places.flatMap((place) => keys.flatMap((key) => textsOf(tableOf(place, key) ?? place, key)))),
  ]
  const namespace = text('namespace')
  // ggen writes an id in reverse domain notation there, which names the package and not its owner.
  const isId = namespace?.includes('.') === true
  return {
    // Beside an id, the name is a title for people.
    name: text('id') ?? text('name'),
    namespace: isId ? undefined : namespace,
    version: text('version'),
    kind: text('kind') ?? 'template',
    description: text('description'),
    authors: [...new Set(['authors', 'author'].flatMap((key) => statedTexts(file, own, key)))],
    license: text('license'),
    repository: text('repository'),
    homepage: text('homepage'),
    keywords: listed('keywords', 'tags'),
    categories: listed('categories', 'category'),
    language: text('language'),
    capabilities: textsOf(own, 'capabilities'),
    dependencies: [root, own].flatMap((table) => dependenciesIn(file, entryOf(table, 'dependencies'))),
    inherited: [],
    keptPrivate: undefined,
    defaultLanguage: undefined,
    readmePath: textOf(own, 'readme'),
    isGgen: true,
    warnings: isId ? [`namespace ${quoted(namespace)} in ${file} is an id of ggen, and is not used`] : [],
  }
}

function refuseMisspelt(file: string, table: Table, known: readonly string[], what: string): void {
  const isClose = (key: string) =>
    nearest(key, known, key.length > SHORT_KEY_LENGTH_MAX ? MISSPELT_EDITS_MAX : 1) !== undefined
  refuseUnknown(file, Object.keys(table).slice(0, SPELLCHECKED_KEYS_MAX).filter(isClose), known, what)
}

/** Reads a list of dependencies, or a table of them. A table may have the lists `required` and `optional`. */
function dependenciesIn(file: string, value: unknown): readonly RawDependency[] {
  const table = asTable(value)
  if (table === undefined) return [value ?? []].flat().map((each) => listedDependency(each, false))
  return Object.entries(table).flatMap(([name, each]) => {
    if (Array.isArray(each) && (name === 'required' || name === 'optional'))
      return each.map((entry) => listedDependency(entry, name === 'optional'))
    if (textOf(asTable(each), 'version') !== undefined || asText(each) !== undefined)
      return readTomlDependency(file, name, each)
    return { name, kind: 'normal', original: JSON.stringify(each), requirement: undefined }
  })
}

/** Reads `"name"`, `"name@requirement"` or `{ pack_id, version, optional }`. */
function listedDependency(value: unknown, isOptional: boolean): RawDependency {
  const table = asTable(value)
  const text = asText(value) ?? textOf(table, 'pack_id') ?? textOf(table, 'name') ?? JSON.stringify(value)
  const at = text.indexOf('@', 1)
  const original = at < 0 ? (textOf(table, 'version') ?? '*') : text.slice(at + 1)
  return {
    name: at < 0 ? text : text.slice(0, at),
    kind: isOptional || entryOf(table, 'optional') === true ? 'optional' : 'normal',
    original,
    requirement: translateCaretRequirement(original),
  }
}
