import type { ApplyContext } from '../apply-context.js'
import { keys } from '../key-layout.js'
import { encodeNumber, readNumber } from '../meta.js'
import { bodyEncoder, readBody, type StateReader } from '../stored-value.js'

/** Batches whose new advisories are remembered. Apply depends on it, so only a new cluster version may change it. */
export const NEWS_BATCHES_MAX = 1_000

/** The advisories that an import has added, or that name another package now. Webhooks are told of those that match something. */
export interface AdvisoryNews {
  readonly index: number
  readonly logTimeMs: number
  readonly ids: readonly string[]
}

export function appendNews(
  { writer, counters, index }: Pick<ApplyContext, 'writer' | 'counters' | 'index'>,
  ids: readonly string[],
): void {
  const count = readNumber(writer, keys.advisoryNewsCount()) ?? 0
  const out = bodyEncoder().uint(index).uint(counters.logTimeMs)
  writer.put(keys.advisoryNews(count), out.list(ids, (id) => out.text(id)).view())
  writer.put(keys.advisoryNewsCount(), encodeNumber(count + 1))
  if (count >= NEWS_BATCHES_MAX) writer.delete(keys.advisoryNews(count - NEWS_BATCHES_MAX))
}

/** Returns what is remembered of the imports after a log index, oldest first. */
export function readNewsAfter(reader: StateReader, index: number): AdvisoryNews[] {
  const found: AdvisoryNews[] = []
  for (let sequence = (readNumber(reader, keys.advisoryNewsCount()) ?? 0) - 1; sequence >= 0; sequence--) {
    const news = readBody(reader, keys.advisoryNews(sequence), (input) => ({
      index: input.uint(),
      logTimeMs: input.uint(),
      ids: input.list(() => input.text()),
    }))
    if (news === undefined || news.index <= index) break
    found.push(news)
  }
  return found.reverse()
}
