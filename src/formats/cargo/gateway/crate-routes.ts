import type { FastifyInstance, FastifyRequest } from 'fastify'
import { BODY_READERS, throwBodyError } from '../../../gateway/body-readers.js'
import { readNewest } from '../../../gateway/cache/quorum-watch.js'
import { findOnEitherSide } from '../../../gateway/cache/upstream-cache.js'
import { BODIES } from '../../../gateway/edge/route-table.js'
import type { StreamedBody } from '../../../gateway/edge/streamed-body.js'
import type { GatewayParts } from '../../../gateway/gateway.js'
import { badRequest } from '../../../gateway/gateway-error.js'
import { findArchive, sendArchive } from '../../../gateway/package-file.js'
import { ReceivedArchive } from '../../../gateway/publish-archive.js'
import { packageKey } from '../../../model/package-id.js'
import { parseVersion } from '../../../model/version.js'
import { CRATES_NAMESPACE } from '../model/cargo-format.js'
import { inTimeForCargo } from './answer-time.js'
import type { PublishedDependency } from './crate-description.js'
import { checkFolder, parseCrateName } from './crate-name.js'
import { isOwnIndex } from './index-file.js'
import { readPublishBody } from './publish-body.js'
import { UpstreamCrate } from './upstream-crate.js'

const SEARCH_SIZE = { default: 10, max: 100 } as const
/** Hits that one search of the registry returns. */
const HITS_MAX = 1_000

interface VersionPath {
  readonly Params: { readonly name: string; readonly version: string }
}

interface SearchQuery {
  readonly q?: string
  readonly per_page?: string
  readonly page?: string
}

/** Publishing, downloading, yanking and finding crates. */
export function crateRoutes(app: FastifyInstance, parts: GatewayParts): void {
  app.put<{ Body: StreamedBody }>('/api/v1/crates/new', async (request) => {
    const { name, version, dependencies, crate } = await readPublishBody(request.body, (text) =>
      parts
        .readContent(parts.callerOf(request), BODY_READERS.readCrateDescription, text, BODIES.crate)
        .catch(throwBodyError),
    )
    const ref = parseCrateName(name)
    checkRegistries(dependencies)
    const id = { ...ref, version: parseVersion(version) }
    await using archive = new ReceivedArchive(request, ref, parts)
    await archive.receive(crate)
    const hiding = await archive.warningsFor(ref)
    const { resembles } = await inTimeForCargo(
      archive.publish({ manager: 'cargo', id, checkFolder }),
      `\`cargo info ${name}@${version}\` shows whether it is there; if not, publish again`,
    )
    const other = resembles.map(
      (each) =>
        `the name ${name} is easily confused with ${packageKey(each)}, a popular package of another owner`,
    )
    return { warnings: { invalid_categories: [], invalid_badges: [], other: [...hiding, ...other] } }
  })

  app.get<VersionPath>('/api/v1/crates/:name/:version/download', async (request, reply) => {
    const { name, version } = request.params
    const ref = parseCrateName(name)
    const caller = parts.callerOf(request)
    const archive = await findOnEitherSide(parts, caller, ref, {
      own: () => findArchive(parts, caller, ref, version),
      upstream: () => new UpstreamCrate(parts, name, caller).archive(version),
    })
    return sendArchive(parts, caller, archive, reply)
  })

  const setYanked = async (request: FastifyRequest<VersionPath>, yanked: boolean) => {
    const { client, requiredSigner } = parts.callerOf(request)
    const { name, version } = request.params
    const id = { ...parseCrateName(name), version: parseVersion(version) }
    const change = yanked ? client.yank(id, undefined, requiredSigner) : client.unyank(id, requiredSigner)
    await inTimeForCargo(change, 'repeat the command')
    return { ok: true }
  }
  app.delete<VersionPath>('/api/v1/crates/:name/:version/yank', (request) => setYanked(request, true))
  app.put<VersionPath>('/api/v1/crates/:name/:version/unyank', (request) => setYanked(request, false))

  app.get<{ Querystring: SearchQuery }>('/api/v1/crates', async (request) => {
    const { q = '', per_page, page } = request.query
    const size = Math.min(Math.max(Math.trunc(Number(per_page)) || SEARCH_SIZE.default, 1), SEARCH_SIZE.max)
    const skipped = size * Math.max((Math.trunc(Number(page)) || 1) - 1, 0)
    const { client } = parts.callerOf(request)
    const filter = { namespaces: [CRATES_NAMESPACE] }
    // A crate that was just published is found at once.
    const { hits, total } = await readNewest((consistency) =>
      client.search({ query: q, filter, pageSize: Math.min(skipped + size, HITS_MAX), consistency }),
    )
    const crates = hits.slice(skipped, skipped + size).map(({ id, summary }) => ({
      name: id.name,
      max_version: id.version,
      description: summary.description ?? null,
    }))
    return { crates, meta: { total } }
  })
}

/**
 * In the manifest of a crate, every address with the path of our index means this registry. So a dependency in another registry like it
 * would be taken from the wrong one.
 */
function checkRegistries(dependencies: readonly PublishedDependency[]): void {
  for (const { name, registry } of dependencies)
    if (registry !== undefined && isOwnIndex(registry))
      throw badRequest(
        `the dependency ${name} is in ${registry}, which looks like another address of this registry`,
        'if it is this one, use the same address for both; dependencies in another ggen-market registry are not supported',
      )
}
