import type { VerifiedKey } from '../model/command.js'
import type { ContentHash, Digest } from '../model/content-hash.js'
import { MarketplaceError } from '../model/error.js'
import { LIMITS } from '../model/limit.js'
import type { KeyId, PackageMetadata, Signature } from '../model/metadata.js'
import { formatOwnerScope } from '../model/owner-scope.js'
import { formatPackageId, type PackageRef } from '../model/package-id.js'
import { quoted } from '../model/quoted.js'
import type { SignedFile } from '../model/signed-write.js'
import { keyIdOf, requirePublicKey, SIGNATURE_BYTES, type SignatureVerifier } from './public-key.js'
import {
  type Change,
  changeForm,
  fileForm,
  type OwnerChange,
  ownerChangeForm,
  publishForm,
  signedFormSha256,
} from './signed-form.js'

/** A received publish: metadata and content hash, the signatures, and the public keys to verify them. */
export interface SignedPublish {
  readonly metadata: PackageMetadata
  /** Absent for a metadata-only version. */
  readonly contentHash: ContentHash | undefined
  readonly signatures: readonly Signature[]
  /** Raw, 32 bytes each, in any order. Must contain the key of each signature. */
  readonly publicKeys: readonly Uint8Array[]
  readonly file?: SignedFile | undefined
}

/** One signature that still has to be verified. */
export interface SignatureClaim {
  readonly publicKey: Uint8Array
  /** The signed bytes. */
  readonly bytes: Uint8Array
  /** 64 bytes. */
  readonly signature: Uint8Array
  /** Returns the error to throw if the signature is not valid. */
  refusal(): MarketplaceError
}

/** The signatures of a publish that still have to be verified, and the verdict that applies if all are valid. */
export interface PublishClaims {
  readonly claims: readonly SignatureClaim[]
  readonly verdict: PublishVerdict
}

export interface PublishVerdict {
  /** In the order of the signatures. */
  readonly verifiedKeys: readonly VerifiedKey[]
  readonly signedFormSha256: Digest
}

/**
 * Verifies all signatures of a publish. One invalid signature is enough to refuse it, so no unverified signature is
 * ever stored. Apply decides later, from replicated facts, whether the signers own the package.
 * @throws SIGNATURE_MISSING, SIGNATURE_INVALID, LIMIT_EXCEEDED
 */
export function verifyPublish(publish: SignedPublish, verifier: SignatureVerifier): PublishVerdict {
  const { claims, verdict } = publishClaims(publish)
  for (const claim of claims)
    if (!verifier.verify(claim.publicKey, claim.bytes, claim.signature)) throw claim.refusal()
  return verdict
}

/**
 * Makes all checks of {@link verifyPublish} except the verification of the signatures itself. Callers with many
 * signatures verify them on another thread.
 * @throws SIGNATURE_MISSING, SIGNATURE_INVALID, LIMIT_EXCEEDED
 */
export function publishClaims(publish: SignedPublish): PublishClaims {
  const { metadata, contentHash, signatures } = publish
  const what = formatPackageId(metadata.id)
  if (signatures.length === 0) {
    throw new MarketplaceError({
      reason: 'SIGNATURE_MISSING',
      field: 'signatures',
      message: `${what} is not signed`,
      help: 'publish with `ggen-market publish`, which signs, or sign the form described in proto/test-vectors/README.md with an Ed25519 key',
    })
  }
  if (signatures.length > LIMITS.signaturesMax) {
    throw new MarketplaceError({
      reason: 'LIMIT_EXCEEDED',
      field: 'signatures',
      message: `${what} has ${signatures.length} signatures, the limit is ${LIMITS.signaturesMax}`,
      help: `send at most ${LIMITS.signaturesMax} signatures`,
    })
  }
  const bytes = publishForm(metadata, contentHash)
  const keys = keysById(publish.publicKeys)
  const seen = new Set<KeyId>()
  const claims: SignatureClaim[] = []
  const verifiedKeys = signatures.map((signature, at) => {
    const field = `signatures[${at}]`
    if (seen.has(signature.keyId)) throw invalid(field, what, `key ${signature.keyId} has signed twice`)
    seen.add(signature.keyId)
    const publicKey = keys.get(signature.keyId)
    if (publicKey === undefined)
      throw invalid(field, what, `public key ${signature.keyId} is missing in the request`)
    claims.push(claimOf(bytes, signature, publicKey, field, what))
    return { keyId: signature.keyId, publicKey }
  })
  const { file } = publish
  if (file !== undefined) {
    if (`${file.signatures.map(({ keyId }) => keyId)}` !== `${[...seen]}`)
      throw invalid('file.signatures', file.name, 'it needs the signers of its version, in the same order')
    claims.push(...fileClaims(metadata.id, file, (keyId) => keys.get(keyId)))
  }
  return { claims, verdict: { verifiedKeys, signedFormSha256: signedFormSha256(bytes) } }
}

