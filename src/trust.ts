/**
 * Signatures, checksums and chains of trust for browsers and other runtimes without Node's modules. A bundler needs no settings for it.
 *
 * ```ts
 * import { PortableCrypto } from 'ggen-marketplace/trust'
 *
 * const verifier = new PortableCrypto({ bytes: (length) => crypto.getRandomValues(new Uint8Array(length)) })
 * verifier.verifySignature(publicKey, message, signature)
 * ```
 *
 * @module
 */
export type { CryptoVerifier, SignedMessage, Signer } from './interface/crypto-verifier.js'
export type {
  ChainLink,
  Distrust,
  DistrustReason,
  SigningClaim,
  TrustVerdict,
} from './interface/trust-chain.js'
export type { ContentHash, Digest } from './model/content-hash.js'
export { type ErrorReason, MarketplaceError } from './model/error.js'
export type { PackageMetadata, Signature } from './model/metadata.js'
export { type PackageRef, parsePackageRef } from './model/package-id.js'
export { PortableCrypto } from './trust/crypto.js'
export { fileForm, publishForm } from './trust/signed-form.js'
export { TrustedKeys } from './trust/trusted-keys.js'
