import { pipeline } from 'node:stream'
import { createGunzip } from 'node:zlib'
import { fileInMemory } from '../../src/archive/stored-file.js'
import { readTar } from '../../src/archive/tar-reader.js'
import { ZipArchive } from '../../src/archive/zip-file.js'
import { LIMITS } from '../../src/model/limit.js'
import { quoted } from '../../src/model/quoted.js'
import { FILE_LIMITS } from '../files/limits.js'
import type { Entry } from '../files/unpack.js'

/** Returns the files of a wheel, or of a source archive that is a zip. */
export async function* zipEntries(
  chunks: AsyncIterable<Uint8Array>,
  limits = FILE_LIMITS,
): AsyncGenerator<Entry> {
  const held: Uint8Array[] = []
  let heldBytes = 0
  for await (const chunk of chunks) {
    heldBytes += chunk.length
    if (heldBytes > limits.zipBytesMax) throw new Error(`it has more than ${limits.zipBytesMax} bytes`)
    held.push(chunk)
  }
  await using zip = await ZipArchive.open(
    fileInMemory(Buffer.concat(held.splice(0))),
    LIMITS.distributionListBytesMax,
  )
  for (const entry of zip.entries()) {
    const { name, bytes: sizeBytes, crc } = entry
    if (name.endsWith('/')) continue
    // A file that is only listed is not unpacked. Its checksum tells whether it has changed.
    const found =
      sizeBytes > limits.fileBytesMax
        ? { bytes: Buffer.from(`${crc} ${sizeBytes}`) }
        : await zip.unpack(entry, limits.fileBytesMax)
    if ('problem' in found) throw new Error(`${quoted(name)} cannot be read: ${found.problem}`)
    const body = fileInMemory(found.bytes).read(0, found.bytes.length)
    yield { kind: 'file', segments: segmentsOf(name), sizeBytes, executable: false, body }
  }
}

/** Returns the files of a source archive, below its top folder. Real ones have links, and repeat files. */
export async function* sdistEntries(chunks: AsyncIterable<Uint8Array>): AsyncGenerator<Entry> {
  const seen = new Set<string>()
  let top: string | undefined
  for await (const entry of readTar(
    pipeline(chunks, createGunzip(), () => {}),
    { isLenient: true },
  )) {
    const all = segmentsOf(entry.path)
    if (entry.kind !== 'file' || entry.target !== undefined || seen.has(all.join('/'))) continue
    seen.add(all.join('/'))
    if (all.length > 1) top ??= all[0]
    yield { ...entry, segments: all.length > 1 && all[0] === top ? all.slice(1) : all }
  }
}

/** No path of a listing has a control character. */
function segmentsOf(path: string): string[] {
  return path
    .replace(/\p{Cc}/gu, '\ufffd')
    .split(/[/\\]/)
    .filter((each) => each !== '' && each !== '.')
}
