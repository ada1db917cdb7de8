import { unpackedText } from '../../../runtime/content/expansion.js'
import { jsonDocument } from '../../../upstream/document-text.js'
import type { MergedPart, ReadDocument } from '../../../upstream/upstream-document.js'
import { withinEntryLimit } from '../../../upstream/upstream-document.js'
import type { VersionList } from '../model/go-format.js'
import { fileName } from '../model/go-format.js'
import { GO_VERSIONS, isCanonical } from '../model/go-versions.js'

/** The entry of a document that has no file. Without one, an empty list would count as a missing module. */
export const NO_FILE = { version: 'none' } as const

/** Reads the list of a proxy. Each version is listed by its zip, the lowest first. */
export function readGoList(body: Uint8Array): ReadDocument {
  const lines = Buffer.from(body).toString().split('\n')
  const words = new Set(lines.map((line) => line.trim().split(/\s/, 1)[0] ?? ''))
  const versions = [...words].filter(isCanonical).sort(GO_VERSIONS.compare)
  const entries = versions.map((version) => ({ version: fileName(version, 'zip') }))
  const list: VersionList = { files: entries.map(({ version }) => version) }
  return { document: jsonDocument(list), versions: [...withinEntryLimit(entries), NO_FILE] }
}

/** The answer to a query is that of the first upstream. */
export function mergeGoLists(parts: readonly MergedPart[]): Uint8Array {
  const [first] = parts.slice(0, 1).map(({ document }) => JSON.parse(unpackedText(document)))
  const files = parts.flatMap(({ versions }) => versions.filter((each) => each.endsWith('.zip')))
  return jsonDocument({ ...first, files })
}
