import { createHash, type Hash } from 'node:crypto'
import { gunzipped } from '../archive/gunzipped.js'
import { MarketplaceError } from '../model/error.js'
import type { OutboundStream } from '../runtime/outbound/outbound.js'
import { type ExpectedHash, withHash } from './integrity.js'

/** A connection that brings fewer new bytes counts as a failed try. */
const PROGRESS_BYTES_MIN = 4 * 1024

/** A file at another registry. */
export interface RemoteFile {
  /**
   * Sends one request with these headers, and repeats it until its answer begins.
   * @returns an answer with status 200. After a `Range`, the status may also be 206 or 416
   */
  open(headers: Readonly<Record<string, string>>): Promise<OutboundStream>
  /** Returns a function that waits before the next try after a broken body, or throws the error once the tries are used up. */
  retrying(): (error: unknown) => Promise<void>
  /** Undefined if the registry names none. */
  readonly hash: ExpectedHash | undefined
  /** Whether the file itself is compressed with gzip, as far as its name tells. */
  readonly isGzip: boolean
  /** Returns the error for other bytes. @param found as `sha256-BASE64` */
  mismatch(found: string): Error
  /** Returns the error for an answer that cannot be used. */
  unusable(why: string): Error
}

/** A file while it arrives. */
export interface Download {
  /** Undefined if the registry does not say. */
  readonly sizeBytes: number | undefined
  /** Has each byte once and in order, however many connections that takes. It throws at its end if the hash is wrong. */
  readonly body: AsyncIterable<Uint8Array>
}

/**
 * Downloads a file of any format, for the cache or for an import. It continues after a broken connection, and verifies the hash.
 * @param take reads the body. It is called a second time only if the first guess about `Content-Encoding` was wrong
 * @throws the errors of `file` and of `take`
 */
export async function download<T>(file: RemoteFile, take: (download: Download) => Promise<T>): Promise<T> {
  let isEncoded = false
  let isWrong = false
  const wrong = (error: Error) => {
    isWrong = true
    return error
  }
  const attempt = async (decodesGzip: boolean): Promise<T> => {
    const transfer = await Transfer.open(file)
    try {
      isEncoded = transfer.isEncoded
      const isDecoded = isEncoded && decodesGzip
      const notGzip = (why: string) => wrong(file.unusable(why))
      const bytes = isDecoded ? decoded(transfer.body(), notGzip) : transfer.body()
      const body = file.hash ? withHash(bytes, file.hash, (found) => wrong(file.mismatch(found))) : bytes
      return await take({ sizeBytes: isDecoded ? undefined : transfer.sizeBytes, body })
    } finally {
      transfer.close()
    }
  }
  // Some servers say gzip of an archive that they send unchanged, and others compress it once more. Only the hash can tell.
  try {
    return await attempt(!file.isGzip)
  } catch (first) {
    if (!isEncoded || !isWrong || file.hash === undefined) throw first
    isWrong = false
    return attempt(file.isGzip).catch((second: unknown) => Promise.reject(isWrong ? first : second))
  }
}

/** Unpacks the body of an answer that is marked as gzip. @param unusable returns the error for one that is not */
export async function* decoded(
  body: AsyncIterable<Uint8Array>,
  unusable: (why: string) => Error,
): AsyncIterable<Uint8Array> {
  try {
    yield* gunzipped(body)
  } catch (error) {
    throw error instanceof MarketplaceError
      ? error
      : unusable('its answer is marked as gzip, and is something else')
  }
}

/** The bytes of one answer as they are sent, and those of the answers that continue it. */
class Transfer {
  readonly sizeBytes: number | undefined
  readonly isEncoded: boolean
  /** For `If-Range`. */
  readonly #validator: string | undefined
  /** Of the bytes so far. Only a file without a hash needs it, to see that a repeated answer begins with the same bytes. */
  readonly #received: Hash | undefined
  #offset = 0
  #takesRanges: boolean
  #isClosed = false

  private constructor(
    private readonly file: RemoteFile,
    private answer: OutboundStream,
  ) {
    this.sizeBytes = lengthOf(answer)
    this.isEncoded = isEncoded(answer)
    this.#validator = validatorOf(answer)
    this.#received = file.hash === undefined ? createHash('sha256') : undefined
    // A server that compresses on the fly may send other bytes each time.
    this.#takesRanges = !this.isEncoded && (file.hash !== undefined || this.#validator !== undefined)
  }

  static async open(file: RemoteFile): Promise<Transfer> {
    return new Transfer(file, await file.open(PLAIN))
  }

