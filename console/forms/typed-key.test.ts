import { expect, it } from 'vitest'
import { bytesToHex } from '../../src/model/codec.js'
import { Ed25519Signer, publicKeyPem } from '../../src/trust/signer.js'
import { readTypedKey } from './typed-key.js'

const { publicKey } = Ed25519Signer.fromSeed(new Uint8Array(32).fill(7))
const hex = bytesToHex(publicKey)

it('a key can be typed as hex digits or pasted as PEM', () => {
  expect(readTypedKey(` ${hex.toUpperCase()}\n`)).toBe(hex)
  expect(readTypedKey(`${publicKeyPem(publicKey)}\n`)).toBe(hex)
})

it('anything else stays as it is', () => {
  expect(readTypedKey('bob.pub.pem')).toBe('bob.pub.pem')
  const other = '-----BEGIN PUBLIC KEY-----\nAAAA\n-----END PUBLIC KEY-----'
  expect(readTypedKey(other)).toBe(other)
})
