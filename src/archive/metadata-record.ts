import type { FileLine } from '../model/file-text.js'
import type { Dependency, DependencyKind, PackageMetadata } from '../model/metadata.js'
import {
  type PackageId,
  type PackageRef,
  parsePackageId,
  parsePackageRef,
  toNamespace,
  toPackageName,
} from '../model/package-id.js'
import { parseVersion } from '../model/version.js'
import { asTable, asText, entryOf, type Table } from './plain-value.js'
import { manifestInvalid } from './raw-manifest.js'
import { statedText, statedTexts } from './stated-text.js'

/** The fields of a record, with the same names as in the output of `info --json`. */
const FIELDS = [
  'id',
  'kind',
  'description',
  'authors',
  'license',
  'repository',
  'homepage',
  'keywords',
  'categories',
  'language',
  'capabilities',
  'dependencies',
]
/**
 * Further fields in the output of `info --json`. They are ignored, because they describe that registry or its content.
 */
const PASSED_OVER = [
  'contentHash',
  'sizeBytes',
  'sha1',
  'sha512',
  'readmeSha256',
  'keyIds',
  'publishedAt',
  'registeredAt',
  'index',
  'resembles',
  'deprecated',
  'yanked',
  'quality',
  'usedTogether',
]
const DEPENDENCY_FIELDS = ['namespace', 'name', 'requirement', 'kind', 'originalRequirement']
const DEPENDENCY_KINDS: readonly DependencyKind[] = ['normal', 'optional', 'peer', 'build', 'dev']

/**
 * Reads the metadata of one version as JSON, in the form of `info --json`. Only `id` is required, as an object or a
 * text such as `acme/web@1.2.0`. Unknown fields are refused, because a registered version with a misspelt field cannot
 * be corrected.
 * @param what names the record in errors, such as `line 7`
 * @throws FILE_INVALID, INVALID_NAME, INVALID_VERSION
 */
export function readMetadataRecord(text: FileLine, what: string): PackageMetadata {
  if (text === undefined) throw manifestInvalid(what, 'it is not UTF-8 text; save the file as UTF-8')
  const record = asTable(parseJson(text, what))
  if (record === undefined) throw manifestInvalid(what, 'it is not a JSON object')
  refuseUnknown(record, [...FIELDS, ...PASSED_OVER], what)
  const yanked = entryOf(record, 'yanked') ?? false
  if (yanked !== false) {
    const why = yanked === true ? 'this version is yanked' : 'yanked is neither true nor false'
    throw manifestInvalid(what, why, undefined, 'yanked')
  }
  const dependencies = entryOf(record, 'dependencies') ?? []
  if (!Array.isArray(dependencies))
    throw manifestInvalid(what, 'dependencies is not a list', undefined, 'dependencies')
  return {
    id: readId(entryOf(record, 'id'), what),
    kind: statedText(what, record, 'kind') ?? 'library',
    ...given(what, record, 'description'),
    authors: statedTexts(what, record, 'authors'),
    ...given(what, record, 'license'),
    ...given(what, record, 'repository'),
    ...given(what, record, 'homepage'),
    keywords: statedTexts(what, record, 'keywords'),
    categories: statedTexts(what, record, 'categories'),
    ...given(what, record, 'language'),
    capabilities: statedTexts(what, record, 'capabilities'),
    dependencies: dependencies.map((each, at) => readDependency(each, what, `dependencies[${at}]`)),
  }
}

function given<Name extends string>(
  what: string,
  table: Table,
  name: Name,
  path: string = name,
): { readonly [Each in Name]?: string } {
  const text = statedText(what, table, name, path)
  return (text === undefined ? {} : { [name]: text }) as { readonly [Each in Name]?: string }
}

function readId(value: unknown, what: string): PackageId {
  const text = asText(value)
  if (text !== undefined) return parsePackageId(text, `${what}: id`)
  const table = asTable(value)
  const name = statedText(what, table, 'name', 'id.name')
  if (name === undefined) throw manifestInvalid(what, 'it has no id with a name', undefined, 'id')
  const version = parseVersion(statedText(what, table, 'version', 'id.version') ?? '', `${what}: id.version`)
  const namespace = statedText(what, table, 'namespace', 'id.namespace')
  return { ...readRef(namespace, name, `${what}: id`), version }
}

function readRef(namespace: string | undefined, name: string, field: string): PackageRef {
  if (namespace === undefined) return parsePackageRef(name, `${field}.name`)
  return {
    namespace: toNamespace(namespace, `${field}.namespace`),
    name: toPackageName(name, `${field}.name`),
  }
}

function readDependency(value: unknown, what: string, field: string): Dependency {
  const table = asTable(value)
  const textOf = (key: string) => statedText(what, table, key, `${field}.${key}`)
  const name = textOf('name')
  const requirement = textOf('requirement')
  if (table === undefined || name === undefined || requirement === undefined)
    throw manifestInvalid(what, `${field} needs a name and a requirement`, undefined, field)
  refuseUnknown(table, DEPENDENCY_FIELDS, what)
  const kind = textOf('kind') ?? 'normal'
  if (!isKind(kind))
    throw manifestInvalid(
      what,
      `${field} has the unknown kind ${JSON.stringify(kind)}; use one of ${DEPENDENCY_KINDS.join(', ')}`,
      undefined,
      `${field}.kind`,
    )
  return {
    ...readRef(textOf('namespace'), name, `${what}: ${field}`),
    requirement,
    kind,
    ...given(what, table, 'originalRequirement', `${field}.originalRequirement`),
  }
}

function isKind(text: string): text is DependencyKind {
  return DEPENDENCY_KINDS.some((kind) => kind === text)
}

function refuseUnknown(table: Table, known: readonly string[], what: string): void {
  const unknown = Object.keys(table).find((key) => !known.includes(key))
  if (unknown === undefined) return
  throw manifestInvalid(what, `${JSON.stringify(unknown)} is not a field of a record`, undefined, unknown)
}

function parseJson(text: string, what: string): unknown {
  try {
    return JSON.parse(text)
  } catch (cause) {
    throw manifestInvalid(what, `it is not JSON: ${(cause as Error).message}`, cause)
  }
}
