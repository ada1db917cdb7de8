import { sha256Hash } from '../model/content-hash.js'
import { MarketplaceError } from '../model/error.js'
import type { KeyId, PackageVersion } from '../model/metadata.js'
import { formatPackageId, type PackageId } from '../model/package-id.js'
import type { SignedFile } from '../model/signed-write.js'
import type { SignatureVerifier } from '../trust/public-key.js'
import { keyIdOf } from '../trust/public-key.js'
import { fileClaims, verifyPublish } from '../trust/signature-check.js'

/**
 * Checks every signature of a version over its metadata and content hash, so that the registry need not be trusted.
 * @param pinned key ids accepted for this package before; one of them must have signed it, and each file
 * @returns the ids of the keys that signed
 * @throws VERIFICATION_FAILED
 */
export function verifyVersion(
  version: PackageVersion,
  publicKeys: readonly Uint8Array[],
  verifier: SignatureVerifier,
  pinned?: readonly KeyId[],
  files: readonly SignedFile[] = [],
): readonly KeyId[] {
  const { metadata, signatures, content } = version
  const id = formatPackageId(metadata.id)
  let keyIds: readonly KeyId[]
  try {
    const contentHash = content && sha256Hash(content.sha256)
    // The signers of all files together may be more than a version can have.
    const keys = new Map(publicKeys.map((key) => [keyIdOf(key), key]))
    const own = signatures.flatMap(({ keyId }) => keys.get(keyId) ?? [])
    const verdict = verifyPublish({ metadata, contentHash, signatures, publicKeys: own }, verifier)
    for (const claim of files.flatMap((file) => fileClaims(metadata.id, file, (keyId) => keys.get(keyId))))
      if (!verifier.verify(claim.publicKey, claim.bytes, claim.signature)) throw claim.refusal()
    keyIds = verdict.verifiedKeys.map((key) => key.keyId)
  } catch (cause) {
    if (!(cause instanceof MarketplaceError)) throw cause
    throw new MarketplaceError({
      reason: 'VERIFICATION_FAILED',
      field: cause.field,
      message: `${id} is not what its author signed: ${cause.message}`,
      help: 'do not use this version; tell its author and the operator of the registry',
      cause,
    })
  }
  for (const signed of [keyIds, ...files.map((file) => file.signatures.map(({ keyId }) => keyId))])
    if (pinned !== undefined && !signed.some((keyId) => pinned.includes(keyId)))
      throw notPinned(metadata.id, signed, pinned)
  return keyIds
}

/** The error for a version that none of the accepted keys signed or allowed. */
export function notPinned(
  id: PackageId,
  signed: readonly KeyId[],
  pinned: readonly KeyId[],
): MarketplaceError {
  return new MarketplaceError({
    reason: 'VERIFICATION_FAILED',
    field: 'signatures',
    message: `${formatPackageId(id)} is signed by ${signed.join(', ')}, but this project has so far accepted only ${pinned.join(', ')}`,
    help: 'ask the author whether the key has changed; if so, remove the package from ggen-market.lock and add it again',
    details: { signed: signed.join(' '), pinned: pinned.join(' ') },
  })
}
