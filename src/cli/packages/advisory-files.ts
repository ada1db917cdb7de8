import { isUtf8 } from 'node:buffer'
import { createReadStream } from 'node:fs'
import { open, readdir, stat } from 'node:fs/promises'
import { join, resolve } from 'node:path'
import { pipeline } from 'node:stream'
import { createGunzip } from 'node:zlib'
import { type JsonText, JsonValues } from '../../archive/json-values.js'
import { fileOfHandle } from '../../archive/stored-file.js'
import { ZipDamage, zippedFiles } from '../../archive/zip-file.js'
import { isUrl } from '../../model/address.js'
import { MarketplaceError } from '../../model/error.js'
import { markedEncoding } from '../../model/file-text.js'
import { startingWith } from '../../runtime/streams.js'
import type { Shell } from '../command-context.js'

/** Far more than the longest record of osv.dev. */
const RECORD_BYTES_MAX = 16 * 1024 * 1024
/** Of one archive, unpacked. The whole of osv.dev has less. */
const ARCHIVE_BYTES_MAX = 16 * 1024 * 1024 * 1024

/** A record of an imported file: its JSON value, or why there is none. */
export type NamedRecord = { readonly name: string } & (
  | { readonly value: unknown }
  | { readonly problem: string }
)

/**
 * Reads the JSON objects of files, of folders with files, of zip archives, and of such files at an address. Holds one object at a time.
 * @throws FILE_INVALID, and the system's errors for a file
 */
export async function* advisoryRecords(
  { stdin, workFolder }: Shell,
  paths: readonly string[],
  download: (address: string) => AsyncIterable<{ readonly path: string; readonly name: string }>,
): AsyncGenerator<NamedRecord, void, undefined> {
  for (const path of paths) {
    if (path === '-' && stdin !== undefined) yield* recordsIn('standard input', stdin)
    else if (isUrl(path)) for await (const file of download(path)) yield* recordsAt(file.path, file.name)
    else yield* recordsAt(resolve(workFolder, path), path)
  }
}

async function* recordsAt(path: string, name: string): AsyncGenerator<NamedRecord, void, undefined> {
  if ((await stat(path)).isDirectory()) {
    const entries = await readdir(path, { withFileTypes: true })
    for (const entry of entries.sort((one, other) => (one.name < other.name ? -1 : 1)))
      if (
        entry.isDirectory()
          ? !entry.name.startsWith('.')
          : /\.(json|jsonl|ndjson)(\.gz)?$|\.zip$/i.test(entry.name)
      )
        yield* recordsAt(join(path, entry.name), join(name, entry.name))
  } else if (await isZip(path)) yield* zippedRecords(path, name)
  else yield* recordsIn(name, createReadStream(path, { highWaterMark: 1024 * 1024 }))
}

async function isZip(path: string): Promise<boolean> {
  await using file = await open(path)
  const { bytesRead, buffer } = await file.read(Buffer.alloc(4), 0, 4, 0)
  return bytesRead === 4 && buffer.toString('latin1', 0, 2) === 'PK' && buffer.readUInt16LE(2) < 0x0900
}

async function* zippedRecords(path: string, name: string): AsyncGenerator<NamedRecord, void, undefined> {
  await using file = await open(path)
  let allBytes = 0
  try {
    for await (const zipped of zippedFiles(await fileOfHandle(file), RECORD_BYTES_MAX)) {
      const inside = `${name}: ${zipped.name}`
      if ('problem' in zipped) yield { name: inside, problem: zipped.problem }
      else {
        allBytes += zipped.bytes.length
        if (allBytes > ARCHIVE_BYTES_MAX) throw unreadable(name, 'it unpacks to far more than all advisories')
        yield* recordsIn(inside, [zipped.bytes])
      }
    }
  } catch (error) {
    if (!(error instanceof ZipDamage)) throw error
    throw unreadable(name, error.message, error)
  }
}

async function* recordsIn(
  name: string,
  pieces: AsyncIterable<Uint8Array> | Iterable<Uint8Array>,
): AsyncGenerator<NamedRecord, void, undefined> {
  const values = new JsonValues(RECORD_BYTES_MAX)
  let count = 0
  const named = function* (texts: readonly JsonText[]) {
    for (const text of texts) yield recordOf(`${name}, record ${++count}`, text)
  }
  // Records are split as bytes, one character each, and decoded one by one. So one in another encoding does not affect the others.
  for await (const piece of asUtf8(unpacked(name, pieces)))
    yield* named(values.take(piece.toString('latin1')))
  yield* named(values.end())
}

/** Converts UTF-16 with a byte-order mark, and passes everything else on. */
async function* asUtf8(pieces: AsyncIterable<Uint8Array>): AsyncGenerator<Buffer, void, undefined> {
  let decoder: InstanceType<typeof TextDecoder> | undefined
  for await (const piece of pieces) {
    decoder ??= new TextDecoder(markedEncoding(piece))
    yield decoder.encoding === 'utf-8'
      ? Buffer.from(piece)
      : Buffer.from(decoder.decode(piece, { stream: true }))
  }
}

function recordOf(name: string, text: JsonText): NamedRecord {
  if (text === undefined) return { name, problem: `it has more than ${RECORD_BYTES_MAX} bytes` }
  const bytes = Buffer.from(text, 'latin1')
  if (!isUtf8(bytes) || bytes.includes(0))
    return { name, problem: 'it is not UTF-8 text: save the file as UTF-8' }
  try {
    return { name, value: JSON.parse(bytes.toString()) }
  } catch (error) {
    return { name, problem: `it is not JSON: ${(error as Error).message}` }
  }
}

async function* unpacked(
  name: string,
  pieces: AsyncIterable<Uint8Array> | Iterable<Uint8Array>,
): AsyncGenerator<Uint8Array, void, undefined> {
  const all = (async function* () {
    yield* pieces
  })()
  const first = await all.next()
  if (first.done === true) return
  const rest = startingWith([first.value], all)
  const isGzip = first.value[0] === 0x1f && first.value[1] === 0x8b
  if (!isGzip) return yield* rest
  try {
    yield* pipeline(rest, createGunzip(), () => {})
  } catch (cause) {
    if (!(cause as NodeJS.ErrnoException).code?.startsWith('Z_')) throw cause
    throw unreadable(name, 'the gzip data is damaged or incomplete', cause)
  }
}

function unreadable(name: string, why: string, cause?: unknown): MarketplaceError {
  return new MarketplaceError({
    reason: 'FILE_INVALID',
    field: 'FILE',
    message: `cannot read ${name}: ${why}`,
    help: 'download the file again',
    cause,
  })
}
