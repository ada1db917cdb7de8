import { resolve } from 'node:path'
import type { Shell } from '../../../cli/command-context.js'
import type { MarketplaceClient } from '../../../client/marketplace-client.js'
import { hasReason, MarketplaceError, unlessRefused } from '../../../model/error.js'
import { hasFiles } from '../../../model/name-prefix.js'
import { formatPackageId, type PackageRef, parsePackageRef } from '../../../model/package-id.js'
import { PYPI } from '../model/pypi-format.js'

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
