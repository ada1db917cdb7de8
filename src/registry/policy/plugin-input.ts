import type { PackageMetadata, PackageVersion } from '../../model/metadata.js'
import type { SignedVersion } from '../../model/signed-write.js'
import type { PluginVersion } from '../../plugin/plugin.js'

/** Returns a version that is about to be published as plugins see it. */
export function newVersionFor(
  {
    metadata,
    contentHash,
    file,
    signatures,
  }: Pick<SignedVersion, 'metadata' | 'contentHash' | 'file' | 'signatures'>,
  sizeBytes = 0,
): PluginVersion {
  return {
    ...described(metadata),
    ...(contentHash !== undefined && {
      contentHash: { algorithm: contentHash.algorithm, digest: contentHash.digest },
    }),
    ...(file !== undefined && {
      fileName: file.name,
      contentHash: { algorithm: 'sha256', digest: file.sha256 },
    }),
    ...(sizeBytes > 0 && { sizeBytes }),
    keyIds: signatures.map(({ keyId }) => keyId),
  }
}

/** Returns a stored version as plugins see it. Only replicated facts, so all nodes return the same. */
export function storedVersionFor(version: PackageVersion): PluginVersion {
  const { metadata, content, signatures, publishedAtMs, yanked, deprecated } = version
  return {
    ...described(metadata),
    ...(content !== undefined && {
      contentHash: { algorithm: 'sha256', digest: content.sha256 },
      sizeBytes: content.sizeBytes,
    }),
    keyIds: signatures.map(({ keyId }) => keyId),
    publishedAt: new Date(publishedAtMs).toISOString(),
    yanked,
    ...(deprecated !== undefined && { deprecated }),
  }
}

function described({ id, ...rest }: PackageMetadata): Omit<PluginVersion, 'keyIds'> {
  const { namespace, name, version } = id
  return { id: { ...(namespace !== undefined && { namespace }), name, version }, ...rest }
}
