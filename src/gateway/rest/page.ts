import type { Page } from '../../interface/answer.js'
import { LIMITS } from '../../model/limit.js'
import type { ReadDemand } from '../../model/read-demand.js'
import { whole, word } from './parameter.js'
import { list, object, optional, type Schema, text } from './schema.js'

/** Parameters of every listing. */
export const PAGE_PARAMETERS = {
  limit: whole('Entries of a page.', {
    min: 1,
    max: LIMITS.pageEntriesMax,
    default: LIMITS.pageEntriesDefault,
  }),
  cursor: word('The `nextCursor` of the page before. It counts for the same request only.'),
}

export const nextCursor = optional(text('Get the next page with it. Absent on the last page.'))

export function pageShape<T>(title: string, entries: Schema<T>) {
  return object(title, 'A page of a list.', { entries: list('In order.', entries), nextCursor })
}

/** Returns the options of a listing. */
export function listOptions(
  { limit, cursor }: { readonly limit: number | undefined; readonly cursor: string | undefined },
  demand: ReadDemand,
) {
  return { ...demand, pageSize: limit, pageToken: cursor }
}

export function formatPage<Entry, Shown>(page: Page<Entry>, shown: (entry: Entry) => Shown) {
  const { entries, nextPageToken, index, historyId } = page
  return { index, historyId, body: { entries: entries.map(shown), nextCursor: nextPageToken } }
}
