import { type IndexAlias, toIndexAlias } from '../model/index-alias.js'
import { type PackageRef, packageKey, parsePackageRef } from '../model/package-id.js'
import type { JsonFields } from './json-fields.js'

/** A change that corrects a move from another registry. Only an admin may make it. */
export type MoveChange =
  /** In the manifests of all crates, the address means this registry, or no longer does. */
  | { readonly action: 'addIndexAlias' | 'removeIndexAlias'; readonly url: IndexAlias }
  /** Installers get the upstream's package of this name, until it is reserved again. With `merge`, they get the versions here too. */
  | { readonly action: 'unhidePackage'; readonly ref: PackageRef; readonly merge?: true | undefined }

export const MOVE_ACTIONS = [
  'addIndexAlias',
  'removeIndexAlias',
  'unhidePackage',
] as const satisfies readonly MoveChange['action'][]

export function isMoveChange(change: { readonly action: string }): change is MoveChange {
  return (MOVE_ACTIONS as readonly string[]).includes(change.action)
}

export function moveChangeArguments(change: MoveChange): Readonly<Record<string, string>> {
  if (change.action !== 'unhidePackage') return { url: change.url }
  return { package: packageKey(change.ref), ...(change.merge && { merge: 'versions' }) }
}

/** @throws INVALID_ARGUMENT, INVALID_NAME */
export function readMoveChange(action: MoveChange['action'], fields: JsonFields): MoveChange {
  if (action !== 'unhidePackage') return { action, url: toIndexAlias(fields.text('url'), 'arguments.url') }
  const ref = parsePackageRef(fields.text('package'), 'arguments.package', fields.namespaceRule)
  const merge =
    fields.optionalText('merge') !== undefined && fields.oneOf('merge', ['versions']) === 'versions'
  return { action, ref, ...(merge && { merge }) }
}
