import { assert } from './assert.js'

/**
 * Thrown for bytes that do not decode. The code that reads the file or stream turns it into an error that names the
 * source.
 */
export class DecodeError extends Error {
  override readonly name = 'DecodeError'
}

/**
 * For ASCII up to this length a loop is faster than a call of the platform's encoder. The encoded length is one byte
 * then.
 */
const LOOP_WRITES_LENGTH = 64
/** For ASCII up to this length a loop is faster than the platform's decoder. */
const LOOP_READS_LENGTH = 16

const encoder = new TextEncoder()
const decoder = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true })

/**
 * Writes the canonical binary encoding: every value has exactly one form, so equal values have equal bytes. Integers up
 * to 2^53−1 are little-endian base-128 varints in their shortest form. Text and bytes follow a varint length, optional
 * values a 0/1 byte, and list entries a varint count. There are no floats.
 */
export class Encoder {
  #bytes: Uint8Array
  #length = 0

  constructor(capacityBytes = 256) {
    this.#bytes = new Uint8Array(capacityBytes)
  }

  /** Bytes written so far. */
  get length(): number {
    return this.#length
  }

  byte(value: number): this {
    assert(Number.isInteger(value) && value >= 0 && value <= 255, () => `byte ${value}`)
    this.#room(1)
    this.#bytes[this.#length++] = value
    return this
  }

  /** Unsigned integer, 0 to 2^53−1. */
  uint(value: number): this {
    assert(Number.isSafeInteger(value) && value >= 0, () => `unsigned integer ${value}`)
    this.#room(8)
    let rest = value
    // Bit operations take 32 bits only, and the remainder of a larger number costs more than its difference.
    while (rest >= 0x8000_0000) {
      const next = Math.floor(rest / 0x80)
      this.#bytes[this.#length++] = (rest - next * 0x80) | 0x80
      rest = next
    }
    while (rest >= 0x80) {
      this.#bytes[this.#length++] = (rest & 0x7f) | 0x80
      rest >>>= 7
    }
    this.#bytes[this.#length++] = rest
    return this
  }

  bool(value: boolean): this {
    return this.byte(value ? 1 : 0)
  }

  /** Writes the length, then the bytes. */
  bytes(value: Uint8Array): this {
    return this.uint(value.length).raw(value)
  }

  /** Writes the bytes without their length, which the reader must know. */
  raw(value: Uint8Array): this {
    this.#room(value.length)
    this.#bytes.set(value, this.#length)
    this.#length += value.length
    return this
  }

  text(value: string): this {
    const written = value.length > LOOP_WRITES_LENGTH ? this.#longAscii(value) : this.#ascii(value)
    return written ? this : this.bytes(encoder.encode(value))
  }

  /** Writes the bytes of a lower-case hex text without their length, which the reader must know. */
  hex(value: string, lengthBytes: number): this {
    assert(value.length === lengthBytes * 2, () => `hex of ${lengthBytes} bytes: ${value}`)
    this.#room(lengthBytes)
    writeHex(value, this.#bytes, this.#length)
    this.#length += lengthBytes
    return this
  }

  optional<T>(value: T | undefined, write: (value: T) => void): this {
    this.bool(value !== undefined)
    if (value !== undefined) write(value)
    return this
  }

  list<T>(values: readonly T[], write: (value: T) => void): this {
    this.uint(values.length)
    for (const value of values) write(value)
    return this
  }

  /** Returns a copy of everything written so far. */
  finish(): Uint8Array {
    return this.#bytes.slice(0, this.#length)
  }

  /** Returns everything written so far without copying it. Valid until the next write. */
  view(): Uint8Array {
    return this.#bytes.subarray(0, this.#length)
  }

  /** Discards everything written so far, but keeps the memory for the next use of this encoder. */
  reset(): this {
    this.#length = 0
    return this
  }

  /** Writes short ASCII text. Returns false, and writes nothing, if the text is not ASCII. */
  #ascii(value: string): boolean {
    this.#room(value.length + 1)
    const start = this.#length + 1
    for (let i = 0; i < value.length; i++) {
      const code = value.charCodeAt(i)
      if (code >= 0x80) return false
      this.#bytes[start + i] = code
    }
    this.#bytes[start - 1] = value.length
    this.#length = start + value.length
    return true
  }

