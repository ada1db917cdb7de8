import { readCargoToml } from '../formats/cargo/archive/cargo-toml.js'
import { isPackageManifest, readPackageJson } from '../formats/npm/archive/package-json.js'
import { assertNever, defined } from '../model/assert.js'
import type { Digest } from '../model/content-hash.js'
import { MarketplaceError, unlessRefused } from '../model/error.js'
import { type ArchiveManager, FORMATS } from '../model/format.js'
import { LIMITS } from '../model/limit.js'
import type { Dependency, DependencyKind, PackageMetadata } from '../model/metadata.js'
import { mayDependOn, UNRESOLVABLE } from '../model/metadata-rules.js'
import {
  foldedKey,
  type PackageId,
  packageKey,
  parsePackageRef,
  toNamespace,
  toPackageName,
} from '../model/package-id.js'
import { QUOTED_LENGTH_MAX, quoted, startOfText } from '../model/quoted.js'
import { parseVersion } from '../model/version.js'
import { readGgenManifest } from './ggen/ggen-manifest.js'
import { readPackageToml } from './ggen/package-toml.js'
import { MANIFEST_NAMES, type ManifestName } from './manifest-names.js'
import { decodeManifest, parseToml } from './manifest-text.js'
import { manifestInvalid, manifestTooLarge, type RawDependency, type RawManifest } from './raw-manifest.js'

export { MANIFEST_NAMES, type ManifestName }

/** A package manager reads only its own manifest. */
const MANIFEST_OF: Record<ArchiveManager, ManifestName> = { npm: 'package.json', cargo: 'Cargo.toml' }

/** The content of a manifest, translated for the registry. */
export interface Manifest {
  readonly file: ManifestName
  /** Complete except for the hash of the readme. */
  readonly metadata: PackageMetadata
  /** Fields that the manifest has. The others are defaults. */
  readonly stated: ReadonlySet<keyof PackageMetadata>
  /**
   * Names of dropped dependencies: invalid names, and the package itself. Dependencies are dropped with `foreign:
   * 'keep'`, and development dependencies always.
   */
  readonly dropped: readonly string[]
  /** The part of the manifest that forbids to publish the package (`"private": true`); undefined if there is none. */
  readonly keptPrivate: string | undefined
  /** Path of the readme, if the manifest names one. */
  readonly readmePath: string | undefined
  /** Whether the manifest is in one of ggen's formats. */
  readonly isGgen: boolean
  /** Where the metadata differs from the file, such as a description that was cut. */
  readonly warnings: readonly string[]
}

export interface ManifestOptions {
  /**
   * How to handle dependencies that this registry cannot express:
   *
   * - `refuse` (default): throw an error. A publish uses this.
   * - `keep`: the requirement becomes `unresolvable`. Dependencies with invalid names and on the package itself are
   *   dropped and listed in `dropped`. Imports use this, and servers when they check an archive.
   *
   * Development dependencies are always handled like `keep`, because they are not installed with the package.
   */
  readonly foreign?: 'refuse' | 'keep'
  /** Reads the manifest of this package manager, with names as it means them. Default: the manifest of highest precedence. */
  readonly manager?: ArchiveManager | undefined
  /** The manifest to read, unless `manager` is set. Default: the one of highest precedence. */
  readonly manifest?: ManifestName | undefined
  /**
   * What to do with the dependencies in a manifest of ggen, which are mostly crates or paths: `ignore` them, or `keep` them as packages of
   * this registry. Default: a manifest that has any is refused.
   */
  readonly ggenDependencies?: 'ignore' | 'keep' | undefined
}

/**
 * Reads a manifest among the files in the top folder of a package.
 * @throws FILE_INVALID, INVALID_NAME, INVALID_VERSION, INVALID_REQUIREMENT
 */
