import { LRUCache } from 'lru-cache'
import { allEntries } from '../../../client/pages.js'
import type { GatewayCaller } from '../../../gateway/callers.js'
import type { GatewayParts } from '../../../gateway/gateway.js'
import { undefinedOn } from '../../../model/error.js'
import { LIMITS } from '../../../model/limit.js'
import { isLongPrefix, namespacesOf } from '../../../model/prefix-scope.js'
import type { PackageSummary } from '../../../model/summary.js'
import { entriesAtMost } from '../../../runtime/lru-limit.js'
import { KINDS } from '../archive/maven-file.js'
import { MAVEN, type PluginPrefix, splitName } from '../model/maven-format.js'
import { HostedArtifact } from './hosted-artifact.js'

/** Groups whose plugins are cached for one caller. */
const GROUPS_MAX = 500
/** A role can expire without a change. */
const CACHED_MS = 10_000

interface KnownPlugins {
  readonly index: number
  readonly untilMs: number
  readonly plugins: readonly PluginPrefix[]
}

/** What the groups of this registry have, as far as a caller may see it. */
export class HostedGroups {
  readonly #known = new WeakMap<GatewayCaller, LRUCache<string, KnownPlugins>>()

  constructor(private readonly parts: GatewayParts) {}

  /** Lists the artifacts of a group and of those below it. @param groupId undefined for all */
  async artifacts({ client }: GatewayCaller, groupId: string | undefined): Promise<PackageSummary[]> {
    const { index: minIndex, historyId } = this.parts.changes
    const demand = { consistency: 'stale', minIndex, historyId, pageSize: LIMITS.pageEntriesMax } as const
    const start = MAVEN.qualifiedName(groupId === undefined ? '' : `${groupId}.`)
    // Nodes of earlier releases refuse a long prefix.
    const scope = namespacesOf({ namespace: `${start}*` }).find((each) => !isLongPrefix(each))
    const all = await allEntries((page) => client.registry.listPackages(scope, { ...page, ...demand }))
    return all.filter(({ id }) => id.name.replace(/:(?=[^:]*$)/, '.').startsWith(start))
  }

  /** Every request for the metadata of an artifact needs this, because a group may have the same path. */
  async plugins(caller: GatewayCaller, groupId: string): Promise<readonly PluginPrefix[]> {
    const { changes, clock } = this.parts
    const { index } = changes
    const cache = this.#known.get(caller) ?? new LRUCache<string, KnownPlugins>(entriesAtMost(GROUPS_MAX))
    this.#known.set(caller, cache)
    const known = cache.get(groupId)
    if (known?.index === index && clock.monotonicMs() < known.untilMs) return known.plugins
    const plugins = await this.#readPlugins(caller, groupId)
    cache.set(groupId, { index, untilMs: clock.monotonicMs() + CACHED_MS, plugins })
    return plugins
  }

  /** Lists each prefix once, for the plugin that had it first. */
  async #readPlugins(caller: GatewayCaller, groupId: string): Promise<PluginPrefix[]> {
    const holders = new Map<string, { readonly artifact: HostedArtifact; readonly artifactId: string }>()
    for (const { id, kind } of await this.artifacts(caller, groupId)) {
      const name = MAVEN.nativeName(id)
      const named = splitName(name)
      if (kind !== KINDS['maven-plugin'] || named.groupId !== groupId) continue
      const artifact = new HostedArtifact(this.parts, name, caller)
      const prefix = await artifact.pluginPrefix().catch(undefinedOn('PACKAGE_NOT_FOUND'))
      if (prefix === undefined) continue
      const other = holders.get(prefix)?.artifact
      if (other && (await other.firstIndexWith(prefix)) < (await artifact.firstIndexWith(prefix))) continue
      holders.set(prefix, { artifact, artifactId: named.artifactId })
    }
    return [...holders].map(([prefix, { artifactId }]) => ({ prefix, artifactId }))
  }
}
