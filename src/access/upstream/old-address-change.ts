// The errors of this file are stored with their requests and hashed, so released texts never change.

import { MarketplaceError } from '../../model/error.js'
import { fileFormatNamed, PACKAGE_MANAGERS } from '../../model/format.js'
import {
  isOldPath,
  OLD_PATH_LENGTH_MAX,
  OLD_ROOTS,
  type OldAddress,
  type OldAddressPolicies,
} from '../../model/old-address.js'
import type { Namespace } from '../../model/package-id.js'
import { quoted } from '../../model/quoted.js'
import { formatAccessScope, parseAccessScope } from '../access-scope.js'
import type { JsonFields } from '../json-fields.js'

export type OldAddressChange =
  /** Without `readers`, the address keeps its policies. `scopes` are added to those that it has. */
  | ({ readonly action: 'setOldAddress' } & OldAddress & OldAddressPolicies)
  | { readonly action: 'removeOldAddress'; readonly path: string }

export const OLD_ADDRESS_ACTIONS = [
  'setOldAddress',
  'removeOldAddress',
] as const satisfies readonly OldAddressChange['action'][]

/** So many scopes of any length fit into one signed text. */
export const SCOPES_IN_CHANGE_MAX = 10

const FOLDER = /^[\w-][\w.-]{0,99}(\/[\w-][\w.-]{0,99}){0,2}$/

export function isOldAddressChange(change: { readonly action: string }): change is OldAddressChange {
  return (OLD_ADDRESS_ACTIONS as readonly string[]).includes(change.action)
}

/** @throws INVALID_ARGUMENT */
export function toOldPath(text: string, field: string): string {
  if (isOldPath(text)) return text
  throw new MarketplaceError({
    reason: 'INVALID_ARGUMENT',
    field,
    message: `${quoted(text)} cannot be an old address`,
    help: `use a path such as /repository/releases, with up to ${OLD_PATH_LENGTH_MAX} letters, digits and . _ - below one of ${OLD_ROOTS.join(', ')}`,
  })
}

export function oldAddressArguments(change: OldAddressChange) {
  if (change.action === 'removeOldAddress') return { path: change.path }
  const { path, format, folder, needsLogin, readers } = change
  const scopes =
    readers === 'limited'
      ? (change.scopes ?? []).map((namespace) => formatAccessScope({ namespace }))
      : undefined
  return {
    path,
    format,
    folder: folder || undefined,
    login: needsLogin ? 'needed' : undefined,
    readers,
    scopes,
  }
}

/** @throws INVALID_ARGUMENT */
export function readOldAddressChange(
  action: OldAddressChange['action'],
  fields: JsonFields,
): OldAddressChange {
  const path = toOldPath(fields.text('path'), 'arguments.path')
  if (action === 'removeOldAddress') return { action, path }
  const format = fields.oneOf('format', PACKAGE_MANAGERS)
  const folder = fields.optionalText('folder') ?? ''
  const hasPaths = fileFormatNamed(format)?.identifiedBy === 'path'
  if (hasPaths && !FOLDER.test(folder))
    throw fields.refused('folder', 'is not one to three folders with letters, digits and . _ -')
  if (!hasPaths && folder !== '') throw fields.refused('folder', 'is only for plain files')
  const needsLogin =
    fields.optionalText('login') !== undefined && fields.oneOf('login', ['needed']) === 'needed'
  return { action, path, format, folder, needsLogin, ...readPolicies(fields) }
}

function readPolicies(fields: JsonFields): OldAddressPolicies {
  if (fields.optionalText('readers') === undefined) return {}
  const readers = fields.oneOf('readers', ['all', 'limited'])
  if (readers === 'all') return { readers }
  const scopes = fields.texts('scopes', SCOPES_IN_CHANGE_MAX).map((text) => readScope(fields, text))
  return { readers, scopes }
}

function readScope(fields: JsonFields, text: string): Namespace {
  const { namespace, name } = parseAccessScope(text, 'arguments.scopes', fields.namespaceRule)
  if (namespace !== undefined && name === undefined) return namespace
  throw fields.refused('scopes', `has ${quoted(text)}, which is no namespace and no prefix`)
}
