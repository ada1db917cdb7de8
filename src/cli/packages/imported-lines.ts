import { createReadStream } from 'node:fs'
import { resolve } from 'node:path'
import { pipeline } from 'node:stream'
import { createGunzip } from 'node:zlib'
import { MarketplaceError } from '../../model/error.js'
import { type FileLine, FileLineDecoder } from '../../model/file-text.js'
import { startingWith } from '../../runtime/streams.js'
import type { Shell } from '../command-context.js'

/** Far more than the largest metadata of one version. */
const LINE_BYTES_MAX = 4 * 1024 * 1024

const GZIP = [0x1f, 0x8b]
/** Other compressed formats by their first bytes, each with the command that unpacks it. */
const PACKED: readonly { readonly start: readonly number[]; readonly command: string }[] = [
  { start: [0xfd, 0x37, 0x7a, 0x58], command: 'xz -dc' },
  { start: [0x5d, 0x00, 0x00], command: 'xz -dc --format=lzma' },
  { start: [0x42, 0x5a, 0x68], command: 'bzip2 -dc' },
  { start: [0x28, 0xb5, 0x2f, 0xfd], command: 'zstd -dc' },
  { start: [0x04, 0x22, 0x4d, 0x18], command: 'lz4 -dc' },
  { start: [0x50, 0x4b, 0x03, 0x04], command: 'unzip -p' },
]
const START_BYTES_MAX = 4

/**
 * Yields the lines of an imported file, or of standard input (`-`), in batches. Unpacks gzip.
 * @throws INVALID_ARGUMENT, FILE_INVALID, LIMIT_EXCEEDED, and the system's errors for the file
 */
export async function* importedLines(
  shell: Shell,
  source: string,
  file: string | undefined,
): AsyncGenerator<readonly FileLine[], void, undefined> {
  const refuse = (why: string, cause?: unknown, help = 'save it as UTF-8, and import it again') =>
    new MarketplaceError({
      reason: 'FILE_INVALID',
      field: 'FILE',
      message: `cannot read ${file === '-' ? 'standard input' : file}: ${why}`,
      help,
      cause,
    })
  const decoder = new FileLineDecoder(refuse)
  let count = 0
  for await (const bytes of unpacked(bytesOf(shell, file), source, refuse)) {
    const lines = decoder.decode(bytes)
    count += lines.length
    if (decoder.begunBytes > LINE_BYTES_MAX) throw tooLong(count + 1)
    yield lines
  }
  yield decoder.end()
}

async function* bytesOf(
  { stdin, workFolder }: Shell,
  file: string | undefined,
): AsyncGenerator<Uint8Array, void, undefined> {
  if (file === '-' && stdin !== undefined) yield* stdin
  else if (file !== undefined && file !== '-') yield* createReadStream(resolve(workFolder, file))
  else
    throw new MarketplaceError({
      reason: 'INVALID_ARGUMENT',
      field: 'FILE',
      message: 'nothing to import: no file was named',
      help: 'name a file, or use - to read standard input',
    })
}

async function* unpacked(
  bytes: AsyncGenerator<Uint8Array, void, undefined>,
  source: string,
  refuse: (why: string, cause?: unknown, help?: string) => MarketplaceError,
): AsyncGenerator<Uint8Array, void, undefined> {
  let start: Uint8Array = new Uint8Array(0)
  while (start.length < START_BYTES_MAX) {
    const next = await bytes.next()
    if (next.done === true) break
    start = Buffer.concat([start, next.value])
  }
  const command = PACKED.find((each) => beginsWith(start, each.start))?.command
  if (command !== undefined) {
    await bytes.return()
    throw refuse(
      'it is compressed',
      undefined,
      `unpack it first: ${command} FILE | ggen-market import ${source} -`,
    )
  }
  const all = startingWith([start], bytes)
  if (!beginsWith(start, GZIP)) return yield* all
  try {
    yield* pipeline(all, createGunzip(), () => {})
  } catch (cause) {
    if (!(cause as NodeJS.ErrnoException).code?.startsWith('Z_')) throw cause
    throw refuse(
      `the gzip data is damaged or incomplete (${(cause as Error).message})`,
      cause,
      'download the file again',
    )
  }
}

function beginsWith(bytes: Uint8Array, start: readonly number[]): boolean {
  return start.every((byte, at) => bytes[at] === byte)
}

function tooLong(line: number): MarketplaceError {
  return new MarketplaceError({
    reason: 'LIMIT_EXCEEDED',
    field: 'FILE',
    message: `line ${line} is longer than ${LINE_BYTES_MAX} bytes`,
    help: 'write one JSON object per line, with the metadata of one version',
  })
}
