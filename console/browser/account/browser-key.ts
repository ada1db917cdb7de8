import { hexToBytes } from '../../../src/model/codec.js'
import { keyIdOf } from '../../../src/trust/public-key.js'

const ALGORITHM = 'Ed25519'
const DATABASE = 'ggen-market'
const STORE = 'keys'
const TEMPORARY = ' temporary'

/** What the browser keeps for a registry. Not even its own scripts can read the private key. */
interface KeptKey {
  readonly pair: CryptoKeyPair
  /** The account that the key belongs to, as far as this browser knows. */
  readonly account?: string | undefined
  /** The token of the last session, which the next one ends. */
  readonly tokenId?: string | undefined
  readonly isPassword?: boolean
  /** The invitation that it has tried to accept. The answer may have been lost. */
  readonly invitationId?: string
}

/**
 * A key of this browser for one registry. It signs, and never leaves the browser. The lasting key stays until somebody removes it. SSO and a
 * password give a temporary key for one session, which leaves the lasting one alone: that may be the only key of somebody else.
 */
export class BrowserKey {
  private constructor(
    private readonly slot: string,
    private kept: KeptKey,
    readonly publicKey: Uint8Array,
  ) {}

  /** Returns the lasting key, or a new one. Undefined: the browser cannot make such keys, or not on this connection. */
  static async open(clusterId: string): Promise<BrowserKey | undefined> {
    try {
      return (await BrowserKey.#read(clusterId)) ?? (await BrowserKey.#make(clusterId))
    } catch {
      return undefined
    }
  }

  /** Returns the key that began the last session, or else the lasting one. */
  static async find(clusterId: string): Promise<BrowserKey | undefined> {
    const temporary = await BrowserKey.findTemporary(clusterId)
    return temporary?.account === undefined ? BrowserKey.#read(clusterId) : temporary
  }

  static findTemporary(clusterId: string): Promise<BrowserKey | undefined> {
    return BrowserKey.#read(`${clusterId}${TEMPORARY}`)
  }

  /** Replaces the temporary key. @param loginSeed what a password has unsealed. Default: a new key */
  static makeTemporary(clusterId: string, loginSeed?: Uint8Array): Promise<BrowserKey> {
    return BrowserKey.#make(`${clusterId}${TEMPORARY}`, loginSeed)
  }

  static async #read(slot: string): Promise<BrowserKey | undefined> {
    const kept = await inStore<KeptKey | undefined>('readonly', (store) => store.get(slot))
    return kept && new BrowserKey(slot, kept, await rawKey(kept.pair.publicKey))
  }

  static async #make(slot: string, loginSeed?: Uint8Array): Promise<BrowserKey> {
    const pair = await (loginSeed === undefined
      ? crypto.subtle.generateKey(ALGORITHM, false, ['sign', 'verify'])
      : pairOfSeed(loginSeed))
    const key = new BrowserKey(slot, { pair }, await rawKey(pair.publicKey))
    await key.keep({ isPassword: loginSeed !== undefined })
    return key
  }

  get isTemporary(): boolean {
    return this.slot.endsWith(TEMPORARY)
  }

  /** Whether it is the login token of a password, which only reads and makes tokens. */
  get isPassword(): boolean {
    return this.kept.isPassword === true
  }

  get invitationId(): string | undefined {
    return this.kept.invitationId
  }

  get keyId(): string {
    return keyIdOf(this.publicKey)
  }

  get account(): string | undefined {
    return this.kept.account
  }

  get tokenId(): string | undefined {
    return this.kept.tokenId
  }

  sign(bytes: Uint8Array): Promise<Uint8Array> {
    return signWith(this.kept.pair, bytes)
  }

  /** Notes what the browser learned about the key. */
  async keep(news: Partial<Omit<KeptKey, 'pair'>>): Promise<void> {
    this.kept = { ...this.kept, ...news }
    await inStore('readwrite', (store) => store.put(this.kept, this.slot))
  }

  async forget(): Promise<void> {
    await inStore('readwrite', (store) => store.delete(this.slot))
  }
}

/** Makes a key that can be written down as a token. */
export async function makeTokenSeed(): Promise<{
  readonly seed: Uint8Array
  readonly publicKey: Uint8Array
}> {
  const { privateKey, publicKey } = await crypto.subtle.generateKey(ALGORITHM, true, ['sign', 'verify'])
  const pkcs8 = new Uint8Array(await crypto.subtle.exportKey('pkcs8', privateKey))
  // The seed comes last (RFC 8410 §7).
  return { seed: pkcs8.slice(-32), publicKey: await rawKey(publicKey) }
}

/** Returns the key that a token stands for. */
export async function keyOfSeed(seed: Uint8Array): Promise<Pick<BrowserKey, 'publicKey' | 'sign'>> {
  const pair = await pairOfSeed(seed)
  return { publicKey: await rawKey(pair.publicKey), sign: (bytes) => signWith(pair, bytes) }
}

async function pairOfSeed(seed: Uint8Array): Promise<CryptoKeyPair> {
  const pkcs8 = Uint8Array.from([...hexToBytes('302e020100300506032b657004220420'), ...seed])
  const read = (isExtractable: boolean) =>
    crypto.subtle.importKey('pkcs8', pkcs8, ALGORITHM, isExtractable, ['sign'])
  // Only this form of a private key has the public one.
  const { x = '' } = await crypto.subtle.exportKey('jwk', await read(true))
  const publicKey = await crypto.subtle.importKey('jwk', { kty: 'OKP', crv: ALGORITHM, x }, ALGORITHM, true, [
    'verify',
  ])
  return { privateKey: await read(false), publicKey }
}

async function signWith({ privateKey }: CryptoKeyPair, bytes: Uint8Array): Promise<Uint8Array> {
  return new Uint8Array(await crypto.subtle.sign(ALGORITHM, privateKey, Uint8Array.from(bytes)))
}

async function rawKey(key: CryptoKey): Promise<Uint8Array> {
  return new Uint8Array(await crypto.subtle.exportKey('raw', key))
}

async function inStore<T>(
  mode: IDBTransactionMode,
  work: (store: IDBObjectStore) => IDBRequest<T>,
): Promise<T> {
  const opening = indexedDB.open(DATABASE, 1)
  opening.onupgradeneeded = () => opening.result.createObjectStore(STORE)
  const database = await resultOf(opening)
  try {
    const transaction = database.transaction(STORE, mode)
    const request = work(transaction.objectStore(STORE))
    // A request succeeds before its transaction commits. If the browser leaves the page in between, the write is lost.
    await new Promise((resolve, reject) => {
      transaction.oncomplete = resolve
      transaction.onabort = () => reject(transaction.error)
    })
    return request.result
  } finally {
    database.close()
  }
}

function resultOf<T>(request: IDBRequest<T>): Promise<T> {
  return new Promise((resolve, reject) => {
    request.onsuccess = () => resolve(request.result)
    request.onerror = () => reject(request.error)
  })
}
