import { LRUCache } from 'lru-cache'
import { type SignatureLayer, signatureLayers } from '../../formats/oci/archive/cosign.js'
import {
  type Descriptor,
  type ParsedManifest,
  parseManifest,
} from '../../formats/oci/archive/image-manifest.js'
import { type BlobSample, imageOrSamples, showsImage } from '../../formats/oci/archive/runnable-image.js'
import { sbomLayers } from '../../formats/oci/archive/sbom.js'
import type { Digest } from '../../model/content-hash.js'
import { unlessRefused } from '../../model/error.js'
import { toImageDigest } from '../../model/image-name.js'
import type { RegistryContext } from '../context.js'
import { readWhole } from '../image/manifest-bytes.js'

/** The most layers of one manifest that count as SBOMs, and as signatures. */
export const ATTACHED_LAYERS_MAX = 16
const CACHED_MANIFESTS_MAX = 50_000
const CACHED_BYTES_MAX = 32 * 1024 * 1024

/** What a manifest is, as far as vulnerabilities and rules are concerned. */
export interface ManifestRole {
  /** Whether the manifest alone shows that a container can run from it. {@link ManifestRoles.isImage} also reads its blobs. */
  readonly isImage: boolean
  /** What must still be read to know that it is no image. */
  readonly samples: readonly BlobSample[]
  readonly sboms: readonly Pick<Descriptor, 'digest' | 'sizeBytes'>[]
  readonly signatures: readonly SignatureLayer[]
  /** The entries of an index. */
  readonly manifests: readonly Digest[]
  /** Those that buildx has marked as being about another entry. */
  readonly attestations: readonly { readonly digest: Digest; readonly subject: Digest }[]
}

const NO_ROLE: ManifestRole = {
  isImage: false,
  samples: [],
  sboms: [],
  signatures: [],
  manifests: [],
  attestations: [],
}

/** Reads the roles of manifests, and caches them. */
export class ManifestRoles {
  readonly #cached = new LRUCache<Digest, ManifestRole>({
    max: CACHED_MANIFESTS_MAX,
    maxSize: CACHED_BYTES_MAX,
    sizeCalculation: (role) => JSON.stringify(role).length,
  })

  constructor(private readonly parts: Pick<RegistryContext, 'blobs'>) {}

  /** @throws BLOB_NOT_FOUND, BLOB_CORRUPT, UNREACHABLE */
  async of(digest: Digest): Promise<ManifestRole> {
    const cached = this.#cached.get(digest)
    if (cached !== undefined) return cached
    const bytes = await readWhole(this.parts, digest)
    const parsed = unlessRefused(() => parseManifest(bytes))
    // An earlier release took larger manifests. Such a one must not pass the rules unseen.
    const role = parsed === undefined ? { ...NO_ROLE, isImage: true } : roleOf(parsed, bytes)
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
      isImage ||= showsImage(sample, await readWhole(this.parts, sample.digest, range))
    }
    this.#cached.set(digest, { ...role, isImage, samples: [] })
    return isImage
  }
}

function roleOf(manifest: ParsedManifest, bytes: Uint8Array): ManifestRole {
  const found = imageOrSamples(manifest, bytes)
  const sboms = sbomLayers(manifest).map(({ digest, sizeBytes }) => ({ digest, sizeBytes }))
  return {
    isImage: found === true,
    samples: found === true ? [] : found,
    // cosign adds the newest last.
    sboms: sboms.slice(-ATTACHED_LAYERS_MAX),
    signatures: signatureLayers(manifest).slice(-ATTACHED_LAYERS_MAX),
    manifests: manifest.manifests.map(({ digest }) => digest),
    attestations: manifest.manifests.flatMap(({ digest, annotations }) => {
      const subject = unlessRefused(() => toImageDigest(annotations['vnd.docker.reference.digest'] ?? ''))
      return subject === undefined ? [] : [{ digest, subject }]
    }),
  }
}
