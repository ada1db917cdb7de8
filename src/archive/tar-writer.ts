import { assert, defined } from '../model/assert.js'
import { partsOf } from '../runtime/streams.js'
import { GZIP_PIECE_BYTES, startGzip } from './gzip.js'
import { BLOCK_BYTES, encodePaxRecord, encodeTarHeader } from './tar-header.js'

/** A file to pack. */
export interface PackedFile {
  /** Path in the archive, including the top folder. */
  readonly path: string
  readonly sizeBytes: number
  readonly executable: boolean
  /** Must yield exactly sizeBytes bytes. */
  read(): AsyncIterable<Uint8Array>
}

/**
 * Returns a reproducible .tar.gz: its bytes depend only on the paths, contents and executable bits of the files.
 * Entries are in the byte order of their paths, with owner, group and times 0 and modes 0644 and 0755. The gzip header
 * is fixed. The compressor is not zlib, because the output of zlib differs between versions, builds and processors. A
 * golden test checks the bytes.
 * @param gzip a new stream
 */
export async function* packTarGz(files: readonly PackedFile[]): AsyncGenerator<Uint8Array, void, undefined> {
  const gzip = startGzip()
  // Chunks are joined and split, so that the compressor's output does not depend on them.
  for await (const piece of partsOf(writeTar(files), GZIP_PIECE_BYTES)) yield await gzip.push(piece)
  yield await gzip.finish()
}

/** Returns the uncompressed tar. */
export async function* writeTar(files: readonly PackedFile[]): AsyncGenerator<Uint8Array, void, undefined> {
  for (const file of inByteOrder(files)) {
    yield* header(file)
    let written = 0
    for await (const chunk of file.read()) {
      written += chunk.length
      yield chunk
    }
    if (written !== file.sizeBytes)
      throw new Error(
        `${file.path} changed while it was packed: ${written} bytes instead of ${file.sizeBytes}`,
      )
    yield padding(written)
  }
  yield new Uint8Array(2 * BLOCK_BYTES)
}

function header(file: PackedFile): Uint8Array[] {
  const fields = { type: '0', sizeBytes: file.sizeBytes, mode: file.executable ? 0o755 : 0o644 }
  const plain = encodeTarHeader({ ...fields, name: file.path })
  if (plain !== undefined) return [plain]
  const record = encodePaxRecord('path', file.path)
  const pax = { name: 'PaxHeader', type: 'x', sizeBytes: record.length, mode: 0o644 }
  return [
    encodeTarHeader(pax),
    record,
    padding(record.length),
    encodeTarHeader({ ...fields, name: 'long-path' }),
  ].map((part) => defined(part, 'header'))
}

function inByteOrder(files: readonly PackedFile[]): readonly PackedFile[] {
  const keyed = files.map((file) => ({ file, key: Buffer.from(file.path) }))
  keyed.sort((a, b) => Buffer.compare(a.key, b.key))
  for (const [at, { file }] of keyed.entries())
    assert(at === 0 || keyed[at - 1]?.file.path !== file.path, () => `${file.path} is packed twice`)
  return keyed.map(({ file }) => file)
}

function padding(length: number): Uint8Array {
  return new Uint8Array((BLOCK_BYTES - (length % BLOCK_BYTES)) % BLOCK_BYTES)
}
