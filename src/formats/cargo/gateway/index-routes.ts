import type { FastifyInstance } from 'fastify'
import type { Found } from '../../../gateway/cache/package-cache.js'
import { findOnEitherSide } from '../../../gateway/cache/upstream-cache.js'
import type { GatewayCaller } from '../../../gateway/callers.js'
import { type Document, sendDocument } from '../../../gateway/document.js'
import type { GatewayParts } from '../../../gateway/gateway.js'
import { HttpError, isAccessRefusal, notFound } from '../../../gateway/gateway-error.js'
import type { MarketplaceError } from '../../../model/error.js'
import type { PackageRef } from '../../../model/package-id.js'
import { CARGO_INDEX_READERS } from './cargo-index.js'
import { crateAtIndexPath, isSameCrate } from './crate-name.js'
import { UpstreamCrate } from './upstream-crate.js'

/** The file of a crate in the index. */
interface IndexFile extends Document {
  /** As the crate itself spells it. */
  readonly name: string
}

/** The sparse index: the settings of the registry, and a file for each crate. */
export function indexRoutes(app: FastifyInstance, parts: GatewayParts): void {
  // Cargo takes a 401 as the sign to send its token. With any other status, `cargo login` could not replace a token that no longer counts.
  const errorHandler = (error: unknown) => {
    throw isAccessRefusal(error) && error.field !== 'host' ? new HttpError(401, error) : error
  }
  app.get('/index/config.json', { errorHandler }, async (request, reply) => {
    const { grant, oldAddress } = parts.stateOf(request)
    const needsToken = grant?.mode === 'private' || oldAddress?.needsLogin
    return reply.header('cache-control', 'no-cache').send({
      dl: parts.url('/cargo/api/v1/crates', request),
      api: parts.url('/cargo', request),
      ...(needsToken && { 'auth-required': true }),
    })
  })

  app.get<{ Params: { readonly '*': string } }>('/index/*', async (request, reply) => {
    const ref = crateAtIndexPath(request.params['*'])
    const caller = parts.callerOf(request)
    const found = await findOnEitherSide(parts, caller, ref, {
      own: () => findIndexFile(parts, ref, caller),
      upstream: () => new UpstreamCrate(parts, ref.name, caller).indexFile(),
    })
    return sendDocument(request, reply, found)
  })
}

async function findIndexFile(
  parts: GatewayParts,
  ref: PackageRef,
  caller: GatewayCaller,
): Promise<Found<Document>> {
  const found = await parts.packages.findDocument<IndexFile>('cargo index', ref, caller, async (found) => {
    const index = await parts.readContent(caller, CARGO_INDEX_READERS.renderCargoIndex, found)
    if (index === undefined) throw absent(ref)
    return { ...index, name: found.ref.name }
  })
  if (!isSameCrate(found.item.name, ref.name)) throw absent(ref)
  return found
}

function absent({ name }: PackageRef): MarketplaceError {
  return notFound(`there is no crate ${name}`, '`cargo search` finds crates')
}