export function readManifest(
  files: ReadonlyMap<ManifestName, Uint8Array>,
  options: ManifestOptions = {},
): Manifest | undefined {
  const { manager } = options
  const file = chosenManifest(files, options)
  if (file === undefined || !files.has(file)) return undefined
  const own = readRaw(file, decodeManifest(file, defined(files.get(file), file)))
  if (own.dependencies.length > LIMITS.statedDependenciesMax)
    throw manifestTooLarge(file, `it has more than ${LIMITS.statedDependenciesMax} dependencies`)
  const raw = manager === undefined ? own : asNamedBy(manager, own)
  const keep = options.foreign === 'keep'
  if (raw.inherited.length > 0 && (!keep || raw.version === undefined)) throw inherits(file, raw.inherited)
  const dropped: string[] = []
  const dependencies: Dependency[] = []
  const id = toId(raw, file)
  const isUndecided = raw.isGgen === true && raw.dependencies.length > 0
  if (isUndecided && options.ggenDependencies === undefined) throw unclearDependencies(file, raw.dependencies)
  const isIgnored = isUndecided && options.ggenDependencies === 'ignore'
  // Only our own manifest has limits. Packs of ggen keep their history in the description, and npm packages list hundreds of contributors.
  const fitted = file === 'package.toml' && raw.isGgen !== true ? raw : withinLimits(raw)
  for (const each of isIgnored ? [] : raw.dependencies) {
    if (!keep && each.kind !== 'dev') dependencies.push(toDependency(each, file))
    else if (isPossible(each.name, id)) dependencies.push(toDependency(each, undefined))
    else dropped.push(each.name)
  }
  return {
    file,
    metadata: {
      id,
      kind: raw.kind ?? 'library',
      ...definedFields(fitted),
      authors: fitted.authors,
      keywords: fitted.keywords,
      categories: raw.categories,
      capabilities: raw.capabilities,
      dependencies: inOrder(dependencies),
    },
    stated: statedFields(raw),
    dropped,
    keptPrivate: raw.keptPrivate,
    readmePath: raw.readmePath,
    isGgen: raw.isGgen === true,
    warnings: [
      ...(raw.warnings ?? []),
      ...(fitted.description === raw.description
        ? []
        : [
            `the description is cut to ${LIMITS.descriptionBytesMax} bytes; ${file} in the archive has all of it`,
          ]),
      ...(['authors', 'keywords'] as const)
        .filter((list) => fitted[list].length < raw[list].length)
        .map((list) => `the first ${fitted[list].length} ${list} are listed; ${file} in the archive has all`),
      ...(isIgnored ? [`the dependencies in ${file} are ignored: ${dependencyList(raw.dependencies)}`] : []),
    ],
  }
}

/** Returns the name of the manifest that {@link readManifest} reads. */
export function chosenManifest(
  files: ReadonlyMap<ManifestName, Uint8Array>,
  { manager, manifest }: ManifestOptions,
): ManifestName | undefined {
  return manager === undefined ? (manifest ?? manifestsAmong(files)[0]) : MANIFEST_OF[manager]
}

/** Returns the manifests among these files, highest precedence first. Beside another one, a `package.json` may only configure tools. */
export function manifestsAmong(files: ReadonlyMap<ManifestName, Uint8Array>): readonly ManifestName[] {
  const names = MANIFEST_NAMES.filter((name) => files.has(name))
  const packageJson = names.length > 1 ? files.get('package.json') : undefined
  return packageJson === undefined || isPackageManifest(packageJson)
    ? names
    : names.filter((name) => name !== 'package.json')
}

function withinLimits(raw: RawManifest): RawManifest {
  return {
    ...raw,
    description: raw.description && fitDescription(raw.description),
    authors: raw.authors.slice(0, LIMITS.authorsMax),
    keywords: raw.keywords.slice(0, LIMITS.keywordsMax),
  }
}

