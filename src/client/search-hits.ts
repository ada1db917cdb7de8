import type { RepositoryHit, SearchAnswer } from '../interface/search-engine.js'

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
