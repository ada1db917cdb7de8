import type { FastifyInstance, FastifyRequest } from 'fastify'
import { coversScope, isWholeRegistry } from '../../../access/access-scope.js'
import { includesRole, type Role } from '../../../access/role.js'
import type { ShownAccount } from '../../../client/calls/access-answers.js'
import type { MarketplaceClient } from '../../../client/marketplace-client.js'
import { pagesOf } from '../../../client/pages.js'
import type { GatewayParts } from '../../../gateway/gateway.js'
import { badRequest, notFound } from '../../../gateway/gateway-error.js'
import { accountsIn, noneIfRefused, tokenCannot } from '../../../gateway/package-owners.js'
import { undefinedOn } from '../../../model/error.js'
import { hasNpmName } from '../../../model/format.js'
import { prefixOf } from '../../../model/name-prefix.js'
import { type Namespace, npmNameOf, type PackageRef, toNamespace } from '../../../model/package-id.js'
import { quietly } from '../../../model/quietly.js'
import { quoted } from '../../../model/quoted.js'
import { parseNpmName } from './npm-name.js'
import { highest, rolesInForce } from './team-routes.js'

/** Names in one answer, and from one namespace. */
const LISTED_MAX = 10_000

interface Named {
  readonly Params: { readonly name: string }
}

/** What `npm access` asks for. The mode of the registry and restricted scopes decide who can read; owners and roles decide who can publish. */
export function accessRoutes(app: FastifyInstance, parts: GatewayParts): void {
  app.get<Named>('/-/package/:name/visibility', async (request) => {
    const { client } = parts.callerOf(request)
    const { restricted = false } = await client.getPackage(parseNpmName(request.params.name))
    return { public: !restricted && parts.stateOf(request).grant?.mode !== 'private' }
  })

  app.get<Named>('/-/package/:name/collaborators', async (request) => {
    const { client } = parts.callerOf(request)
    const ref = parseNpmName(request.params.name)
    const { owners, roleOwners = [], scope: owned } = await client.listOwners(ref)
    const accounts = await accountsIn(client, ref).catch(noneIfRefused)
    const rights = new Map(roleOwners.map(({ name }) => [name, 'write']))
    if (accounts.length > 0) {
      const rolesOf = await rolesInForce(client, parts.clock.wallMs())
      // A package with owners of its own takes no publisher from its namespace.
      const isSeparate = owners.length > 0 && owned.name !== undefined
      for (const account of accounts) {
        const roles = rolesOf(account, ref).filter(
          ({ scope }) => !isSeparate || scope.name !== undefined || isWholeRegistry(scope),
        )
        rights.set(account.name, permissionOf(highest(roles)))
      }
    }
    for (const { keyId, account } of owners) rights.set(account ?? keyId, 'write')
    return Object.fromEntries(rights)
  })

  app.post<Named & { Body: { access?: unknown } | null }>('/-/package/:name/access', async (request) => {
    const { client } = parts.callerOf(request)
    const ref = parseNpmName(request.params.name)
    const wanted = request.body?.access
    if (typeof wanted !== 'string')
      throw badRequest('this registry has no such setting for a package', 'leave it out')
    const isPrivate = (await client.access.whoAmI()).mode === 'private'
    const { restricted = false } = await client.getPackage(ref)
    if ((wanted === 'public') === !(isPrivate || restricted)) return { ok: true }
    if (isPrivate || ref.namespace === undefined)
      throw tokenCannot(
        'change who reads the whole registry',
        `ggen-market access mode ${isPrivate ? 'guarded' : 'private'}`,
      )
    throw tokenCannot(
      `change who reads all of @${ref.namespace}`,
      `ggen-market access ${restricted ? 'unrestrict' : 'restrict'} @${ref.namespace}`,
    )
  })

  // npm does not know whether a name is a scope or a user, and asks for the user after a 404.
  app.get<{ Params: { scope: string } }>('/-/org/:scope/package', async (request) => {
    const { scope } = request.params
    const namespace = quietly(() => toNamespace(scope))
    const refs = namespace === undefined ? [] : await packagesIn(parts.callerOf(request).client, namespace)
    if (refs.length === 0) throw notFound(`there are no packages in ${quoted(`@${scope}`)}`, 'check the name')
    return Object.fromEntries(refs.map((ref) => [npmNameOf(ref), 'write']))
  })

  app.get<Named>('/-/user/:name/package', async (request) => {
    const { name } = request.params
    const { access } = parts.callerOf(request).client
    const account = await access.account(name).catch(undefinedOn('ACCOUNT_UNKNOWN'))
    if (account !== undefined) return packagesOf(parts, request, account)
    throw notFound(`${quoted(name)} is no account, and no scope with packages`, 'check the name')
  })

  app.get<{ Params: { scope: string; team: string } }>('/-/team/:scope/:team/package', async (request) => {
    const { scope, team } = request.params
    const found = await parts
      .callerOf(request)
      .client.access.account(team)
      .catch(undefinedOn('ACCOUNT_UNKNOWN'))
    if (found?.kind === 'team') return packagesOf(parts, request, found, toNamespace(scope))
    // After a 404, npm would list the packages of a user with the name of the scope.
    throw badRequest(`there is no team ${quoted(team)}`, 'list them with `ggen-market team list`')
  })

  app.get('/-/_view/starredByUser', async () => ({ rows: [] }))
}

/** Returns the packages that the roles of an account name. Reading the whole registry does not count, since nearly everybody can. */
async function packagesOf(
  parts: GatewayParts,
  request: FastifyRequest,
  account: ShownAccount,
  namespace?: Namespace,
): Promise<Record<string, string>> {
  const { client } = parts.callerOf(request)
  const rolesOf = await rolesInForce(client, parts.clock.wallMs())
  const counted = (where: Parameters<typeof rolesOf>[1]) =>
    rolesOf(account, where).filter(({ role, scope }) => role !== 'reader' || !isWholeRegistry(scope))
  const scopes = counted({ namespace }).flatMap(({ scope }) =>
    prefixOf(scope.namespace ?? scope.name) ? [] : scope,
  )
  const namespaces = new Set(scopes.map((scope) => scope.namespace ?? namespace))
  const rights = new Map<string, string>()
  for (const each of namespaces.has(undefined) ? [undefined] : namespaces) {
    const roles = new Map<Namespace | undefined, ReturnType<typeof counted>>()
    for (const ref of rights.size < LISTED_MAX ? await packagesIn(client, each) : []) {
      const here = roles.get(ref.namespace) ?? counted({ namespace: ref.namespace })
      roles.set(ref.namespace, here)
      const role = highest(here.filter(({ scope }) => coversScope(scope, ref)))
      if (role !== undefined) rights.set(npmNameOf(ref), permissionOf(role))
    }
  }
  return Object.fromEntries(rights)
}

/** @param namespace undefined for the whole registry */
async function packagesIn({ registry }: MarketplaceClient, namespace?: Namespace): Promise<PackageRef[]> {
  const refs: PackageRef[] = []
  for await (const { entries } of pagesOf((page) => registry.listPackages(namespace, page))) {
    refs.push(...entries.map(({ id }) => id).filter(hasNpmName))
    if (refs.length >= LISTED_MAX) break
  }
  return refs
}

function permissionOf(role: Role | undefined): string {
  return includesRole(role, 'publisher') ? 'write' : 'read'
}
