import { npmArchiveUrl } from '../../../model/archive-url.js'
import { hashInManifest } from '../../../upstream/integrity.js'
import type { UpstreamAdapter } from '../../../upstream/upstream-adapter.js'
import { findNpmSource, mergeNpmDocuments, readNpmDocument } from './npm-document.js'
import { pingNpm } from './npm-ping.js'
import { reduceNpmDocument } from './reduced-document.js'

export const NPM_ADAPTER: UpstreamAdapter = {
  pathOf: (name) => name.replace('/', '%2f'),
  headers: { accept: 'application/json' },
  functions: {
    read: readNpmDocument,
    find: findNpmSource,
    merge: mergeNpmDocuments,
    reduce: reduceNpmDocument,
  },
  listsYanked: false,
  async sourceOf({ find, upstream }) {
    const source = await find()
    return source && { ...source, url: npmArchiveUrl(upstream.url, source.url) }
  },
  hashIn: hashInManifest,
  licenseIn: 'document',
  hasNpmKeys: true,
  listsCachedAfter: (kind) => kind === 'unreachable' || kind === 'timeout',
  probe: pingNpm,
}
