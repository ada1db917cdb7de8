import { parseJson } from '../../../gateway/edge/json-body.js'
import { CHUNK_BYTES } from '../../../gateway/edge/request-body.js'
import { BODIES } from '../../../gateway/edge/route-table.js'
import { badRequest, HttpError } from '../../../gateway/gateway-error.js'
import { GATEWAY_LIMITS } from '../../../gateway/gateway-limits.js'
import { quietly } from '../../../model/quietly.js'

const [QUOTE, BACKSLASH, COLON, COMMA] = Buffer.from('"\\:,')
/** `[` and `{`, and `]` and `}`, differ in one bit. */
const [BRACE_BIT, OPEN, CLOSE] = [0x20, 0x7b, 0x7d]
/** The archive is at `_attachments["NAME.tgz"].data`. */
const ARCHIVE_DEPTH = 3
/** A name, a version and `.tgz`, also if each character is escaped. */
const KEY_BYTES_MAX = 4_096

/**
 * Takes the archive out of npm's JSON while that arrives. It follows only strings and brackets. `JSON.parse` checks the rest, in which an
 * empty string stands for the archive.
 */
export class AttachmentSplitter {
  readonly #kept: Buffer[] = []
  #keptBytes = 0
  #depth = 0
  /** The key whose value is being read, at each depth down to the archive. */
  readonly #keys: unknown[] = []
  /** The bytes of the last string, which is a key if a colon follows. */
  #string: number[] = []
  #place: 'outside' | 'string' | 'escape' | 'archive' = 'outside'
  #base64: Base64Decoder | undefined

  /** @param hold counts memory, and throws if there is none */
  constructor(private readonly hold: (bytes: number) => void) {}

  /** Yields the decoded archive, and ends with the body. @throws INVALID_ARGUMENT, LIMIT_EXCEEDED */
  async *archiveIn(body: AsyncIterable<Buffer>): AsyncGenerator<Buffer, void, undefined> {
    for await (const chunk of body)
      for (let at = 0; at < chunk.length; ) {
        if (this.#place !== 'archive' || this.#base64 === undefined) {
          const end = this.#scan(chunk, at)
          this.#keep(chunk.subarray(at, end))
          at = end
          continue
        }
        // An escaped quote is no base64, so the first quote ends it.
        const quote = chunk.indexOf('"', at)
        const end = quote === -1 ? chunk.length : quote
        const bytes = this.#base64.decode(chunk.toString('latin1', at, end), quote !== -1)
        if (quote !== -1) this.#place = 'string'
        at = end
        if (bytes.length > 0) yield bytes
      }
  }

  /** Returns the JSON without the archive. */
  rest(): Buffer {
    return Buffer.concat(this.#kept.splice(0))
  }

  /** Returns where the archive begins, or else the end of the chunk. */
  #scan(chunk: Buffer, from: number): number {
    for (let at = from; at < chunk.length; at++) {
      const byte = chunk[at] as number
      const isShallow = this.#depth <= ARCHIVE_DEPTH && this.#depth > 0
      if (this.#place !== 'outside') {
        if (this.#place === 'escape') this.#place = 'string'
        else if (byte === BACKSLASH) this.#place = 'escape'
        else if (byte === QUOTE) this.#place = 'outside'
        if (isShallow && this.#string.length < KEY_BYTES_MAX) this.#string.push(byte)
      } else if (byte === QUOTE) {
        this.#place = 'string'
        if (isShallow) this.#string = [byte]
        if (this.#isAtArchive()) return this.#beginArchive(at)
      } else if ((byte | BRACE_BIT) === OPEN) this.#depth++
      else if ((byte | BRACE_BIT) === CLOSE || byte === COMMA) {
        if (isShallow) this.#keys[this.#depth] = undefined
        if (byte !== COMMA) this.#depth--
      } else if (byte === COLON && isShallow) this.#takeKey()
    }
    return chunk.length
  }

  #takeKey(): void {
    const bytes = this.#string.splice(0)
    const isCut = bytes.length === KEY_BYTES_MAX
    this.#keys[this.#depth] = isCut ? undefined : parseJson(Buffer.from(bytes), BODIES.npmPackage)
  }

  #isAtArchive(): boolean {
    if (this.#depth !== ARCHIVE_DEPTH) return false
    const [, top, file, field] = this.#keys
    return top === '_attachments' && String(file).endsWith('.tgz') && field === 'data'
  }

  #beginArchive(quote: number): number {
    if (this.#base64 !== undefined) throw unreadable('the body has several archives')
    this.#base64 = new Base64Decoder()
    this.#place = 'archive'
    return quote + 1
  }

  #keep(bytes: Buffer): void {
    const { npmDocumentBytesMax: bytesMax } = GATEWAY_LIMITS
    this.#keptBytes += bytes.length
    if (this.#keptBytes > bytesMax)
      throw new HttpError(413, {
        reason: 'LIMIT_EXCEEDED',
        message: `beside its archive, the body has more than ${bytesMax} bytes`,
        help: 'send less in one request',
      })
    this.hold(Math.max(bytes.length, CHUNK_BYTES))
    this.#kept.push(bytes)
  }
}

/** Decodes base64 in a JSON string, piece by piece. It may have escapes and line breaks, use the alphabet for URLs, and lack its padding. */
class Base64Decoder {
  /** The start of an escape that the next piece ends. */
  #escape = ''
  /** Up to three digits that wait for the rest of their group. */
  #digits = ''
  #isPadded = false

  decode(piece: string, isLast: boolean): Buffer {
    const digits = this.#digits + this.#unescaped(this.#escape + piece, isLast)
    const whole = isLast ? digits : digits.slice(0, digits.length - (digits.length % 4))
    this.#digits = digits.slice(whole.length)
    const bytes = Buffer.from(whole, 'base64')
    if (whole === '') return bytes
    // Node skips what is no digit. The length shows that faster than a pattern.
    const isValid = bytes.length === Buffer.byteLength(whole, 'base64') && whole.length % 4 !== 1
    if (!isValid || this.#isPadded) throw notBase64()
    this.#isPadded = whole.endsWith('=')
    return bytes
  }

  #unescaped(text: string, isLast: boolean): string {
    if (!text.includes('\\') && !text.includes(' ')) return text
    this.#escape = isLast ? '' : (/\\(?:u\w{0,3})?$/.exec(text.slice(-5))?.[0] ?? '')
    const plain = quietly((): string => JSON.parse(`"${text.slice(0, text.length - this.#escape.length)}"`))
    if (plain === undefined || /[^\w+/= \t\r\n-]/.test(plain)) throw notBase64()
    return plain.replace(/\s/g, '')
  }
}

function notBase64(): Error {
  return unreadable('the archive in _attachments is not valid base64')
}

function unreadable(message: string): Error {
  return badRequest(message, 'use a current npm, pnpm, yarn or bun')
}
