import type { GatewayCaller } from '../../src/gateway/callers.js'
import { notFound } from '../../src/gateway/gateway-error.js'
import { MarketplaceError } from '../../src/model/error.js'
import { FORMATS } from '../../src/model/format.js'
import type { ReadDemand } from '../../src/model/read-demand.js'
import { LATEST_TAG } from '../../src/model/tag-name.js'
import { latestOf } from '../../src/model/upstream-description.js'
import { ifThere } from '../pages/package-data.js'
import { mayAskUpstream } from './dependency-sources.js'
import { type NativeName, textOf } from './upstream-formats.js'

/**
 * Reads what all pages of an upstream's package show. It fetches no archive.
 * @param minIndex of the log, as the gateway knows it
 * @throws PACKAGE_NOT_FOUND, VERSION_NOT_FOUND, PURGED, UPSTREAM_FAILED; UNSUPPORTED from nodes of earlier releases
 */
export async function readUpstreamPackage(
  caller: GatewayCaller,
  of: NativeName,
  wanted: string | undefined,
  minIndex: number,
) {
  const { upstreams } = caller.client
  const demand: ReadDemand = { consistency: 'stale', minIndex }
  const query = { version: wanted ?? LATEST_TAG, mayAsk: mayAskUpstream(caller), minIndex }
  const [found, settings] = await Promise.all([
    upstreams.describe(of.protocol, of.name, query),
    ifThere(upstreams.list(demand)),
  ])
  const shown = found.versions.find(({ version }) => version === found.shown?.version)
  if (shown === undefined || found.shown === undefined) {
    const message = `${wanted === undefined ? '' : `version ${wanted} of `}the ${FORMATS[of.protocol].noun} ${of.name} is not cached here`
    if (found.failure === undefined) throw notFound(message, 'sign in to see what its upstream has')
    throw new MarketplaceError({
      reason: 'UPSTREAM_FAILED',
      message: `${message}, and ${found.failure}`,
      help: 'try again later',
    })
  }
  const manifest: Readonly<Record<string, unknown>> = JSON.parse(found.shown.manifest)
  const latest = latestOf(found.versions)
  return {
    ...found,
    of,
    shown,
    manifest,
    latest,
    settings,
    demand,
    rules: settings?.rules ?? [],
    /** As its authors spell it. */
    name: textOf(manifest.name) || of.name,
  }
}

export type UpstreamData = Awaited<ReturnType<typeof readUpstreamPackage>>
