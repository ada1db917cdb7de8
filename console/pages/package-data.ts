import { PackageAbsent } from '../../src/gateway/cache/package-cache.js'
import type { GatewayCaller } from '../../src/gateway/callers.js'
import type { GatewayParts } from '../../src/gateway/gateway.js'
import { throwTakedownOr } from '../../src/gateway/gateway-error.js'
import { versionIn } from '../../src/gateway/rest/package-path.js'
import type { PackageAnswer } from '../../src/interface/registry.js'
import { MarketplaceError } from '../../src/model/error.js'
import { formatOf } from '../../src/model/format.js'
import { versionsOf } from '../../src/model/name-prefix.js'
import type { PackageQuery, ReadDemand } from '../../src/model/read-demand.js'

/** About what a version, and each of its dependencies and files, occupies in the cache. */
const VERSION_BYTES = 3_000
const DEPENDENCY_BYTES = 300
const FILE_BYTES = 1_500

/**
 * Reads what all pages of a package show. Its versions come from the cache of the gateway, so a route that calls this has the row
 * `PACKAGE_PAGE` in the route table.
 * @throws PACKAGE_NOT_FOUND, VERSION_NOT_FOUND
 */
export async function readPackage(
  { packages, changes }: Pick<GatewayParts, 'packages' | 'changes'>,
  caller: GatewayCaller,
  { version: wanted, ...ref }: PackageQuery,
) {
  // Everything on the page is at least as new as the feed. So it needs no majority, and no node has to ask the others again.
  const demand: ReadDemand = { consistency: 'stale', minIndex: changes.index, historyId: changes.historyId }
  const { described, byIdentity } = await packages.find('page', ref, caller, indexed).then(
    ({ item }) => item,
    async (error: unknown) => {
      if (!(error instanceof PackageAbsent)) throw error
      // The cache also says so of a package whose name went back to its upstream.
      return indexed(await caller.client.registry.getPackage(ref, demand))
    },
  )
  const latest = described.tags.find(({ name }) => name === 'latest')?.version
  const identity = wanted ?? latest
  const shown =
    (identity && byIdentity.get(versionsOf(ref).identity(identity))) ??
    (wanted === undefined ? described.versions.at(-1) : newestBuildOf(described, wanted))
  if (shown === undefined)
    throw new MarketplaceError({
      reason: 'VERSION_NOT_FOUND',
      message: `${described.ref.name} has no version ${wanted ?? 'left: retention or a takedown has removed them'}`,
      help: 'see its versions',
    })
  const isLatest = shown.version.metadata.id.version === latest
  const format = formatOf(described.ref, shown.facts)
  return {
    ...described,
    shown,
    format,
    latest,
    isLatest,
    demand: { ...demand, minIndex: Math.max(changes.index, described.index), historyId: described.historyId },
  }
}

/** The list of a merged name has one entry for all builds of a snapshot. */
function newestBuildOf({ ref, versions }: PackageAnswer, snapshot: string) {
  const { snapshotOf } = versionsOf(ref)
  return versions.findLast(({ version }) => snapshotOf?.(version.metadata.id.version) === snapshot)
}

async function indexed(described: PackageAnswer) {
  const { versions } = described
  const dependencies = versions.reduce((sum, { version }) => sum + version.metadata.dependencies.length, 0)
  const files = versions.reduce((sum, each) => sum + (each.files?.length ?? 0), 0)
  const { identity } = versionsOf(described.ref)
  return {
    described,
    byIdentity: new Map(versions.map((each) => [identity(each.version.metadata.id.version), each])),
    sizeBytes: versions.length * VERSION_BYTES + dependencies * DEPENDENCY_BYTES + files * FILE_BYTES,
  }
}

export type PackageData = Awaited<ReturnType<typeof readPackage>>

/** Does the same for the package and version in a path. @throws also INVALID_NAME, INVALID_VERSION, and a takedown */
export async function readPackageAt(
  gateway: GatewayParts,
  caller: GatewayCaller,
  params: Parameters<typeof versionIn>[0],
) {
  const query = versionIn(params)
  const ask = () => query.version && caller.client.get(query)
  return readPackage(gateway, caller, query).catch((error) => throwTakedownOr(error, ask))
}

/** Parts of a page that some registries, or a registry in trouble, cannot give. The rest is shown without them. */
export async function ifThere<T>(answer: Promise<T>): Promise<T | undefined> {
  try {
    return await answer
  } catch (error) {
    if (error instanceof MarketplaceError) return undefined
    throw error
  }
}
