import { posix } from 'node:path'
import { isDeepStrictEqual } from 'node:util'
import normalizePackageData from 'normalize-package-data'
import { PATH_BYTES_MAX } from '../../../archive/entry-path.js'
import { dependencyTexts, readBin, readBundled } from '../../../archive/index-metadata.js'
import { PACKAGE_JSON_LIMITS } from '../../../archive/manifest-text.js'
import { asTable, entryOf, isWithinDepth, type Table, tableOf, textOf } from '../../../archive/plain-value.js'
import { exceededJsonLimit } from '../../../model/json-limits.js'
import { LIMITS } from '../../../model/limit.js'
import { quietly } from '../../../model/quietly.js'
import { dependencyEntries } from './package-json.js'

/** Far more than any tool writes, and far less than what `JSON.stringify` can take. */
const DEPTH_MAX = 64

/** What only the registry can say. A publisher who could set `_npmUser` or `dist` could claim provenance. */
const REGISTRY_FIELDS: ReadonlySet<string> = new Set([
  'name',
  'version',
  '_id',
  'dist',
  'deprecated',
  'maintainers',
  '_npmUser',
  'hasInstallScript',
  '_hasShrinkwrap',
])

/** What changes an install. Only the archive is signed, so only it can have these. */
const INSTALL_FIELDS: ReadonlySet<string> = new Set([
  'dependencies',
  'optionalDependencies',
  'peerDependencies',
  'peerDependenciesMeta',
  'dependenciesMeta',
  'acceptDependencies',
  'bundleDependencies',
  'bundledDependencies',
  'workspaces',
  'preferUnplugged',
  'scripts',
  'gypfile',
  'bin',
  'directories',
  'engines',
  'os',
  'cpu',
  'libc',
])

/** What npm's own library writes in one form, such as `user/repo` as an address. */
const DESCRIBING_FIELDS = ['repository', 'bugs', 'homepage', 'author', 'contributors', 'keywords', 'man']

/**
 * Returns the fields of a version in npm's documents, as JSON: those of its package.json, with what `npm publish` corrects and adds.
 * @param files paths of all files in the package
 * @param requested the version as the publish request or another registry has it, as JSON. It adds fields such as `gitHead`. Where the
 *   archive has a field too, it can only spell the same value in another way. `bin: null` says that the files of `directories.bin` are no commands.
 * @returns undefined if package.json is nested too deeply, or if `directories.bin` expands beyond its limit
 */
export function npmManifestOf(
  packageJson: Table,
  files: readonly string[],
  requested?: string,
): string | undefined {
  if (!isWithinDepth(packageJson, DEPTH_MAX)) return undefined
  const binFiles = filesIn(packageJson, 'bin', files) ?? []
  const binLength = binFiles.reduce((sum, path) => sum + path.length, 0)
  const isBinTooLarge = binFiles.length > LIMITS.commandsMax || binLength > LIMITS.expandedLengthMax
  if (!packageJson.bin && isBinTooLarge) return undefined
  const request = requested === undefined ? undefined : readRequest(requested)
  // Not every tool adds the script for a binding.gyp. Where one has sent the archive's scripts unchanged, adding it would change lock files.
  const isVerbatim = request?.scripts !== undefined && isDeepStrictEqual(request.scripts, packageJson.scripts)
  const commands = request?.bin === null ? binFiles : []
  const ignored = new Set(isVerbatim ? [...commands, 'binding.gyp'] : commands)
  const own = normalized(
    packageJson,
    files.filter((path) => !ignored.has(path)),
  )
  const fields = new Map(Object.entries(own))
  if (request !== undefined) {
    const meant = normalized({ ...request, name: packageJson.name }, [])
    for (const name of new Set([...fields.keys(), ...Object.keys(request)])) {
      const value = name === 'bin' ? (request.bin ?? undefined) : entryOf(request, name)
      const isSame = isDeepStrictEqual(meaningOf(meant, name), meaningOf(own, name))
      const isAdded =
        value !== undefined &&
        !Object.hasOwn(packageJson, name) &&
        (!INSTALL_FIELDS.has(name) || (isDeepStrictEqual(value, {}) && !fields.has(name)))
      if (isSame || isAdded) fields.set(name, value)
    }
    // Fields change what others mean: an optional dependency hides a normal one.
    const merged = normalized({ ...Object.fromEntries(fields), name: packageJson.name }, [])
    for (const name of ['dependencies', 'bundleDependencies'])
      if (!isDeepStrictEqual(merged[name], own[name])) fields.set(name, own[name])
  }
  return JSON.stringify(Object.fromEntries([...fields].filter(([name]) => !REGISTRY_FIELDS.has(name))))
}

