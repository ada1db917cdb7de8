import type { BigIntStats } from 'node:fs'
import { closeSync, fstatSync, openSync, readSync, statSync } from 'node:fs'
import { LIMITS } from '../../model/limit.js'
import { quietly } from '../../model/quietly.js'
import { foldPath, pathFlaw } from '../entry-path.js'
import type { PackedFile } from '../tar-writer.js'
import { refuseHopeless } from './archive-forecast.js'
import { type ChosenFile, checkFileCount, tooLarge } from './chosen-files.js'
import { changedFile, impossibleName, unreadableFile } from './unreadable-file.js'

/** The folder in an archive that has everything else in it. */
export const TOP_FOLDER = 'package'
/** Most bytes that are read from a file at once. */
const READ_BYTES = 256 * 1024

/**
 * Returns the chosen files with their sizes, ready to pack. Leaves out files to which this process writes its output,
 * because they grow during the packing. Reading a file throws FILE_INVALID if it has changed since.
 * @throws LIMIT_EXCEEDED; FILE_INVALID for a file that was removed, or that a package cannot contain
 */
export async function measureFiles(files: readonly ChosenFile[]): Promise<readonly PackedFile[]> {
  checkFileCount(files.length)
  const outputs = [1, 2].map((descriptor) => quietly(() => fstatSync(descriptor, { bigint: true })))
  const measured: (PackedFile & { readonly source: string })[] = []
  const taken = new Map<string, string>()
  let bytes = 0
  for (const { path, source } of files) {
    const inside = `${TOP_FOLDER}/${path}`
    const twin = taken.get(foldPath(inside))
    const flaw =
      twin === undefined ? pathFlaw(inside) : `many file systems cannot distinguish its name from ${twin}`
    if (flaw !== undefined) throw impossibleName(source, flaw)
    taken.set(foldPath(inside), path)
    const found = readable(source, () => statSync(source, { bigint: true }))
    if (outputs.some((output) => output !== undefined && isSameFile(output, found))) continue
    bytes += Number(found.size)
    if (bytes > LIMITS.archiveUnpackedBytesMax)
      throw tooLarge(`its files have more than ${LIMITS.archiveUnpackedBytesMax} bytes`)
    measured.push({
      path: inside,
      source,
      sizeBytes: Number(found.size),
      executable: (found.mode & 0o100n) !== 0n,
      read: () => readUnchanged(source, found),
    })
  }
  await refuseHopeless(measured, bytes)
  return measured
}

/** Reads without waiting for other threads, which would take ten times the processor time of the read itself. */
async function* readUnchanged(
  path: string,
  measured: BigIntStats,
): AsyncGenerator<Uint8Array, void, undefined> {
  const file = readable(path, () => openSync(path, 'r'))
  try {
    for (let left = Number(measured.size); left > 0; ) {
      const chunk = new Uint8Array(Math.min(left, READ_BYTES))
      const bytesRead = readSync(file, chunk)
      if (bytesRead === 0) break
      left -= bytesRead
      yield chunk.subarray(0, bytesRead)
    }
    // Checked after the last read, this finds every change since the file was measured.
    const now = fstatSync(file, { bigint: true })
    if (!isSameFile(now, measured) || now.size !== measured.size || now.mtimeNs !== measured.mtimeNs)
      throw changedFile(path)
  } finally {
    closeSync(file)
  }
}

function readable<Result>(path: string, read: () => Result): Result {
  try {
    return read()
  } catch (error) {
    throw unreadableFile(path, error as NodeJS.ErrnoException)
  }
}

function isSameFile(a: BigIntStats, b: BigIntStats): boolean {
  return a.dev === b.dev && a.ino === b.ino
}
