import type { Digest } from '../../../model/content-hash.js'
import { unlessRefused } from '../../../model/error.js'
import { toImageDigest } from '../../../model/image-name.js'
import { type SignatureLayer, signatureLayers } from './cosign.js'
import { type Descriptor, type ParsedManifest, parseManifest } from './image-manifest.js'
import { type BlobSample, imageOrSamples } from './runnable-image.js'
import { sbomLayers } from './sbom.js'

/** The most layers of one manifest that count as SBOMs, and as signatures. */
export const ATTACHED_LAYERS_MAX = 16

/** What a manifest is, as far as vulnerabilities and rules are concerned. */
export interface ManifestRole {
  /** Whether the manifest alone shows that a container can run from it. `ManifestRoles.isImage` also reads its blobs. */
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

/** No content is refused. */
export function readManifestRole(bytes: Uint8Array): ManifestRole {
  const parsed = unlessRefused(() => parseManifest(bytes))
  // An earlier release took larger manifests. Such a one must not pass the rules unseen.
  return parsed === undefined ? { ...NO_ROLE, isImage: true } : roleOf(parsed, bytes)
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
