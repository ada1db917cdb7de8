import { hash } from 'node:crypto'
import { coversScope, formatAccessScope, parseAccessScope } from '../access/access-scope.js'
import type { ShownAccount } from '../client/calls/access-answers.js'
import type { MarketplaceClient } from '../client/marketplace-client.js'
import { pagesOf } from '../client/pages.js'
import { hasReason } from '../model/error.js'
import type { KeyId } from '../model/metadata.js'
import type { PackageRef } from '../model/package-id.js'
import { HttpError, isAccessRefusal } from './gateway-error.js'

/** One reason why somebody owns a package. An account can have several. */
export interface PackageOwner {
  /** Cargo wants a number of 32 bits. */
  readonly id: number
  /** Name of the account, or id of a key without one. */
  readonly login: string
  readonly by: { readonly keyId: KeyId } | { readonly scope: string }
}

/**
 * Returns the keys that own a package, and the accounts with the role owner for it. Only a caller with an account learns of roles.
 * @throws PACKAGE_NOT_FOUND
 */
export async function findOwners(
  client: MarketplaceClient,
  ref: PackageRef,
  nowMs: number,
): Promise<PackageOwner[]> {
  const { owners } = await client.getPackage(ref)
  const byKey = owners.map(({ keyId, account }) => ({
    id: numberOf(keyId),
    login: account ?? keyId,
    by: { keyId },
  }))
  const byRole = (await accountsOf(client)).flatMap(({ name, roles }) =>
    roles
      .filter(({ role, untilMs = Infinity }) => role === 'owner' && untilMs > nowMs)
      .filter(({ scope }) => coversScope(parseAccessScope(scope), ref))
      .map(({ scope }) => ({ id: numberOf(hash('sha256', name, 'hex')), login: name, by: { scope } })),
  )
  return [...byKey, ...byRole]
}

/** Returns the commands that make these accounts owners. */
export function grantCommands(ref: PackageRef, names: readonly string[]): string {
  const scope = formatAccessScope(ref)
  const grants = names.map((name) => `ggen-market access grant ${name} owner ${scope}`)
  return `${grants.join('; ')}. Without accounts: ggen-market owner add ${scope} PUBLIC_KEY`
}

/** Returns the commands that remove these owners. */
export function removalCommands(ref: PackageRef, owners: readonly PackageOwner[]): string {
  const removalOf = ({ login, by }: PackageOwner) =>
    'keyId' in by
      ? `ggen-market owner remove ${formatAccessScope(ref)} ${by.keyId}`
      : `ggen-market access revoke ${login} ${by.scope === '*' ? "'*'" : by.scope}`
  return owners.map(removalOf).join('; ')
}

/** The refusal of a change of owners. @param name of the package, as the client spells it */
export function needsKey(name: string, commands: string): HttpError {
  return new HttpError(403, {
    reason: 'NOT_ALLOWED',
    message: `a token cannot change the owners of ${name}`,
    help: `sign the change with your own key: ${commands}`,
  })
}

async function accountsOf({ access }: MarketplaceClient): Promise<ShownAccount[]> {
  const accounts: ShownAccount[] = []
  try {
    for await (const { entries } of pagesOf((page) => access.accounts(page)))
      accounts.push(...entries.filter(({ ended }) => !ended))
  } catch (error) {
    // A registry in the same process has no accounts.
    const hasNone = hasReason(error, 'UNSUPPORTED')
    if (!hasNone && !isAccessRefusal(error)) throw error
  }
  return accounts
}

function numberOf(hex: string): number {
  return Number.parseInt(hex.slice(0, 8), 16)
}
