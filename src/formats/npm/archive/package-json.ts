import { decodeManifest, parseJson } from '../../../archive/manifest-text.js'
import {
  asTable,
  asText,
  entryOf,
  type Table,
  tableOf,
  textOf,
  textsOf,
} from '../../../archive/plain-value.js'
import {
  manifestInvalid,
  manifestTooLarge,
  type RawDependency,
  type RawManifest,
} from '../../../archive/raw-manifest.js'
import { statedText } from '../../../archive/stated-text.js'
import { MarketplaceError } from '../../../model/error.js'
import { LIMITS } from '../../../model/limit.js'
import type { DependencyKind } from '../../../model/metadata.js'
import { startOfText } from '../../../model/quoted.js'
import { translateNpmRange } from './npm-range.js'

const FILE = 'package.json'

/**
 * Reads npm's `package.json`. Accepts the same irregular forms as npm, which corrects them (`@npmcli/package-json`,
 * `normalizeData`). Namespace, kind, categories, language and capabilities come from the `"ggen"` object.
 * @throws FILE_INVALID
 */
export function readPackageJson(text: string): RawManifest {
  const root = asTable(parseJson(FILE, text))
  if (root === undefined) throw manifestInvalid(FILE, 'it is not a JSON object')
  const commands = entryOf(root, 'bin')
  if (typeof commands === 'object') checkCommandCount(Object.keys(commands ?? {}).length)
  const ggen = tableOf(root, 'ggen')
  return {
    name: statedText(FILE, root, 'name'),
    namespace: statedText(FILE, ggen, 'namespace', 'ggen.namespace'),
    version: readVersion(statedText(FILE, root, 'version')),
    kind: statedText(FILE, ggen, 'kind', 'ggen.kind'),
    description: textOf(root, 'description'),
    authors: readAuthors(root),
    license: readLicense(root),
    repository: readRepository(root),
    homepage: textOf(root, 'homepage'),
    keywords: readKeywords(root),
    categories: textsOf(ggen, 'categories'),
    language: textOf(ggen, 'language'),
    capabilities: textsOf(ggen, 'capabilities'),
    dependencies: readDependencies(root),
    inherited: [],
    keptPrivate: readPrivate(entryOf(root, 'private')),
    defaultLanguage: 'javascript',
  }
}

/**
 * Whether a `package.json` describes a package. npm needs a name and a version only in packages that it publishes. A file that cannot be
 * read counts as one, so that its error is shown.
 */
export function isPackageManifest(bytes: Uint8Array): boolean {
  try {
    const root = asTable(parseJson(FILE, decodeManifest(FILE, bytes)))
    return entryOf(root, 'name') !== undefined || entryOf(root, 'version') !== undefined
  } catch (error) {
    if (error instanceof MarketplaceError) return true
    throw error
  }
}

/** @throws FILE_INVALID */
export function checkCommandCount(count: number): void {
  if (count > LIMITS.commandsMax)
    throw manifestTooLarge(FILE, `it has more than ${LIMITS.commandsMax} commands`)
}

/** Like npm, treats every truthy value as private, even the text `"false"`. */
function readPrivate(value: unknown): string | undefined {
  return value ? `"private": ${startOfText(JSON.stringify(value), 100)}` : undefined
}

/** Like npm, also accepts `v1.2.3`, `= 1.2.3`, `01.2.3` and `1.2.3beta`, and returns them in semver form. */
function readVersion(text: string | undefined): string | undefined {
  if (text === undefined || text.length > LIMITS.versionLengthMax) return text
  const match = /^[v=\s]*(\d+\.\d+\.\d+)(?:-?([0-9A-Za-z-][0-9A-Za-z.-]*))?(\+.*)?$/.exec(text)
  if (match === null) return text
  const [, release = '', prerelease, build = ''] = match
  return `${withoutZeros(release)}${prerelease === undefined ? '' : `-${withoutZeros(prerelease)}`}${build}`
}

function withoutZeros(parts: string): string {
  return parts
    .split('.')
    .map((part) => (/^\d+$/.test(part) ? part.replace(/^0+(?=\d)/, '') : part))
    .join('.')
}

