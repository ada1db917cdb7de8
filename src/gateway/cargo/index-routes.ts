import type { FastifyInstance } from 'fastify'
import { MarketplaceError } from '../../model/error.js'
import type { PackageRef } from '../../model/package-id.js'
import type { GatewayCaller } from '../callers.js'
import { type Document, makeDocument, sendDocument } from '../document.js'
import type { GatewayParts } from '../gateway.js'
import { HttpError, notFound } from '../gateway-error.js'
import type { Found } from '../package-shelf.js'
import { findOnEitherSide } from '../upstream-shelf.js'
import { crateAtIndexPath, isSameCrate } from './crate-name.js'
import { ForeignCrate } from './foreign-crate.js'
import { INDEX_TYPE, indexFileOf } from './index-file.js'

/** The file of a crate in the index. */
interface IndexFile extends Document {
  /** As the crate itself spells it. */
  readonly name: string
}

/** The sparse index: the settings of the registry, and a file for each crate. */
export function indexRoutes(app: FastifyInstance, parts: GatewayParts): void {
  app.get('/index/config.json', async (request, reply) => {
    const isPrivate = (await refusalOf(parts.stranger)) !== undefined
    const refusal = isPrivate ? await refusalOf(parts.callerOf(request)) : undefined
    // Cargo takes a 401 as the sign to send its token. With any other status, `cargo login` could not replace a token that no longer counts.
    if (refusal !== undefined) throw new HttpError(401, refusal)
    return reply.header('cache-control', 'no-cache').send({
      dl: parts.url('/cargo/api/v1/crates'),
      api: parts.url('/cargo'),
      ...(isPrivate && { 'auth-required': true }),
    })
  })

  app.get<{ Params: { readonly '*': string } }>('/index/*', async (request, reply) => {
    const ref = crateAtIndexPath(request.params['*'])
    const caller = parts.callerOf(request)
    const found = await findOnEitherSide(parts, ref, caller, {
      own: () => findIndexFile(parts, ref, caller),
      foreign: () => new ForeignCrate(parts, ref.name, caller).indexFile(),
    })
    return sendDocument(request, reply, found)
  })
}

async function findIndexFile(
  parts: GatewayParts,
  ref: PackageRef,
  caller: GatewayCaller,
): Promise<Found<Document>> {
  const found = await parts.shelf.findDocument<IndexFile>('cargo index', ref, caller, async (found) => {
    const text = indexFileOf(found)
    if (text === '') throw absent(ref)
    return { ...(await makeDocument(INDEX_TYPE, text)), name: found.ref.name }
  })
  if (!isSameCrate(found.item.name, ref.name)) throw absent(ref)
  return found
}

function absent({ name }: PackageRef): MarketplaceError {
  return notFound(`there is no crate ${name}`, '`cargo search` finds crates')
}

/** Returns why a caller may not read; undefined if it may. */
async function refusalOf({ client }: GatewayCaller): Promise<MarketplaceError | undefined> {
  try {
    // No change has this index yet, so the answer costs nothing.
    await client.registry.listChanges(Number.MAX_SAFE_INTEGER, { consistency: 'stale' })
    return undefined
  } catch (error) {
    if (!(error instanceof MarketplaceError)) throw error
    if (error.code === 'UNAUTHENTICATED' || error.code === 'PERMISSION_DENIED') return error
    throw error
  }
}
