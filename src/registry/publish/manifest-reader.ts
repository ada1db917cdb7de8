import { LRUCache } from 'lru-cache'
import type { PackageManifests } from '../../archive/inspect-package.js'
import { PACKAGE_READERS } from '../../archive/package-readers.js'
import type { StoredContent } from '../../interface/package-store.js'
import type { Digest } from '../../model/content-hash.js'
import { MarketplaceError } from '../../model/error.js'
import { STORED_CONTENT } from '../content-sender.js'
import type { RegistryContext } from '../context.js'
import { storedArchive } from './stored-archive.js'

const CACHE_BYTES_MAX = 64 * 1024 * 1024
/** About what an entry occupies beside its texts. */
const ENTRY_BYTES = 2_048

/**
 * Reads from archives what the state does not have of their manifests: index metadata of versions from before cluster version 3, the fields of
 * npm's documents from before version 4, and very large ones of both.
 */
export class ManifestReader {
  readonly #cache = new LRUCache<Digest, PackageManifests, StoredContent>({
    maxSize: CACHE_BYTES_MAX,
    sizeCalculation: ({ facts, npmManifest = '' }) =>
      ENTRY_BYTES + JSON.stringify(facts).length + npmManifest.length,
    // A read goes on for those who wait for it, also if the cache has no room.
    ignoreFetchAbort: true,
    fetchMethod: (sha256, _stale, { context: stored }) => {
      const { blobs, content } = this.parts
      return content.run(STORED_CONTENT, PACKAGE_READERS.readManifests, storedArchive(blobs, stored), sha256)
    },
  })

  constructor(private readonly parts: Pick<RegistryContext, 'blobs' | 'content' | 'logger'>) {}

  /** Returns undefined for a package whose bytes cannot be read now, so that the others can still be installed. */
  async read({ sha256, sizeBytes }: StoredContent): Promise<PackageManifests | undefined> {
    try {
      return await this.#cache.fetch(sha256, { context: { sha256, sizeBytes } })
    } catch (error) {
      if (!(error instanceof MarketplaceError)) throw error
      this.parts.logger.warn({ error, sha256 }, 'cannot read the manifest of a package; it is left out')
      return undefined
    }
  }
}
