import type { UpstreamAdapter } from '../../../upstream/upstream-adapter.js'
import { PYPI_CONTENTS } from './pypi-contents.js'
import { findPypiSource, mergePypiDocuments, readPypiDocument } from './pypi-document.js'
import { SIMPLE_ACCEPT } from './pypi-page.js'
import { probeSimpleIndex } from './pypi-probe.js'

export const PYPI_ADAPTER: UpstreamAdapter = {
  pathOf: (name) => `${name}/`,
  headers: { accept: SIMPLE_ACCEPT },
  functions: { read: readPypiDocument, find: findPypiSource, merge: mergePypiDocuments },
  listsYanked: true,
  sourceOf: ({ find }) => find(),
  contents: PYPI_CONTENTS,
  hashIn: (file) => JSON.parse(file).hash,
  takesWeakHashes: true,
  deniesMissing: true,
  mayExpand: true,
  licenseIn: 'archive',
  hasNpmKeys: false,
  // pip needs a list also for pinned versions.
  listsCachedAfter: (kind) => kind !== 'throttled' && kind !== 'unusable',
  probe: probeSimpleIndex,
}
