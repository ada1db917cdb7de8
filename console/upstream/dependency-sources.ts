import type { NamePattern } from '../../src/access/upstream/upstream.js'
import { covers } from '../../src/access/upstream/upstream-names.js'
import type { ShownUpstreams } from '../../src/client/calls/upstream-calls.js'
import type { GatewayCaller } from '../../src/gateway/callers.js'
import { hasReason, MarketplaceError, unlessRefused } from '../../src/model/error.js'
import { FORMATS, type PackageManager } from '../../src/model/format.js'
import { hasFiles } from '../../src/model/name-prefix.js'
import { parsePackageRef } from '../../src/model/package-id.js'
import type { ReadDemand } from '../../src/model/read-demand.js'
import type { UpstreamDescription, UpstreamVersion } from '../../src/model/upstream-description.js'
import { type Declared, UPSTREAM_FORMATS } from './upstream-formats.js'

/** Dependencies that one page looks up. Those for development come last. */
export const LOOKED_UP_MAX = 100

/** What the tool gets for a dependency. */
export interface Source extends Declared {
  /** Whether the package has a page. */
  readonly hasPage?: boolean
  readonly version?: string | undefined
  /** Where it comes from, or why it does not. */
  readonly words: string
  /** The version that the tool would get without a hold. */
  readonly held?: UpstreamVersion | undefined
  /** Whether the tool is known to get none. */
  readonly isMissing?: boolean
}

/** Only somebody who signed in makes nodes ask an upstream, so a crawler fills no cache and uses up no rate limit. */
export function mayAskUpstream(caller: GatewayCaller): boolean {
  return caller.keyId !== undefined
}

/** Looks up each dependency by itself, as a new project would get it. */
export function readSources(
  caller: GatewayCaller,
  protocol: PackageManager,
  declared: readonly Declared[],
  context: { readonly demand: ReadDemand; readonly settings: ShownUpstreams | undefined },
): Promise<Source[]> {
  const sorted = declared.toSorted((one, other) => Number(one.isDev === true) - Number(other.isDev === true))
  const upstreams = context.settings?.upstreams.filter((each) => each.protocol === protocol) ?? []
  const isProxied = (name: string) =>
    upstreams.some(({ packages }) =>
      packages.some((pattern) => covers(pattern as NamePattern, { protocol, name })),
    )
  return Promise.all(
    sorted.map(async (each, at): Promise<Source> => {
      const elsewhere = each.elsewhere ?? (isProxied(each.name) ? undefined : each.withoutUpstream)
      if (elsewhere !== undefined) return { ...each, words: elsewhere }
      if (at >= LOOKED_UP_MAX) return { ...each, words: 'not looked up: there are too many' }
      try {
        const own = await ownVersions(caller, protocol, each.name, context.demand)
        if (own !== undefined) return chosen(protocol, each, own, 'from this registry')
        const query = { mayAsk: mayAskUpstream(caller) && !each.isDev, minIndex: context.demand.minIndex }
        const name = FORMATS[protocol].canonicalName(each.name)
        return ofUpstream(protocol, each, await caller.client.upstreams.describe(protocol, name, query))
      } catch (error) {
        if (!(error instanceof MarketplaceError)) throw error
        if (!hasReason(error, 'PACKAGE_NOT_FOUND', 'UNSUPPORTED'))
          return { ...each, words: 'not known just now: load the page again' }
        // Without an upstream, projects use this registry only for some scopes.
        return upstreams.length === 0
          ? { ...each, words: 'not in this registry' }
          : { ...each, words: 'neither here nor at an upstream', isMissing: true }
      }
    }),
  )
}

/** Returns the versions that the tool sees, the highest first; undefined unless only this registry supplies the name. */
async function ownVersions(
  { client }: GatewayCaller,
  protocol: PackageManager,
  name: string,
  demand: ReadDemand,
): Promise<UpstreamVersion[] | undefined> {
  const format = FORMATS[protocol]
  const ref = unlessRefused(() => parsePackageRef(format.qualifiedName(name)))
  const found = await (ref && client.registry.getPackage(ref, demand))?.catch((error: unknown) => {
    if (!hasReason(error, 'PACKAGE_NOT_FOUND')) throw error
  })
  if (!found || found.isUnhidden || found.isMerged) return undefined
  if (format.canonicalName(format.nativeName(found.ref)) !== format.canonicalName(name)) return []
  return found.versions
    .filter(({ version, facts }) =>
      hasFiles(found.ref)
        ? version.unpublished === undefined
        : Reflect.get(facts, protocol) !== undefined && version.content !== undefined,
    )
    .map(({ version: { metadata, yanked, deprecated } }) => ({
      version: metadata.id.version,
      tags: found.tags.flatMap((tag) => (tag.version === metadata.id.version ? tag.name : [])),
      isDeprecated: deprecated !== undefined,
      hold: yanked ? ('yanked' as const) : undefined,
    }))
    .reverse()
}

function ofUpstream(protocol: PackageManager, declared: Declared, found: UpstreamDescription): Source {
  const { upstream, versions, isComplete, failure } = found
  const from = upstream === undefined ? 'from the cache' : `from the upstream ${upstream}`
  const source = chosen(protocol, declared, versions, from)
  const isHosted = versions.some(({ version, origin }) => version === source.version && origin === 'hosted')
  if (isHosted)
    return {
      ...source,
      words: `from this registry${isComplete ? '' : '; the upstream may have a newer version'}`,
    }
  if (isComplete || upstream === undefined) return source
  const more = source.version === undefined ? 'no version that fits is cached' : 'it may have a newer version'
  const words = `${from}${failure === undefined ? '' : ', which does not answer'}; ${more}`
  return { ...source, words, isMissing: false, hasPage: versions.length > 0 }
}

function chosen(
  protocol: PackageManager,
  declared: Declared,
  versions: readonly UpstreamVersion[],
  from: string,
): Source {
  const matching = UPSTREAM_FORMATS[protocol].matching(versions, declared.requirement)
  const free = matching.find(({ hold }) => hold === undefined)
  const held = matching[0] === free ? undefined : matching[0]
  const words = matching.length === 0 ? `no version ${from} fits` : from
  return { ...declared, hasPage: true, version: free?.version, held, words, isMissing: free === undefined }
}
