import { type AccessScope, formatAccessScope, isWholeRegistry } from '../../src/access/access-scope.js'
import { scopesOf } from '../../src/access/name-scopes.js'
import { linkOf } from '../../src/access/people/namespace-links.js'
import { type GatewayCaller, tokenMissing } from '../../src/gateway/callers.js'
import { accountsIn } from '../../src/gateway/package-owners.js'
import { MarketplaceError } from '../../src/model/error.js'
import type { OwnerScope } from '../../src/model/owner-scope.js'
import { formatNamespaceScope } from '../../src/model/prefix-scope.js'
import { ifThere } from '../pages/package-data.js'
import { rightsOf } from '../rights.js'
import { powersIn } from './powers.js'

/** Reads what the settings of packages and of namespaces both show. @throws CALLER_UNKNOWN, NOT_ALLOWED unless the reader may change something */
export async function readSettings({ client }: GatewayCaller, where: AccessScope, nowMs: number) {
  const me = await client.access.whoAmI()
  if (me.claimed && me.account === undefined) throw tokenMissing()
  const { namespace } = where
  const scope = formatAccessScope(where)
  const isNamed = !isWholeRegistry(where)
  const byKey = isNamed ? await ifThere(client.listOwners(where as OwnerScope)) : undefined
  const isSeparate = namespace !== undefined && byKey?.scope.name !== undefined && byKey.owners.length > 0
  const above = isSeparate ? ((await ifThere(client.listOwners({ namespace })))?.owners ?? []) : undefined
  const owners = byKey?.owners ?? []
  const { links } = await client.people.links()
  const starts = scopesOf({ links }, where).flatMap((each) => (each ? formatNamespaceScope(each) : []))
  const restricted = me.restrictedScopes?.some(
    (each) => each === scope || starts.some((start) => each.startsWith(start)),
  )
  const rights = rightsOf(me.roles, nowMs, links)
  const linked = where.name === undefined ? undefined : linkOf({ links }, where)?.namespace
  const powers = powersIn({ viewer: me.account, rights }, where, { owners, above, restricted })
  if (!powers.publishes && !powers.governs)
    throw new MarketplaceError({
      reason: 'NOT_ALLOWED',
      message: me.claimed
        ? `these settings are for those who can publish in ${isNamed ? scope : 'the whole registry'}`
        : 'this registry has no accounts yet',
      help: me.claimed
        ? 'ask an owner or an admin for a role'
        : 'use the command line, or run `ggen-market access claim NAME` on a node',
    })
  const [withRole, issuers] = isNamed
    ? await Promise.all([accountsIn(client, where), ifThere(client.access.issuers())])
    : [[], []]
  // An owner by key needs no role here.
  const others = [...new Set(owners.flatMap(({ account }) => account ?? []))].filter(
    (name) => !withRole.some((each) => each.name === name),
  )
  const accounts = [...withRole, ...(await Promise.all(others.map((name) => client.access.account(name))))]
  const keyScope = byKey === undefined ? scope : formatAccessScope(byKey.scope)
  // Outside a namespace, the role owner is not enough.
  const governs = isNamed ? powers.governs : rights.isAdmin
  return {
    me,
    where,
    scope,
    ...powers,
    governs,
    restricted,
    linked,
    links,
    owners,
    keyScope,
    accounts,
    issuers: issuers ?? [],
  }
}

export type Settings = Awaited<ReturnType<typeof readSettings>>
