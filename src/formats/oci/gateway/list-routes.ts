import type { FastifyInstance, FastifyReply } from 'fastify'
import type { ImagePage, ShownManifest } from '../../../client/calls/image-calls.js'
import type { GatewayParts } from '../../../gateway/gateway.js'
import { badRequest } from '../../../gateway/gateway-error.js'
import { GATEWAY_LIMITS } from '../../../gateway/gateway-limits.js'
import {
  formatDigest,
  type RepositoryRef,
  repositoryName,
  toImageDigest,
  toRepository,
} from '../../../model/image-name.js'
import { LIMITS } from '../../../model/limit.js'
import { quoted } from '../../../model/quoted.js'
import { MANIFEST_TYPES } from '../archive/image-manifest.js'
import { challengeAnonymous } from './oci-challenge.js'
import { pathIn, repositoryIn } from './oci-url.js'
import { ownOrUpstream } from './upstream-lookup.js'

interface ListRoute {
  Params: { name: string; digest: string }
  Querystring: Partial<Record<'n' | 'last' | 'artifactType', string>>
}

/** Returns names after one, at most `limit`. */
type ReadNames = (
  after: string | undefined,
  limit: number,
) => Promise<Omit<ImagePage<string>, 'index' | 'historyId'>>

/** Tags, referrers and repositories. */
export function listRoutes(app: FastifyInstance, parts: GatewayParts): void {
  app.get<ListRoute>('/:name/tags/list', async (request, reply) => {
    const ref = repositoryIn(request)
    const { images } = parts.callerOf(request).client
    const tags = await listNames(request.query, reply, pathIn(ref, 'tags/list'), (after, limit) =>
      ownOrUpstream<Awaited<ReturnType<ReadNames>>>(parts, request, ref, {
        isList: true,
        async own(meant) {
          const { entries, hasMore } = await images.listTags(meant, { ...parts.changes.demand, after, limit })
          return { entries: entries.map(({ tag }) => tag), hasMore }
        },
        upstream: (upstreamImages, of) => upstreamImages.tags(of, after, limit),
      }),
    )
    return { name: repositoryName(ref), tags }
  })

  app.get<ListRoute>('/_catalog', async (request, reply) => {
    challengeAnonymous(request, parts)
    const { images } = parts.callerOf(request).client
    const repositories = await listNames(request.query, reply, '/v2/_catalog', async (last, limit) => {
      const after = last === undefined ? undefined : toRepository(last, 'last')
      const { entries, hasMore } = await images.listRepositories({ ...parts.changes.demand, after, limit })
      return { entries: entries.map(({ ref }) => repositoryName(ref)), hasMore }
    })
    return { repositories }
  })

  app.get<ListRoute>('/:name/referrers/:digest', async (request, reply) => {
    const [ref, subject] = [repositoryIn(request), toImageDigest(request.params.digest)]
    const { last, n } = request.query
    // A media type has no space, so that was a + which the client did not escape.
    const artifactType = request.query.artifactType?.replaceAll(' ', '+') || undefined
    const own = async (meant: RepositoryRef) => {
      const { entries, hasMore } = await parts.callerOf(request).client.images.listReferrers(meant, subject, {
        ...parts.changes.demand,
        artifactType,
        after: last ? toImageDigest(last, 'last') : undefined,
        limit: Math.min(countIn(n), LIMITS.pageEntriesMax),
      })
      return { manifests: entries.map(descriptorOf), hasMore }
    }
    const { manifests, hasMore } = await ownOrUpstream<{
      manifests: readonly { digest: string }[]
      hasMore: boolean
    }>(parts, request, ref, {
      own,
      isList: true,
      async upstream(images, of) {
        const { descriptors, merged } = await images.findReferrers(of, subject)
        const wanted = descriptors.filter((each) => each.artifactType === (artifactType ?? each.artifactType))
        if (merged === undefined) return { manifests: wanted, hasMore: false }
        // Only the own side has pages. The upstream's referrers open the first one.
        const page = await own(merged)
        const ownDigests = new Set(page.manifests.map(({ digest }) => digest))
        const others = last ? [] : wanted.filter(({ digest }) => !ownDigests.has(digest))
        return { ...page, manifests: [...others, ...page.manifests] }
      },
    })
    if (manifests.length === 0) challengeAnonymous(request, parts)
    const path = pathIn(ref, `referrers/${formatDigest(subject)}`)
    if (hasMore) setNext(reply, path, { n, artifactType, last: manifests.at(-1)?.digest })
    if (artifactType !== undefined) reply.header('oci-filters-applied', 'artifactType')
    const index = { schemaVersion: 2, mediaType: MANIFEST_TYPES.index, manifests }
    // Fastify adds a charset to the type of a text, and oras compares the whole header.
    return reply.type(MANIFEST_TYPES.index).send(Buffer.from(JSON.stringify(index)))
  })
}

/** Reads pages until it has as many names as the client wants, and sets `Link` if there are more. */
export async function listNames(
  { n, last }: ListRoute['Querystring'],
  reply: FastifyReply,
  path: string,
  read: ReadNames,
): Promise<string[]> {
  const count = Math.min(countIn(n), GATEWAY_LIMITS.listedNamesMax)
  const names: string[] = []
  let hasMore: boolean
  do {
    const limit = Math.min(count - names.length, LIMITS.pageEntriesMax)
    // Also for no names, a node says whether there is such a repository.
    const page = await read(names.at(-1) ?? (last || undefined), limit || 1)
    if (count === 0) return []
    names.push(...page.entries)
    hasMore = page.hasMore
  } while (hasMore && names.length < count)
  if (hasMore) setNext(reply, path, { n: String(count), last: names.at(-1) })
  return names
}

/** @throws INVALID_ARGUMENT */
function countIn(n: string | undefined): number {
  if (!n) return Number.POSITIVE_INFINITY
  if (/^\d+$/.test(n)) return Number(n)
  throw badRequest(`n is ${quoted(n)}, which is no number of entries`, 'leave it out to get all', 'n')
}

function setNext(reply: FastifyReply, path: string, values: Record<string, string | undefined>): void {
  const query = new URLSearchParams()
  for (const [name, value] of Object.entries(values)) if (value) query.set(name, value)
  reply.header('link', `<${path}?${query}>; rel="next"`)
}

function descriptorOf({ mediaType, digest, sizeBytes, artifactType, annotations }: ShownManifest) {
  return {
    mediaType,
    digest: formatDigest(digest),
    size: sizeBytes,
    artifactType,
    ...(Object.keys(annotations).length > 0 && { annotations }),
  }
}