function readKeywords(root: Table): readonly string[] {
  const keywords = entryOf(root, 'keywords')
  return textsOf(
    { keywords: typeof keywords === 'string' ? keywords.split(/,\s+/, LIMITS.jsonValuesMax) : keywords },
    'keywords',
  )
}

function readRepository(root: Table): string | undefined {
  const [repository] = [entryOf(root, 'repository') ?? entryOf(root, 'repositories')].flat()
  return asText(repository) ?? textOf(asTable(repository), 'url')
}

/** Returns the author, then the contributors, each as `Name <mail> (url)`. */
function readAuthors(root: Table): readonly string[] {
  const contributors = entryOf(root, 'contributors')
  const people = [entryOf(root, 'author'), ...(Array.isArray(contributors) ? contributors : [])]
  return [...new Set(people.map(readPerson).filter((person) => person !== undefined))]
}

function readPerson(value: unknown): string | undefined {
  const table = asTable(value)
  if (table === undefined) return asText(value)
  const name = textOf(table, 'name')
  const mail = textOf(table, 'email') ?? textOf(table, 'mail')
  const url = textOf(table, 'url') ?? textOf(table, 'web')
  return asText([name, mail && `<${mail}>`, url && `(${url})`].filter((part) => part !== undefined).join(' '))
}

/** Returns an SPDX expression. Also reads the older forms: an object, or a list of texts and objects. */
function readLicense(root: Table): string | undefined {
  const values = [entryOf(root, 'license') ?? entryOf(root, 'licence') ?? entryOf(root, 'licenses')].flat()
  const names = values.map((value) => asText(value) ?? textOf(asTable(value), 'type'))
  return asText(names.filter((name) => name !== undefined).join(' OR '))
}

function readDependencies(root: Table): readonly RawDependency[] {
  const optional = section(root, 'optionalDependencies', () => 'optional')
  const optionalNames = new Set(optional.map(({ name }) => name))
  const peerMeta = tableOf(root, 'peerDependenciesMeta')
  const isOptionalPeer = (name: string) => entryOf(tableOf(peerMeta, name), 'optional') === true
  return [
    // When npm publishes, it copies optional dependencies to "dependencies". They are still optional.
    ...section(root, 'dependencies', () => 'normal').filter(({ name }) => !optionalNames.has(name)),
    ...optional,
    ...section(root, 'peerDependencies', (name) => (isOptionalPeer(name) ? 'optional' : 'peer')),
    ...section(root, 'devDependencies', () => 'dev'),
  ]
}

function section(root: Table, name: string, kindOf: (name: string) => DependencyKind): RawDependency[] {
  const entries = dependencyEntries(entryOf(root, name))
  // Parsing ranges is slow, and the metadata could not hold these anyway.
  if (JSON.stringify(entries).length > LIMITS.metadataBytesMax)
    throw manifestTooLarge(FILE, `its ${name} have more than ${LIMITS.metadataBytesMax} bytes`)
  return entries.map(([dependency, value]) => {
    const original = typeof value === 'string' ? value.trim() : JSON.stringify(value)
    return {
      name: dependency,
      kind: kindOf(dependency),
      original,
      requirement: typeof value === 'string' ? translateNpmRange(original) : undefined,
    }
  })
}

/** Returns the entries of a dependency table. Also reads the older forms: a list or a text of `name@range`. @throws FILE_INVALID */
export function dependencyEntries(value: unknown): (readonly [name: string, range: unknown])[] {
  const list = typeof value === 'string' ? value.split(/[\s,]+/, LIMITS.statedDependenciesMax + 1) : value
  const { length } = Array.isArray(list) ? list : Object.keys(asTable(list) ?? {})
  if (length > LIMITS.statedDependenciesMax)
    throw manifestTooLarge(FILE, `it has more than ${LIMITS.statedDependenciesMax} dependencies`)
  if (!Array.isArray(list)) return Object.entries(asTable(list) ?? {})
  return list
    .map(asText)
    .filter((text) => text !== undefined)
    .map((text) => {
      const end = text.slice(1).search(/[@\s<>=]/) + 1
      return end === 0 ? [text, ''] : [text.slice(0, end), text.slice(end).replace(/^@/, '')]
    })
}
