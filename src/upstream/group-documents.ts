import type { Route } from '../access/upstream-names.js'
import { releaseIdentity } from '../model/upstream-package.js'
import type { ReachedUpstream } from './upstream-client.js'
import type { FindOptions, UpstreamDocuments, UpstreamResponse } from './upstream-documents.js'

type Document = Extract<UpstreamResponse, { kind: 'document' }>

/** The document of one upstream, and the versions that it supplies. */
export interface Supply extends Pick<Document, 'document' | 'versions'> {
  readonly upstream: ReachedUpstream
}

/** What the upstreams of a route say together. A document comes with those that supply its versions, in order. */
export type GroupResponse = UpstreamResponse & { readonly supplies: readonly Supply[] }

/** A name, and where it is asked for. */
export interface GroupQuestion {
  readonly name: string
  /** Has at least one upstream. */
  readonly route: Route<ReachedUpstream>
  /** The upstreams that cached files of the name came from. */
  readonly sources: ReadonlySet<string>
}

type Documents = Pick<UpstreamDocuments, 'find' | 'merged'>

/**
 * Asks the upstreams of a route in order. A failure ends the search: the next upstream may have another package of the same name. So does
 * an upstream that has supplied the name before, also if it has lost it.
 */
export async function findInGroup(
  documents: Documents,
  { name, route, sources }: GroupQuestion,
  options?: FindOptions,
): Promise<GroupResponse> {
  const found: (Document & Supply)[] = []
  let absence: UpstreamResponse = { kind: 'absent' }
  for (const upstream of route.upstreams) {
    const answer = await documents.find(upstream, name, options)
    const alone = { ...answer, supplies: answer.kind === 'document' ? [{ ...answer, upstream }] : [] }
    if (answer.kind === 'away' || answer.status === 'quarantined') return alone
    if (answer.kind === 'document') {
      if (!route.isMerged) return alone
      found.push({ ...answer, upstream })
      continue
    }
    // A token that has expired also gives "not found".
    if (sources.has(upstream.upstream) && (!route.isMerged || answer.isDoubtful)) return alone
    absence = answer
  }
  const [first] = found
  if (first === undefined) return { ...absence, supplies: [] }
  if (found.length === 1) return { ...first, supplies: found }
  const supplies = withoutRepeats(name, found)
  const { staleBecause } = found.find((each) => each.staleBecause !== undefined) ?? {}
  return { ...first, ...(await documents.merged(supplies)), staleBecause, supplies }
}

/** The first upstream that has a version supplies all its files. */
function withoutRepeats(name: string, supplies: readonly Supply[]): Supply[] {
  const taken = new Set<string>()
  return supplies.map(({ upstream, document, versions: all }) => {
    const releases = all.map(({ version }) => releaseIdentity({ protocol: upstream.protocol, name, version }))
    const versions = all.filter((_, at) => !taken.has(releases[at] as string))
    for (const release of releases) taken.add(release)
    return { upstream, document, versions }
  })
}
