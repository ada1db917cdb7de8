import { type PackageRef, packageKey } from '../../model/package-id.js'
import type { Output } from '../output.js'

/** Warns if a package name is almost the same as that of popular packages with other owners. */
export function noteResemblance(output: Output, ref: PackageRef, resembles: readonly PackageRef[]): void {
  if (resembles.length === 0) return
  const others = resembles.map(packageKey).join(', ')
  const what =
    resembles.length === 1 ? 'a popular package of another owner' : 'popular packages of other owners'
  output.note(`warning: the name ${packageKey(ref)} is easily confused with ${others}, ${what}`)
}

/** Returns the JSON field with these packages, or no field if there are none. */
export function formatResemblance(resembles: readonly PackageRef[]): Record<string, unknown> {
  return resembles.length === 0 ? {} : { resembles: resembles.map(packageKey) }
}
