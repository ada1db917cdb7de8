import { decodePackageId, encodePackageId } from '../../model/metadata-codec.js'
import type { PackageId } from '../../model/package-id.js'
import { keys, ranges, TABLE } from '../key-layout.js'
import type { RangeReader } from '../range-reader.js'
import { bodyEncoder, decodeBody, type StateWriter } from '../stored-value.js'

/** Lists a version under the log index that published it, so that reading backwards gives the newest first. */
export function indexRecent(writer: StateWriter, id: PackageId, index: number): void {
  const out = bodyEncoder()
  encodePackageId(out, id)
  writer.put(keys.recent(index), out.view())
}

/** Lists the newest publishes, or added files, first; only those at log indexes below `before`. */
export function listRecent(
  reader: RangeReader,
  kind: 'recent' | 'recentFile',
  before: number | undefined,
  limit: number,
): Promise<{ readonly id: PackageId; readonly publishedIndex: number }[]> {
  const table = ranges.table(TABLE[kind])
  const to = before === undefined ? table.to : keys[kind](before)
  return reader.list({ from: table.from, to, reverse: true, limit }, (key, body) => {
    const view = new DataView(key.buffer, key.byteOffset, key.length)
    const publishedIndex = view.getUint32(1) * 0x1_0000_0000 + view.getUint32(5)
    return { id: decodeBody(key, body, decodePackageId), publishedIndex }
  })
}
