import type { KeyId } from '../model/metadata.js'
import type { AccessContext } from './access-store.js'
import { type KeyHolder, roleOfAccount } from './authority.js'
import type { JsonFields } from './json-fields.js'
import { rolesOf } from './people/membership.js'

/** What a token can do beyond its role, or cannot do in spite of it. Only the token of a service account has the first two. */
export interface TokenAbilities {
  /** It attaches SBOMs to the images that it can read, and they count for rules. It pulls images that rules refuse. */
  readonly scan?: true | undefined
  /** It imports advisories. */
  readonly advisories?: true | undefined
  /** It deletes no image, tag or layer. */
  readonly noDelete?: true | undefined
}

/** The order is part of stored formats. */
export const TOKEN_ABILITIES = ['scan', 'advisories', 'noDelete'] as const satisfies (keyof TokenAbilities)[]

export function abilitiesOf(token: TokenAbilities | undefined): (keyof TokenAbilities)[] {
  return TOKEN_ABILITIES.filter((ability) => token?.[ability])
}

/** Returns an object with only these fields. */
export function withAbilities(abilities: readonly (keyof TokenAbilities)[]): TokenAbilities {
  return Object.fromEntries(abilities.map((ability) => [ability, true]))
}

/** @throws INVALID_ARGUMENT */
export function readAbilities(fields: JsonFields): TokenAbilities {
  return withAbilities(TOKEN_ABILITIES.filter((ability) => fields.flag(ability)))
}

/** Whether a key has the right to scan: a token that was made for it, or an admin's own key. */
export function isScanner(context: AccessContext, holder: Omit<KeyHolder, 'keyId'>): boolean {
  const token = holder.key?.token
  return token === undefined ? roleOfAccount(context, holder, {}) === 'admin' : token.scan === true
}

/** Whether what a key has pushed counts as a scanner's. The key may have expired since. A registry without an admin has no rights. */
export function isScannerKey(context: AccessContext, keyId: KeyId): boolean {
  const { book } = context
  const key = book.key(keyId)
  const account = key?.account && book.account(key.account)
  const roles = account === undefined ? [] : rolesOf(context, account)
  return book.settings === undefined || isScanner(context, { key, account, roles })
}
