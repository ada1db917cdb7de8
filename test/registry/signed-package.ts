import { anna, sha256, signedVersion } from '../../src/conformance/signed-package.js'
import { sha256Hash } from '../../src/model/content-hash.js'
import type { PackageMetadata } from '../../src/model/metadata.js'
import type { VersionWithContent } from '../../src/registry/publish/publish.js'

export * from '../../src/conformance/signed-package.js'

/** A version and what is said of its archive, signed. */
export function signedPublish(
  metadata: PackageMetadata,
  archive: Uint8Array,
  parts: Partial<VersionWithContent> = {},
  signer = anna,
): VersionWithContent {
  const contentHash = parts.contentHash ?? sha256Hash(sha256(archive))
  return {
    ...signedVersion(metadata, { contentHash }, signer),
    contentHash,
    sizeBytes: archive.length,
    ...parts,
  }
}
