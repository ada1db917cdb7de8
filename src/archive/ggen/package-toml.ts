import { parseToml } from '../manifest-text.js'
import { asTable, entryOf, type Table, tableOf, textOf, textsOf } from '../plain-value.js'
import { manifestInvalid, type RawManifest } from '../raw-manifest.js'
import { LISTS, PACKAGE_KEYS, readTomlDependency, refuseUnknown } from '../toml-keys.js'
import { isGgenPackageToml, readGgenManifest } from './ggen-manifest.js'

const FILE = 'package.toml'

/**
 * Reads `package.toml`. It has the tables `[package]` and `[dependencies]`. A dependency is `name = "requirement"` or
 * `name = { version, optional, namespace }`. ggen has a format with the same file name, which its own tables and keys give away.
 * @throws FILE_INVALID
 */
export function readPackageToml(text: string): RawManifest {
  const root = parseToml(FILE, text)
  if (isGgenPackageToml(root)) return readGgenManifest(FILE, root)
  const own = tableOf(root, 'package')
  if (own === undefined) throw manifestInvalid(FILE, 'it has no [package] table', undefined, 'package')
  refuseUnknown(FILE, Object.keys(root), ['package', 'dependencies'], 'table')
  refuseUnknown(FILE, Object.keys(own), PACKAGE_KEYS, 'key of [package]')
  for (const [key, value] of Object.entries(own)) refuseOtherThanText(key, value)
  return {
    name: textOf(own, 'name'),
    namespace: textOf(own, 'namespace'),
    version: textOf(own, 'version'),
    kind: textOf(own, 'kind'),
    description: textOf(own, 'description'),
    authors: textsOf(own, 'authors'),
    license: textOf(own, 'license'),
    repository: textOf(own, 'repository'),
    homepage: textOf(own, 'homepage'),
    keywords: textsOf(own, 'keywords'),
    categories: textsOf(own, 'categories'),
    language: textOf(own, 'language'),
    capabilities: textsOf(own, 'capabilities'),
    dependencies: Object.entries(dependenciesOf(root)).map(([name, value]) =>
      readTomlDependency(FILE, name, value),
    ),
    inherited: [],
    keptPrivate: undefined,
    defaultLanguage: undefined,
  }
}

/** Refuses values of other types, which would be ignored silently, too. A single text counts as a list of one. */
function refuseOtherThanText(key: string, value: unknown): void {
  const values = LISTS.includes(key) && Array.isArray(value) ? value : [value]
  if (values.every((each) => typeof each === 'string')) return
  const example = LISTS.includes(key) ? '["…", "…"]' : '"…"'
  throw manifestInvalid(FILE, `${key} is not text: write ${key} = ${example}`, undefined, `package.${key}`)
}

function dependenciesOf(root: Table): Table {
  const value = entryOf(root, 'dependencies') ?? {}
  const table = asTable(value)
  if (table !== undefined) return table
  const why = 'dependencies is not a table: write [dependencies], and below it NAME = "^1.0.0"'
  throw manifestInvalid(FILE, why, undefined, 'dependencies')
}
