import { lstatSync, readdirSync } from 'node:fs'
import { join } from 'node:path'
import { MANIFEST_NAMES } from '../archive/manifest.js'
import { foldName, type PackageRef } from '../model/package-id.js'
import { quietly } from '../model/quietly.js'
import type { Installation } from './installation.js'
import type { Lock } from './lock-file.js'

/** Takes the place of a namespace in a path. Neither a namespace nor a package can have this name. */
const APART = '_'

/**
 * The folders of the packages in one installation: `[namespace/]name`. If the name of a package without a namespace is also the namespace of
 * another installed package, its folder is `_/name`. So the folders depend only on the set of packages. The same lock gives the same folders
 * everywhere, and they need not be recorded.
 */
export class Layout {
  readonly #namespaces: ReadonlySet<string>
  readonly #folded: ReadonlySet<string>

  constructor(
    private readonly packagesFolder: string,
    readonly packages: readonly PackageRef[],
  ) {
    const namespaces = packages.flatMap(({ namespace }) => (namespace === undefined ? [] : [namespace]))
    this.#namespaces = new Set(namespaces)
    // Names are folded, because two spellings are one package, and one folder on some file systems.
    this.#folded = new Set(namespaces.map(foldName))
  }

  /** Returns the folder of a package of this installation. It is absolute if the packages folder is. */
  folderOf({ namespace, name }: PackageRef): string {
    if (namespace !== undefined) return join(this.packagesFolder, namespace, name)
    const above = this.#folded.has(foldName(name)) ? [APART] : []
    return join(this.packagesFolder, ...above, name)
  }

  /** Returns whether a package is in its folder. It checks only that there is a manifest, not which version it is. */
  isThere(ref: PackageRef): boolean {
    const { namespace } = ref
    if (namespace !== undefined && isPackage(join(this.packagesFolder, namespace))) return false
    return isPackage(this.folderOf(ref))
  }

  /**
   * Returns folders that do not belong to this layout: packages in the place of a namespace, and packages in `_` without a reason. They
   * remain if a process is killed between two renames, or if the lock comes from another checkout.
   */
  strays(): string[] {
    const own = new Set(this.packages.map((each) => this.folderOf(each)))
    const apart = join(this.packagesFolder, APART)
    return [
      ...entriesOf(apart)
        .map((name) => join(apart, name))
        .filter((folder) => !own.has(folder)),
      ...[...this.#namespaces].map((each) => join(this.packagesFolder, each)).filter(isPackage),
    ]
  }
}

/** Returns the layout of the packages in a lock. */
export function layoutOf({ packagesFolder }: Installation, { packages }: Lock): Layout {
  return new Layout(
    packagesFolder,
    packages.map(({ id }) => id),
  )
}

/** Returns whether a folder is a package. A package has a manifest at its top, and the folder of a namespace contains only folders. */
function isPackage(folder: string): boolean {
  return MANIFEST_NAMES.some(
    (name) => lstatSync(join(folder, name), { throwIfNoEntry: false })?.isFile() === true,
  )
}

function entriesOf(folder: string): string[] {
  // The folder exists only if a package is in `_`.
  return quietly(() => readdirSync(folder)) ?? []
}
