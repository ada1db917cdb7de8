import { createHash } from 'node:crypto'
import { createReadStream } from 'node:fs'
import type { Output } from '../../../cli/output.js'
import { startProgress } from '../../../cli/progress.js'
import type { Content } from '../../../client/calls/publish-call.js'
import type { Digest } from '../../../model/content-hash.js'
import { counted } from '../../../model/count.js'
import { MarketplaceError } from '../../../model/error.js'
import { LIMITS } from '../../../model/limit.js'
import { quoted } from '../../../model/quoted.js'
import { totalBytes } from '../../../model/release-file.js'
import { FILE } from '../model/file-format.js'

/** Files that are sent or fetched at the same time. */
const PARALLEL_FILES_MAX = 8

/** Hashes a file on this machine in bounded memory. */
export async function contentOfFile(path: string): Promise<Content> {
  const read = () => createReadStream(path, { highWaterMark: LIMITS.chunkBytesMin })
  const hash = createHash('sha256')
  let sizeBytes = 0
  for await (const chunk of read()) {
    hash.update(chunk)
    sizeBytes += chunk.length
  }
  return { sha256: hash.digest('hex') as Digest, sizeBytes, read }
}

/**
 * Transfers files in parallel, with one progress bar for all. After a failure no further one begins.
 * @param transfer reports how many bytes of its file are done
 * @returns the results in the order of the files
 */
export async function transferAll<File extends { readonly path: string; readonly sizeBytes: number }, Result>(
  output: Output,
  files: readonly File[],
  transfer: (file: File, onProgress: (doneBytes: number) => void) => Promise<Result>,
): Promise<Result[]> {
  const progress = startProgress(output, counted(files.length, 'file'), totalBytes(files), 'bytes')
  const results: Result[] = []
  const failures: unknown[] = []
  const waiting = files.entries()
  let allDoneBytes = 0
  let finished = 0

  async function work(): Promise<void> {
    for (const [at, file] of waiting) {
      if (failures.length > 0) return
      let reportedBytes = 0
      const onProgress = (doneBytes: number) => {
        allDoneBytes += doneBytes - reportedBytes
        reportedBytes = doneBytes
        progress.update(allDoneBytes, decodeURIComponent(file.path))
      }
      try {
        results[at] = await transfer(file, onProgress)
        finished++
      } catch (error) {
        failures.push(error)
      }
      onProgress(file.sizeBytes)
    }
  }

  await Promise.all(Array.from({ length: PARALLEL_FILES_MAX }, work))
  progress.stop()
  if (failures.length === 0) return results
  if (files.length > 1)
    output.note(`${finished} of ${files.length} files are done. The same command goes on from there.`)
  throw failures[0]
}

/** Returns what follows `file:` in an argument. @throws INVALID_NAME */
export function pathIn(argument: string, field: string): string {
  if (argument.startsWith(FILE.prefix)) return argument.slice(FILE.prefix.length)
  throw new MarketplaceError({
    reason: 'INVALID_NAME',
    field,
    message: `${quoted(argument)} is not the name of a plain file or a folder`,
    help: `begin it with ${FILE.prefix}, as in ${FILE.prefix}tools/1.2/`,
  })
}
