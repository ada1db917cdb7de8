import type { MovedPackage } from '../../install/rearrange.js'
import { formatPackageId } from '../../model/package-id.js'
import { formatId } from '../packages/format-version.js'

/** Returns the JSON field for packages that changed their folder, or no field if none did. */
export function formatMoved(moved: readonly MovedPackage[]): Record<string, unknown> {
  if (moved.length === 0) return {}
  return { moved: moved.map(({ id, from, path }) => ({ id: formatId(id), from, path })) }
}

/** Returns the same as lines of text, with the reason. */
export function movedLines(moved: readonly MovedPackage[]): string[] {
  return moved.map(
    ({ id, from, path }) =>
      `moved ${formatPackageId(id)} from ${from} to ${path}, because packages of the namespace ${id.name} were installed or removed`,
  )
}
