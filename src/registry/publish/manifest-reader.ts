import { LRUCache } from 'lru-cache'
import { type PackageManifests, readManifests } from '../../archive/inspect-package.js'
import type { Digest } from '../../model/content-hash.js'
import { MarketplaceError } from '../../model/error.js'
import type { RegistryContext } from '../context.js'

const CACHE_BYTES_MAX = 64 * 1024 * 1024
/** About what an entry occupies beside its texts. */
const ENTRY_BYTES = 2_048

/**
 * Reads from archives what the state does not have of their manifests: index metadata of versions from before cluster version 3, the fields of
 * npm's documents from before version 4, and very large ones of both.
 */
export class ManifestReader {
  readonly #cache = new LRUCache<Digest, PackageManifests>({
    maxSize: CACHE_BYTES_MAX,
    sizeCalculation: ({ facts, npmManifest = '' }) =>
      ENTRY_BYTES + JSON.stringify(facts).length + npmManifest.length,
    // A read goes on for those who wait for it, also if the cache has no room.
    ignoreFetchAbort: true,
    fetchMethod: async (sha256) => readManifests((await this.parts.blobs.read(sha256)).body, sha256),
  })

  constructor(private readonly parts: Pick<RegistryContext, 'blobs' | 'logger'>) {}

  /** Returns undefined for a package whose bytes cannot be read now, so that the others can still be installed. */
  async read(sha256: Digest): Promise<PackageManifests | undefined> {
    try {
      return await this.#cache.fetch(sha256)
    } catch (error) {
      if (!(error instanceof MarketplaceError)) throw error
      this.parts.logger.warn({ error, sha256 }, 'cannot read the manifest of a package; it is left out')
      return undefined
    }
  }
}
