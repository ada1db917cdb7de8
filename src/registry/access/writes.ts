import type { ListedWrite, WriteRecord } from '../../state/access/write-record.js'
import type { CallOptions, RegistryContext } from '../context.js'
import type { ListDemand } from '../package/listing.js'
import { numberPlace, type Page, requestedPage } from '../page.js'
import { openView } from '../read-view.js'

export type { WriteRecord } from '../../state/access/write-record.js'

/** Records read at once to find those of one account. */
const SEARCHED_ENTRIES = 1_000

/**
 * Lists what callers wrote, newest first.
 * @param account only what this account wrote, and what others wrote about it. Empty: everything
 * @throws PAGE_TOKEN_INVALID, LIMIT_EXCEEDED
 */
export async function listWrites(
  context: Pick<RegistryContext, 'state'>,
  account: string,
  demand: ListDemand,
  options: CallOptions = {},
): Promise<Page<WriteRecord>> {
  const query = { method: 'ListWrites', arguments: [account] }
  const page = requestedPage(context, query, demand.page, numberPlace)
  const isWanted = ({ account: by, about }: WriteRecord) =>
    account === '' || by === account || about === account
  await using view = await openView(context, demand, options)
  const found: ListedWrite[] = []
  const step = account === '' ? page.size + 1 : SEARCHED_ENTRIES
  for (let before = page.after; found.length <= page.size; ) {
    const read = await view.access.listWrites(before, step)
    found.push(...read.filter(isWanted))
    before = read.at(-1)?.position
    if (read.length < step) break
  }
  const entries = found.slice(0, page.size)
  return {
    index: view.appliedIndex,
    entries,
    nextPageToken: page.tokenAfter(found.length > page.size ? entries.at(-1)?.position : undefined),
  }
}
