// The errors of this file are stored with their requests and hashed, so released texts never change.
import { MarketplaceError } from '../../model/error.js'
import { fileFormatNamed, PACKAGE_MANAGERS } from '../../model/format.js'
import { isOldPath, OLD_PATH_LENGTH_MAX, OLD_ROOTS, type OldAddress } from '../../model/old-address.js'
import { quoted } from '../../model/quoted.js'
import type { JsonFields } from '../json-fields.js'

export type OldAddressChange =
  | ({ readonly action: 'setOldAddress' } & OldAddress)
  | { readonly action: 'removeOldAddress'; readonly path: string }

export const OLD_ADDRESS_ACTIONS = [
  'setOldAddress',
  'removeOldAddress',
] as const satisfies readonly OldAddressChange['action'][]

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
  const { path, format, folder, needsLogin } = change
  return { path, format, folder: folder || undefined, login: needsLogin ? 'needed' : undefined }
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
  return { action, path, format, folder, needsLogin }
}
