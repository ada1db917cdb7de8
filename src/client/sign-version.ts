import { assert } from '../model/assert.js'
import type { RequestId } from '../model/command.js'
import type { ContentHash } from '../model/content-hash.js'
import { LIMITS } from '../model/limit.js'
import type { SignedVersion } from '../model/signed-write.js'
import { fileForm, publishForm } from '../trust/signed-form.js'
import type { NewVersion } from './new-version.js'

const NO_BYTES = new Uint8Array(0)

/** Signs a version with all its signers. */
export function signVersion(
  { metadata, readme = NO_BYTES, signers, npmManifest, importRank, file }: NewVersion,
  contentHash: ContentHash | undefined,
  requestId: RequestId,
): SignedVersion {
  assert(signers.length > 0, 'a version needs a signer')
  const form = publishForm(metadata, contentHash)
  return {
    metadata,
    contentHash,
    signatures: signers.map((signer) => signer.sign(form)),
    publicKeys: signers.map((signer) => signer.publicKey),
    readme,
    // A larger one would not be stored, and may not fit into a message.
    ...(npmManifest !== undefined && npmManifest.length <= LIMITS.npmManifestBytesMax && { npmManifest }),
    ...(importRank !== undefined && { importRank }),
    ...(file && {
      file: { ...file, signatures: signers.map((signer) => signer.sign(fileForm(metadata.id, file))) },
    }),
    requestId,
  }
}
