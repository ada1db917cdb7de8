import { defineReaders } from '../../../runtime/content/content-reader.js'
import { defineDocumentReaders } from '../../../runtime/content/expansion.js'
import type { DocumentAddress } from '../../../upstream/look-up.js'
import { fetchDocument } from '../../../upstream/look-up.js'
import type { UpstreamAdapter } from '../../../upstream/upstream-adapter.js'
import { copyCoreMetadata, inspectCachedDistribution } from './pypi-contents.js'
import { findPypiSource, mergePypiDocuments, readPypiDocument } from './pypi-document.js'
import { SIMPLE_ACCEPT } from './pypi-page.js'
import { probeSimpleIndex } from './pypi-probe.js'

export const PYPI_UPSTREAM_READERS = {
  ...defineDocumentReaders({ readPypiDocument, findPypiSource, mergePypiDocuments }),
  ...defineReaders({ inspectCachedDistribution, copyCoreMetadata }),
}

export function projectAddress(name: string): DocumentAddress {
  return { path: `${name}/`, accept: SIMPLE_ACCEPT }
}

export const PYPI_ADAPTER: UpstreamAdapter = {
  list: (name, requests) =>
    fetchDocument(requests, name, projectAddress(name), PYPI_UPSTREAM_READERS.readPypiDocument),
  sourceOf: (document, file, { read }) => read(PYPI_UPSTREAM_READERS.findPypiSource, document, file),
  merge: PYPI_UPSTREAM_READERS.mergePypiDocuments,
  entryOf: ({ manifest }) => ({ hash: JSON.parse(manifest).hash }),
  inspect: ({ version, manifest }, content, { read }) =>
    read(PYPI_UPSTREAM_READERS.inspectCachedDistribution, version, content, manifest),
  copyOut: PYPI_UPSTREAM_READERS.copyCoreMetadata,
  // pip needs a list also for pinned versions.
  listsCachedAfter: (kind) => kind !== 'throttled' && kind !== 'unusable',
  probe: probeSimpleIndex,
}
