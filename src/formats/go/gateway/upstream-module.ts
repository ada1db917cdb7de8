import type { UpstreamPackage } from '../../../client/calls/upstream-calls.js'
import type { Found } from '../../../gateway/cache/package-cache.js'
import type { GatewayCaller } from '../../../gateway/callers.js'
import { type Document, textOf } from '../../../gateway/document.js'
import type { GatewayParts } from '../../../gateway/gateway.js'
import { notFound } from '../../../gateway/gateway-error.js'
import { hasReason, MarketplaceError, undefinedOn } from '../../../model/error.js'
import type { UpstreamVersion } from '../../../model/upstream-description.js'
import { SHADOWED } from '../../../model/upstream-package.js'
import type { Version } from '../../../model/version.js'
import { fileName, LATEST, type ResolvedQuery, splitFile } from '../model/go-format.js'
import { latestAmong, majorProblem } from '../model/go-versions.js'
import { GO_INDEX_READERS, hostedVersionsOf } from './go-index.js'
import { type Content, infoOf, type Made, type Module } from './module.js'

export const MISSING_OR_FAILED = ['PACKAGE_NOT_FOUND', 'VERSION_NOT_FOUND', 'UPSTREAM_FAILED'] as const

/** A module of the upstreams. All methods throw PACKAGE_NOT_FOUND or UPSTREAM_FAILED. */
export class UpstreamModule implements Module {
  readonly #id: { readonly protocol: 'go'; readonly name: string }

  constructor(
    private readonly parts: Pick<GatewayParts, 'readContent' | 'upstreams' | 'changes'>,
    path: string,
    private readonly caller: GatewayCaller,
  ) {
    this.#id = { protocol: 'go', name: path }
  }

  /** Leaves out the versions that a rule holds back. */
  list(): Promise<Found<Document>> {
    return this.parts.upstreams.find('list', this.#id, this.caller, async (found, hosted) => {
      await this.#startAgeOf(
        found.document && found.hidden.findLast(({ rule }) => rule !== SHADOWED)?.version,
      )
      return this.parts.readContent(
        this.caller,
        GO_INDEX_READERS.renderGoIndex,
        hostedVersionsOf(hosted),
        found,
      )
    })
  }

  async resolve(query: string): Promise<Made> {
    const of = { ...this.#id, name: `${this.#id.name}@${query}` }
    try {
      const { item } = await this.parts.upstreams.find('query', of, this.caller, async (found) => {
        const { info } = (await contentOf<ResolvedQuery>(found)) ?? {}
        if (info === undefined)
          throw notFound(`no upstream knows ${of.name}`, 'check the branch or the commit')
        return { bytes: info, sizeBytes: info.length }
      })
      return item
    } catch (error) {
      if (query !== LATEST || !hasReason(error, 'UPSTREAM_FAILED')) throw error
      const cached = await cachedVersions(this.parts, this.#id.name, this.caller)
      const latest = latestAmong(cached.filter(({ hold }) => hold === undefined).toReversed())
      if (latest === undefined) throw error
      return infoOf(latest.version)
    }
  }

  /** @throws also VERSION_NOT_FOUND, UPSTREAM_REFUSED, HASH_MISMATCH, PURGED */
  async file(version: Version, kind: 'info' | 'mod' | 'zip'): Promise<Content> {
    try {
      return await this.parts.upstreams.archive(this.#id, fileName(version, kind), this.caller)
    } catch (error) {
      if (kind === 'info' && hasReason(error, ...MISSING_OR_FAILED)) {
        // `go build` fetches a version without its `.info`, and `go mod download` fails without one.
        const cached = await cachedVersions(this.parts, this.#id.name, this.caller)
        if (cached.some((each) => each.version === version)) return infoOf(version)
        // For Go, a version that the path cannot have is a query, such as the name of a branch.
        const isQuery = majorProblem(this.#id.name, version) !== undefined
        const resolving = isQuery && !hasReason(error, 'UPSTREAM_FAILED') ? this.resolve(version) : undefined
        const resolved = await resolving?.catch(undefinedOn('PACKAGE_NOT_FOUND'))
        if (resolved !== undefined) return resolved
      }
      throw namingVersion(error, this.#id.name, version)
    }
  }

  /** The age of a version may count from when its `go.mod` was cached. Go never asks for that of one that is not listed. */
  async #startAgeOf(zip: string | undefined): Promise<void> {
    const version = zip && splitFile(zip)?.version
    if (!version) return
    const fetching = this.parts.upstreams.fetch(this.#id, fileName(version, 'mod'), this.caller)
    await fetching.catch(undefinedOn(...MISSING_OR_FAILED, 'PURGED'))
  }
}

/** Lists the versions of which a file is cached, the highest first. No upstream is asked. */
export async function cachedVersions(
  { changes }: Pick<GatewayParts, 'changes'>,
  path: string,
  { client }: GatewayCaller,
): Promise<UpstreamVersion[]> {
  const query = { mayAsk: false, minIndex: changes.index }
  const found = await client.upstreams.describe('go', path, query).catch(undefinedOn('PACKAGE_NOT_FOUND'))
  return (found?.versions ?? []).filter(({ sizeBytes }) => sizeBytes !== undefined)
}

/** An upstream is asked for one file. If it lacks that, it may still have the module. */
function namingVersion(error: unknown, path: string, version: Version): unknown {
  const isMissing = error instanceof MarketplaceError && error.reason === 'PACKAGE_NOT_FOUND'
  if (!isMissing || error.details.upstream === undefined) return error
  return notFound(`neither this registry nor an upstream has the version ${version} of ${path}`, error.help)
}

async function contentOf<T>({ document }: UpstreamPackage): Promise<Partial<T> | undefined> {
  return document && JSON.parse(await textOf({ compressed: document }))
}
