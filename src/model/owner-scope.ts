import { assert } from './assert.js'
import { DecodeError, type Decoder, type Encoder } from './codec.js'
import { MarketplaceError } from './error.js'
import { repositoryNamed } from './image-name.js'
import {
  type Namespace,
  type PackageName,
  type PackageRef,
  packageKey,
  toLoneName,
  toNamespace,
  toPackageName,
} from './package-id.js'
import { toNamespaceOrPrefix } from './prefix-scope.js'

/** The scope of ownership: a package, or a whole namespace if there is no name. */
export type OwnerScope = PackageRef | { readonly namespace: Namespace; readonly name?: undefined }

/**
 * Formats a scope for messages: `acme/web`, `zlib`, or `acme/` for a namespace. Stored refusals contain the result, so
 * it never changes.
 */
export function formatOwnerScope(scope: OwnerScope): string {
  return scope.name === undefined ? `${scope.namespace}/` : packageKey(scope)
}

export function encodeOwnerScope(out: Encoder, scope: OwnerScope): void {
  // An entry that cannot be decoded must never reach the log: every node would stop when it replays it.
  assert(
    scope.namespace !== undefined || scope.name !== undefined,
    'an owner scope needs a namespace or a name',
  )
  out.optional(scope.namespace, (namespace) => out.text(namespace))
  out.optional(scope.name, (name) => out.text(name))
}

/** @throws DecodeError */
export function decodeOwnerScope(input: Decoder): OwnerScope {
  const namespace = input.optional(() => input.text() as Namespace)
  const name = input.optional(() => input.text() as PackageName)
  if (name !== undefined) return { ...(namespace === undefined ? {} : { namespace }), name }
  if (namespace === undefined) throw new DecodeError('an owner scope without namespace and name')
  return { namespace }
}

/** Checks a scope that a message or a program names. An empty text counts as absent. @throws INVALID_NAME, INVALID_ARGUMENT */
export function toOwnerScope(
  { namespace = '', name = '' }: { readonly namespace?: string; readonly name?: string },
  field: string,
): OwnerScope {
  const repository = repositoryNamed(namespace, name, `${field}.name`)
  if (repository !== undefined) return repository
  if (name !== '') {
    return {
      ...(namespace === '' ? {} : { namespace: toNamespace(namespace, `${field}.namespace`) }),
      name: (namespace === '' ? toLoneName : toPackageName)(name, `${field}.name`),
    }
  }
  if (namespace !== '') return { namespace: toNamespaceOrPrefix(namespace, `${field}.namespace`) }
  throw new MarketplaceError({
    reason: 'INVALID_ARGUMENT',
    field,
    message: `${field} names neither a package nor a namespace`,
    help: 'set its name, its namespace, or both',
  })
}
