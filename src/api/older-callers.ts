import type { Metadata } from '@grpc/grpc-js'
import type { ApiMethod } from '../access/method-access.js'
import { prefixOf } from '../model/name-prefix.js'
import { NAMES_HEADER } from '../model/names-header.js'
import { isNewNamespace, NPM_SCOPES_CLUSTER_VERSION } from '../model/package-id.js'

/** Frequent methods whose answers name only the package of the request. Each call in `Calls` is filtered by itself. */
const NEVER_LISTING: ReadonlySet<ApiMethod> = new Set(['Get', 'Download', 'Exists', 'Calls'])

/** Returns an answer without the list entries with namespaces, prefixes and names that its caller would throw on. The answer itself is not changed. */
export function readableBy<Response>(
  metadata: Pick<Metadata, 'get'>,
  method: ApiMethod,
  response: Response,
): Response {
  if (NEVER_LISTING.has(method) || Number(metadata.get(NAMES_HEADER)[0]) >= NPM_SCOPES_CLUSTER_VERSION)
    return response
  if (method !== 'FindIdentities') return withoutNewNamespaces(response) as Response
  // Older clients parse only these scopes. They show all others as text, and an admin must see every role.
  const { identities } = response as { identities: readonly { scope: string }[] }
  return {
    ...response,
    identities: identities.filter(
      ({ scope }) => !hasFormat(scope) && !isNewNamespace(/^(.*)\//.exec(scope)?.[1]),
    ),
  }
}

function withoutNewNamespaces(value: unknown): unknown {
  if (Array.isArray(value)) return value.filter((each) => !isInNewNamespace(each)).map(withoutNewNamespaces)
  if (!isMessage(value)) return value
  return Object.fromEntries(Object.entries(value).map(([name, field]) => [name, withoutNewNamespaces(field)]))
}

/** Lists inside of an entry do not count: they lose their own entries. */
function isInNewNamespace(value: unknown): boolean {
  if (!isMessage(value)) return false
  const { namespace, name } = value
  if (isNewNamespace(namespace as string | undefined) || hasFormat(namespace) || hasFormat(name)) return true
  return Object.values(value).some(isInNewNamespace)
}

function hasFormat(name: unknown): boolean {
  return typeof name === 'string' && (prefixOf(name) !== undefined || /^([^/]*\/)?oci:/.test(name))
}

function isMessage(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null && Object.getPrototypeOf(value) === Object.prototype
}
