import type { RepositoryHit, SearchAnswer } from '../interface/search-engine.js'
import { FORMATS, formatOf } from '../model/format.js'
import { repositoryName } from '../model/image-name.js'
import type { SearchFormat } from '../model/search-format.js'

export type { RepositoryHit }

/** Returns the packages and the repositories of a page, the best first. */
export function allHits({
  hits,
  repositories = [],
}: SearchAnswer): (SearchAnswer['hits'][number] | RepositoryHit)[] {
  const all: ReturnType<typeof allHits> = [...hits]
  for (const each of repositories) all.splice(each.position, 0, each)
  return all
}

/** What the hits of all formats have in common. */
export interface FoundItem {
  readonly format: SearchFormat
  /** As the tools of the format write it. */
  readonly name: string
  /** The latest version, or the tag that was set last. */
  readonly version: string | undefined
  readonly kind: string
  readonly description: string | undefined
  readonly score: number
}

export function foundItem(hit: SearchAnswer['hits'][number] | RepositoryHit): FoundItem {
  const { score } = hit
  if ('repository' in hit) {
    const { ref, shownTag: version, details } = hit.repository
    const { kind, description } = details
    return { format: 'oci', name: repositoryName(ref), version, kind, description, score }
  }
  // Nodes of earlier releases do not tell the format.
  const { id, format = formatOf(id), kind, description } = hit.summary
  return { format, name: FORMATS[format].nativeName(id), version: id.version, kind, description, score }
}
