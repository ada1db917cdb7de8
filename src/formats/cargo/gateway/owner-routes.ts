import type { FastifyInstance, FastifyRequest } from 'fastify'
import type { GatewayParts } from '../../../gateway/gateway.js'
import { badRequest, notFound } from '../../../gateway/gateway-error.js'
import { findOwners, grantCommands, needsKey, removalCommands } from '../../../gateway/package-owners.js'
import type { PackageRef } from '../../../model/package-id.js'
import { quietly } from '../../../model/quietly.js'
import { quoted } from '../../../model/quoted.js'
import { parseCrateName } from './crate-name.js'

interface OwnerChange {
  readonly Params: { readonly name: string }
  readonly Body: Buffer
}

/** `cargo owner` lists the owners of a crate. A token cannot make or remove owners, so anything else only says what to do instead. */
export function ownerRoutes(app: FastifyInstance, parts: GatewayParts): void {
  const ownersOf = (request: FastifyRequest, ref: PackageRef) =>
    findOwners(parts.callerOf(request).client, ref)

  app.get<{ Params: OwnerChange['Params'] }>('/api/v1/crates/:name/owners', async (request) => {
    const owners = await ownersOf(request, parseCrateName(request.params.name))
    const users = new Map(owners.map(({ id, login }) => [login, { id, login, name: null }]))
    return { users: [...users.values()] }
  })

  app.put<OwnerChange>('/api/v1/crates/:name/owners', async (request) => {
    const ref = parseCrateName(request.params.name)
    const wanted = namesIn(request.body)
    const owners = await ownersOf(request, ref)
    const added = wanted.filter((name) => !owners.some(({ login }) => login === name))
    if (added.length === 0) return { ok: true, msg: `${ref.name} is already owned by ${wanted.join(', ')}` }
    throw needsKey(ref.name, grantCommands(ref, added))
  })

  // Cargo takes every success for a removal, so there is none.
  app.delete<OwnerChange>('/api/v1/crates/:name/owners', async (request) => {
    const ref = parseCrateName(request.params.name)
    const wanted = namesIn(request.body)
    const owners = await ownersOf(request, ref)
    const removed = owners.filter(({ login }) => wanted.includes(login))
    if (removed.length > 0) throw needsKey(ref.name, removalCommands(ref, removed))
    throw notFound(
      `${quoted(wanted.join(', '))} is not an owner of ${ref.name}`,
      '`cargo owner --list` shows the owners, and `ggen-market access list` all roles',
    )
  })
}

/** Reads `{"users":["ada"]}`. @throws INVALID_ARGUMENT */
function namesIn(body: Buffer): readonly string[] {
  const names: unknown = quietly(() => JSON.parse(String(body)).users)
  if (Array.isArray(names) && names.length > 0 && names.every((name) => typeof name === 'string'))
    return names
  throw badRequest('the body names no owners', 'use `cargo owner`')
}
