import { MarketplaceError } from '../../model/error.js'
import type { OutboundStream } from '../../runtime/outbound/outbound.js'
import { type FetchedResponse, proxyFetch } from '../../runtime/outbound/proxy-fetch.js'
import { unknownCaHelp } from '../../runtime/outbound/proxy-settings.js'
import { isFileStatus } from '../../upstream/download.js'
import { retryAfterMs as readRetryAfterMs } from '../../upstream/rate-limit.js'

/** Why something could not be read from the registry that packages come from. It is no trouble of the own registry. */
export class SourceTrouble extends MarketplaceError {}

export interface SourceServerOptions {
  /** Value of the header `authorization`. It goes to the registry's own hosts only. */
  readonly authorization?: string | undefined
  /** An answer may be silent for this long, at its start and within it. */
  readonly silenceMs?: number | undefined
}

/** An answer that has begun, and its address after redirects. */
type SourceAnswer = OutboundStream & { readonly url: string }

const SILENCE_MS = 30_000
/** The largest document of a package in the public registry has about 100 MB. */
const DOCUMENT_BYTES_MAX = 512 * 1024 * 1024
/** Tries after an error of the server or without a connection, after a reset, after a 429 or 503, and after an error with `Retry-After`. */
const TRIES_MAX = { failed: 3, reset: 6, busy: 8, told: 30 } as const
/** The first pause. It doubles with each try. */
const PAUSE_MS = 300
/** If `Retry-After` asks for more, the request fails, and the user runs the command again later. */
const PAUSE_MS_MAX = 10 * 60_000

/** Reads from the registry that packages come from. It can answer with anything, or not at all. */
export class SourceServer {
  /** Those that get the token. */
  readonly #origins: Set<string>

  /** @param base address without a slash at the end */
  constructor(
    readonly base: string,
    private readonly options: SourceServerOptions = {},
  ) {
    this.#origins = new Set([new URL(base).origin])
  }

  /** Sends the token also to another host of the registry, but not in plain text if the registry itself encrypts. */
  authorize(url: string): void {
    if (!URL.canParse(url)) return
    const { protocol, origin } = new URL(url)
    if (protocol === 'https:' || protocol === new URL(this.base).protocol) this.#origins.add(origin)
  }

  /** Reads a JSON document. @param path begins with a slash. @throws SourceTrouble */
  async json(path: string): Promise<unknown> {
    const url = `${this.base}${path}`
    const text = await this.text(url)
    try {
      return JSON.parse(text)
    } catch (cause) {
      const what = /^\s*</.test(text) ? 'a web page' : 'something else'
      throw new SourceTrouble({
        reason: 'UNREACHABLE',
        message: `${url} answered with ${what} instead of JSON`,
        help: 'check the address of the registry, and whether it needs a token. An index for Python needs --pypi, one for cargo --cargo, and images need --oci',
        cause,
      })
    }
  }

  /** @throws SourceTrouble */
  async text(url: string): Promise<string> {
    return (await this.document(url)).text
  }

  /** Reads a text, with its type and its address after redirects. @throws SourceTrouble */
  async document(url: string, accept = '*/*'): Promise<{ text: string; contentType: string; url: string }> {
    const pauseOrThrow = retrying()
    for (;;) {
      let answer: SourceAnswer | undefined
      try {
        answer = await this.request(url, { accept })
        const chunks: Uint8Array[] = []
        for await (const chunk of withinLimit(answer.body, url, DOCUMENT_BYTES_MAX)) chunks.push(chunk)
        const contentType = String(answer.headers['content-type'] ?? '')
        return { text: Buffer.concat(chunks).toString('utf8'), contentType, url: answer.url }
      } catch (error) {
        await pauseOrThrow(error)
      } finally {
        answer?.close()
      }
    }
  }

  /** Begins the download of a file, whose body comes as it was sent. It repeats the request until the answer begins. @throws SourceTrouble */
  async open(url: string, headers: Readonly<Record<string, string>>): Promise<OutboundStream> {
    const pauseOrThrow = retrying()
    for (;;) {
      try {
        return await this.request(url, headers, { isRaw: true })
      } catch (error) {
        await pauseOrThrow(error)
      }
    }
  }

