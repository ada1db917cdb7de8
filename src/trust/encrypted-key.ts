import { createCipheriv, createPrivateKey, scryptSync } from 'node:crypto'
import type { SecretText } from '../model/secret-text.js'
import type { Secrets } from './crypto.js'
import { der, pemBlock } from './der.js'
import { invalidKeyFile, normalPem } from './pem.js'
import { type Ed25519Signer, publicKeyFromPem, publicKeyPem } from './signer.js'

/**
 * What each guess of a passphrase costs: 16 MiB of memory, five times. OpenSSL refuses keys that need more than 32 MiB. The cipher options
 * of Node derive the key with 2,048 rounds of PBKDF2, so a guess there costs a thousandth of this.
 */
const SCRYPT = { N: 16_384, r: 8, p: 5 }
const KEY_BYTES = 32
const BLOCK_BYTES = 16

const SEQUENCE = 0x30
const INTEGER = 0x02
const OCTETS = 0x04
/** 1.2.840.113549.1.5.13 (RFC 8018 §A.4). */
const PBES2 = Buffer.from('06092a864886f70d01050d', 'hex')
/** 1.3.6.1.4.1.11591.4.11 (RFC 7914 §7). */
const SCRYPT_ID = Buffer.from('06092b06010401da47040b', 'hex')
/** 2.16.840.1.101.3.4.1.42. */
const AES_256_CBC = Buffer.from('060960864801650304012a', 'hex')

/**
 * Returns a private key as encrypted PKCS #8 PEM, which `openssl pkey` reads. The public key follows, so that it can be shown without the pass
 * phrase.
 */
export function encryptedKeyPem(signer: Ed25519Signer, passphrase: SecretText, secrets: Secrets): string {
  const salt = secrets.bytes(BLOCK_BYTES)
  const iv = secrets.bytes(BLOCK_BYTES)
  const cipher = createCipheriv('aes-256-cbc', scryptSync(passphrase.reveal(), salt, KEY_BYTES, SCRYPT), iv)
  const plain = createPrivateKey(signer.exportPem()).export({ format: 'der', type: 'pkcs8' })
  const derivation = der(SEQUENCE, der(OCTETS, salt), integer(SCRYPT.N), integer(SCRYPT.r), integer(SCRYPT.p))
  const scheme = der(
    SEQUENCE,
    der(SEQUENCE, SCRYPT_ID, derivation),
    der(SEQUENCE, AES_256_CBC, der(OCTETS, iv)),
  )
  const encrypted = der(OCTETS, cipher.update(plain), cipher.final())
  const bytes = der(SEQUENCE, der(SEQUENCE, PBES2, scheme), encrypted)
  return `${pemBlock('ENCRYPTED PRIVATE KEY', bytes)}${publicKeyPem(signer.publicKey)}`
}

/** An encrypted private key as its file has it. */
export interface EncryptedKey {
  readonly pem: string
  /** Absent if another program wrote the file. */
  readonly publicKey: Uint8Array | undefined
}

/** Returns undefined if the file holds no encrypted private key. @throws FILE_INVALID */
export function findEncryptedKey(file: string | Uint8Array, where: string): EncryptedKey | undefined {
  const text = normalPem(file, (why) => invalidKeyFile(where, why))
  const [pem] =
    /-----BEGIN ENCRYPTED PRIVATE KEY-----[^-]*-----END ENCRYPTED PRIVATE KEY-----\n/.exec(text) ?? []
  const [open] = /-----BEGIN PUBLIC KEY-----[^-]*-----END PUBLIC KEY-----\n/.exec(text) ?? []
  return pem === undefined
    ? undefined
    : { pem, publicKey: open === undefined ? undefined : publicKeyFromPem(open, where) }
}

/** A positive number below 32,768. */
function integer(value: number): Buffer {
  return der(INTEGER, value < 0x80 ? Buffer.of(value) : Buffer.of(value >> 8, value & 0xff))
}
