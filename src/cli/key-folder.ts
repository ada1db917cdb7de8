import { randomBytes } from 'node:crypto'
import { readdir, readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { MarketplaceError } from '../model/error.js'
import type { KeyId } from '../model/metadata.js'
import type { SecretText } from '../model/secret-text.js'
import { absent } from '../runtime/absent.js'
import { writeFileAtomically } from '../runtime/atomic-file.js'
import { encryptedKeyPem, findEncryptedKey } from '../trust/encrypted-key.js'
import { isEncryptedPem } from '../trust/pem.js'
import { keyIdOf } from '../trust/public-key.js'
import { Ed25519Signer, publicKeyPem } from '../trust/signer.js'
import { hideFromPackages, noHome, refuseUnwritable } from './user-folder.js'

const SUFFIX = '.pem'
const DEFAULT_NAME = 'default'

/** What is known of a key without its passphrase. */
export interface ListedKey {
  readonly keyId: KeyId
  readonly publicKey: Uint8Array
  readonly path: string
  readonly isDefault: boolean
  readonly isEncrypted: boolean
}

/** A key that can sign. */
export interface StoredKey extends ListedKey {
  readonly signer: Ed25519Signer
}

export interface NewKeyOptions {
  readonly makeDefault?: boolean | undefined
  /** Encrypts the file. */
  readonly passphrase?: SecretText | undefined
}

/** The user's private keys, one PEM file each, readable only by the user. A file names the default key. */
export class KeyFolder {
  /**
   * @param userFolder undefined if the user has none; then keys can only be named by their paths
   * @param findPassphrase returns the passphrase for an encrypted file; undefined if there is none
   */
  constructor(
    private readonly userFolder: string | undefined,
    private readonly findPassphrase: (path: string) => Promise<SecretText | undefined> = async () =>
      undefined,
  ) {}

  get #folder(): string {
    if (this.userFolder === undefined) throw noHome()
    return join(this.userFolder, 'keys')
  }

  /** Creates a key. The first one becomes the default. */
  async generate({ makeDefault, passphrase }: NewKeyOptions = {}): Promise<StoredKey> {
    const signer = Ed25519Signer.fromSeed(randomBytes(32))
    const pem =
      passphrase === undefined
        ? signer.exportPem()
        : encryptedKeyPem(signer, passphrase, { bytes: (length) => randomBytes(length) })
    return this.#keep(signer, pem, makeDefault)
  }

  /** Keeps a key that was in use elsewhere. */
  add(signer: Ed25519Signer): Promise<StoredKey> {
    return this.#keep(signer, signer.exportPem())
  }

  /**
   * Copies a key into the folder. An encrypted one stays as it is, with the same passphrase. It replaces the file of the same key.
   * @throws FILE_INVALID
   */
  async import(path: string, { makeDefault }: Pick<NewKeyOptions, 'makeDefault'> = {}): Promise<StoredKey> {
    const file = await readFile(path)
    const signer = await this.#read(file, path)
    const encrypted = findEncryptedKey(file, path)
    const pem =
      encrypted === undefined ? signer.exportPem() : `${encrypted.pem}${publicKeyPem(signer.publicKey)}`
    return this.#keep(signer, pem, makeDefault)
  }

  /** Returns all keys, sorted by id. Needs no passphrase for keys that this class wrote. */
  async list(): Promise<readonly ListedKey[]> {
    const names = await readdir(this.#folder).catch(absent(() => [] as string[]))
    const defaultId = await this.#defaultId()
    const keys: ListedKey[] = []
    for (const name of names.filter((each) => each.endsWith(SUFFIX)).sort()) {
      const path = join(this.#folder, name)
      const file = await readFile(path)
      const encrypted = findEncryptedKey(file, path)
      const publicKey = encrypted?.publicKey ?? (await this.#read(file, path)).publicKey
      const keyId = keyIdOf(publicKey)
      keys.push({
        keyId,
        publicKey,
        path,
        isDefault: keyId === defaultId,
        isEncrypted: encrypted !== undefined,
      })
    }
    return keys
  }

  /**
   * Returns the key with this id or path, or the default key.
   * @returns undefined if no key is named and there is no default
   * @throws KEY_NOT_FOUND, FILE_INVALID; CONFIG_INVALID if the user's folder is needed and there is none
   */
  async find(named: string | undefined): Promise<StoredKey | undefined> {
    const isId = named !== undefined && /^[0-9a-f]{16}$/.test(named)
    const wanted = named ?? (await this.#defaultId())
    if (wanted === undefined) return undefined
    const path = named === undefined || isId ? this.#pathOf(wanted) : named
    const file = await readFile(path).catch(absent(() => undefined))
    if (file === undefined) {
      throw new MarketplaceError({
        reason: 'KEY_NOT_FOUND',
        field: '--key',
        message: `there is no key ${path}`,
        help: 'run `ggen-market keys list` to see your keys, or `ggen-market keys generate` to create one',
      })
    }
    const isEncrypted = findEncryptedKey(file, path) !== undefined
    return storedKey(await this.#read(file, path), { path, isDefault: named === undefined, isEncrypted })
  }

  async #read(file: Uint8Array, path: string): Promise<Ed25519Signer> {
    const isEncrypted = findEncryptedKey(file, path) !== undefined
    return Ed25519Signer.fromPem(file, path, isEncrypted ? await this.findPassphrase(path) : undefined)
  }

  async #keep(signer: Ed25519Signer, pem: string, makeDefault = false): Promise<StoredKey> {
    const path = this.#pathOf(signer.keyId)
    refuseUnwritable(this.#folder)
    await writeFileAtomically(path, pem, { mode: 0o600, folderMode: 0o700 })
    await hideFromPackages(this.#folder)
    const isDefault = makeDefault || (await this.#defaultId()) === undefined
    if (isDefault)
      await writeFileAtomically(join(this.#folder, DEFAULT_NAME), `${signer.keyId}\n`, { mode: 0o600 })
    return storedKey(signer, { path, isDefault, isEncrypted: isEncryptedPem(pem) })
  }

  async #defaultId(): Promise<string | undefined> {
    if (this.userFolder === undefined) return undefined
    const text = await readFile(join(this.#folder, DEFAULT_NAME), 'utf8').catch(absent(() => ''))
    return /^[0-9a-f]{16}$/.test(text.trim()) ? text.trim() : undefined
  }

  #pathOf(keyId: string): string {
    return join(this.#folder, `${keyId}${SUFFIX}`)
  }
}

function storedKey(
  signer: Ed25519Signer,
  file: Pick<StoredKey, 'path' | 'isDefault' | 'isEncrypted'>,
): StoredKey {
  return { signer, keyId: signer.keyId, publicKey: signer.publicKey, ...file }
}
