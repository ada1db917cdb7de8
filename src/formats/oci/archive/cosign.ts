// Signatures that cosign makes with a key: https://github.com/sigstore/cosign/blob/main/specs
import { createPublicKey, verify } from 'node:crypto'
import type { Digest } from '../../../model/content-hash.js'
import { formatDigest } from '../../../model/image-name.js'
import { quietly } from '../../../model/quietly.js'
import type { ParsedManifest } from './image-manifest.js'

/** A longer layer is no signature. */
export const SIGNATURE_BYTES_MAX = 64 * 1024
const SIGNATURE_ANNOTATION = 'dev.cosignproject.cosign/signature'
const BUNDLE_TYPE = 'application/vnd.dev.sigstore.bundle'
const SIGNED_PREDICATE = 'https://sigstore.dev/cosign/sign/v1'
const STATEMENT_TYPE = 'application/vnd.in-toto+json'

export interface SignatureLayer {
  readonly digest: Digest
  /** In base64, if the layer is the signed text. Absent for a bundle, which has the signature inside. */
  readonly signature?: string | undefined
}

export function signatureLayers({ layers }: ParsedManifest): SignatureLayer[] {
  return layers.flatMap(({ digest, sizeBytes, mediaType, annotations }) => {
    const signature = annotations[SIGNATURE_ANNOTATION] || undefined
    const isSignature = signature !== undefined || mediaType?.startsWith(BUNDLE_TYPE) === true
    return isSignature && sizeBytes <= SIGNATURE_BYTES_MAX ? [{ digest, signature }] : []
  })
}

/**
 * Whether a layer says that one of the keys has signed an image. An attestation about the image is no such signature.
 * @param keys as DER in base64
 */
export function signsImage(
  layer: SignatureLayer,
  bytes: Uint8Array,
  image: Digest,
  keys: readonly string[],
): boolean {
  // Anybody who may push chooses these bytes, so every step can fail.
  const signed = quietly(() =>
    layer.signature === undefined ? inBundle(bytes, image) : inPayload(layer.signature, bytes, image),
  )
  return signed !== undefined && keys.some((key) => quietly(() => isSignedBy(key, signed)) === true)
}

interface Signed {
  readonly text: Uint8Array
  readonly signature: string
}

function inPayload(signature: string, text: Uint8Array, image: Digest): Signed | undefined {
  const { critical } = JSON.parse(new TextDecoder().decode(text))
  return critical.image['docker-manifest-digest'] === formatDigest(image) ? { text, signature } : undefined
}

function inBundle(bytes: Uint8Array, image: Digest): Signed | undefined {
  const { payload, payloadType, signatures } = JSON.parse(new TextDecoder().decode(bytes)).dsseEnvelope
  const statement = Buffer.from(payload, 'base64')
  const { predicateType, subject } = JSON.parse(statement.toString())
  const isAboutImage = subject.some((each: { digest: { sha256: string } }) => each.digest.sha256 === image)
  if (payloadType !== STATEMENT_TYPE || predicateType !== SIGNED_PREDICATE || !isAboutImage) return undefined
  const start = `DSSEv1 ${STATEMENT_TYPE.length} ${STATEMENT_TYPE} ${statement.length} `
  return { text: Buffer.concat([Buffer.from(start), statement]), signature: signatures[0].sig }
}

function isSignedBy(der: string, { text, signature }: Signed): boolean {
  const key = createPublicKey({ key: Buffer.from(der, 'base64'), format: 'der', type: 'spki' })
  const hashes = key.asymmetricKeyType === 'ed25519' ? [null] : ['sha256', 'sha384', 'sha512']
  return hashes.some((hash) => verify(hash, text, key, Buffer.from(signature, 'base64')))
}