/** Cuts a description that is too long between two characters, and ends it with an ellipsis. */
function fitDescription(text: string): string {
  if (Buffer.byteLength(text) <= LIMITS.descriptionBytesMax) return text
  const room = new Uint8Array(LIMITS.descriptionBytesMax - Buffer.byteLength('…'))
  return `${text.slice(0, new TextEncoder().encodeInto(text, room).read)}…`
}

/** Most dependencies that a message names. */
const DEPENDENCIES_NAMED_MAX = 5

function dependencyList(all: readonly RawDependency[]): string {
  const named = all.slice(0, DEPENDENCIES_NAMED_MAX).map(({ name, original, requirement }) => {
    const flaw = requirement === undefined ? ', not a version range' : ''
    return `${startOfText(name, QUOTED_LENGTH_MAX)} (${startOfText(original, 60)}${flaw})`
  })
  return `${named.join(', ')}${all.length > named.length ? ` and ${all.length - named.length} more` : ''}`
}

function unclearDependencies(file: ManifestName, all: readonly RawDependency[]): MarketplaceError {
  const canKeep = all.every(({ requirement }) => requirement !== undefined)
  const keep = '. If all of them are packages of this registry, use `ggen-market publish --keep-dependencies`'
  return new MarketplaceError({
    reason: 'FILE_INVALID',
    field: `${file}: dependencies`,
    message: `${file} has dependencies that may be crates or paths, and would install whichever package has their name: ${dependencyList(all)}`,
    help: `to publish without them, add --ignore-dependencies to the \`ggen-market\` command${canKeep ? keep : ''}`,
  })
}

/** Returns the metadata to publish: that of the manifest, and the hash of the readme. */
export function toMetadata(manifest: Manifest, readmeSha256: Digest | undefined): PackageMetadata {
  return readmeSha256 === undefined ? manifest.metadata : { ...manifest.metadata, readmeSha256 }
}

function readRaw(file: ManifestName, text: string): RawManifest {
  switch (file) {
    case 'package.toml':
      return readPackageToml(text)
    case 'package.json':
      return readPackageJson(text)
    case 'Cargo.toml':
      return readCargoToml(text)
    case 'pack.toml':
    case 'gpack.toml':
      return readGgenManifest(file, parseToml(file, text))
    default:
      return assertNever(file, 'manifest')
  }
}

/** A package manager has the whole name in one field, and does not read this registry's field for the namespace. */
function asNamedBy(manager: ArchiveManager, raw: RawManifest): RawManifest {
  const { qualifiedName } = FORMATS[manager]
  const dependencies = raw.dependencies.map((each) => ({ ...each, name: qualifiedName(each.name) }))
  const name = raw.name === undefined ? undefined : qualifiedName(raw.name)
  return { ...raw, namespace: undefined, name, dependencies }
}

function toId(raw: RawManifest, file: ManifestName): PackageId {
  if (raw.name === undefined) throw missing(file, 'name')
  if (raw.version === undefined) throw missing(file, 'version')
  const version = parseVersion(raw.version, `${file}: version`)
  if (raw.namespace === undefined) return { ...parsePackageRef(raw.name, `${file}: name`), version }
  const namespace = toNamespace(raw.namespace, `${file}: namespace`)
  return { namespace, name: toPackageName(raw.name, `${file}: name`), version }
}

function definedFields(raw: RawManifest): Partial<PackageMetadata> {
  const language = raw.language ?? raw.defaultLanguage
  return {
    ...(raw.description !== undefined && { description: raw.description }),
    ...(raw.license !== undefined && { license: raw.license }),
    ...(raw.repository !== undefined && { repository: raw.repository }),
    ...(raw.homepage !== undefined && { homepage: raw.homepage }),
    ...(language !== undefined && { language }),
  }
}

function statedFields(raw: RawManifest): ReadonlySet<keyof PackageMetadata> {
  const stated = new Set<keyof PackageMetadata>(['id', 'dependencies'])
  for (const field of ['kind', 'description', 'license', 'repository', 'homepage', 'language'] as const)
    if (raw[field] !== undefined) stated.add(field)
  for (const field of ['authors', 'keywords', 'categories', 'capabilities'] as const)
    if (raw[field].length > 0) stated.add(field)
  return stated
}

