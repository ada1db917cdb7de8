import type { FastifyInstance, FastifyRequest } from 'fastify'
import type { GatewayParts } from '../../../gateway/gateway.js'
import { badRequest, notFound } from '../../../gateway/gateway-error.js'
import { findOwners, grantCommands, needsKey, removalCommands } from '../../../gateway/package-owners.js'
import { npmNameOf, type PackageRef } from '../../../model/package-id.js'
import { quoted } from '../../../model/quoted.js'
import { parseNpmName } from './npm-name.js'
import { checkRevision } from './package-revision.js'

/**
 * Clients read the owners from the document of a package. All installs share that document, so only commands about owners get one with the members of teams.
 * npm names its command. pnpm and yarn 1 do not, but their installs accept other types.
 */
export function isOwnerCommand({ headers }: FastifyRequest): boolean {
  const isOther = /^(pnpm\/|yarn\/1\.)/.test(headers['user-agent'] ?? '')
  return headers['npm-command'] === 'owner' || (isOther && headers.accept === 'application/json')
}

/** `pnpm owner add` and `pnpm owner rm`. Like {@link changeOwners}, they only say what to do instead. */
export function ownerRoutes(app: FastifyInstance, parts: GatewayParts): void {
  app.put<{ Params: { name: string }; Body: { user?: unknown } | null }>(
    '/-/package/:name/owners',
    async (request) => {
      const ref = parseNpmName(request.params.name)
      const user = request.body?.user
      if (typeof user !== 'string') throw badRequest('the body names no user', 'use `pnpm owner add`')
      if ((await ownerNames(parts, request, ref)).includes(user)) return { ok: true }
      throw needsKey(npmNameOf(ref), grantCommands(ref, [user]))
    },
  )

  app.delete<{ Params: { name: string; user: string } }>('/-/package/:name/owners/:user', async (request) => {
    const { name, user } = request.params
    const ref = parseNpmName(name)
    const owners = await findOwners(parts.callerOf(request).client, ref)
    const removed = owners.filter(({ login }) => login === user)
    if (removed.length > 0) throw needsKey(name, removalCommands(ref, removed))
    throw notFound(`${quoted(user)} is not an owner of ${name}`, '`pnpm owner ls` shows the owners')
  })
}

/** Returns the names of the owners, by key, role or team, as far as the caller may know them. @throws PACKAGE_NOT_FOUND */
export async function ownerNames(
  parts: GatewayParts,
  request: FastifyRequest,
  ref: PackageRef,
): Promise<string[]> {
  const owners = await findOwners(parts.callerOf(request).client, ref)
  return [...new Set(owners.map(({ login }) => login))]
}

/**
 * `npm owner` sends the whole list of owners as it is to be. A token cannot make or remove owners, so this only says what to do instead.
 * @throws NOT_ALLOWED, unless the list stays the same; PACKAGE_CHANGED if the client has read an older state, or none: `yarn owner add` of
 *   yarn 1 sends the new owner alone
 */
export async function changeOwners(
  parts: GatewayParts,
  request: FastifyRequest,
  ref: PackageRef,
  wanted: readonly string[],
  rev: string | undefined,
): Promise<void> {
  const { client } = parts.callerOf(request)
  const owners = await findOwners(client, ref)
  // A client does not mean to remove an owner that it has not seen.
  const seen = owners.filter(({ by }) => !('team' in by) || isOwnerCommand(request)).map(({ login }) => login)
  const added = wanted.filter((name) => !owners.some(({ login }) => login === name))
  const removed = owners.filter(({ login }) => seen.includes(login) && !wanted.includes(login))
  if (added.length === 0 && removed.length === 0) return
  checkRevision(await client.getPackage(ref), rev)
  throw needsKey(npmNameOf(ref), added.length > 0 ? grantCommands(ref, added) : removalCommands(ref, removed))
}
