import { LIMITS } from '../model/limit.js'

/** Reads one page of a listing. The token is undefined for the first one. */
type ReadPage<Page> = (options: {
  readonly pageSize: number
  readonly pageToken: string | undefined
}) => Promise<Page>

interface Paged<Entry> {
  readonly entries: readonly Entry[]
  readonly nextPageToken?: string | undefined
}

/** Yields the pages of a listing, of the largest size. Each is read only when it is asked for. */
export async function* pagesOf<Page extends Paged<unknown>>(read: ReadPage<Page>): AsyncGenerator<Page> {
  let pageToken: string | undefined
  do {
    const page = await read({ pageSize: LIMITS.pageEntriesMax, pageToken })
    yield page
    pageToken = page.nextPageToken
  } while (pageToken !== undefined)
}

/** Returns the entries of all pages. */
export async function allEntries<Entry>(read: ReadPage<Paged<Entry>>): Promise<Entry[]> {
  const all: Entry[] = []
  for await (const { entries } of pagesOf(read)) all.push(...entries)
  return all
}
