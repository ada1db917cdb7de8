import type { FastifyInstance } from 'fastify'
import {
  type AccessScope,
  coversScope,
  isWholeRegistry,
  parseAccessScope,
} from '../../../access/access-scope.js'
import { toAccountName } from '../../../access/account-name.js'
import { includesRole, ROLES, type Role } from '../../../access/role.js'
import type { ShownAccount } from '../../../client/calls/access-answers.js'
import type { MarketplaceClient } from '../../../client/marketplace-client.js'
import type { GatewayParts } from '../../../gateway/gateway.js'
import { badRequest } from '../../../gateway/gateway-error.js'
import { accountsIn, tokenCannot } from '../../../gateway/package-owners.js'
import { undefinedOn } from '../../../model/error.js'
import { npmNameOf, toNamespace } from '../../../model/package-id.js'
import { parseNpmName } from './npm-name.js'

interface InScope {
  readonly Params: { readonly scope: string; readonly team: string }
  readonly Body: Readonly<Record<string, unknown>> | null
}

/** A role, with its scope parsed. */
export interface ScopedRole {
  readonly role: Role
  readonly scope: AccessScope
}

/** `npm team` and `npm org`. Teams belong to the whole registry: a scope has those with a role for it. Changes only say what to do instead. */
export function teamRoutes(app: FastifyInstance, parts: GatewayParts): void {
  app.get<InScope>('/-/org/:scope/team', async (request) => {
    const namespace = toNamespace(request.params.scope)
    const accounts = await accountsIn(parts.callerOf(request).client, { namespace })
    return accounts.filter(({ kind }) => kind === 'team').map(({ name }) => `${namespace}:${name}`)
  })

  app.get<InScope>('/-/team/:scope/:team/user', async (request) => {
    const [team] = await parts.callerOf(request).client.people.teams(toAccountName(request.params.team))
    return team?.members.map(({ name }) => name) ?? []
  })

  app.get<InScope>('/-/org/:scope/user', async (request) => {
    const { client } = parts.callerOf(request)
    const org = { namespace: toNamespace(request.params.scope) }
    const [accounts, rolesOf, byKey] = await Promise.all([
      accountsIn(client, org),
      rolesInForce(client, parts.clock.wallMs()),
      client.listOwners(org).catch(undefinedOn('PACKAGE_NOT_FOUND')),
    ])
    const roster = new Map<string, string>()
    for (const account of accounts.filter(({ hasMembers }) => !hasMembers)) {
      const role = highest(rolesOf(account, org).filter(({ scope }) => coversScope(scope, org)))
      const publishes = includesRole(highest(rolesOf(account, org)), 'publisher')
      roster.set(
        account.name,
        role === 'admin' || role === 'owner' ? role : publishes ? 'developer' : 'reader',
      )
    }
    for (const { account } of byKey?.owners ?? [])
      if (account !== undefined && roster.get(account) !== 'admin') roster.set(account, 'owner')
    return Object.fromEntries(roster)
  })

  const refuse = (
    method: 'PUT' | 'DELETE',
    url: string,
    commandOf: (params: InScope['Params'], body: NonNullable<InScope['Body']>) => string,
  ) =>
    app.route<InScope>({
      method,
      url,
      async handler({ params, body }) {
        throw tokenCannot('change teams or roles', `ggen-market ${commandOf(params, body ?? {})}`)
      },
    })
  const name = (value: unknown) => toAccountName(text(value))
  const pkg = (value: unknown) => npmNameOf(parseNpmName(text(value)))
  refuse('PUT', '/-/org/:scope/team', (_, body) => `team create ${name(body.name)}`)
  refuse('DELETE', '/-/team/:scope/:team', ({ team }) => `team delete ${name(team)}`)
  refuse('PUT', '/-/team/:scope/:team/user', ({ team }, { user }) => `team add ${name(team)} ${name(user)}`)
  refuse(
    'DELETE',
    '/-/team/:scope/:team/user',
    ({ team }, { user }) => `team remove ${name(team)} ${name(user)}`,
  )
  refuse('PUT', '/-/org/:scope/user', ({ scope }, { user, role }) => {
    // An admin here is one of the whole registry.
    const granted = role === 'owner' || role === 'admin' ? 'owner' : 'publisher'
    return `access grant ${name(user)} ${granted} @${toNamespace(scope)}`
  })
  refuse(
    'DELETE',
    '/-/org/:scope/user',
    ({ scope }, { user }) => `access revoke ${name(user)} @${toNamespace(scope)}`,
  )
  refuse('PUT', '/-/team/:scope/:team/package', ({ team }, body) => {
    const role = body.permissions === 'read-write' ? 'publisher' : 'reader'
    return `access grant ${name(team)} ${role} ${pkg(body.package)}`
  })
  refuse(
    'DELETE',
    '/-/team/:scope/:team/package',
    ({ team }, body) => `access revoke ${name(team)} ${pkg(body.package)}`,
  )
}

/** Returns a function for the roles of an account and of its teams that count now in a scope, above or below it. */
export async function rolesInForce({ people }: MarketplaceClient, nowMs: number) {
  // Nodes of earlier releases restrict nothing.
  const settings = await people.settings().catch(undefinedOn('UNSUPPORTED'))
  return (
    { roles, teamRoles, untilMs: endMs = Infinity }: ShownAccount,
    where: AccessScope,
  ): ScopedRole[] => {
    const isRestricted =
      where.namespace !== undefined && settings?.restrictedScopes.includes(`${where.namespace}/`)
    return [...roles, ...teamRoles]
      .filter(({ untilMs = Infinity }) => Math.min(untilMs, endMs) > nowMs)
      .map(({ role, scope }) => ({ role, scope: parseAccessScope(scope) }))
      .filter(({ scope }) => coversScope(scope, where) || coversScope(where, scope))
      .filter(({ role, scope }) => !isRestricted || role === 'admin' || !isWholeRegistry(scope))
  }
}

export function highest(roles: readonly ScopedRole[]): Role | undefined {
  return ROLES.findLast((role) => roles.some((each) => each.role === role))
}

function text(value: unknown): string {
  if (typeof value === 'string') return value
  throw badRequest('the body lacks a name', 'name the team, the user or the package in the npm command')
}
