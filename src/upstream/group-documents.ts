import type { Route } from '../access/upstream/upstream-names.js'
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
  readonly sources: readonly CachedSource[]
}

/** A cached file of a name, and the name of the upstream that it came from. */
export interface CachedSource {
  readonly version: string
  readonly source: string
}

/** What one upstream says of a quarantine. One that lacks the name says nothing: indexes delete malware after its quarantine. */
export interface QuarantineStatus {
  readonly url: string
  readonly isQuarantined: boolean
}

type Documents = Pick<UpstreamDocuments, 'find' | 'merged'>

/**
 * Asks the upstreams of a route in order. A failure ends the search: the next upstream may have another package of the same name. So does
 * an upstream that has supplied the name before, also if it has lost it.
 */
export async function findInGroup(
  documents: Documents,
  question: GroupQuestion,
  options?: FindOptions,
): Promise<GroupResponse & { readonly statuses: readonly QuarantineStatus[] }> {
  const { name, route, sources } = question
  const found: (Document & Supply)[] = []
  const statuses: QuarantineStatus[] = []
  let absence: UpstreamResponse = { kind: 'absent' }
  for (const upstream of route.upstreams) {
    const answer = await documents.find(upstream, name, options)
    const isQuarantined = answer.kind !== 'away' && answer.status === 'quarantined'
    if (isQuarantined || (answer.kind === 'document' && answer.staleBecause === undefined))
      statuses.push({ url: upstream.url, isQuarantined })
    const alone = {
      ...answer,
      supplies: answer.kind === 'document' ? [{ ...answer, upstream }] : [],
      statuses,
    }
    if (answer.kind === 'away' || isQuarantined) return alone
    if (answer.kind === 'document') {
      if (!route.isMerged) return alone
      found.push({ ...answer, upstream })
      continue
    }
    const hasSupplied = sources.some(({ source }) => source === upstream.upstream)
    // A token that has expired also gives "not found".
    if (hasSupplied && (!route.isMerged || answer.isDoubtful)) return alone
    absence = answer
  }
  const [first] = found
  const supplies = withoutRepeats(question, found)
  if (first === undefined || supplies.every(({ versions }) => versions.length === 0))
    return { ...absence, supplies: [], statuses }
  const isUnchanged = found.length === 1 && supplies[0]?.versions.length === first.versions.length
  if (isUnchanged) return { ...first, supplies: found, statuses }
  const { staleBecause } = found.find((each) => each.staleBecause !== undefined) ?? {}
  return { ...first, ...(await documents.merged(supplies)), staleBecause, supplies, statuses }
}

/** One upstream supplies all files of a version: the one that a cached file of it came from, or else the first that has it. */
function withoutRepeats({ name, route, sources }: GroupQuestion, supplies: readonly Supply[]): Supply[] {
  const suppliers = new Map<string, string>()
  for (const { upstream, protocol } of route.upstreams)
    for (const { version, source } of sources)
      if (source === upstream) suppliers.set(releaseIdentity({ protocol, name, version }), source)
  return supplies.map(({ upstream, document, versions: all }) => {
    const versions = all.filter(({ version }) => {
      const release = releaseIdentity({ protocol: upstream.protocol, name, version })
      if (!suppliers.has(release)) suppliers.set(release, upstream.upstream)
      return suppliers.get(release) === upstream.upstream
    })
    return { upstream, document, versions }
  })
}
