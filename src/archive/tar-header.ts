import { assert } from '../model/assert.js'
import { archiveInvalid } from './entry-path.js'

export const BLOCK_BYTES = 512

/** The fields of a ustar header (POSIX.1-1988) that packages need. */
export interface TarHeader extends TarFacts {
  readonly name: string
}

/**
 * A header as it is stored. If an extended header before it has a longer name, the name here may be cut within a
 * character.
 */
export interface StoredTarHeader extends TarFacts {
  readonly nameBytes: Uint8Array
  /** The target, if it is a link. */
  readonly linkBytes: Uint8Array
}

interface TarFacts {
  /**
   * The type flag, one character: `0` for a file, `5` for a folder, `x` and `g` for pax records, `L` for a long name.
   */
  readonly type: string
  readonly sizeBytes: number
  readonly mode: number
}

const NAME = [0, 100] as const
const MODE = [100, 8] as const
const SIZE = [124, 12] as const
const CHECKSUM = [148, 8] as const
const LINK = [157, 100] as const
const MAGIC = [257, 6] as const
const PREFIX = [345, 155] as const

const encoder = new TextEncoder()
const decoder = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true })
const SLASH = 0x2f
const EQUALS = 0x3d

/** @throws ARCHIVE_INVALID */
export function decodeTarHeader(block: Uint8Array): StoredTarHeader {
  const stored = octal(block, CHECKSUM, undefined)
  if (stored !== checksum(block)) throw archiveInvalid(undefined, 'a tar header does not match its checksum')
  const own = textBytes(block, NAME)
  // Headers of GNU tar have the magic "ustar  " and no prefix. They have other fields in its place.
  const posix = latin1(textBytes(block, MAGIC)) === 'ustar'
  const prefix = posix ? textBytes(block, PREFIX) : new Uint8Array(0)
  const nameBytes = prefix.length === 0 ? own : Uint8Array.of(...prefix, SLASH, ...own)
  const flag = String.fromCharCode(block[156] as number)
  return {
    nameBytes,
    linkBytes: textBytes(block, LINK),
    // POSIX: type 7, a contiguous file, is read like a normal file.
    type: flag === '\0' || flag === '7' ? '0' : flag,
    sizeBytes: octal(block, SIZE, nameBytes),
    mode: octal(block, MODE, nameBytes),
  }
}

/**
 * Returns a header with owner 0, group 0 and time 0. Returns undefined if the name does not fit and needs a pax record.
 */
export function encodeTarHeader(header: TarHeader): Uint8Array | undefined {
  const split = splitName(header.name)
  if (split === undefined) return undefined
  const block = new Uint8Array(BLOCK_BYTES)
  block.set(split.name, NAME[0])
  block.set(split.prefix, PREFIX[0])
  putOctal(block, MODE, header.mode)
  putOctal(block, [108, 8], 0)
  putOctal(block, [116, 8], 0)
  putOctal(block, SIZE, header.sizeBytes)
  putOctal(block, [136, 12], 0)
  block[156] = header.type.charCodeAt(0)
  block.set(encoder.encode('ustar\u000000'), MAGIC[0])
  block.set(encoder.encode(`${checksum(block).toString(8).padStart(6, '0')}\0 `), CHECKSUM[0])
  return block
}

/**
 * Reads the records of a pax header (POSIX.1-2001): `length key=value\n`, where the length includes its own digits.
 * Values are bytes, because some that tar writes by default are not text, such as extended attributes of a file.
 */
export function decodePaxRecords(bytes: Uint8Array): Map<string, Uint8Array> {
  const records = new Map<string, Uint8Array>()
  for (let at = 0; at < bytes.length; ) {
    const space = bytes.indexOf(0x20, at)
    const digits = space < 0 ? '' : latin1(bytes.subarray(at, space))
    const end = at + Number(digits)
    if (
      !/^[1-9][0-9]{0,8}$/.test(digits) ||
      end > bytes.length ||
      bytes[end - 1] !== 0x0a ||
      end - 1 <= space
    )
      throw archiveInvalid(undefined, 'an extended header is malformed')
    const record = bytes.subarray(space + 1, end - 1)
    const equals = record.indexOf(EQUALS)
    if (equals < 1) throw archiveInvalid(undefined, 'an extended header is malformed')
    records.set(latin1(record.subarray(0, equals)), record.subarray(equals + 1))
    at = end
  }
  return records
}

export function encodePaxRecord(key: string, value: string): Uint8Array {
  const rest = encoder.encode(` ${key}=${value}\n`)
  let length = rest.length + 1
  while (String(length).length + rest.length !== length) length = String(length).length + rest.length
  const record = new Uint8Array(length)
  record.set(encoder.encode(String(length)))
  record.set(rest, length - rest.length)
  return record
}

/** Decodes a name. @throws ARCHIVE_INVALID if it is not UTF-8 */
export function utf8(bytes: Uint8Array): string {
  try {
    return decoder.decode(bytes)
  } catch (cause) {
    throw archiveInvalid(shownName(bytes), 'its name is not UTF-8', cause)
  }
}

/** Decodes a name for an error message. Replaces bytes that are not UTF-8. */
export function shownName(bytes: Uint8Array): string {
  return new TextDecoder().decode(bytes)
}

type Field = readonly [offset: number, length: number]

function splitName(name: string): { name: Uint8Array; prefix: Uint8Array } | undefined {
  const bytes = encoder.encode(name)
  if (bytes.length <= NAME[1]) return { name: bytes, prefix: new Uint8Array(0) }
  // Finds the first slash after which the rest fits into the name field. The slash itself is not stored.
  for (let at = bytes.length - NAME[1] - 1; at <= PREFIX[1] && at < bytes.length - 1; at++) {
    if (at > 0 && bytes[at] === SLASH) return { prefix: bytes.subarray(0, at), name: bytes.subarray(at + 1) }
  }
  return undefined
}

function textBytes(block: Uint8Array, [offset, length]: Field): Uint8Array {
  const field = block.subarray(offset, offset + length)
  const end = field.indexOf(0)
  return end < 0 ? field : field.subarray(0, end)
}

function octal(block: Uint8Array, [offset, length]: Field, entry: Uint8Array | undefined): number {
  const field = block.subarray(offset, offset + length)
  // GNU tar writes larger numbers in base 256 and sets the top bit. Only sizes from 8 GiB need this, and these exceed
  // all limits of packages.
  const digits = latin1(field)
    .replace(/[\0 ]+$/, '')
    .trimStart()
  if (!/^[0-7]*$/.test(digits))
    throw archiveInvalid(entry && shownName(entry), 'a number in its tar header is malformed')
  return digits === '' ? 0 : Number.parseInt(digits, 8)
}

function putOctal(block: Uint8Array, [offset, length]: Field, value: number): void {
  const digits = value.toString(8).padStart(length - 1, '0')
  assert(digits.length === length - 1, () => `${value} does not fit a tar header`)
  block.set(encoder.encode(digits), offset)
}

/** Returns the sum of all bytes. The bytes of the checksum field count as spaces. */
function checksum(block: Uint8Array): number {
  let sum = 0
  for (let i = 0; i < BLOCK_BYTES; i++)
    sum += i >= CHECKSUM[0] && i < CHECKSUM[0] + CHECKSUM[1] ? 0x20 : (block[i] as number)
  return sum
}

function latin1(bytes: Uint8Array): string {
  return Buffer.from(bytes).toString('latin1')
}