  /** Sends one request, without another try. The caller closes the answer. @throws SourceTrouble, and so does the body */
  async request(
    url: string,
    headers: Readonly<Record<string, string>> = {},
    { isRaw = false } = {},
  ): Promise<SourceAnswer> {
    const { silenceMs = SILENCE_MS } = this.options
    const controller = new AbortController()
    const timer = setTimeout(() => controller.abort(), silenceMs)
    const close = () => {
      clearTimeout(timer)
      controller.abort()
    }
    const troubleOf = (error: unknown) => {
      if (error instanceof SourceTrouble) return error
      return controller.signal.aborted ? silent(url, silenceMs) : lost(url, error)
    }
    async function* watched(body: AsyncIterable<Uint8Array>): AsyncIterable<Uint8Array> {
      try {
        for await (const chunk of body) {
          timer.refresh()
          yield chunk
        }
      } catch (error) {
        throw troubleOf(error)
      }
    }
    try {
      const { signal } = controller
      const answer = await proxyFetch(url, { headers: { ...this.#headers(url), ...headers }, signal, isRaw })
      const { status } = answer
      if (!answer.ok && !isFileStatus(status, headers)) throw refusedBySource(url, answer)
      return {
        status,
        url: answer.url,
        headers: Object.fromEntries(answer.headers),
        body: watched(answer.body),
        close,
      }
    } catch (error) {
      const trouble = troubleOf(error)
      close()
      throw trouble
    }
  }

  #headers(url: string): Record<string, string> {
    const { authorization } = this.options
    // Compressed on the way, an archive would arrive with other bytes.
    const plain = { 'accept-encoding': 'identity' }
    return authorization === undefined || !this.#origins.has(new URL(url).origin)
      ? plain
      : { ...plain, authorization }
  }
}

/**
 * Returns a function that waits before the next try of one request, or throws its error if another try would not help. Each kind of failure
 * has its own count, so that throttling does not use up the tries for resets.
 */
export function retrying(): (error: unknown) => Promise<void> {
  const counts = { failed: 0, reset: 0, busy: 0, told: 0 }
  return async (error) => {
    const pauseMs = error instanceof SourceTrouble ? pauseMsAfter(error, ++counts[kindOf(error)]) : undefined
    if (pauseMs === undefined) throw error
    await new Promise((resolve) => setTimeout(resolve, pauseMs))
  }
}

function kindOf({ details: { status, retryAfterMs }, cause }: SourceTrouble): keyof typeof TRIES_MAX {
  if (retryAfterMs !== undefined) return 'told'
  if (status === '429' || status === '503') return 'busy'
  const code = (cause as NodeJS.ErrnoException | undefined)?.code
  return code === 'ECONNRESET' || code === 'EPIPE' ? 'reset' : 'failed'
}

/** How long to wait after a failed try, counted from 1. Undefined: give up. */
export function pauseMsAfter(error: unknown, attempt: number): number | undefined {
  if (!(error instanceof SourceTrouble) || error.details.mayPass !== 'true') return undefined
  const { retryAfterMs } = error.details
  if (retryAfterMs !== undefined) {
    const pauseMs = Math.max(Number(retryAfterMs), PAUSE_MS)
    return attempt < TRIES_MAX.told && pauseMs <= PAUSE_MS_MAX ? pauseMs : undefined
  }
  return attempt < TRIES_MAX[kindOf(error)] ? PAUSE_MS * 2 ** (attempt - 1) : undefined
}

function refusedBySource(url: string, { status, headers }: FetchedResponse): SourceTrouble {
  const message = `${url} answered with status ${status}`
  if (status === 401 || status === 403)
    return new SourceTrouble({ reason: 'NOT_ALLOWED', message, help: 'give a token with --token-file' })
  if (status === 404 || status === 410)
    return new SourceTrouble({
      reason: 'PACKAGE_NOT_FOUND',
      message,
      help: 'check the address of the registry and the name',
    })
  const retryAfterMs = readRetryAfterMs(Object.fromEntries(headers), Date.now())
  return new SourceTrouble({
    reason: 'UNREACHABLE',
    message,
    help: 'run the command again later; it goes on where it was',
    details: {
      mayPass: String(status === 429 || status >= 500),
      status: String(status),
      ...(retryAfterMs !== undefined && { retryAfterMs: String(retryAfterMs) }),
    },
  })
}

function silent(url: string, silenceMs: number): SourceTrouble {
  return new SourceTrouble({
    reason: 'DEADLINE',
    message: `${url} sent nothing for ${silenceMs / 1000} s`,
    help: 'run the command again later; it goes on where it was',
  })
}

function lost(url: string, cause: unknown): SourceTrouble {
  const { message, code } = cause as NodeJS.ErrnoException
  const why = message || code
  return new SourceTrouble({
    reason: 'UNREACHABLE',
    message: `the connection for ${url} was lost: ${why}`,
    help: unknownCaHelp(code) ?? 'check the address, and run the command again; it goes on where it was',
    details: { mayPass: 'true' },
    cause,
  })
}

/** @throws SourceTrouble once a body has more bytes */
export async function* withinLimit(
  body: AsyncIterable<Uint8Array>,
  url: string,
  bytesMax: number,
): AsyncIterable<Uint8Array> {
  let bytes = 0
  for await (const chunk of body) {
    bytes += chunk.length
    if (bytes > bytesMax) throw tooLarge(url, bytesMax)
    yield chunk
  }
}

function tooLarge(url: string, bytesMax: number): SourceTrouble {
  return new SourceTrouble({
    reason: 'LIMIT_EXCEEDED',
    message: `${url} has more than ${bytesMax} bytes, the limit`,
    help: 'publish a smaller package under a new version',
  })
}
