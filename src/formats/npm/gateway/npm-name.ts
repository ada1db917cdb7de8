import { badRequest } from '../../../gateway/gateway-error.js'
import { MarketplaceError } from '../../../model/error.js'
import { prefixOf } from '../../../model/name-prefix.js'
import { type PackageRef, parsePackageRef, refuseRepository } from '../../../model/package-id.js'

/** Reads `name` or `@scope/name`. @throws INVALID_NAME */
export function parseNpmName(text: string): PackageRef {
  if (text.includes('/') !== text.startsWith('@') || prefixOf(text) !== undefined)
    throw badRequest(
      `${JSON.stringify(text)} is not a package name`,
      /%2f/i.test(text)
        ? 'a proxy has encoded the %2f of the address once more. It must pass the path on unchanged: in Apache, add nocanon to ProxyPass'
        : 'npm names are `name` and `@scope/name`',
    )
  try {
    const ref = parsePackageRef(text)
    refuseRepository(ref, 'name')
    return ref
  } catch (error) {
    if (!(error instanceof MarketplaceError)) throw error
    throw badRequest(error.message, error.help, error.field)
  }
}

/** Returns the version in the name of an archive; undefined if it is one of another package. */
export function versionInTarball({ name }: PackageRef, file: string): string | undefined {
  const isNamed = file.startsWith(`${name}-`) && file.endsWith('.tgz')
  return isNamed ? file.slice(name.length + 1, -'.tgz'.length) : undefined
}
