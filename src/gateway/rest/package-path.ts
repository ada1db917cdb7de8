import { defined } from '../../model/assert.js'
import { fileFormatOf } from '../../model/name-prefix.js'
import {
  type PackageId,
  type PackageRef,
  toNamespace,
  toPackageName,
  toRefName,
  withVersionText,
} from '../../model/package-id.js'
import type { PackageQuery } from '../../model/read-demand.js'

/**
 * Stands in a path for a namespace that a package does not have. No namespace can be called so. Without it, `/packages/web/1.2.0` could also be the
 * package `1.2.0` in the namespace `web`, which is a valid name.
 */
export const NO_NAMESPACE = '_'
/** Stands in a path for the highest version that is not yanked. It is no version, because those begin with a digit. */
export const LATEST = 'latest'

type Path = Readonly<Record<string, string>>

/** @throws INVALID_NAME */
export function refIn({ namespace = NO_NAMESPACE, name = '' }: Path): PackageRef {
  if (namespace === NO_NAMESPACE) return { name: toRefName(name, undefined) }
  return { namespace: toNamespace(namespace), name: toPackageName(name) }
}

/** @throws INVALID_NAME, INVALID_VERSION */
export function versionIn(path: Path): PackageQuery {
  const { version = LATEST } = path
  return version === LATEST ? refIn(path) : withVersionText(refIn(path), version)
}

/** Returns the path of a version below `/api/v1`. */
export function versionPath({ version, ...ref }: PackageId): string {
  return `${packagePath(ref)}/${encodeURIComponent(version)}`
}

/** Returns the path at which installers get a file of a version, below the address of the gateway. */
export function releaseFilePath(id: PackageId, file: string): string {
  const { basePath, downloadPath, nativeName } = defined(
    fileFormatOf(id.name),
    'the format of a version with files',
  )
  return basePath + downloadPath(nativeName(id), id.version, file)
}

/** Returns the path of a package below `/api/v1`. */
export function packagePath({ namespace = NO_NAMESPACE as never, name }: PackageRef): string {
  return `/packages/${namespace}/${nameInPath(name)}`
}

/** Returns a name as one part of a path. Only the names of some formats have characters that must be encoded. */
export function nameInPath(name: string): string {
  return name.replace(/[%/]/g, encodeURIComponent)
}
