import { npmArchiveUrl } from '../../../model/archive-url.js'
import { defineDocumentReaders } from '../../../runtime/content/expansion.js'
import type { DocumentAddress } from '../../../upstream/look-up.js'
import { fetchDocument } from '../../../upstream/look-up.js'
import type { UpstreamAdapter } from '../../../upstream/upstream-adapter.js'
import { findNpmSource, mergeNpmDocuments, readNpmDocument } from './npm-document.js'
import { pingNpm } from './npm-ping.js'
import { reduceNpmDocument } from './reduced-document.js'

export const NPM_UPSTREAM_READERS = defineDocumentReaders({
  readNpmDocument,
  findNpmSource,
  mergeNpmDocuments,
  reduceNpmDocument,
})

export function packumentAddress(name: string): DocumentAddress {
  return { path: name.replace('/', '%2f'), accept: 'application/json' }
}

export const NPM_ADAPTER: UpstreamAdapter = {
  list: (name, requests) =>
    fetchDocument(requests, name, packumentAddress(name), NPM_UPSTREAM_READERS.readNpmDocument),
  async sourceOf(document, version, { read, upstream }) {
    const source = await read(NPM_UPSTREAM_READERS.findNpmSource, document, version)
    return source && { ...source, url: npmArchiveUrl(upstream.url, source.url) }
  },
  merge: NPM_UPSTREAM_READERS.mergeNpmDocuments,
  entryOf({ manifest }) {
    const { dist } = JSON.parse(manifest)
    return { hash: String(dist?.integrity ?? dist?.shasum) }
  },
  listsCachedAfter: (kind) => kind === 'unreachable' || kind === 'timeout',
  probe: pingNpm,
}