/**
 * Translates a dependency.
 * @param strictIn name of the manifest for errors. If undefined, a requirement that cannot be expressed becomes
 *   `unresolvable` instead of an error.
 */
function toDependency(raw: RawDependency, strictIn: ManifestName | undefined): Dependency {
  const field = strictIn === undefined ? 'dependencies' : `${strictIn}: dependencies.${raw.name}`
  if (raw.requirement === undefined && strictIn !== undefined) {
    // As text, such a number is a range. So it is a number in the file.
    const isNumber = /^\d{1,9}(\.\d{1,9})?$/.test(raw.original)
    throw new MarketplaceError({
      reason: 'INVALID_REQUIREMENT',
      field,
      message: isNumber
        ? `dependency ${raw.name} has the requirement ${raw.original}, which is not text`
        : `dependency ${raw.name} has the requirement ${quoted(raw.original)}, which is not a version range`,
      help: isNumber
        ? `write it in quotes: "${raw.original}"`
        : 'write a range such as ^1.2.0, because a URL, path, tag or alias can mean different things on each machine',
    })
  }
  const requirement = raw.requirement ?? UNRESOLVABLE
  return {
    ...parsePackageRef(raw.name, field),
    requirement,
    kind: raw.kind,
    // Protobuf does not distinguish an empty original from an absent one.
    ...(raw.original !== requirement &&
      raw.original !== '' && { originalRequirement: fitOriginal(raw.original) }),
  }
}

/**
 * Returns an original requirement, truncated to the limit of text fields. One that is not a range may have any length.
 */
function fitOriginal(text: string): string {
  // A UTF-16 unit has up to three bytes, so a quarter of the limit always fits.
  return Buffer.byteLength(text) <= LIMITS.textBytesMax ? text : startOfText(text, LIMITS.textBytesMax / 4)
}

const KIND_ORDER: readonly DependencyKind[] = ['normal', 'optional', 'peer', 'build', 'dev']

/**
 * Sorts dependencies by kind, then by name, and removes duplicates with the same kind, name and requirement. Their
 * order in a manifest has no meaning.
 */
function inOrder(dependencies: readonly Dependency[]): readonly Dependency[] {
  const byKey = new Map<string, Dependency>()
  for (const each of dependencies) byKey.set(dependencyKey(each), each)
  return [...byKey.entries()].sort(([a], [b]) => (a < b ? -1 : 1)).map(([, each]) => each)
}

/** Returns a key that is equal for equal dependencies. Keys sort by kind first. */
export function dependencyKey(dependency: Dependency): string {
  return JSON.stringify([KIND_ORDER.indexOf(dependency.kind), packageKey(dependency), dependency.requirement])
}

/**
 * Whether the registry accepts a dependency with this name. npm packages may depend on an older version of themselves,
 * and on names that are not valid here or that their metadata may not have.
 */
function isPossible(name: string, self: PackageId): boolean {
  const ref = unlessRefused(() => parsePackageRef(name))
  return ref !== undefined && foldedKey(ref) !== foldedKey(self) && mayDependOn(self, ref)
}

/** Returns the error for a manifest with fields from its workspace, which are missing in the package. */
function inherits(file: ManifestName, fields: readonly string[]): MarketplaceError {
  const named = `${fields.slice(0, 5).join(', ')}${fields.length > 5 ? ' …' : ''}`
  return manifestInvalid(
    file,
    `it inherits ${startOfText(named, QUOTED_LENGTH_MAX)} from its workspace`,
    undefined,
    fields[0],
    'run `cargo package`, which fills in these fields, and publish the .crate file in target/package',
  )
}

function missing(file: ManifestName, field: string): MarketplaceError {
  return manifestInvalid(file, `it has no ${field}`, undefined, field)
}
