import { LRUCache } from 'lru-cache'
import { type SignatureLayer, signatureLayers } from '../../formats/oci/archive/cosign.js'
import { kindOf } from '../../formats/oci/archive/image-details.js'
import {
  type Descriptor,
  type ParsedManifest,
  parseManifest,
} from '../../formats/oci/archive/image-manifest.js'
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
/** Docker also runs an image whose config has one of these types. */
const OLD_CONFIG_TYPES: readonly (string | undefined)[] = [undefined, 'application/octet-stream']

/** What a manifest is, as far as vulnerabilities and rules are concerned. */
export interface ManifestRole {
  /** Whether a container can run from it. Signatures and attestations often have the config of an image, but no file system. */
  readonly isImage: boolean
  readonly sboms: readonly Pick<Descriptor, 'digest' | 'sizeBytes'>[]
  readonly signatures: readonly SignatureLayer[]
  /** The entries of an index. */
  readonly manifests: readonly Digest[]
  /** Those that buildx has marked as being about another entry. */
  readonly attestations: readonly { readonly digest: Digest; readonly subject: Digest }[]
}

const NO_ROLE: ManifestRole = { isImage: false, sboms: [], signatures: [], manifests: [], attestations: [] }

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
    const role = parsed === undefined ? { ...NO_ROLE, isImage: true } : roleOf(parsed)
    this.#cached.set(digest, role)
    return role
  }
}

function roleOf(manifest: ParsedManifest): ManifestRole {
  const sboms = sbomLayers(manifest).map(({ digest, sizeBytes }) => ({ digest, sizeBytes }))
  return {
    isImage: isImage(manifest),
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

function isImage({ config, layers }: ParsedManifest): boolean {
  if (config === undefined) return false
  if (kindOf(config.mediaType) !== 'image' && !OLD_CONFIG_TYPES.includes(config.mediaType)) return false
  const isFileSystem = ({ mediaType = 'application/vnd.docker' }: Descriptor) =>
    /^application\/(vnd\.oci\.image|vnd\.docker|octet-stream)/.test(mediaType)
  return layers.length === 0 || layers.some(isFileSystem)
}
