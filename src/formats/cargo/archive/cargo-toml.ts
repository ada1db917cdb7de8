import { parseToml } from '../../../archive/manifest-text.js'
import { asTable, entryOf, type Table, tableOf, textOf, textsOf } from '../../../archive/plain-value.js'
import {
  manifestInvalid,
  manifestTooLarge,
  type RawDependency,
  type RawManifest,
} from '../../../archive/raw-manifest.js'
import { statedText } from '../../../archive/stated-text.js'
import { LIMITS } from '../../../model/limit.js'
import type { DependencyKind } from '../../../model/metadata.js'
import { startOfText } from '../../../model/quoted.js'
import { translateCaretRequirement } from './caret-requirement.js'

const FILE = 'Cargo.toml'
const GGEN = 'package.metadata.ggen'

/** Name of this registry in the `publish` list of allowed registries. */
const REGISTRY = 'ggen-market'

/**
 * Reads the `Cargo.toml` of a crate. Namespace, kind, language and capabilities come from `[package.metadata.ggen]`.
 * Fields whose values come from the workspace (`version.workspace = true`) are listed in `inherited` and are otherwise
 * absent.
 * @throws FILE_INVALID
 */
export function readCargoToml(text: string): RawManifest {
  const root = parseToml(FILE, text)
  const own = tableOf(root, 'package')
  if (own === undefined) throw manifestInvalid(FILE, 'it has no [package] table', undefined, 'package')
  checkTargets(root)
  const ggen = tableOf(tableOf(own, 'metadata'), 'ggen')
  return {
    name: statedText(FILE, own, 'name'),
    namespace: statedText(FILE, ggen, 'namespace', `${GGEN}.namespace`),
    // A table takes the version from the workspace.
    version: tableOf(own, 'version') === undefined ? statedText(FILE, own, 'version') : undefined,
    kind: statedText(FILE, ggen, 'kind', `${GGEN}.kind`),
    description: textOf(own, 'description'),
    authors: textsOf(own, 'authors'),
    license: textOf(own, 'license'),
    repository: textOf(own, 'repository'),
    homepage: textOf(own, 'homepage'),
    keywords: textsOf(own, 'keywords'),
    categories: textsOf(own, 'categories'),
    language: textOf(ggen, 'language'),
    capabilities: textsOf(ggen, 'capabilities'),
    dependencies: [
      ...sections(root),
      ...Object.values(tableOf(root, 'target') ?? {}).flatMap((target) => sections(asTable(target))),
    ],
    inherited: inheritedFields(root),
    keptPrivate: readPublish(entryOf(own, 'publish')),
    defaultLanguage: 'rust',
    readmePath: textOf(own, 'readme'),
  }
}

/** A manifest names a target once, and the index repeats it for each of its dependencies. @throws FILE_INVALID */
export function checkTargets(root: Table): void {
  let length = 0
  for (const [target, tables] of Object.entries(tableOf(root, 'target') ?? {}))
    for (const dependencies of Object.values(asTable(tables) ?? {}))
      length += target.length * Object.keys(asTable(dependencies) ?? {}).length
  if (length > LIMITS.expandedLengthMax)
    throw manifestTooLarge(
      FILE,
      `its targets take ${length} characters in the index, the limit is ${LIMITS.expandedLengthMax}`,
    )
}

/**
 * Returns why `publish` forbids to publish here; undefined if it allows it. `false` and an empty list allow no
 * registry, and another list allows the registries in it. Apart from `true`, cargo accepts no other value.
 */
function readPublish(value: unknown): string | undefined {
  if (value === undefined || value === true || asTable(value) !== undefined) return undefined
  const line = `publish = ${startOfText(JSON.stringify(value), 200)}`
  if (!Array.isArray(value) || value.length === 0) return line
  return value.includes(REGISTRY)
    ? undefined
    : `${line}, which allows only these registries; add "${REGISTRY}" to the list to allow this one`
}

/**
 * Returns the paths of all fields with `workspace = true` instead of a value. Skips `package.metadata`, where that may
 * mean something else.
 */
function inheritedFields(table: Table, prefix = ''): readonly string[] {
  return Object.entries(table).flatMap(([key, value]) => {
    const path = prefix + key
    const inner = asTable(value)
    if (inner === undefined || path === 'workspace' || path === 'package.metadata') return []
    return entryOf(inner, 'workspace') === true ? [path] : inheritedFields(inner, `${path}.`)
  })
}

function sections(table: Table | undefined): RawDependency[] {
  return [
    ...section(table, 'dependencies', 'normal'),
    ...section(table, 'build-dependencies', 'build'),
    ...section(table, 'dev-dependencies', 'dev'),
  ]
}

function section(table: Table | undefined, name: string, kind: DependencyKind): RawDependency[] {
  // Before edition 2024, cargo also reads `build_dependencies` and `dev_dependencies`.
  const entries = tableOf(table, name) ?? tableOf(table, name.replace('-', '_')) ?? {}
  return Object.entries(entries).map(([key, value]) => {
    const fields = asTable(value)
    const version = typeof value === 'string' ? value : textOf(fields, 'version')
    return {
      // For a renamed dependency, `package` has the name in the registry.
      name: textOf(fields, 'package') ?? key,
      kind: kind === 'normal' && entryOf(fields, 'optional') === true ? 'optional' : kind,
      original: version ?? JSON.stringify(value),
      requirement: version === undefined ? undefined : translateCaretRequirement(version),
    }
  })
}
