import { MarketplaceError } from '../../model/error.js'
import type { Received } from '../../wire/message.js'

/** Times that a document may change while its parts are read. */
const RESTARTS_MAX = 3

type Part = Pick<Received<'FindUpstreamPackageResponse'>, 'revision' | 'document' | 'documentBytes'>

/**
 * Returns the first answer about a package of an upstream, with the whole document.
 * @throws UPSTREAM_FAILED if the document keeps changing
 */
export async function readInParts<T extends Part>(ask: (offset: number) => Promise<T>): Promise<T> {
  for (let restarts = 0; restarts <= RESTARTS_MAX; restarts++) {
    const first = await ask(0)
    const parts = [first.document]
    let offset = first.document.length
    if (offset >= first.documentBytes) return first
    while (offset < first.documentBytes) {
      const { revision, document } = await ask(offset)
      if (revision !== first.revision || document.length === 0) break
      parts.push(document)
      offset += document.length
    }
    if (offset === first.documentBytes) return { ...first, document: Buffer.concat(parts) }
  }
  throw new MarketplaceError({
    reason: 'UPSTREAM_FAILED',
    message: `the document of the upstream changed ${RESTARTS_MAX + 1} times while it was read`,
    help: 'try again',
  })
}