  /**
   * Encodes long ASCII text directly into the buffer, since its length in bytes is known beforehand. Returns false, and
   * writes nothing, if the text is not ASCII.
   */
  #longAscii(value: string): boolean {
    const before = this.#length
    this.uint(value.length)
    this.#room(value.length)
    const { read, written } = encoder.encodeInto(value, this.#bytes.subarray(this.#length))
    if (read === value.length && written === value.length) {
      this.#length += written
      return true
    }
    this.#length = before
    return false
  }

  #room(bytes: number): void {
    if (this.#length + bytes <= this.#bytes.length) return
    const larger = new Uint8Array(Math.max(this.#bytes.length * 2, this.#length + bytes))
    larger.set(this.#bytes.subarray(0, this.#length))
    this.#bytes = larger
  }
}

/**
 * Reads what {@link Encoder} wrote and throws a {@link DecodeError} for every other form. Returned bytes share memory
 * with the input.
 */
export class Decoder {
  #offset = 0

  constructor(private readonly input: Uint8Array) {}

  get offset(): number {
    return this.#offset
  }

  get remaining(): number {
    return this.input.length - this.#offset
  }

  byte(): number {
    const value = this.input[this.#offset]
    if (value === undefined) throw new DecodeError(`input ends at ${this.#offset}`)
    this.#offset++
    return value
  }

  uint(): number {
    let value = 0
    let scale = 1
    for (let count = 0; ; count++) {
      const byte = this.byte()
      value += (byte & 0x7f) * scale
      if (byte < 0x80) {
        if (byte === 0 && count > 0)
          throw new DecodeError(`integer at ${this.#offset} is not in shortest form`)
        break
      }
      scale *= 0x80
      if (count === 7) throw new DecodeError(`integer at ${this.#offset} is too long`)
    }
    if (!Number.isSafeInteger(value)) throw new DecodeError(`integer at ${this.#offset} is above 2^53-1`)
    return value
  }

  bool(): boolean {
    const value = this.byte()
    if (value > 1) throw new DecodeError(`boolean ${value} at ${this.#offset - 1}`)
    return value === 1
  }

  bytes(): Uint8Array {
    return this.raw(this.uint())
  }

  raw(length: number): Uint8Array {
    const start = this.#pass(length)
    return this.input.subarray(start, this.#offset)
  }

  text(): string {
    const at = this.#offset
    const start = this.#pass(this.uint())
    const short = this.#offset - start <= LOOP_READS_LENGTH ? this.#ascii(start) : undefined
    if (short !== undefined) return short
    try {
      return decoder.decode(this.input.subarray(start, this.#offset))
    } catch {
      throw new DecodeError(`text at ${at} is not UTF-8`)
    }
  }

  hex(lengthBytes: number): string {
    const start = this.#pass(lengthBytes)
    let text = ''
    for (let at = start; at < this.#offset; at++) text += HEX[this.input[at] as number]
    return text
  }

  optional<T>(read: () => T): T | undefined {
    return this.bool() ? read() : undefined
  }

  list<T>(read: () => T): T[] {
    const count = this.uint()
    if (count > this.remaining)
      throw new DecodeError(`list of ${count} at ${this.#offset}, ${this.remaining} bytes left`)
    const values: T[] = []
    for (let i = 0; i < count; i++) values.push(read())
    return values
  }

  /** Skips `length` bytes. */
  skip(length: number): void {
    this.#pass(length)
  }

  /** Skips a text, or bytes that follow their length, without checking them. */
  skipText(): void {
    this.#pass(this.uint())
  }

  skipOptionalText(): void {
    if (this.bool()) this.skipText()
  }

  /** Skips a list of texts. */
  skipTexts(): void {
    for (let left = this.uint(); left > 0; left--) this.skipText()
  }

  /** Skips the next bytes and returns the offset at which they begin. */
  #pass(length: number): number {
    if (length > this.remaining)
      throw new DecodeError(`${length} bytes expected at ${this.#offset}, ${this.remaining} left`)
    const start = this.#offset
    this.#offset += length
    return start
  }

  /** Returns the text from `start` to the current offset, or undefined if it is not all ASCII. */
  #ascii(start: number): string | undefined {
    const codes: number[] = []
    for (let at = start; at < this.#offset; at++) {
      const code = this.input[at] as number
      if (code >= 0x80) return undefined
      codes.push(code)
    }
    return String.fromCharCode.apply(null, codes)
  }

  /** Checks that no input is left. @throws DecodeError */
  end(): void {
    if (this.remaining > 0) throw new DecodeError(`${this.remaining} bytes too many at ${this.#offset}`)
  }
}

const HEX = Array.from({ length: 256 }, (_, value) => value.toString(16).padStart(2, '0'))

export function bytesToHex(bytes: Uint8Array): string {
  let text = ''
  for (const byte of bytes) text += HEX[byte]
  return text
}

/** Returns the bytes in base64, in every JavaScript runtime. For short values: Node's own function is faster. */
export function bytesToBase64(bytes: Uint8Array): string {
  let text = ''
  for (const byte of bytes) text += String.fromCharCode(byte)
  return btoa(text)
}

/** Returns the bytes of a lower-case hex text. Asserts that the text is one. */
export function hexToBytes(text: string): Uint8Array {
  const bytes = new Uint8Array(text.length >>> 1)
  writeHex(text, bytes, 0)
  return bytes
}

/** Value of each lower-case hex digit, by character code; 255 for every other character. */
const HEX_DIGIT = new Uint8Array(128).fill(255)
for (let value = 0; value < 16; value++) HEX_DIGIT[value.toString(16).charCodeAt(0)] = value

function writeHex(text: string, target: Uint8Array, offset: number): void {
  let valid = text.length % 2 === 0
  for (let i = 0; i + 1 < text.length; i += 2) {
    const high = HEX_DIGIT[text.charCodeAt(i)] ?? 255
    const low = HEX_DIGIT[text.charCodeAt(i + 1)] ?? 255
    if (high > 15 || low > 15) valid = false
    target[offset + (i >>> 1)] = (high << 4) | low
  }
  assert(valid, () => `hex ${text}`)
}

/** Joins chunks into new memory that nothing else shares, unlike a small Buffer. */
export function concatBytes(chunks: readonly Uint8Array[]): Uint8Array<ArrayBuffer> {
  const whole = new Uint8Array(chunks.reduce((sum, chunk) => sum + chunk.length, 0))
  let offset = 0
  for (const chunk of chunks) {
    whole.set(chunk, offset)
    offset += chunk.length
  }
  return whole
}

/** Returns the bytes in memory of their own. A part of a larger buffer keeps all of that alive, so copy what is kept for long. */
export function unshared(bytes: Uint8Array): Uint8Array {
  return bytes.length === bytes.buffer.byteLength ? bytes : new Uint8Array(bytes)
}

export function bytesEqual(a: Uint8Array, b: Uint8Array): boolean {
  if (a.length !== b.length) return false
  for (let i = 0; i < a.length; i++) if (a[i] !== b[i]) return false
  return true
}

/** The same bytes in pieces of at most bytesMax. No bytes yield nothing. */
export function* pieces(bytes: Uint8Array, bytesMax: number): Iterable<Uint8Array> {
  for (let at = 0; at < bytes.length; at += bytesMax) yield bytes.subarray(at, at + bytesMax)
}