  async *body(): AsyncGenerator<Uint8Array, void, undefined> {
    let pauseOrThrow = this.file.retrying()
    for (;;) {
      const before = this.#offset
      const failure = yield* this.#readAnswer()
      if (failure === undefined || this.#isClosed) return
      this.answer.close()
      if (this.#offset - before >= PROGRESS_BYTES_MIN) pauseOrThrow = this.file.retrying()
      else await pauseOrThrow(failure)
      await this.#reopen()
    }
  }

  close(): void {
    this.#isClosed = true
    this.answer.close()
  }

  /** Yields the new bytes of the present answer. @returns why they end early; undefined at the end of the file */
  async *#readAnswer(): AsyncGenerator<Uint8Array, unknown, undefined> {
    const { answer, file } = this
    const chunks = answer.body[Symbol.asyncIterator]()
    const repeated = this.#received && createHash('sha256')
    let skipBytes = this.#offset - (contentRangeOf(answer)?.from ?? 0)
    for (;;) {
      let next: IteratorResult<Uint8Array>
      try {
        next = await chunks.next()
      } catch (error) {
        return this.#offset === this.sizeBytes ? undefined : error
      }
      if (next.done === true) break
      const skipped = next.value.subarray(0, skipBytes)
      const fresh = next.value.subarray(skipped.length)
      if (skipped.length > 0) {
        repeated?.update(skipped)
        skipBytes -= skipped.length
        if (skipBytes === 0 && repeated?.digest('hex') !== this.#received?.copy().digest('hex'))
          throw file.unusable(CHANGED)
      }
      this.#offset += fresh.length
      if (this.#offset > (this.sizeBytes ?? this.#offset))
        throw file.unusable(`it sends more than the ${this.sizeBytes} bytes that it announced`)
      this.#received?.update(fresh)
      if (fresh.length > 0) yield fresh
    }
    if (skipBytes > 0) throw file.unusable(CHANGED)
    const sizeBytes = this.sizeBytes ?? contentRangeOf(answer)?.sizeBytes ?? this.#offset
    return this.#offset < sizeBytes
      ? file.unusable(`it ends the file after ${this.#offset} of ${sizeBytes} bytes`)
      : undefined
  }

  /** Asks for the rest, or else for the whole file again. */
  async #reopen(): Promise<void> {
    const asksRange = this.#takesRanges && this.#offset > 0
    const answer = await this.file.open(asksRange ? this.#rangeHeaders() : PLAIN)
    this.answer = answer
    if (this.#isClosed) answer.close()
    const range = contentRangeOf(answer)
    if (asksRange && answer.status !== 200 && range?.from !== this.#offset) {
      answer.close()
      this.#takesRanges = false
      return this.#reopen()
    }
    const sizeBytes = range === undefined ? lengthOf(answer) : range.sizeBytes
    const isResized = sizeBytes !== undefined && sizeBytes !== (this.sizeBytes ?? sizeBytes)
    // Some servers ignore `If-Range`.
    const isReplaced = range !== undefined && !this.file.hash && validatorOf(answer) !== this.#validator
    if (isResized || isReplaced || isEncoded(answer) !== this.isEncoded) throw this.file.unusable(CHANGED)
  }

  /** A file with a hash needs no `If-Range`, which fails if the servers behind one address give it different tags. */
  #rangeHeaders(): Readonly<Record<string, string>> {
    const range = `bytes=${this.#offset}-`
    if (this.file.hash !== undefined || this.#validator === undefined) return { ...PLAIN, range }
    return { ...PLAIN, range, 'if-range': this.#validator }
  }
}

/** Without this header, every coding is acceptable (RFC 9110 §12.5.3). */
const PLAIN = { 'accept-encoding': 'identity' } as const
const CHANGED = 'the file has changed during its download'

/** Whether a status answers a request for a file, with these headers. */
export function isFileStatus(status: number, headers: Readonly<Record<string, string>>): boolean {
  return status === 200 || (headers.range !== undefined && (status === 206 || status === 416))
}

/** Whether the body of an answer is marked as compressed with gzip. */
export function isEncoded({ headers }: Pick<OutboundStream, 'headers'>): boolean {
  return /^(x-)?gzip$/i.test(String(headers['content-encoding']))
}

function lengthOf({ headers }: OutboundStream): number | undefined {
  const text = String(headers['content-length'])
  return /^\d{1,15}$/.test(text) ? Number(text) : undefined
}

/** Returns the strong entity tag. A date is too weak for `If-Range` unless it is old enough (RFC 9110 §8.8.2.2). */
function validatorOf({ headers }: OutboundStream): string | undefined {
  const { etag, date, 'last-modified': modified } = headers
  if (typeof etag === 'string') return etag.startsWith('"') ? etag : undefined
  const ageMs = Date.parse(String(date)) - Date.parse(String(modified))
  return ageMs >= 60_000 ? String(modified) : undefined
}

function contentRangeOf({
  status,
  headers,
}: OutboundStream): { readonly from: number; readonly sizeBytes: number | undefined } | undefined {
  const [, from, size] = /^bytes (\d{1,15})-\d+\/(\d{1,15}|\*)$/.exec(String(headers['content-range'])) ?? []
  if (status !== 206 || from === undefined) return undefined
  return { from: Number(from), sizeBytes: size === '*' ? undefined : Number(size) }
}
