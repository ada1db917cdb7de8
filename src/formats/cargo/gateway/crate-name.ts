import { badRequest, notFound } from '../../../gateway/gateway-error.js'
import { type PackageId, type PackageRef, toPackageName } from '../../../model/package-id.js'
import { quoted } from '../../../model/quoted.js'
import { CRATES_NAMESPACE, indexPathOf } from '../model/cargo-format.js'

/** Names that cargo itself and its other registries accept. */
const CRATE_NAME = /^[A-Za-z][A-Za-z0-9_-]{0,63}$/

/** Returns the package that holds a crate. @throws INVALID_ARGUMENT if no crate can have this name */
export function parseCrateName(name: string): PackageRef {
  if (CRATE_NAME.test(name)) return { namespace: CRATES_NAMESPACE, name: toPackageName(name) }
  throw badRequest(
    `${quoted(name)} is not the name of a crate`,
    'use at most 64 letters, digits, - and _, beginning with a letter',
    'name',
  )
}

/** @throws INVALID_ARGUMENT unless cargo unpacks an archive with this top folder */
export function checkFolder(topFolder: string, { name, version }: PackageId): void {
  const folder = `${name}-${version}`
  if (topFolder !== folder)
    throw badRequest(
      `the files in the archive are in ${quoted(topFolder)}, but cargo unpacks only ${quoted(folder)}`,
      'pack it with `cargo package`',
    )
}

/** Returns the package whose file has this path in the index. @throws PACKAGE_NOT_FOUND if there can be none */
export function crateAtIndexPath(path: string): PackageRef {
  const name = path.slice(path.lastIndexOf('/') + 1)
  if (CRATE_NAME.test(name) && indexPathOf(name) === path) return parseCrateName(name)
  throw notFound(`the index has no file ${quoted(path)}`, 'check the name of the crate')
}

/**
 * Whether two names are one to cargo. The registry also takes `-` and `_` for the same, but cargo expects an answer only at the right one:
 * if a crate is missing, it tries the other.
 */
export function isSameCrate(one: string, other: string): boolean {
  return one.toLowerCase() === other.toLowerCase()
}
