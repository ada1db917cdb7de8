import { resolve } from 'node:path'
import type { MarketplaceClient } from '../../client/marketplace-client.js'
import { PYPI } from '../../format/pypi.js'
import { hasReason, MarketplaceError, unlessRefused } from '../../model/error.js'
import { hasFiles, versionsOf } from '../../model/name-prefix.js'
import { formatPackageId, type PackageId, type PackageRef, parsePackageRef } from '../../model/package-id.js'
import type { Shell } from '../command-context.js'

/** If an argument is a wheel or a source archive, returns its release as `NAME@VERSION`. Other arguments come back unchanged. */
export async function releaseOfFile({ workFolder }: Shell, argument: string): Promise<string> {
  if (!/\.(whl|tar\.gz|zip)$/.test(argument)) return argument
  const { distributionsAt, inspectPath } = await import('./distribution-file.js')
  const [path] = await distributionsAt(resolve(workFolder, argument))
  return path === undefined ? argument : formatPackageId((await inspectPath(path)).metadata.id)
}

/** Throws an error again. If it is about a missing package that exists for Python, its help says so. */
export async function hintAtPypi(client: MarketplaceClient, ref: PackageRef, error: unknown): Promise<never> {
  const isBare = ref.namespace === undefined && !hasFiles(ref)
  const meant = isBare ? unlessRefused(() => parsePackageRef(PYPI.qualifiedName(ref.name))) : undefined
  if (meant === undefined || !hasReason(error, 'PACKAGE_NOT_FOUND')) throw error
  // The hint is no reason for another error.
  await client.listVersions(meant, { consistency: 'stale' }).catch(() => Promise.reject(error))
  const { reason, field, message } = error
  const help = `there is a Python package of that name: ggen-market info ${meant.name}`
  throw new MarketplaceError({ reason, field, message, help, cause: error })
}

/** Without `setup`, the tools would ask PyPI for the name. @param named whether the user named the version */
export function howToInstallRelease(id: PackageId, named: boolean): string[] {
  const pin = named || versionsOf(id).isPrerelease(id.version) ? `==${id.version}` : ''
  // A shell would take the `!` of an epoch for its history.
  const wanted = pin.includes('!') ? `'${PYPI.nativeName(id)}${pin}'` : PYPI.nativeName(id) + pin
  return [
    `(install it with \`pip install ${wanted}\`, after \`ggen-market setup pip\`)`,
    `(or with \`uv add ${wanted}\`, after \`ggen-market setup uv\`)`,
  ]
}
