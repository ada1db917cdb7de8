import { type Document, renderedDocument } from '../../../gateway/document.js'
import type { UpstreamListingParts } from '../../../gateway/index-entries.js'
import { indexEntries, whyIncomplete } from '../../../gateway/index-entries.js'
import { defineDocumentReaders, unpackedText } from '../../../runtime/content/expansion.js'
import { INDEX_TYPE, indexFileOf, renderIndex } from './index-file.js'

export const CARGO_INDEX_READERS = defineDocumentReaders({ renderCargoIndex })

/** Returns the file of a crate in the index; undefined if it has no line. */
function renderCargoIndex(
  hosted: Parameters<typeof indexFileOf>[0] | undefined,
  upstream?: UpstreamListingParts,
): Document | undefined {
  const text =
    (upstream === undefined ? '' : upstreamIndexOf(upstream)) +
    (hosted === undefined ? '' : indexFileOf(hosted))
  return text === '' ? undefined : renderedDocument(INDEX_TYPE, text)
}

/** Versions that rules hold back count as yanked: new projects do not get them, and lock files can still name them. */
export function upstreamIndexOf(found: UpstreamListingParts): string {
  const { document, hidden, kept, yanked } = found
  const text = document === undefined ? '' : unpackedText(document)
  if (hidden.length + kept.length + yanked.length === 0) return text
  const lines = text.split('\n').filter((line) => line.trim() !== '')
  const offered = lines.map((line): { readonly vers: string } => JSON.parse(line))
  // Cargo shows no notice. If all versions count as yanked, lock files work, and nobody chooses from a list that may lack some.
  const isWhole = whyIncomplete(found) === undefined
  const entries = indexEntries(
    found,
    offered.map((each) => [each.vers, each]),
  )
  return renderIndex(
    entries.map(({ metadata, state }) =>
      isWhole && state === 'listed' ? metadata : { ...metadata, yanked: true },
    ),
  )
}
