import { concatBytes } from './codec.js'
import { quietly } from './quietly.js'

/** Returns the error for a file that cannot be read as text. `why` completes "it cannot be read: …". */
export type RefuseText = (why: string, cause?: unknown) => Error

/**
 * A line without its line end. Undefined if it is not UTF-8 text: it has another encoding, or zero bytes, which an
 * interrupted write can leave.
 */
export type FileLine = string | undefined

type Decoder = InstanceType<typeof TextDecoder>

const MARK = '\ufeff'
const LINE_END = 0x0a
const NO_BYTES = new Uint8Array(0)

/**
 * Returns the text of a file as editors and shells save it: UTF-8 with or without a byte-order mark, or UTF-16 with
 * one. Refuses everything else, because a wrongly guessed code page would silently change the text.
 */
export function decodeFileText(bytes: Uint8Array, refuse: RefuseText): string {
  const decoder = new FileLineDecoder(refuse)
  const lines = [...decoder.decode(bytes), ...decoder.end()]
  const unread = lines.indexOf(undefined)
  if (unread >= 0) throw refuse(`line ${unread + 1} is not UTF-8 text`)
  return lines.join('\n')
}

/**
 * Does the same as {@link decodeFileText} for a file that arrives in pieces. It returns lines, so one line in another
 * encoding does not affect the others. It removes a byte-order mark at the start of any line, as concatenated files
 * have them.
 */
export class FileLineDecoder {
  /** The start of a line whose end has not arrived yet. */
  #begun: Uint8Array = NO_BYTES
  /** Undefined until the first two bytes have arrived, which may be the byte-order mark of UTF-16. */
  #encoding: 'utf-8' | Decoder | undefined

  constructor(private readonly refuse: RefuseText) {}

  /** Bytes buffered of a line whose end has not arrived yet. */
  get begunBytes(): number {
    return this.#begun.length
  }

  /** Takes the next bytes and returns the lines that end in them. */
  decode(bytes: Uint8Array): readonly FileLine[] {
    let given = bytes
    if (this.#encoding === undefined) {
      given = joined(this.#begun, bytes)
      this.#begun = given
      if (given.length < 2) return []
      this.#begun = NO_BYTES
      // Text files usually begin with an ASCII character, and in UTF-16 one of its two bytes is zero.
      if (given.subarray(0, 2).includes(0)) throw this.refuse('it is UTF-16 without a byte-order mark')
      const marked = markedEncoding(given)
      this.#encoding = marked === undefined ? 'utf-8' : new TextDecoder(marked, { fatal: true })
    }
    const all = joined(this.#begun, this.#asUtf8(given))
    const end = all.lastIndexOf(LINE_END)
    this.#begun = all.slice(end + 1)
    return end < 0 ? [] : this.#lines(all.subarray(0, end))
  }

  /** Returns the last line. Call it after all bytes. */
  end(): readonly FileLine[] {
    return this.#lines(joined(this.#begun, this.#asUtf8()))
  }

  #asUtf8(bytes?: Uint8Array): Uint8Array {
    if (typeof this.#encoding !== 'object') return bytes ?? NO_BYTES
    try {
      return new TextEncoder().encode(this.#encoding.decode(bytes, { stream: bytes !== undefined }))
    } catch (cause) {
      throw this.refuse('it begins with the byte-order mark of UTF-16, but not all of it is UTF-16', cause)
    }
  }

  #lines(bytes: Uint8Array): readonly FileLine[] {
    const text = utf8Text(bytes)
    if (text !== undefined) return text.split('\n').map(withoutMark)
    // In UTF-8, the byte of a line feed is never part of another character.
    const lines: FileLine[] = []
    for (let from = 0; from <= bytes.length; ) {
      const found = bytes.indexOf(LINE_END, from)
      const end = found < 0 ? bytes.length : found
      const line = utf8Text(bytes.subarray(from, end))
      lines.push(line === undefined ? undefined : withoutMark(line))
      from = end + 1
    }
    return lines
  }
}

/** Returns the encoding of a UTF-16 byte-order mark at the start; undefined if there is none. */
export function markedEncoding(bytes: Uint8Array): 'utf-16le' | 'utf-16be' | undefined {
  if (bytes[0] === 0xff && bytes[1] === 0xfe) return 'utf-16le'
  if (bytes[0] === 0xfe && bytes[1] === 0xff) return 'utf-16be'
  return undefined
}

export function utf8Text(bytes: Uint8Array): string | undefined {
  if (bytes.includes(0)) return undefined
  return quietly(() => new TextDecoder('utf-8', { fatal: true, ignoreBOM: true }).decode(bytes))
}

function withoutMark(line: string): string {
  return line.startsWith(MARK) ? line.slice(MARK.length) : line
}

function joined(a: Uint8Array, b: Uint8Array): Uint8Array {
  return a.length === 0 ? b : concatBytes([a, b])
}