/** Scripts without a command do nothing. Packages use them as comments. */
function meaningOf(manifest: Table, name: string): unknown {
  const scripts = name === 'scripts' ? tableOf(manifest, name) : undefined
  if (scripts === undefined) return entryOf(manifest, name)
  return Object.fromEntries(Object.entries(scripts).filter(([, command]) => command !== ''))
}

/** A request that cannot be read adds nothing: the archive has all that an install needs. */
function readRequest(text: string): Table | undefined {
  if (exceededJsonLimit(Buffer.from(text), PACKAGE_JSON_LIMITS) !== undefined) return undefined
  const request = quietly(() => asTable(JSON.parse(text)))
  return isWithinDepth(request, DEPTH_MAX) ? request : undefined
}

function normalized(given: Table, files: readonly string[]): Table {
  const optional = dependenciesIn(given, 'optionalDependencies')
  const dependencies = dependenciesIn(given, 'dependencies')
  const bundled = readBundled(given, dependencyTexts(given, 'dependencies'))
  const bin = readBin(entryOf(given, 'bin') ?? filesIn(given, 'bin', files), textOf(given, 'name') ?? '')
  const scripts = tableOf(given, 'scripts')
  const isBuilt =
    files.includes('binding.gyp') && given.gypfile !== false && !scripts?.install && !scripts?.preinstall
  return {
    ...given,
    ...described(given),
    dependencies:
      dependencies &&
      Object.fromEntries(
        Object.entries(dependencies).filter(([name]) => entryOf(optional, name) === undefined),
      ),
    optionalDependencies: optional,
    peerDependencies: dependenciesIn(given, 'peerDependencies'),
    bundleDependencies: bundled.length === 0 ? undefined : bundled,
    bundledDependencies: undefined,
    bin: bin.length === 0 ? undefined : Object.fromEntries(bin.map(({ name, value }) => [name, value])),
    ...(isBuilt && { scripts: { ...scripts, install: 'node-gyp rebuild' }, gypfile: true }),
  }
}

function dependenciesIn(given: Table, section: string): Table | undefined {
  const value = entryOf(given, section)
  if (value === undefined) return undefined
  return Object.fromEntries(dependencyEntries(value).filter(([, range]) => typeof range === 'string'))
}

/** Returns the files below a folder that `directories` names, without hidden ones. */
function filesIn(given: Table, kind: string, files: readonly string[]): readonly string[] | undefined {
  const folder = textOf(tableOf(given, 'directories'), kind)
  if (folder === undefined || folder.length > PATH_BYTES_MAX) return undefined
  const prefix = posix.join('/', folder.replaceAll('\\', '/'), '/').slice(1)
  return files.filter((path) => path.startsWith(prefix) && !/(^|\/)\./.test(path.slice(prefix.length)))
}

function described(given: Table): Table {
  const pick = (from: Table) =>
    Object.fromEntries(DESCRIBING_FIELDS.flatMap((name) => (name in from ? [[name, from[name]]] : [])))
  // Texts expand to lists, and short addresses to several long ones.
  if (JSON.stringify(pick(given)).length > LIMITS.npmManifestBytesMax) return {}
  const copy = structuredClone(pick(given))
  try {
    normalizePackageData(copy)
  } catch {
    // It throws on values of unexpected types. Those stay as they are.
    return {}
  }
  return pick(copy)
}
