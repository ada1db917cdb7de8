import { isTable, type Table } from '../../../model/table.js'

/** A package in the lock of npm, by its name at the registry. */
export interface LockedNpmPackage {
  readonly name: string
  readonly version: string
  /** The packages that lead to it, by the folders in which they are. */
  readonly path: readonly string[]
  /** Such as `sha512-…`. */
  readonly integrity?: string | undefined
}

export interface NpmLock {
  readonly packages: readonly LockedNpmPackage[]
  /** Number of packages that no registry knows: links, files and repositories. */
  readonly leftOut: number
}

const FOLDER = 'node_modules/'
/** What `resolved` or `version` begins with if a package comes from somewhere else than a registry. */
const ELSEWHERE = /^(git|file:|link:|workspace:|bitbucket:|gist:|https?:\/\/[^/]*\/[^?#]*\.git\/?(#|$))/
const VERSION = /^[v=\s]*\d/

/**
 * Reads package-lock.json or npm-shrinkwrap.json of any version. Clients send the tree of the first version when they ask for advisories.
 * @returns undefined if it is none
 */
export function readNpmLock(content: unknown): NpmLock | undefined {
  if (!isTable(content)) return undefined
  if (isTable(content.packages)) return fromFolders(content.packages)
  if (isTable(content.dependencies)) return fromTree(content.dependencies)
  // A project without dependencies.
  return content.lockfileVersion === undefined ? undefined : { packages: [], leftOut: 0 }
}

/** Returns each version once, by the name of its package. */
export function versionsByName(
  packages: readonly Pick<LockedNpmPackage, 'name' | 'version'>[],
): ReadonlyMap<string, readonly string[]> {
  const found = new Map<string, Set<string>>()
  for (const { name, version } of packages) {
    const known = found.get(name)
    if (known === undefined) found.set(name, new Set([version]))
    else known.add(version)
  }
  return new Map([...found].map(([name, versions]) => [name, [...versions]]))
}

function fromFolders(folders: Table): NpmLock {
  const packages: LockedNpmPackage[] = []
  let leftOut = 0
  for (const [folder, entry] of Object.entries(folders)) {
    // The project itself and its workspaces.
    if (!folder.includes(FOLDER) || !isTable(entry)) continue
    const path = folder.split(FOLDER).slice(1).map(withoutSlash)
    const { name = path.at(-1), version, resolved, link } = entry
    const isElsewhere = link === true || (typeof resolved === 'string' && ELSEWHERE.test(resolved))
    if (!isElsewhere && typeof name === 'string' && typeof version === 'string')
      packages.push({ name, version, path, integrity: integrityOf(entry) })
    else leftOut++
  }
  return { packages, leftOut }
}

interface Place {
  readonly folder: string
  readonly above: Place | undefined
}

/** Makes its path on demand. The paths of all packages together grow with the square of the depth. */
class NestedPackage implements LockedNpmPackage {
  readonly #place: Place

  constructor(
    readonly name: string,
    readonly version: string,
    place: Place,
    readonly integrity: string | undefined,
  ) {
    this.#place = place
  }

  get path(): readonly string[] {
    const folders: string[] = []
    for (let at: Place | undefined = this.#place; at !== undefined; at = at.above) folders.push(at.folder)
    return folders.reverse()
  }
}

function fromTree(root: Table): NpmLock {
  const packages: LockedNpmPackage[] = []
  let leftOut = 0
  const waiting: { readonly dependencies: Table; readonly place?: Place }[] = [{ dependencies: root }]
  for (let tree = waiting.pop(); tree !== undefined; tree = waiting.pop()) {
    for (const [folder, entry] of Object.entries(tree.dependencies)) {
      if (!isTable(entry)) continue
      const place = { folder, above: tree.place }
      if (isTable(entry.dependencies)) waiting.push({ dependencies: entry.dependencies, place })
      const found = nameAndVersion(folder, entry.version)
      if (found === undefined) leftOut++
      else packages.push(new NestedPackage(found.name, found.version, place, integrityOf(entry)))
    }
  }
  return { packages, leftOut }
}

/** The version of an alias is `npm:NAME@VERSION`. */
function nameAndVersion(
  folder: string,
  version: unknown,
): { readonly name: string; readonly version: string } | undefined {
  if (typeof version !== 'string') return undefined
  const [, name = folder, plain = version] = /^npm:(.+)@([^@]*)$/.exec(version) ?? []
  return VERSION.test(plain) ? { name, version: plain } : undefined
}

function integrityOf({ integrity }: Table): string | undefined {
  return typeof integrity === 'string' ? integrity : undefined
}

function withoutSlash(text: string): string {
  return text.endsWith('/') ? text.slice(0, -1) : text
}
