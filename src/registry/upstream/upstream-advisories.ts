import type { PackageManager } from '../../model/format.js'
import { UPSTREAM_ADAPTERS } from '../../upstream/upstream-adapters.js'
import type { MergedPart } from '../../upstream/upstream-document.js'
import type { RegistryContext } from '../context.js'
import { mayAskFor } from './private-names.js'
import { routeIn } from './upstream-route.js'

type AdvisoryContext = Pick<RegistryContext, 'state' | 'upstreamDocuments' | 'logger'>

/**
 * Joins the advisories that the upstreams of a format publish. An upstream speaks only about the names that it is asked for, so it says nothing
 * about a package of this registry. One that fails counts with its last answer, or not at all: builds must not depend on it.
 * @returns a document in the layout of the format, compressed with gzip; undefined if there are no advisories
 */
export async function upstreamAdvisories(
  context: AdvisoryContext,
  protocol: PackageManager,
): Promise<Uint8Array | undefined> {
  const { advisories } = UPSTREAM_ADAPTERS[protocol]
  if (advisories === undefined) return undefined
  const { state, upstreamDocuments, logger } = context
  const upstreams = await upstreamsOf(context, protocol)
  const answers = await Promise.all(
    upstreams.map(async (upstream) => ({
      upstream,
      answer: await upstreamDocuments.find(upstream, advisories.listedAs, { hasFallback: true }),
    })),
  )

  await using view = await state.view({ consistency: 'stale' })
  const { settings } = view.upstreams
  const parts: MergedPart[] = []
  for (const { upstream, answer } of answers) {
    if (answer.kind === 'away')
      logger.warn({ upstream: upstream.upstream, error: String(answer.error) }, 'could not read advisories')
    if (answer.kind !== 'document') continue
    const isSupplied = (name: string) =>
      routeIn(view, { protocol, name }, settings.upstreams).upstreams.some(
        (each) => each.upstream === upstream.upstream,
      ) && mayAskFor(view, { protocol, name }, settings)
    const names = answer.versions.map(({ version }) => version).filter(isSupplied)
    if (names.length > 0) parts.push({ document: answer.document, versions: names })
  }
  const [first] = upstreams
  if (first === undefined || parts.length === 0) return undefined
  return upstreamDocuments.requestsTo(first).read(advisories.merge, parts)
}

async function upstreamsOf({ state }: AdvisoryContext, protocol: PackageManager) {
  await using view = await state.view({ consistency: 'stale' })
  return view.upstreams.settings.upstreams.flatMap((each) =>
    each.protocol === protocol ? [{ ...each, protocol }] : [],
  )
}
