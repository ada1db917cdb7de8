import { scopesOf } from '../../access/name-scopes.js'
import { formatPolicyScope } from '../../access/policy-scope.js'
import type { Digest } from '../../model/content-hash.js'
import { FORMAT_IDS, managerOf, PACKAGE_MANAGERS, type PackageManager } from '../../model/format.js'
import { LIMITS } from '../../model/limit.js'
import { hasFiles } from '../../model/name-prefix.js'
import { formatQuotaScope } from '../../model/quota-scope.js'
import { type RegistryUsage, USAGE_MS_MAX } from '../../model/registry-usage.js'
import type { CallOptions, RegistryContext } from '../context.js'
import { LongWork } from '../long-work.js'
import { retentionUsage } from '../policy/retention-usage.js'
import { openView, tryCatchUp } from '../read-view.js'
import { bytesOf, cacheEntries, evictable } from '../upstream/cache-usage.js'
import { type Archive, UsageGroups } from './usage-groups.js'

/**
 * Reads every version, and lists the files of this node. It needs no majority, because full disks may have cost the cluster that.
 * @throws DEADLINE, CANCELLED
 */
export async function registryUsage(
  context: Pick<RegistryContext, 'state' | 'clock' | 'blobs' | 'isMirror'>,
  options: CallOptions = {},
): Promise<RegistryUsage> {
  await tryCatchUp(context)
  await using view = await openView(context, { consistency: 'stale' }, options)
  const work = new LongWork(context.clock, 'adding up the usage', USAGE_MS_MAX, options)
  const nowMs = Math.max(view.logTimeMs, context.clock.wallMs())
  const [all, namespaces, formats, upstreams] = [
    new UsageGroups(),
    new UsageGroups(),
    new UsageGroups(),
    new UsageGroups(),
  ]
  const add = (groups: UsageGroups, name: string, format: string, content?: Omit<Archive, 'references'>) => {
    if (content === undefined) return
    const { sha256, sizeBytes, isLaterFile } = content
    const archive = {
      sha256,
      sizeBytes,
      isLaterFile,
      references: view.blobs.reference(sha256)?.references ?? 1,
    }
    groups.add(name, archive)
    formats.add(format, archive)
    all.add('', archive)
  }

  const { settings } = view.accessFacts().book
  for await (const { ref, versions } of view.storedRecords())
    for (const { version, hasContent } of versions) {
      await work.step()
      if (!hasContent) continue
      const id = { ...ref, version }
      const facts: Partial<Record<PackageManager, unknown>> | undefined = view.facts(id)
      // An archive with several manifests counts for the format of its name.
      const format = hasFiles(ref)
        ? managerOf(ref)
        : ([managerOf(ref), ...PACKAGE_MANAGERS].find((each) => facts?.[each]) ?? FORMAT_IDS[0])
      for (const [at, content] of view.contents(id).entries())
        add(namespaces, formatQuotaScope(scopesOf(settings, ref).at(-1)), format, {
          ...content,
          isLaterFile: at > 0,
        })
    }

  /** For each blob, the references that are left of removed images. */
  const removedLinks = new Map<Digest, number>()
  for await (const { ref } of view.images.allRepositories())
    for (const rows of [view.images.allManifests(ref), view.images.allLinks(ref)])
      for await (const row of rows) {
        await work.step()
        const content = { sha256: row.digest, sizeBytes: row.sizeBytes, isLaterFile: !('mediaType' in row) }
        if (!view.images.hasBytes(ref, row.digest)) continue
        const isRemoved = 'isCounted' in row && !row.isCounted
        if (isRemoved) removedLinks.set(row.digest, (removedLinks.get(row.digest) ?? 0) + 1)
        else add(namespaces, formatQuotaScope(ref.namespace), 'oci', content)
      }

  const cached = await cacheEntries(view, nowMs)
  for (const each of cached) {
    await work.step()
    add(upstreams, each.upstream?.upstream ?? '', each.protocol, view.upstreams.version(each))
  }
  const { limit } = view.upstreams.cache
  const evicted = Object.values(limit).some((each) => each !== undefined)
    ? evictable(cached, limit)
    : undefined

  const retention = (await retentionUsage(view, { nowMs, work })).map((each) => ({
    namespace: formatPolicyScope(each.namespace),
    rule: each.rule,
    versions: each.versionCount,
    bytes: each.sizeBytes,
  }))

  let garbageBytes = 0
  for await (const { digest, sizeBytes } of context.blobs.list()) {
    await work.step()
    const references = view.blobs.reference(digest)?.references ?? 0
    if (references === (removedLinks.get(digest) ?? 0)) garbageBytes += sizeBytes
  }

  const { versions = 0, bytes = 0 } = all.list()[0] ?? {}
  const byNamespace = namespaces.list()
  return {
    index: view.appliedIndex,
    nodeId: context.state.nodeId,
    versions,
    bytes,
    garbageBytes,
    namespaces: byNamespace.slice(0, LIMITS.pageEntriesMax),
    namespaceCount: byNamespace.length,
    formats: formats.list(),
    upstreams: upstreams.list(),
    retention: retention.sort((a, b) => b.bytes - a.bytes).slice(0, LIMITS.pageEntriesMax),
    cacheLimit: evicted && { versions: evicted.length, bytes: bytesOf(evicted) },
  }
}
