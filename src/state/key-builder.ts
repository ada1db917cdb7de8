import { cutBytes } from './byte-pool.js'

const encoder = new TextEncoder()

/**
 * Builds one key: a table byte, then components. Text ends in `00 01`, and a zero byte inside it is written `00 ff`. So
 * keys sort as the texts do (a length in front would sort by length), and no text is a prefix of another. Numbers are 8
 * bytes, big-endian. Components of a fixed length are written as they are.
 */
export class KeyBuilder {
  #bytes = new Uint8Array(1_024)
  #length = 0

  /** Begins a key and reuses the memory of the one before. */
  of(table: number): this {
    this.#length = 0
    return this.byte(table)
  }

  byte(value: number): this {
    this.#room(1)
    this.#bytes[this.#length++] = value
    return this
  }

  text(value: string): this {
    if (!this.#plain(value)) this.#escaped(encoder.encode(value))
    this.#room(2)
    this.#bytes[this.#length++] = 0x00
    this.#bytes[this.#length++] = 0x01
    return this
  }

  number(value: number): this {
    this.#room(8)
    // Written byte by byte: a DataView would move the bytes of a small array off the heap.
    const high = Math.floor(value / 0x1_0000_0000)
    const low = value >>> 0
    for (const half of [high, low])
      for (let shift = 24; shift >= 0; shift -= 8) this.#bytes[this.#length++] = half >>> shift
    return this
  }

  raw(value: Uint8Array): this {
    this.#room(value.length)
    this.#bytes.set(value, this.#length)
    this.#length += value.length
    return this
  }

  finish(): Uint8Array {
    const key = cutBytes(this.#length)
    for (let at = 0; at < key.length; at++) key[at] = this.#bytes[at] as number
    return key
  }

  /**
   * Writes ASCII without zero bytes, the common case, without the encoder or extra memory. Returns false for any other
   * text.
   */
  #plain(value: string): boolean {
    this.#room(value.length)
    for (let i = 0; i < value.length; i++) {
      const code = value.charCodeAt(i)
      if (code === 0 || code >= 0x80) return false
      this.#bytes[this.#length + i] = code
    }
    this.#length += value.length
    return true
  }

  #escaped(utf8: Uint8Array): void {
    this.#room(utf8.length * 2)
    for (const byte of utf8) {
      this.#bytes[this.#length++] = byte
      if (byte === 0) this.#bytes[this.#length++] = 0xff
    }
  }

  #room(bytes: number): void {
    if (this.#length + bytes <= this.#bytes.length) return
    const larger = new Uint8Array(Math.max(this.#bytes.length * 2, this.#length + bytes))
    larger.set(this.#bytes.subarray(0, this.#length))
    this.#bytes = larger
  }
}
