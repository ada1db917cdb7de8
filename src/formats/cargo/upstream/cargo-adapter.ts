import { inspectArchive } from '../../../archive/inspect.js'
import { MarketplaceError } from '../../../model/error.js'
import type { StoredFile } from '../../../runtime/content/content-reader.js'
import { defineReaders } from '../../../runtime/content/content-reader.js'
import { defineDocumentReaders } from '../../../runtime/content/expansion.js'
import { integrityFromHex } from '../../../upstream/integrity.js'
import type { DocumentAddress } from '../../../upstream/look-up.js'
import { fetchDocument } from '../../../upstream/look-up.js'
import type { Inspection, UpstreamAdapter } from '../../../upstream/upstream-adapter.js'
import { indexPathOf } from '../model/cargo-format.js'
import { readCargoSettings } from './cargo-settings.js'
import { crateUrl, findIndexLine, mergeIndexDocuments, readIndexDocument } from './index-document.js'

export const CARGO_UPSTREAM_READERS = {
  ...defineDocumentReaders({ readIndexDocument, findIndexLine, mergeIndexDocuments }),
  ...defineReaders({ inspectCachedCrate }),
}

export function indexAddress(name: string): DocumentAddress {
  return { path: indexPathOf(name), accept: 'text/plain' }
}

export const CARGO_ADAPTER: UpstreamAdapter = {
  list: (name, requests) =>
    fetchDocument(requests, name, indexAddress(name), CARGO_UPSTREAM_READERS.readIndexDocument),
  async sourceOf(document, version, requests) {
    const found = await requests.read(CARGO_UPSTREAM_READERS.findIndexLine, document, version)
    if (found === undefined) return undefined
    const url = async () => {
      const { template, isAuthRequired } = await requests.settings(() => readCargoSettings(requests))
      return { url: crateUrl(template, found.name, version, found.cksum), needsToken: isAuthRequired }
    }
    return { url, integrity: integrityFromHex('sha256', found.cksum), manifest: found.line }
  },
  merge: CARGO_UPSTREAM_READERS.mergeIndexDocuments,
  entryOf({ manifest }) {
    const { cksum, name } = JSON.parse(manifest)
    return { hash: cksum, spelling: name }
  },
  inspect: (_, content, { read }) => read(CARGO_UPSTREAM_READERS.inspectCachedCrate, content),
  // cargo needs a list also with a lock file.
  listsCachedAfter: (kind) => kind !== 'throttled',
  probe: (requests) => readCargoSettings(requests).then(() => undefined),
}

async function inspectCachedCrate(file: StoredFile): Promise<Inspection> {
  try {
    return { license: (await inspectArchive(file)).manifest.metadata.license }
  } catch (error) {
    if (error instanceof MarketplaceError) return {}
    throw error
  }
}