/** Returns the signatures of a file, which still have to be verified. @throws SIGNATURE_INVALID */
export function fileClaims(
  ref: PackageRef,
  file: SignedFile,
  publicKeyOf: (keyId: KeyId) => Uint8Array | undefined,
): readonly SignatureClaim[] {
  if (file.signatures.length === 0) throw invalid('file.signatures', file.name, 'it has none')
  const form = fileForm(ref, file)
  return file.signatures.map((signature, at) => {
    const [field, publicKey] = [`file.signatures[${at}]`, publicKeyOf(signature.keyId)]
    if (publicKey === undefined) throw invalid(field, file.name, `public key ${signature.keyId} is missing`)
    return claimOf(form, signature, publicKey, field, file.name)
  })
}

/**
 * Verifies the signature of a yank, unyank or deprecation. Apply checks the age of the signature against log time.
 * @throws SIGNATURE_MISSING, SIGNATURE_INVALID
 */
export function verifyChange(
  change: Change,
  signature: Signature | undefined,
  publicKey: Uint8Array,
  verifier: SignatureVerifier,
): VerifiedKey {
  const what = `${change.action} of ${formatPackageId(change.id)}`
  return verifySigned(changeForm(change), what, signature, publicKey, verifier)
}

/**
 * Verifies the signature of a change of owners. Apply checks the age of the signature against log time.
 * @throws SIGNATURE_MISSING, SIGNATURE_INVALID
 */
export function verifyOwnerChange(
  change: OwnerChange,
  signature: Signature | undefined,
  publicKey: Uint8Array,
  verifier: SignatureVerifier,
): VerifiedKey {
  const what = `${change.action} of ${formatOwnerScope(change.scope)}`
  return verifySigned(ownerChangeForm(change), what, signature, publicKey, verifier)
}

function verifySigned(
  form: Uint8Array,
  what: string,
  signature: Signature | undefined,
  publicKey: Uint8Array,
  verifier: SignatureVerifier,
): VerifiedKey {
  if (signature === undefined) {
    throw new MarketplaceError({
      reason: 'SIGNATURE_MISSING',
      field: 'signature',
      message: `${what} is not signed`,
      help: 'sign the change form described in proto/test-vectors/README.md with a key that owns the package',
    })
  }
  requirePublicKey(publicKey, 'public_key')
  if (keyIdOf(publicKey) !== signature.keyId)
    throw invalid('signature', what, `key id ${signature.keyId} does not match the public key in the request`)
  const claim = claimOf(form, signature, publicKey, 'signature', what)
  if (!verifier.verify(publicKey, form, claim.signature)) throw claim.refusal()
  return { keyId: signature.keyId, publicKey }
}

function keysById(publicKeys: readonly Uint8Array[]): Map<KeyId, Uint8Array> {
  const keys = new Map<KeyId, Uint8Array>()
  if (publicKeys.length > LIMITS.signaturesMax) {
    throw new MarketplaceError({
      reason: 'LIMIT_EXCEEDED',
      field: 'public_keys',
      message: `the request has ${publicKeys.length} public keys, the limit is ${LIMITS.signaturesMax}`,
      help: 'send one public key for each signature',
    })
  }
  publicKeys.forEach((publicKey, at) => {
    requirePublicKey(publicKey, `public_keys[${at}]`)
    keys.set(keyIdOf(publicKey), publicKey)
  })
  return keys
}

function claimOf(
  bytes: Uint8Array,
  signature: Signature,
  publicKey: Uint8Array,
  field: string,
  what: string,
): SignatureClaim {
  if (signature.algorithm !== 'ed25519')
    throw invalid(`${field}.algorithm`, what, `algorithm ${quoted(signature.algorithm)} is not supported`)
  if (signature.value.length !== SIGNATURE_BYTES)
    throw invalid(
      `${field}.value`,
      what,
      `it has ${signature.value.length} bytes instead of ${SIGNATURE_BYTES}`,
    )
  return {
    publicKey,
    bytes,
    signature: signature.value,
    refusal: () => invalid(`${field}.value`, what, `it is not valid under key ${signature.keyId}`),
  }
}

function invalid(field: string, what: string, why: string): MarketplaceError {
  return new MarketplaceError({
    reason: 'SIGNATURE_INVALID',
    field,
    message: `the signature of ${what} is refused: ${why}`,
    help: 'sign the bytes described in proto/test-vectors/README.md, with exactly the metadata and content hash that you send',
  })
}
