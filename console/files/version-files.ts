import type { GatewayCaller } from '../../src/gateway/callers.js'
import type { Digest } from '../../src/model/content-hash.js'
import type { PageJobs } from '../page-jobs.js'
import type { Packing } from '../page-readers.js'
import { ResultCache } from '../result-cache.js'
import type { Contents, FileChange } from './changes.js'
import { FILE_LIMITS } from './limits.js'
import { type ListedFile, Listing } from './listing.js'

/** The archive of a version. Only whoever may read it gets one, anew for each request: the caches check nothing. */
export interface VersionArchive {
  readonly sha256: Digest
  readonly sizeBytes: number
  readonly packing: Packing
  /** The work on it takes the turns of this caller in the pool. */
  readonly caller: GatewayCaller
  /** Reads all of it. Counts no download, and asks no upstream. */
  read(): AsyncIterable<Uint8Array>
}

/** The files of versions, and their differences. Workers do the work, and results are cached by content hash. */
export class VersionFiles {
  readonly #blocks = new ResultCache(FILE_LIMITS.cachedArchiveBytesMax)
  readonly #pages = new ResultCache(FILE_LIMITS.cachedPageBytesMax)

  constructor(private readonly jobs: PageJobs) {}

  clear(): void {
    this.#blocks.clear()
    this.#pages.clear()
  }

  async listing(archive: VersionArchive): Promise<Listing> {
    return new Listing((await this.#block(archive, 0)).listing)
  }

  /** Returns a copy, which keeps no block in memory. It is empty if there is no file, or one that is too large. */
  async bytes(archive: VersionArchive, file: ListedFile | undefined): Promise<Uint8Array> {
    if (file?.place === undefined) return new Uint8Array()
    const [block, offset] = file.place
    return new Uint8Array((await this.#block(archive, block)).bytes.subarray(offset, offset + file.sizeBytes))
  }

  /** Returns a page of a file. @param line its first line, counted from 1 */
  async excerpt(archive: VersionArchive, file: ListedFile, line: number) {
    if (file.sizeBytes > FILE_LIMITS.textBytesMax) return 'large'
    return this.#pages.get(['file', file.sha256, file.path, line], async () =>
      this.jobs.run(archive.caller, 'excerptOf', file.path, await this.bytes(archive, file), line),
    )
  }

  /** Returns a page of the files that differ, with their diffs. */
  changes(from: VersionArchive, to: VersionArchive, cursor: number) {
    return this.#pages.get(['changes', from.sha256, to.sha256, cursor], async () => {
      const [before, after] = [await this.listing(from), await this.listing(to)]
      const found = await this.jobs.run(to.caller, 'changesOf', before.data, after.data, cursor)
      return { ...found, diffs: await this.#diffs(from, to, found.files) }
    })
  }

  /** Returns a page of the diff of one file. Undefined if neither version has it. */
  async change(from: VersionArchive, to: VersionArchive, path: string, line: number) {
    const [before, after] = [
      (await this.listing(from)).counterpart(path),
      (await this.listing(to)).file(path),
    ]
    if (before === undefined && after === undefined) return undefined
    const change = { path, before, after }
    const key = ['change', before?.sha256, after?.sha256, path, line]
    const [diff = 'omitted'] = await this.#pages.get(key, () => this.#diffs(from, to, [change], line))
    return { change, diff }
  }

  async #diffs(from: VersionArchive, to: VersionArchive, files: readonly FileChange[], line?: number) {
    const contents: (Contents | 'large' | 'omitted')[] = []
    let [blocks, readBytes] = [new Set<string>(), 0]
    for (const { path, before, after } of files) {
      // Only the mode differs.
      const [old, now] = before?.sha256 === after?.sha256 ? [] : [before, after]
      const sizes = [old?.sizeBytes ?? 0, now?.sizeBytes ?? 0] as const
      const needed = new Set([...blocks, `-${old?.place?.[0] ?? 0}`, `+${now?.place?.[0] ?? 0}`])
      const neededBytes = readBytes + sizes[0] + sizes[1]
      if (Math.max(...sizes) > FILE_LIMITS.textBytesMax) contents.push('large')
      else if (neededBytes > FILE_LIMITS.comparedBytesMax || needed.size > FILE_LIMITS.comparedBlocksMax)
        contents.push('omitted')
      else {
        ;[blocks, readBytes] = [needed, neededBytes]
        contents.push({ path, before: await this.bytes(from, old), after: await this.bytes(to, now) })
      }
    }
    return this.jobs.run(to.caller, 'diffsOf', contents, line)
  }

  #block({ caller, packing, ...file }: VersionArchive, block: number) {
    return this.#blocks.get([file.sha256, block], () =>
      this.jobs.run(caller, 'unpackBlock', file, packing, block),
    )
  }
}
