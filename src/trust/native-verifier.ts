import { hasReason } from '../model/error.js'
import { ASIDE_MAX, OpensslVerifier } from './openssl-verifier.js'
import { PUBLIC_KEY_BYTES, SIGNATURE_BYTES, type SignatureVerifier } from './public-key.js'

interface NativeEd25519 extends Required<Omit<SignatureVerifier, 'verifyAllAside'>> {
  verifyAllAside(
    publicKeys: Uint8Array,
    messages: Uint8Array,
    ends: Uint32Array,
    signatures: Uint8Array,
  ): Promise<boolean>
}

/** The part of the native module that verifies signatures. */
interface NativeTrust {
  readonly NativeEd25519: new () => NativeEd25519
}

/**
 * The verifier for servers. It uses the native module, which takes half the time of OpenSSL and makes the same checks.
 * If the module is missing, OpenSSL takes its place.
 */
export class NativeVerifier implements SignatureVerifier {
  #verifier: NativeEd25519 | OpensslVerifier | undefined
  #aside = 0

  /** @param load loads the native module, when the first signature arrives */
  constructor(private readonly load: () => NativeTrust) {}

  verify(publicKey: Uint8Array, message: Uint8Array, signature: Uint8Array): boolean {
    return this.#loaded().verify(publicKey, message, signature)
  }

  verifyAside(publicKey: Uint8Array, message: Uint8Array, signature: Uint8Array): Promise<boolean> {
    if (this.#aside >= ASIDE_MAX) return Promise.resolve(this.verify(publicKey, message, signature))
    const verdict = this.#loaded().verifyAside(publicKey, message, signature)
    this.#aside++
    return verdict.finally(() => this.#aside--)
  }

  verifyAllAside(
    publicKeys: readonly Uint8Array[],
    messages: readonly Uint8Array[],
    signatures: readonly Uint8Array[],
  ): Promise<boolean> {
    const verifier = this.#loaded()
    const isWhole =
      publicKeys.every(({ length }) => length === PUBLIC_KEY_BYTES) &&
      signatures.every(({ length }) => length === SIGNATURE_BYTES)
    if (!isWhole) return Promise.resolve(false)
    if ('verifyAllAside' in verifier) {
      let end = 0
      const ends = Uint32Array.from(messages, ({ length }) => (end += length))
      // An array for each would cost the caller half as much as the verification.
      return verifier.verifyAllAside(
        Buffer.concat(publicKeys),
        Buffer.concat(messages),
        ends,
        Buffer.concat(signatures),
      )
    }
    const one = (key: Uint8Array, at: number) =>
      verifier.verify(key, messages[at] as Uint8Array, signatures[at] as Uint8Array)
    return Promise.resolve(publicKeys.every(one))
  }

  #loaded(): NativeEd25519 | OpensslVerifier {
    this.#verifier ??= this.#load()
    return this.#verifier
  }

  #load(): NativeEd25519 | OpensslVerifier {
    try {
      return new (this.load().NativeEd25519)()
    } catch (error) {
      if (hasReason(error, 'NATIVE_MODULE_MISSING')) return new OpensslVerifier()
      throw error
    }
  }
}
