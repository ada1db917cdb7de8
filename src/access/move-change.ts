import { type IndexAlias, toIndexAlias } from '../model/index-alias.js'
import { type PackageRef, packageKey, parsePackageRef } from '../model/package-id.js'
import type { JsonFields } from './json-fields.js'

/** A change that corrects a move from another registry. Only an admin may make it. */
export type MoveChange =
  /** In the manifests of all crates, the address means this registry, or no longer does. */
  | { readonly action: 'addIndexAlias' | 'removeIndexAlias'; readonly url: IndexAlias }
  /** npm and cargo get the upstream's package of this name instead of the one here, while the name is not reserved. */
  | { readonly action: 'unhidePackage'; readonly ref: PackageRef }

export const MOVE_ACTIONS = [
  'addIndexAlias',
  'removeIndexAlias',
  'unhidePackage',
] as const satisfies readonly MoveChange['action'][]

export function isMoveChange(change: { readonly action: string }): change is MoveChange {
  return (MOVE_ACTIONS as readonly string[]).includes(change.action)
}

export function moveChangeArguments(change: MoveChange): Readonly<Record<string, string>> {
  return change.action === 'unhidePackage' ? { package: packageKey(change.ref) } : { url: change.url }
}

/** @throws INVALID_ARGUMENT, INVALID_NAME */
export function readMoveChange(action: MoveChange['action'], fields: JsonFields): MoveChange {
  return action === 'unhidePackage'
    ? { action, ref: parsePackageRef(fields.text('package'), 'arguments.package', fields.namespaceRule) }
    : { action, url: toIndexAlias(fields.text('url'), 'arguments.url') }
}
