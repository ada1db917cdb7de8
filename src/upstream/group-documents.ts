import type { Route } from '../access/upstream/upstream-names.js'
import { releaseIdentity } from '../model/upstream-package.js'
import type { ReachedUpstream } from './upstream-client.js'
import type { FindOptions, UpstreamDocuments, UpstreamResponse } from './upstream-documents.js'

export type Absence = Extract<UpstreamResponse, { kind: 'absent' }>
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
  /** Set if only this file is looked up. */
  readonly file?: string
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
  const { name, file, route, sources } = question
  if (route.isByFile) return { ...(await listAll(documents, question, options)), statuses: [] }
  const found: (Document & Supply)[] = []
  const statuses: QuarantineStatus[] = []
  let absence: UpstreamResponse = { kind: 'absent' }
  for (const upstream of route.upstreams) {
    const answer = await documents.find(
      upstream,
      file === undefined ? name : { name, version: file },
      options,
    )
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
  const joined = await join(documents, found, withoutRepeats(question, found))
  return { ...(joined ?? { ...absence, supplies: [] }), statuses }
}

/**
 * Joins the lists of all upstreams, as tools do with their repositories. If one fails, the lists of those before it still serve. Those after
 * it do not stand in for it alone: they may have another package of the same name.
 */
async function listAll(
  documents: Documents,
  question: GroupQuestion,
  options?: FindOptions,
): Promise<GroupResponse> {
  const found: (Document & Supply)[] = []
  let absence: Absence = { kind: 'absent' }
  let failure: unknown
  const asked = question.route.upstreams.map((upstream, at) => {
    const hasFallback = at > 0 || options?.hasFallback === true
    return { upstream, answering: documents.find(upstream, question.name, { ...options, hasFallback }) }
  })
  for (const { upstream, answering } of asked) {
    const answer = await answering
    if (answer.kind === 'document') found.push({ ...answer, upstream })
    else if (answer.kind === 'absent') absence = { ...absence, ...answer }
    else if (found.length === 0) return { ...answer, supplies: [] }
    else failure ??= answer.error
  }
  // The list of an upstream need not name a version whose files it has.
  const supplies = found.length === 1 ? found : withoutRepeats({ ...question, sources: [] }, found)
  const joined = await join(documents, found, supplies)
  if (joined === undefined) return { ...absence, supplies: [] }
  return { ...joined, staleBecause: joined.staleBecause ?? failure }
}

/** @returns undefined if no version is left */
async function join(
  documents: Documents,
  found: readonly (Document & Supply)[],
  supplies: readonly Supply[],
): Promise<(Document & GroupResponse) | undefined> {
  const [first] = found
  if (first === undefined || supplies.every(({ versions }) => versions.length === 0)) return undefined
  const isUnchanged = found.length === 1 && supplies[0]?.versions.length === first.versions.length
  if (isUnchanged) return { ...first, supplies: found }
  const { staleBecause } = found.find((each) => each.staleBecause !== undefined) ?? {}
  return { ...first, ...(await documents.merged(supplies)), staleBecause, supplies }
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
