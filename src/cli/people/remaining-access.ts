import { displayScope } from '../../access/display-name.js'
import type { MarketplaceClient } from '../../client/marketplace-client.js'
import { type RemainingAccess, remainingAccessOf } from '../../client/remaining-access.js'
import { shellWord } from '../../model/quoted.js'
import { formatDay, formatRoles } from '../access/format-role.js'

/** Reads all packages, and needs an admin. */
export async function readRemainingAccess(
  { access, people }: MarketplaceClient,
  name: string,
): Promise<RemainingAccess> {
  const account = await access.account(name)
  return remainingAccessOf(account, await people.previewDeletion(name), Date.now())
}

/** Returns a line for each right, with the command that ends it. */
export function remainingLines(name: string, remaining: RemainingAccess): string[] {
  const lines: string[] = []
  const add = (right: string, command: string): void => void lines.push(`  ${right}: ggen-market ${command}`)
  for (const role of remaining.roles) {
    const { team, scope } = role
    add(
      formatRoles([role]),
      team === undefined
        ? `access revoke ${name} ${shellWord(displayScope(scope))}`
        : `team remove ${team} ${name}`,
    )
  }
  for (const { scope, keyId } of remaining.ownedByKey)
    add(`owner of ${displayScope(scope)} by key`, `owner remove ${shellWord(displayScope(scope))} ${keyId}`)
  for (const { account, keyId, untilMs } of remaining.serviceTokens)
    add(`a token that they made for ${account}, until ${formatDay(untilMs)}`, `token revoke ${keyId}`)
  if (remaining.backup) add('the right to take backups', `access backups deny ${name}`)
  return lines.length === 0
    ? [`${name} keeps no role`]
    : [`${name} keeps these. Each command ends one:`, ...lines]
}
