// Apply uses this file, so its results and texts never change.
import { defineFileFormat } from '../../../model/file-format.js'
import { CONTENT_NUMBERS, CONTENT_RANGES, PATHS_CLUSTER_VERSION } from '../../../model/path-contents.js'
import { canonicalPath, normalPath } from './file-path.js'

/** Plain files at any path: `file:tools/1.2/setup.exe`. */
export const FILE = defineFileFormat({
  id: 'file',
  sinceClusterVersion: PATHS_CLUSTER_VERSION,
  noun: 'file',
  basePath: '/files',
  normalize: normalPath,
  canonicalName: canonicalPath,
  scopeSeparator: '/',
  keepsCase: true,
  versions: CONTENT_NUMBERS,
  ranges: CONTENT_RANGES,
  identifiedBy: 'path',
  downloadPath: (path, version) => `/${path}?version=${version}`,
  // The name of the upstream, and the path there.
  upstreamNames: /^[a-z0-9][a-z0-9-]*\/[^*]+$/,
  // A token with a blank has its scheme already, as in `Basic dXNlcjpwYXNz`.
  authorization: (token) => (token.includes(' ') ? token : `Bearer ${token}`),
  versionsIn: (document) => [(JSON.parse(document) as RemoteContent).file],
  files: {
    versionOf: (_, file) => /^([1-9]\d*)-/.exec(file)?.[1],
    containerOf: () => undefined,
  },
})

/** What an upstream has at a path. It is the document about that path, and is kept beside the cached bytes. */
export interface RemoteContent {
  /** As `contentFileName` makes it. */
  readonly file: string
  /** Changes with the content: what the headers say about it. */
  readonly validator: string
  /** As it follows the address of the upstream. */
  readonly path: string
  readonly sizeBytes?: number | undefined
  readonly modifiedAtMs?: number | undefined
  /** When a node was told so. */
  readonly seenAtMs: number
}
