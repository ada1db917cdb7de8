import { displayScope } from '../../access/display-name.js'
import { scopedRolesOf } from '../../access/people/token-scopes.js'
import type { ShownAccount, ShownAccountKey } from '../../client/calls/access-answers.js'
import type { MarketplaceClient } from '../../client/marketplace-client.js'
import { allEntries } from '../../client/pages.js'
import { undefinedOn } from '../../model/error.js'
import { identityLine } from './format-identity.js'
import { formatRoles } from './format-role.js'

/** Returns lines about all who have access once an admin confirms a restore. Empty if nothing waits for that. */
export async function restoredAccess(client: MarketplaceClient, nowMs: number): Promise<string[]> {
  // Nodes before cluster version 4 have neither invitations nor SSO rules.
  const settings = await client.people.settings().catch(undefinedOn('MEMBERS_OUTDATED', 'UNSUPPORTED'))
  if (settings?.tokensConfirmed) return []
  const accounts = await allEntries((page) => client.access.accounts(page))
  const invitations = settings === undefined ? [] : await client.people.invitations()
  const { webhooks } = await client.webhooks.list()
  return [
    ...accounts
      .filter(({ ended, hasMembers }) => !ended && !hasMembers)
      .flatMap((each) => accountLines(each, nowMs)),
    ...invitations.map((each) => `invitation for ${each.name}: ${formatRoles([each])}`),
    ...(settings?.ssoRules ?? []).map(({ issuer, allow }) => `SSO at ${issuer}: ${allow.join(', ')}`),
    // The path of a webhook's URL can be a secret.
    ...webhooks
      .filter(({ suspended }) => suspended)
      .map(
        ({ name, scope, url }) =>
          `webhook ${name}: events of ${displayScope(scope)} to ${new URL(url).origin}`,
      ),
  ]
}

function accountLines({ name, roles, teamRoles, keys, identities }: ShownAccount, nowMs: number): string[] {
  const inForce = keys.filter(({ untilMs }) => untilMs === undefined || untilMs > nowMs)
  const credentials = [...inForce.flatMap(tokenLines), ...identities.map(identityLine)]
  return [`${name}: ${formatRoles([...roles, ...teamRoles])}`, ...credentials.map((line) => `  ${line}`)]
}

function tokenLines({ keyId, token }: ShownAccountKey): string[] {
  return token === undefined ? [] : [`token ${keyId} (${token.label}): ${formatRoles(scopedRolesOf(token))}`]
}
