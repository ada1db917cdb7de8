import { createPrivateKey, X509Certificate } from 'node:crypto'
import { quietly } from '../model/quietly.js'
import { der, pemBlock } from './der.js'
import { PKCS8_PREFIX } from './portable-signer.js'
import { PUBLIC_KEY_BYTES } from './public-key.js'
import { Ed25519Signer } from './signer.js'

/** A certificate with its key, both as PEM. */
export interface NodeCertificate {
  readonly cert: string
  readonly key: string
}

/**
 * Makes the certificate with which a node proves its key to other members (RFC 5280 §4.1, RFC 8410 §3). It says nothing else, and
 * the same key always gives the same certificate. It is signed by its own key and valid at any time, since members compare the
 * key with the one that they remember.
 */
export function nodeCertificate(seed: Uint8Array): NodeCertificate {
  const signer = Ed25519Signer.fromSeed(seed)
  const name = der(0x30, der(0x31, der(0x30, COMMON_NAME, der(0x0c, Buffer.from('ggen-market node')))))
  const always = der(0x30, der(0x17, Buffer.from('000101000000Z')), der(0x18, Buffer.from('99991231235959Z')))
  const publicKey = der(0x30, ED25519, der(0x03, Buffer.of(0), signer.publicKey))
  const content = der(0x30, VERSION_3, SERIAL_1, ED25519, name, always, name, publicKey)
  const signature = der(0x03, Buffer.of(0), signer.sign(content).value)
  const secret = createPrivateKey({
    key: Buffer.concat([PKCS8_PREFIX, seed]),
    format: 'der',
    type: 'pkcs8',
  })
  return {
    cert: pemBlock('CERTIFICATE', der(0x30, content, ED25519, signature)),
    key: secret.export({ format: 'pem', type: 'pkcs8' }) as string,
  }
}

/** Returns the raw Ed25519 key of a certificate in DER. Undefined if it has a key of another kind, or is no certificate. */
export function keyOfCertificate(certificate: Uint8Array): Uint8Array | undefined {
  const key = quietly(() => new X509Certificate(certificate).publicKey)
  if (key?.asymmetricKeyType !== 'ed25519') return undefined
  return Uint8Array.from(key.export({ format: 'der', type: 'spki' }).subarray(-PUBLIC_KEY_BYTES))
}

/** AlgorithmIdentifier of Ed25519: 1.3.101.112. */
const ED25519 = Buffer.from('300506032b6570', 'hex')
const COMMON_NAME = Buffer.from('0603550403', 'hex')
const VERSION_3 = Buffer.from('a003020102', 'hex')
const SERIAL_1 = Buffer.from('020101', 'hex')
