import { createHash } from 'node:crypto'
import { isIP } from 'node:net'
import { createClient, RESP_TYPES } from '@redis/client'
import type { Logger, SharedCache } from 'ggen-marketplace/order'

/** Nobody waits longer for an answer. */
const WAIT_MS = 5
/** Pause before a Redis that was away or slow is asked again. */
const PAUSE_MS = 1_000
const CONNECT_MS = 5_000
/** After this time, Redis forgets an entry. */
const KEPT_S = 24 * 60 * 60
/** What is on its way to Redis. More is not kept, because answers would have to wait for it. */
export const SENDING_BYTES_MAX = 1024 * 1024
/** Keys that Redis looks at in one step. */
const SCAN_KEYS = 1_000
const PREFIX = 'ggen-market:'

type Client = ReturnType<typeof connectionTo>

/** Asks Redis only while it answers fast. All else happens beside the requests. */
export class RedisCache implements SharedCache {
  readonly secret: Uint8Array | undefined
  /** The connection that exists or is being made. */
  #connection: Client | undefined
  /** The same while Redis may be asked. */
  #open: Client | undefined
  #timer: NodeJS.Timeout | undefined
  #sendingBytes = 0
  /** What the log said last, so that it says nothing twice. */
  #trouble = ''
  #isClosed = false

  constructor(
    private readonly url: string,
    private readonly place: string,
    private readonly logger: Logger,
  ) {
    const { password } = new URL(url)
    this.secret = password === '' ? undefined : createHash('sha256').update(password).digest()
    this.#connect()
  }

  async get(key: string): Promise<Buffer | undefined> {
    const client = this.#open
    if (client === undefined) return undefined
    let isAnswered = false
    const answer = client
      .get(PREFIX + key)
      .catch((error: Error) => this.#tell(error))
      .finally(() => {
        isAnswered = true
      })
    const found = await Promise.race([answer, late()])
    if (!isAnswered && this.#open === client) this.#pause(client, () => isAnswered)
    return found ?? undefined
  }

  put(key: string, value: Buffer): void {
    if (this.#open === undefined || this.#sendingBytes + value.length > SENDING_BYTES_MAX) return
    this.#sendingBytes += value.length
    this.#open
      .set(PREFIX + key, value, { expiration: { type: 'EX', value: KEPT_S } })
      .catch((error: Error) => this.#tell(error))
      .finally(() => {
        this.#sendingBytes -= value.length
      })
  }

  async clear(): Promise<boolean> {
    const client = this.#open
    if (client === undefined) return false
    try {
      for await (const keys of client
        .withTypeMapping({})
        .scanIterator({ MATCH: `${PREFIX}*`, COUNT: SCAN_KEYS }))
        if (keys.length > 0) await client.unlink(keys)
      return true
    } catch (error) {
      this.#tell(error as Error)
      return false
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#isClosed = true
    this.#drop()
  }

  #connect(): void {
    const client = connectionTo(this.url)
    this.#connection = client
    const lose = (cause: Error) => {
      if (this.#connection === client) this.#lose(cause)
    }
    client.on('error', lose)
    // A Redis that hangs still takes connections.
    this.#timer = setTimeout(() => lose(new Error('no answer')), CONNECT_MS).unref()
    client.connect().then(() => {
      if (this.#connection !== client) return
      clearTimeout(this.#timer)
      this.#open = client
      if (this.#trouble !== '') this.logger.info({ cache: this.place }, 'the shared cache answers again')
      this.#trouble = ''
    }, lose)
  }

  /** After the pause, the connection serves again if the late answer has arrived. */
  #pause(client: Client, isAnswered: () => boolean): void {
    this.#open = undefined
    this.#timer = setTimeout(() => {
      if (isAnswered()) this.#open = client
      else this.#lose(new Error('no answer'))
    }, PAUSE_MS).unref()
  }

  #lose(cause: Error): void {
    this.#drop()
    this.#tell(cause)
    this.#timer = setTimeout(() => this.#connect(), PAUSE_MS).unref()
  }

  #drop(): void {
    clearTimeout(this.#timer)
    const client = this.#connection
    this.#connection = undefined
    this.#open = undefined
    if (client?.isOpen) client.destroy()
  }

  /** The errors of Redis hold no password. */
  #tell({ message }: Error): void {
    if (this.#isClosed || message === this.#trouble) return
    this.#trouble = message
    this.logger.warn({ cache: this.place, cause: message }, 'the shared cache does not help')
  }
}

function connectionTo(url: string) {
  const { protocol, hostname } = new URL(url)
  // Node sends no server name (SNI) by itself, and proxies route by it. An IP address is none (RFC 6066, section 3).
  const hasName = protocol === 'rediss:' && isIP(hostname.replace(/^\[|\]$/g, '')) === 0
  return createClient({
    url,
    RESP: 2,
    disableOfflineQueue: true,
    // This class connects again by itself.
    socket: {
      connectTimeout: CONNECT_MS,
      reconnectStrategy: false,
      ...(hasName && { tls: true, servername: hostname }),
    },
  }).withTypeMapping({ [RESP_TYPES.BLOB_STRING]: Buffer })
}

/** What has arrived while this process was busy still counts: Node reads it before it runs `setImmediate`. */
function late(): Promise<undefined> {
  return new Promise((resolve) => setTimeout(() => setImmediate(resolve, undefined), WAIT_MS))
}
