import type { Metadata } from '@grpc/grpc-js'
import type { ApiMethod } from '../access/method-access.js'
import { CRATE_PREFIXES_CLUSTER_VERSION, isCratePrefix } from '../formats/cargo/model/crate-prefix.js'
import { FILE_FORMATS } from '../model/file-formats.js'
import { IMAGES_CLUSTER_VERSION } from '../model/image-name.js'
import { fileFormatOf } from '../model/name-prefix.js'
import { NAMES_HEADER } from '../model/names-header.js'
import { isNewNamespace, NPM_SCOPES_CLUSTER_VERSION } from '../model/package-id.js'

/** Frequent methods whose answers name only the package of the request. Each call in `Calls` is filtered by itself. */
const NEVER_LISTING: ReadonlySet<ApiMethod> = new Set(['Get', 'Download', 'Exists', 'Calls'])

/** Clients of this cluster version accept all names. */
const NEWEST_NAMES_VERSION = Math.max(
  ...Object.values(FILE_FORMATS).map((format) => format.sinceClusterVersion),
)

/** Returns an answer without the list entries with namespaces, prefixes and names that its caller would throw on. The answer itself is not changed. */
export function readableBy<Response>(
  metadata: Pick<Metadata, 'get'>,
  method: ApiMethod,
  response: Response,
): Response {
  if (NEVER_LISTING.has(method)) return response
  const version = Number(metadata.get(NAMES_HEADER)[0]) || 0
  if (version >= NEWEST_NAMES_VERSION) return response
  if (method !== 'FindIdentities') return withoutLaterNames(response, version) as Response
  // Older clients parse only these scopes. They show all others as text, and an admin must see every role.
  const { identities } = response as { identities: readonly { scope: string }[] }
  const isLater = ({ scope }: { scope: string }) =>
    Math.max(versionOfName(scope), versionOfNamespace(/^(.*)\//.exec(scope)?.[1])) > version
  return { ...response, identities: identities.filter((each) => !isLater(each)) }
}

function withoutLaterNames(value: unknown, version: number): unknown {
  if (Array.isArray(value))
    return value
      .filter((each) => !hasLaterName(each, version))
      .map((each) => withoutLaterNames(each, version))
  if (!isMessage(value)) return value
  return Object.fromEntries(
    Object.entries(value).map(([name, field]) => [name, withoutLaterNames(field, version)]),
  )
}

/** Lists inside of an entry do not count: they lose their own entries. */
function hasLaterName(value: unknown, version: number): boolean {
  if (!isMessage(value)) return false
  const { namespace, name, protocol } = value
  const needed = Math.max(versionOfNamespace(namespace), versionOfName(namespace), versionOfName(name))
  // Clients of the first cluster versions show every protocol as text. Later ones look it up.
  const ofProtocol = version < NPM_SCOPES_CLUSTER_VERSION ? 0 : versionOfName(`${protocol}:`)
  if (Math.max(needed, ofProtocol) > version) return true
  return Object.values(value).some((field) => hasLaterName(field, version))
}

/** Returns the first cluster version whose clients accept the format in a name; 0 if it has none. */
function versionOfName(name: unknown): number {
  if (typeof name !== 'string') return 0
  if (/^([^/]*\/)?oci:/.test(name)) return IMAGES_CLUSTER_VERSION
  if (isCratePrefix(name)) return CRATE_PREFIXES_CLUSTER_VERSION
  return fileFormatOf(name)?.sinceClusterVersion ?? 0
}

function versionOfNamespace(namespace: unknown): number {
  return isNewNamespace(namespace as string | undefined) ? NPM_SCOPES_CLUSTER_VERSION : 0
}

function isMessage(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null && Object.getPrototypeOf(value) === Object.prototype
}
