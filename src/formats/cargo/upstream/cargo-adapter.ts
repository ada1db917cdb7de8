import { inspectArchive } from '../../../archive/inspect.js'
import { MarketplaceError } from '../../../model/error.js'
import { hashInManifest } from '../../../upstream/integrity.js'
import type { UpstreamAdapter } from '../../../upstream/upstream-adapter.js'
import { indexPathOf } from '../model/cargo-format.js'
import { readCargoSettings } from './cargo-settings.js'
import { findIndexSource, mergeIndexDocuments, readIndexDocument } from './index-document.js'

export const CARGO_ADAPTER: UpstreamAdapter = {
  pathOf: indexPathOf,
  headers: { accept: 'text/plain' },
  functions: { read: readIndexDocument, find: findIndexSource, merge: mergeIndexDocuments },
  listsYanked: true,
  async sourceOf({ find, settings }) {
    const { template, isAuthRequired } = await settings()
    const source = await find(template)
    return source && { ...source, needsToken: isAuthRequired }
  },
  contents: {
    async inspect(_, file) {
      try {
        return { license: (await inspectArchive(file.read(0, file.sizeBytes))).manifest.metadata.license }
      } catch (error) {
        if (error instanceof MarketplaceError) return {}
        throw error
      }
    },
  },
  hashIn: hashInManifest,
  spellingIn: (line) => JSON.parse(line).name,
  licenseIn: 'archive',
  hasNpmKeys: false,
  // cargo needs a list also with a lock file.
  listsCachedAfter: (kind) => kind !== 'throttled',
  probe: (...all) => readCargoSettings(...all).then(() => undefined),
}
