import { execFileSync, spawnSync } from 'node:child_process'
import { inspect } from 'node:util'
import { describe, expect, test } from 'vitest'
import { SecretText } from '../model/secret-text.js'
import { nodeRandom } from '../runtime/node-random.js'
import { PortableCrypto } from './crypto.js'
import { encryptedKeyPem, findEncryptedKey } from './encrypted-key.js'
import { Ed25519Signer, publicKeyPem } from './signer.js'

const signer = Ed25519Signer.fromSeed(new Uint8Array(32).fill(5))
const passphrase = new SecretText('grüne Wiese, 7 cows')
const pem = encryptedKeyPem(signer, passphrase, nodeRandom)

const hasOpenssl = spawnSync('openssl', ['version']).status === 0
const openssl = (args: readonly string[], input: string) =>
  execFileSync('openssl', args, {
    input,
    encoding: 'utf8',
    stdio: ['pipe', 'pipe', 'ignore'],
    env: { ...process.env, PASSPHRASE: passphrase.reveal() },
  })

describe('an encrypted key', () => {
  test('is the same key when it is read with its passphrase', () => {
    expect(Ed25519Signer.fromPem(pem, 'k.pem', passphrase).keyId).toBe(signer.keyId)
    expect(Ed25519Signer.fromPem(pem.replaceAll('\n', ' '), 'k.pem', passphrase).keyId).toBe(signer.keyId)
  })

  test('is refused with a wrong passphrase, and without one, each in its own words', () => {
    const read = (given?: SecretText) => () => Ed25519Signer.fromPem(pem, 'k.pem', given)
    expect(read()).toThrow('k.pem is encrypted, and there is no passphrase for it')
    for (const wrong of ['', 'grüne Wiese, 8 cows', 'x'.repeat(5_000)])
      expect(read(new SecretText(wrong))).toThrow('the passphrase for k.pem is wrong, or the file is damaged')
  })

  test('looks different each time, and shows its public half only', () => {
    const again = encryptedKeyPem(signer, passphrase, nodeRandom)
    expect(again).not.toBe(pem)
    const found = findEncryptedKey(again, 'k.pem')
    expect(found?.publicKey).toEqual(signer.publicKey)
    expect(found?.pem).not.toContain('PUBLIC')
    expect(findEncryptedKey(signer.exportPem(), 'k.pem')).toBeUndefined()
    expect(findEncryptedKey(found?.pem ?? '', 'k.pem')).toMatchObject({ publicKey: undefined })
  })

  test('is refused by the portable implementation, which says what to do', () => {
    expect(() => new PortableCrypto(nodeRandom).importKeyPem(pem)).toThrow(/it is encrypted; `openssl pkey/)
  })

  test.skipIf(!hasOpenssl)('is read by openssl', () => {
    const plain = openssl(['pkey', '-passin', 'env:PASSPHRASE'], pem)
    expect(Ed25519Signer.fromPem(plain, 'plain').keyId).toBe(signer.keyId)
    expect(openssl(['pkey', '-passin', 'env:PASSPHRASE', '-pubout'], pem)).toBe(
      publicKeyPem(signer.publicKey),
    )
    expect(() => openssl(['pkey', '-passin', 'pass:wrong'], pem)).toThrow()
  })

  test.skipIf(!hasOpenssl).each([
    ['PBKDF2', []],
    ['scrypt', ['-scrypt']],
    ['PBKDF2 with other parameters', ['-v2', 'aes-128-cbc', '-v2prf', 'hmacWithSHA512', '-iter', '5000']],
  ])('that openssl wrote with %s is read', (_, options) => {
    const made = openssl(['pkcs8', '-topk8', '-passout', 'env:PASSPHRASE', ...options], signer.exportPem())
    expect(made).toContain('BEGIN ENCRYPTED PRIVATE KEY')
    expect(Ed25519Signer.fromPem(made, 'k.pem', passphrase).keyId).toBe(signer.keyId)
  })
})

test('a secret text prints as redacted, however it is printed', () => {
  const shown = [
    `${passphrase}`,
    JSON.stringify({ passphrase }),
    inspect({ passphrase }),
    String([passphrase]),
  ]
  for (const each of shown) {
    expect(each).toContain('[redacted]')
    expect(each).not.toContain('Wiese')
  }
  expect(inspect(passphrase, { showHidden: true, depth: 9, customInspect: false })).not.toContain('Wiese')
})
