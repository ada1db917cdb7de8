import { getHeapStatistics } from 'node:v8'
import type { StoreCopier } from '../blob/store-copier.js'
import type { NodeCore } from '../compose/node-core.js'
import { HttpServer, type Readiness } from '../gateway/http-server.js'
import type { DiskUse } from '../model/disk-use.js'
import { MarketplaceError } from '../model/error.js'
import type { PeerRefusals } from '../node/identity/peer-refusals.js'
import { observeNode, observeOpening } from '../node/operator/node-gauges.js'
import type { ReplicatedState } from '../node/replicated-state.js'
import { LostPackages } from '../registry/blob/lost-packages.js'
import type { PrometheusMetrics } from '../runtime/prometheus-metrics.js'
import { observeDisk } from './disk-gauges.js'
import type { ServerFolder } from './folder.js'
import type { MirrorAge } from './mirror-age.js'
import type { ServerParts, StartupContext } from './startup.js'

/** A node whose linearizable read takes longer is not ready. */
const READY_READ_MS = 1_500

/** What the metrics show beside the core. Only some nodes have a copier or are mirrors. */
interface Observed {
  disk(): DiskUse | undefined
  /** Copies packages to tiered storage. */
  copier(): StoreCopier | undefined
  mirror(): MirrorAge | undefined
}

/**
 * Serves health and metrics. This port opens before the node does, because operators look there when a start waits for something.
 * @param core the node's core, once it is open
 * @returns the address that it listens on
 * @throws PORT_IN_USE
 */
export async function serveHealth(
  { config, parts, logger, metrics, closers }: StartupContext,
  { identity }: ServerFolder,
  refusals: PeerRefusals,
  core: () => NodeCore | undefined,
  more: Observed,
): Promise<string> {
  const { nodeId } = config
  const facts = { nodeId, clusterId: identity.clusterId, pid: process.pid, build: parts.build }
  const ready = async (): Promise<Readiness> => {
    const node = core()?.node
    if (node === undefined) return { ready: false, reasons: ['opening', ...refusals.reasons], facts }
    const mirror = more.mirror()
    if (mirror !== undefined) return mirrorReadiness(node, mirror, facts)
    const found = await readiness(node)
    return { ...found, facts: { ...facts, ...found.facts } }
  }
  const heapBytesMax = getHeapStatistics().heap_size_limit
  metrics.gauge('heap_limit_bytes', 'The process ends if its heap needs more.', heapBytesMax)
  let lostPackages: LostPackages | undefined
  const collect = async () => {
    observeDisk(metrics, more.disk())
    const opened = core()
    if (opened === undefined) observeOpening(metrics)
    else {
      lostPackages ??= new LostPackages(opened.context)
      await observe(metrics, opened)
      await observeLosses(metrics, opened, lostPackages)
    }
    observeCopies(metrics, more.copier())
    observeAge(metrics, more.mirror())
  }
  const http = await HttpServer.listen({
    listen: config.listen.http,
    logger,
    metrics,
    ready: withGateway(ready, parts),
    collect,
  })
  closers.use('http', http)
  return http.address
}

/** A load balancer sends package managers to a node that is ready, so its gateway must take requests too. */
export function withGateway(
  ready: () => Promise<Readiness>,
  { gatewayTrouble }: ServerParts,
): () => Promise<Readiness> {
  return async () => {
    const [found, trouble] = await Promise.all([ready(), gatewayTrouble?.()])
    return trouble === undefined ? found : { ...found, ready: false, reasons: [...found.reasons, trouble] }
  }
}

async function observe(metrics: PrometheusMetrics, { node, repair, context }: NodeCore): Promise<void> {
  const searchedIndex = context.search.stats().appliedIndex
  observeNode(metrics, node, { blobsMissing: repair.missing(), searchedIndex })
  try {
    await using view = await node.view({ consistency: 'stale' })
    const { packages, versions, downloads } = view.stats
    metrics.gauge('packages', 'Packages in the registry.', packages)
    metrics.gauge('versions', 'Versions of packages in the registry, yanked ones too.', versions)
    metrics.gauge('downloads', 'Downloads so far, over all nodes.', downloads)
  } catch (error) {
    // A damaged state has no numbers, but the other metrics say that it is damaged.
    if (!(error instanceof MarketplaceError)) throw error
  }
}

/** This port asks nobody for a key, so it names only packages that anybody may read. */
async function observeLosses(
  metrics: PrometheusMetrics,
  { node, repair }: NodeCore,
  lostPackages: LostPackages,
): Promise<void> {
  const { count, first } = repair.lost()
  metrics.gauge('blobs_lost', 'Package files that this node lacks, and no other voter has.', count)
  const hasNames = count > 0 && node.applied.access?.mode !== 'private'
  const names = hasNames ? await lostPackages.names(first, undefined) : []
  metrics.keepOnly('package_lost', 'package', names)
  for (const name of names)
    metrics.gauge('package_lost', 'A version or an image that needs a lost file.', 1, { package: name })
}

function observeCopies(metrics: PrometheusMetrics, copier: StoreCopier | undefined): void {
  if (copier === undefined) return
  const { blobs, oldestMs } = copier.lag()
  metrics.gauge('copies_waiting', 'Package files that the leader has yet to copy to tiered storage.', blobs)
  metrics.gauge('copies_waiting_seconds', 'How long the first of them has waited.', oldestMs / 1_000)
}

function observeAge(metrics: PrometheusMetrics, mirror: MirrorAge | undefined): void {
  const ageMs = mirror?.ageMs()
  if (ageMs !== undefined)
    metrics.gauge('mirror_age_seconds', 'How old the answers of this mirror can be.', ageMs / 1_000)
}

/** A mirror serves what it has, also while it is cut off, unless it was removed or its state is damaged. */
function mirrorReadiness(
  node: Pick<ReplicatedState, 'status'>,
  mirror: MirrorAge,
  given: Readiness['facts'],
): Readiness {
  const { fault } = node.status()
  const facts = { ...given, ageMs: mirror.ageMs(), fault: fault?.reason }
  if (fault !== undefined) return { ready: false, reasons: [fault.message], facts }
  const reasons = mirror.isFilling ? ['this new mirror has yet to receive what the cluster has'] : []
  return { ready: reasons.length === 0, reasons, facts }
}

/** A node is ready if a linearizable read works on it now. */
export async function readiness(node: Pick<ReplicatedState, 'status' | 'view'>): Promise<Readiness> {
  const { role, term, leader, commitIndex, appliedIndex, fault } = node.status()
  const facts = { role, term, leader, commitIndex, appliedIndex, fault: fault?.reason }
  try {
    await using view = await node.view({ deadlineMs: READY_READ_MS })
    return { ready: true, reasons: [], facts: { ...facts, appliedIndex: view.appliedIndex } }
  } catch (error) {
    if (!(error instanceof MarketplaceError)) throw error
    return { ready: false, reasons: [fault?.message ?? error.message], facts }
  }
}
