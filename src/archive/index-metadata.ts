import { posix } from 'node:path'
import { checkTargets } from '../formats/cargo/archive/cargo-toml.js'
import { checkCommandCount, dependencyEntries } from '../formats/npm/archive/package-json.js'
import type {
  CargoDependency,
  CargoIndexMetadata,
  IndexMetadata,
  NamedText,
  NpmIndexMetadata,
} from '../model/index-metadata.js'
import { PATH_BYTES_MAX } from './entry-path.js'
import type { ManifestName } from './manifest.js'
import { decodeManifest, parseJson, parseToml } from './manifest-text.js'
import { asTable, asText, entryOf, type Table, tableOf, textOf, textsOf } from './plain-value.js'

/** Scripts that npm runs when it installs a package. */
const INSTALL_SCRIPTS = ['preinstall', 'install', 'postinstall']

/** What index metadata needs to know of a package beside its manifests. */
export interface PackageFiles extends Pick<NpmIndexMetadata, 'fileCount' | 'unpackedBytes'> {
  /** Names of the other files in the top folder. */
  readonly beside: ReadonlySet<string>
}

/**
 * Returns what package managers need to know of the manifests in the top folder of a package. The result depends on nothing else, so that
 * everybody can compute it again from the signed archive.
 * @throws FILE_INVALID
 */
export function factsOf(
  manifests: ReadonlyMap<ManifestName, Uint8Array>,
  files: PackageFiles,
): IndexMetadata {
  const read = (file: ManifestName) => {
    const bytes = manifests.get(file)
    return bytes && decodeManifest(file, bytes)
  }
  const [packageJson, cargoToml] = [read('package.json'), read('Cargo.toml')]
  const npm = packageJson === undefined ? undefined : asTable(parseJson('package.json', packageJson))
  const cargo = cargoToml === undefined ? undefined : parseToml('Cargo.toml', cargoToml)
  return { npm: npm && npmIndexMetadata(npm, files), cargo: cargo && cargoIndexMetadata(cargo) }
}

function npmIndexMetadata(root: Table, { beside, fileCount, unpackedBytes }: PackageFiles): NpmIndexMetadata {
  const scripts = tableOf(root, 'scripts')
  // npm builds a package with a binding.gyp, unless the manifest forbids it or has scripts of its own.
  const isBuilt = beside.has('binding.gyp') && entryOf(root, 'gypfile') !== false
  const [dependencies, optionalDependencies, peerDependencies] = [
    dependencyTexts(root, 'dependencies'),
    dependencyTexts(root, 'optionalDependencies'),
    dependencyTexts(root, 'peerDependencies'),
  ]
  const peerMeta = tableOf(root, 'peerDependenciesMeta')
  const isOptional = (name: string) => entryOf(tableOf(peerMeta, name), 'optional') === true
  return {
    dependencies,
    optionalDependencies,
    peerDependencies,
    optionalPeers: Object.keys(peerMeta ?? {})
      .filter(isOptional)
      .sort(),
    bundled: readBundled(root, dependencies),
    bin: readBin(entryOf(root, 'bin'), textOf(root, 'name') ?? ''),
    engines: namedTexts(tableOf(root, 'engines')),
    os: textsOf(root, 'os'),
    cpu: textsOf(root, 'cpu'),
    libc: textsOf(root, 'libc'),
    hasInstallScript: isBuilt || INSTALL_SCRIPTS.some((name) => textOf(scripts, name) !== undefined),
    hasShrinkwrap: beside.has('npm-shrinkwrap.json'),
    fileCount,
    unpackedBytes,
  }
}

export function dependencyTexts(root: Table, section: string): NamedText[] {
  const texts = dependencyEntries(entryOf(root, section)).flatMap(([name, range]) =>
    typeof range === 'string' ? [{ name, value: range }] : [],
  )
  return sorted(texts)
}

/** Both spellings are in use, and `true` means all dependencies. */
export function readBundled(root: Table, dependencies: readonly NamedText[]): string[] {
  const value = entryOf(root, 'bundleDependencies') ?? entryOf(root, 'bundledDependencies')
  if (value === true) return dependencies.map(({ name }) => name)
  return textsOf({ value }, 'value').toSorted()
}

/**
 * Reads the commands of a package as npm does (`npm-normalize-package-bin`): a text is the file of a command with the name of the package,
 * and neither name nor file can leave its folder.
 * @throws FILE_INVALID
 */
export function readBin(value: unknown, packageName: string): NamedText[] {
  const entries: (readonly [name: string, file: unknown])[] = Array.isArray(value)
    ? value.map((file) => [typeof file === 'string' ? file : '', file])
    : typeof value === 'string'
      ? [[packageName, value]]
      : Object.entries(asTable(value) ?? {})
  checkCommandCount(entries.length)
  const commands = new Map<string, string>()
  for (const [name, file] of entries) {
    const command = inside(posix.basename(name.replace(/[\\:]/g, '/')))
    const target = inside(asText(file) ?? '')
    if (command !== '' && target !== '') commands.set(command, target)
  }
  return sorted([...commands].map(([name, value]) => ({ name, value })))
}

/** Returns a path without steps that leave its folder. */
function inside(path: string): string {
  if (path.length > PATH_BYTES_MAX) return ''
  return posix.join('/', path.replaceAll('\\', '/')).slice(1)
}

function cargoIndexMetadata(root: Table): CargoIndexMetadata {
  checkTargets(root)
  const own = tableOf(root, 'package')
  const features = Object.entries(tableOf(root, 'features') ?? {}).map(([name, enables]) => ({
    name,
    enables: textsOf({ enables }, 'enables'),
  }))
  const targets = Object.entries(tableOf(root, 'target') ?? {})
  return {
    dependencies: [
      ...cargoDependencies(root, undefined),
      ...targets.flatMap(([target, table]) => cargoDependencies(asTable(table), target)),
    ],
    features: sorted(features),
    links: textOf(own, 'links'),
    rustVersion: textOf(own, 'rust-version'),
  }
}

function cargoDependencies(table: Table | undefined, target: string | undefined): CargoDependency[] {
  return CARGO_SECTIONS.flatMap(([section, kind]) =>
    Object.entries(tableOf(table, section) ?? {}).map(([name, value]) => {
      const fields = asTable(value)
      return {
        name,
        package: textOf(fields, 'package'),
        requirement: asText(value) ?? textOf(fields, 'version') ?? '*',
        kind,
        target,
        optional: entryOf(fields, 'optional') === true,
        defaultFeatures:
          (entryOf(fields, 'default-features') ?? entryOf(fields, 'default_features')) !== false,
        features: textsOf(fields, 'features'),
        registryIndex: textOf(fields, 'registry-index'),
      }
    }),
  )
}

const CARGO_SECTIONS = [
  ['dependencies', 'normal'],
  ['dev-dependencies', 'dev'],
  ['build-dependencies', 'build'],
] as const

function namedTexts(table: Table | undefined): NamedText[] {
  const all = Object.entries(table ?? {}).flatMap(([name, text]) => {
    const value = asText(text)
    return value === undefined ? [] : [{ name, value }]
  })
  return sorted(all)
}

function sorted<T extends { readonly name: string }>(all: readonly T[]): T[] {
  return all.toSorted((a, b) => (a.name < b.name ? -1 : 1))
}
