import { generateKeyPairSync } from 'node:crypto'
import { LRUCache } from 'lru-cache'
import nacl from 'tweetnacl'
import { type FinishedLogin, FinishedLogins } from '../../../access/finished-logins.js'
import { LOGIN_LIMITS } from '../../../access/login-limits.js'
import type { AccessCalls } from '../../../client/calls/access-calls.js'
import { undefinedOn } from '../../../model/error.js'
import { LIMITS } from '../../../model/limit.js'
import type { Clock } from '../../../runtime/clock.js'

/** When the login began, in base 36, and a key in base64url. */
const PAGE_ID = /^([0-9a-z]{1,11})-([\w-]{43})$/
/** The id of the page, and the private key for its key. */
const SECRET = /^([\w-]{45,55})_([\w-]{43})$/
/** Each box has a new key, so its nonce need not differ. */
const NONCE = new Uint8Array(nacl.box.nonceLength)

/** The addresses of a login under way. */
export interface OpenedLogin {
  /** Part of the address that the user opens. */
  readonly pageId: string
  /** Part of the address that gives the token. Only the client that logs in knows it. */
  readonly secret: string
}

type Nodes = Pick<AccessCalls, 'finishLogin' | 'findLogin'>

/**
 * Logins that wait until a user has given a token to a page. Any gateway can take any step. A login that has begun is only its two addresses:
 * that of the page has a public key, and that of the client the private one. The token waits in the memory of the nodes, encrypted with that key.
 */
export class LoginSessions {
  /** For nodes of earlier releases, and nodes that have no members to tell. Then the client asks until it reaches this gateway. */
  readonly #own: FinishedLogins
  /** No gateway can vouch for an address to another, so each knows only the clients that it has heard from. */
  readonly #addresses = new LRUCache<string, string>({ max: LOGIN_LIMITS.finishedMax })

  constructor(
    private readonly clock: Clock,
    private readonly nodes: Nodes,
  ) {
    this.#own = new FinishedLogins(() => clock.monotonicMs())
  }

  open(): OpenedLogin {
    const { publicKey, privateKey } = newKeys()
    const pageId = `${Math.floor(this.clock.wallMs()).toString(36)}-${publicKey.toString('base64url')}`
    return { pageId, secret: `${pageId}_${privateKey.toString('base64url')}` }
  }

  /** Notes the address of the client that has this secret. The first one stays. */
  noteAddress(secret: string, address: string): void {
    const [, pageId = ''] = SECRET.exec(secret) ?? []
    if (this.#keyOf(pageId) !== undefined && !this.#addresses.has(pageId))
      this.#addresses.set(pageId, address)
  }

  /** Returns undefined if this gateway has had no request of the client. */
  addressOf(pageId: string): string | undefined {
    return this.#addresses.get(pageId)
  }

  /** Whether the page of a login still waits for a token. */
  async isOpen(pageId: string): Promise<boolean> {
    return this.#keyOf(pageId) !== undefined && (await this.#find(pageId)) === undefined
  }

  /**
   * @param nodes calls in the name of the token
   * @returns false if the login has ended
   */
  async finish(pageId: string, token: string, nodes: Nodes): Promise<boolean> {
    const key = this.#keyOf(pageId)
    if (key === undefined || this.#own.find(pageId) !== undefined) return false
    const { publicKey, privateKey } = newKeys()
    const sealed = Buffer.concat([publicKey, nacl.box(Buffer.from(token), NONCE, key, privateKey)])
    const isAccepted = await nodes.finishLogin(pageId, sealed).catch(ifUnsupported)
    return isAccepted !== false && this.#own.finish(pageId, sealed)
  }

  /** Returns the token, or `waiting` if there is none yet, or undefined if there is no such login. */
  async collect(secret: string): Promise<{ readonly token: string } | 'waiting' | undefined> {
    const [, pageId = '', privateKey = ''] = SECRET.exec(secret) ?? []
    if (this.#keyOf(pageId) === undefined) return undefined
    const found = await this.#find(pageId)
    if (found === undefined) return 'waiting'
    const { sealedToken: sealed } = found
    const { publicKeyLength } = nacl.box
    if (sealed === undefined || sealed.length < publicKeyLength) return undefined
    const [from, box] = [sealed.subarray(0, publicKeyLength), sealed.subarray(publicKeyLength)]
    const token = nacl.box.open(box, NONCE, from, Buffer.from(privateKey, 'base64url'))
    return token === null ? undefined : { token: Buffer.from(token).toString() }
  }

  /** Returns the public key of a login that has not expired. */
  #keyOf(pageId: string): Buffer | undefined {
    const [, began = '', key = ''] = PAGE_ID.exec(pageId) ?? []
    const ageMs = this.clock.wallMs() - Number.parseInt(began, 36)
    // The gateway that began it has another clock.
    const isCurrent = ageMs > -LIMITS.signedAtSkewMs && ageMs < LOGIN_LIMITS.loginMs
    return isCurrent ? Buffer.from(key, 'base64url') : undefined
  }

  async #find(pageId: string): Promise<FinishedLogin | undefined> {
    return this.#own.find(pageId) ?? (await this.nodes.findLogin(pageId).catch(ifUnsupported))
  }
}

/** Returns X25519 keys. Anybody can begin a login, and Node makes them far faster than tweetnacl. */
function newKeys(): { readonly publicKey: Buffer; readonly privateKey: Buffer } {
  const { publicKey, privateKey } = generateKeyPairSync('x25519', {
    publicKeyEncoding: { type: 'spki', format: 'der' },
    privateKeyEncoding: { type: 'pkcs8', format: 'der' },
  })
  // Both forms end with the key itself (RFC 8410).
  return { publicKey: publicKey.subarray(-32), privateKey: privateKey.subarray(-32) }
}

const ifUnsupported = undefinedOn('UNSUPPORTED')
