import type { ContentPool } from '../../../runtime/content/content-reader.js'
import { upstreamSender } from '../../../runtime/content/content-reader.js'
import { NPM_UPSTREAM_READERS } from '../upstream/npm-adapter.js'

const reducedDocuments = new WeakMap<Uint8Array, Uint8Array>()

/** Callers of the first releases take no document in parts. They get only what installers read, and only npm's documents have more. */
export async function reducedDocument(
  content: ContentPool,
  protocol: string,
  document: Uint8Array,
): Promise<Uint8Array> {
  if (protocol !== 'npm') return document
  const reduced =
    reducedDocuments.get(document) ??
    (await content.run(upstreamSender(protocol), NPM_UPSTREAM_READERS.reduceNpmDocument, document))
  reducedDocuments.set(document, reduced)
  return reduced
}
