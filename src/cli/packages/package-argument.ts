import { MarketplaceError } from '../../model/error.js'
import { type PackageId, type PackageRef, splitAtVersion, withVersionText } from '../../model/package-id.js'
import { parseTypedPackage } from '../../model/typed-namespace.js'
import type { Version } from '../../model/version.js'

/**
 * Parses `NAME` or `NAME@VERSION`.
 * @throws INVALID_NAME, INVALID_VERSION
 */
export function parseNameAndVersion(text: string): PackageRef & { readonly version?: Version } {
  const { ref, rest } = splitAtVersion(text)
  const name = parseTypedPackage(ref, 'NAME')
  return rest === undefined ? name : withVersionText(name, rest, 'VERSION')
}

/**
 * Parses `NAME@VERSION`.
 * @throws INVALID_NAME, INVALID_VERSION
 */
export function parseExactId(text: string): PackageId {
  const { ref, rest } = splitAtVersion(text)
  const name = parseTypedPackage(ref, 'NAME')
  if (rest !== undefined) return withVersionText(name, rest, 'VERSION')
  throw new MarketplaceError({
    reason: 'INVALID_VERSION',
    field: 'VERSION',
    message: `${JSON.stringify(text)} has no version`,
    help: `add one, as in ${ref}@1.2.0; \`ggen-market info ${ref} --versions\` lists all versions`,
  })
}
