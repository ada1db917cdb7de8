import { relative } from 'node:path'
import { foldedKey, type PackageId } from '../model/package-id.js'
import type { Installation } from './installation.js'
import type { Layout } from './layout.js'
import type { Staging } from './staging.js'

/** A package whose folder has changed. Paths are relative to the installation. */
export interface MovedPackage {
  readonly id: PackageId
  readonly from: string
  readonly path: string
}

/** The change from one set of packages to the next. */
export interface Rearrangement {
  readonly before: Layout
  readonly after: Layout
  /** Packages that stay installed in the same version. */
  readonly kept: readonly PackageId[]
}

/** Prepares the next {@link Staging.place} to remove all packages that do not stay, and to move the others to their new folders. */
export async function rearrange(
  staging: Staging,
  { folder }: Installation,
  { before, after, kept }: Rearrangement,
): Promise<readonly MovedPackage[]> {
  const stays = new Set(kept.map(foldedKey))
  const left = new Set<string>()
  for (const ref of before.packages) {
    if (stays.has(foldedKey(ref))) continue
    left.add(before.folderOf(ref))
    await staging.remove(before.folderOf(ref))
  }
  const moved: MovedPackage[] = []
  for (const id of kept) {
    const [from, to] = [before.folderOf(id), after.folderOf(id)]
    if (from === to || !before.isThere(id)) continue
    left.add(from)
    await staging.move(from, to)
    moved.push({ id, from: relative(folder, from), path: relative(folder, to) })
  }
  for (const stray of after.strays()) if (!left.has(stray)) await staging.remove(stray)
  return moved
}
