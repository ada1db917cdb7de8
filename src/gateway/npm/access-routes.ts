import type { FastifyInstance } from 'fastify'
import { pagesOf } from '../../client/pages.js'
import { npmNameOf, toNamespace } from '../../model/package-id.js'
import type { GatewayParts } from '../gateway.js'
import { badRequest, HttpError, notFound } from '../gateway-error.js'
import { parseNpmName } from './npm-name.js'
import { ownerNames } from './owner-list.js'

/** Names in one answer. */
const LISTED_MAX = 10_000

interface Named {
  readonly Params: { readonly name: string }
}

/** What `npm access` asks for. Here the mode of the registry decides who can read, and owners and roles decide who can publish. */
export function accessRoutes(app: FastifyInstance, parts: GatewayParts): void {
  app.get<Named>('/-/package/:name/visibility', async (request) => {
    const { client } = parts.callerOf(request)
    await client.getPackage(parseNpmName(request.params.name))
    return { public: (await client.access.whoAmI()).mode !== 'private' }
  })

  app.get<Named>('/-/package/:name/collaborators', async (request) => {
    const names = await ownerNames(parts, request, parseNpmName(request.params.name))
    return Object.fromEntries(names.map((name) => [name, 'write']))
  })

  app.post<Named & { Body: { access?: unknown } | null }>('/-/package/:name/access', async (request) => {
    const { client } = parts.callerOf(request)
    const { mode } = await client.access.whoAmI()
    const wanted = request.body?.access
    if (typeof wanted !== 'string')
      throw badRequest('this registry has no such setting for a package', 'leave it out')
    if ((wanted === 'public') === (mode !== 'private')) return { ok: true }
    throw new HttpError(403, {
      reason: 'NOT_ALLOWED',
      message: `all packages of this registry are ${mode === 'private' ? 'restricted' : 'public'}`,
      help: 'an admin can change that for the whole registry: ggen-market access mode',
    })
  })

  app.get<{ Params: { scope: string } }>('/-/org/:scope/package', async (request) => {
    const namespace = toNamespace(request.params.scope.replace(/^@/, ''))
    const { registry } = parts.callerOf(request).client
    const names: string[] = []
    for await (const { entries } of pagesOf((page) => registry.listPackages(namespace, page))) {
      names.push(...entries.map(({ id }) => npmNameOf(id)))
      if (names.length >= LISTED_MAX) break
    }
    if (names.length === 0) throw notFound(`there are no packages in @${namespace}`, 'check the name')
    return Object.fromEntries(names.map((name) => [name, 'write']))
  })

  app.get('/-/_view/starredByUser', async () => ({ rows: [] }))
}
