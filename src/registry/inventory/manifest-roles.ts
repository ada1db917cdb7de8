import { LRUCache } from 'lru-cache'
import { IMAGE_READERS } from '../../formats/oci/archive/image-readers.js'
import type { ManifestRole } from '../../formats/oci/archive/manifest-role.js'
import type { Digest } from '../../model/content-hash.js'
import { STORED_CONTENT } from '../content-sender.js'
import type { RegistryContext } from '../context.js'
import { readWhole } from '../image/manifest-bytes.js'

const CACHED_MANIFESTS_MAX = 50_000
const CACHED_BYTES_MAX = 32 * 1024 * 1024

/** Reads the roles of manifests, and caches them. */
export class ManifestRoles {
  readonly #cached = new LRUCache<Digest, ManifestRole>({
    max: CACHED_MANIFESTS_MAX,
    maxSize: CACHED_BYTES_MAX,
    sizeCalculation: (role) => JSON.stringify(role).length,
  })

  constructor(private readonly parts: Pick<RegistryContext, 'blobs' | 'content'>) {}

  /** @throws BLOB_NOT_FOUND, BLOB_CORRUPT, UNREACHABLE */
  async of(digest: Digest): Promise<ManifestRole> {
    const cached = this.#cached.get(digest)
    if (cached !== undefined) return cached
    const bytes = await readWhole(this.parts, digest)
    const role = await this.parts.content.run(STORED_CONTENT, IMAGE_READERS.readManifestRole, bytes)
    this.#cached.set(digest, role)
    return role
  }

  /** Whether a client may run a manifest that was pushed here. The blobs of a cached one may be missing. @throws as {@link of} */
  async isImage(digest: Digest): Promise<boolean> {
    const role = await this.of(digest)
    if (role.samples.length === 0) return role.isImage
    let isImage = false
    for (const sample of role.samples) {
      const range = { offset: 0, lengthBytes: sample.lengthBytes }
      isImage ||= await this.parts.content.run(
        STORED_CONTENT,
        IMAGE_READERS.showsImage,
        sample,
        await readWhole(this.parts, sample.digest, range),
      )
    }
    this.#cached.set(digest, { ...role, isImage, samples: [] })
    return isImage
  }
}
