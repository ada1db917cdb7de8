import { mkdirSync, mkdtempSync, readdirSync, renameSync, rmdirSync, rmSync } from 'node:fs'
import { readdir, rm, stat } from 'node:fs/promises'
import { basename, dirname, join } from 'node:path'
import { extractArchive } from '../archive/extract.js'
import { defined } from '../model/assert.js'
import type { Digest } from '../model/content-hash.js'
import { quietly } from '../model/quietly.js'
import { absent } from '../runtime/absent.js'
import { makeFolder } from '../runtime/make-folder.js'
import {
  type Claim,
  type DiskClock,
  findClaim,
  makeClaim,
  mayHold,
  provesAbandoned,
  showLife,
} from './claim.js'
import { archivePath, dropCached, holdsArchives, keepArchives, takeCached } from './download-cache.js'

/** Prefix of a staging folder, followed by the process id. No package can have such a name. */
const PREFIX = '.unpacking-'
/** File in a staging folder that names its process. */
const CLAIM = 'claim'
/** Released versions wrote no claim. A download into such a folder counts as abandoned after this long without a change. */
const UNCHANGED_MS = 10 * 60_000

/** A folder that is installed, moved or removed. */
interface Move {
  /** The installed folder to move or remove; absent if `fresh` is set. */
  readonly from?: string
  /** A newly unpacked package. */
  readonly fresh?: string
  /** The new place; absent if the folder is removed. */
  readonly target?: string
}

interface Renamed {
  readonly from: string
  readonly to: string
}

/**
 * Installs a set of packages together. They are first unpacked next to the installed ones, then all moved into place. The move is undone
 * unless {@link keep} follows. If the process ends in between, for any reason except kill -9, either all packages are installed or none.
 */
export class Staging implements AsyncDisposable {
  #folder: string | undefined
  readonly #waiting: Move[] = []
  #placed: Renamed[] = []
  /** What happens to the archives at the end. A complete installation needs none, and a refused one would fail again with the same. */
  #archives: 'drop' | 'keep' | 'drop all' = 'drop'
  #claim: Claim | undefined
  readonly #atExit = () => {
    this.#archives = 'keep'
    this.#clear()
  }

  constructor(private readonly packagesFolder: string) {}

  /** Returns the path to download an archive into. The file may already contain bytes from an earlier run. */
  async archive(sha256: Digest): Promise<string> {
    const folder = await this.#open()
    takeCached(this.packagesFolder, folder, sha256)
    return archivePath(folder, sha256)
  }

  /** Keeps the downloads after a failure, for the next attempt. @returns whether there are any */
  keepDownloads(): boolean {
    this.#archives = 'keep'
    return this.#folder !== undefined && holdsArchives(this.#folder)
  }

  /**
   * Unpacks an archive that {@link place} will move to `target`, a folder below the packages folder.
   * @returns the folder that contains it until then
   * @throws VERIFICATION_FAILED, ARCHIVE_INVALID, LIMIT_EXCEEDED
   */
  async unpack(bytes: AsyncIterable<Uint8Array>, target: string, sha256: Digest): Promise<string> {
    const fresh = join(await this.#open(), `new-${this.#waiting.length}`)
    await extractArchive(bytes, fresh, sha256)
    this.#waiting.push({ fresh, target })
    return fresh
  }

  /** Cancels the installation of the package that was unpacked for `target`. */
  leaveOut(target: string): void {
    const at = this.#waiting.findIndex((each) => each.fresh !== undefined && each.target === target)
    if (at >= 0) this.#waiting[at] = {}
  }

  /** Plans to remove the folder `from` together with the other changes. The folder may be missing. */
  async remove(from: string): Promise<void> {
    await this.#open()
    this.#waiting.push({ from })
  }

  /** Plans to move the folder `from` to `target` together with the other changes. */
  async move(from: string, target: string): Promise<void> {
    await this.#open()
    this.#waiting.push({ from, target })
  }

  /**
   * Makes all planned changes synchronously, so that no signal handler runs in between. All old folders are moved away before new ones arrive,
   * because the folder of a package may become the folder of a namespace. If it fails, nothing has changed.
   */
  place(): void {
    const aside = (i: number) => join(this.#folder ?? '', `old-${i}`)
    try {
      for (const [i, { from }] of this.#waiting.entries()) {
        showLife()
        if (from !== undefined) this.#rename(from, aside(i))
      }
      for (const [i, { fresh, target }] of this.#waiting.entries()) {
        showLife()
        if (target === undefined) continue
        mkdirSync(dirname(target), { recursive: true })
        this.#rename(target, join(this.#folder ?? '', `replaced-${i}`))
        if (!this.#rename(fresh ?? aside(i), target))
          throw new Error(`the new content of ${target} has disappeared`)
      }
    } catch (error) {
      this.#takeBack()
      throw error
    }
  }

  /** Makes the changes of {@link place} final. */
  keep(): void {
    this.#placed = []
    this.#archives = 'drop all'
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#clear()
    process.off('exit', this.#atExit)
  }

  async #open(): Promise<string> {
    if (this.#folder !== undefined) return this.#folder
    await makeFolder(this.packagesFolder)
    // This runs before the claims are released, so that no other process starts while changes are undone.
    process.prependListener('exit', this.#atExit)
    this.#folder = mkdtempSync(join(this.packagesFolder, `${PREFIX}${process.pid}-`))
    this.#claim = defined(await makeClaim(join(this.#folder, CLAIM)), 'a claim in a new folder')
    await removeLeftovers(this.packagesFolder, this.#claim.clock)
    return this.#folder
  }

  /** @returns false if there is nothing to rename */
  #rename(from: string, to: string): boolean {
    try {
      renameSync(from, to)
    } catch (error) {
      const { code } = error as NodeJS.ErrnoException
      if (code === 'ENOENT' || code === 'ENOTDIR') return false
      throw error
    }
    this.#placed.push({ from, to })
    return true
  }

  #takeBack(): void {
    for (const { from, to } of this.#placed.splice(0).reverse()) {
      mkdirSync(dirname(from), { recursive: true })
      renameSync(to, from)
      // The folder of a new namespace may be in the place to which a package has to return.
      if (dirname(to) !== this.#folder) removeIfEmpty(dirname(to))
    }
  }

  #clear(): void {
    this.#takeBack()
    if (this.#folder === undefined) return
    if (this.#archives === 'keep') keepArchives(this.packagesFolder, this.#folder)
    if (this.#archives === 'drop all') dropCached(this.packagesFolder)
    // Another thread may still be writing a file, hence the retries.
    rmSync(this.#folder, { recursive: true, force: true, maxRetries: 5, retryDelay: 20 })
    this.#claim?.release()
    this.#folder = undefined
    for (const { from, target } of this.#waiting)
      for (const place of [from, target]) if (place !== undefined) removeIfEmpty(dirname(place))
    removeIfEmpty(this.packagesFolder)
    if (basename(dirname(this.packagesFolder)) === '.ggen') removeIfEmpty(dirname(this.packagesFolder))
  }
}

function removeIfEmpty(folder: string): void {
  // Another process may put something there, or the folder never existed. Both are fine.
  quietly(() => readdirSync(folder).length === 0 && rmdirSync(folder))
}

/** Removes the staging folders of killed processes, and keeps their downloads. */
async function removeLeftovers(packagesFolder: string, clock: DiskClock): Promise<void> {
  for (const name of await readdir(packagesFolder)) {
    const folder = join(packagesFolder, name)
    if (!name.startsWith(PREFIX) || !(await isLeft(folder, clock))) continue
    keepArchives(packagesFolder, folder)
    await rm(folder, { recursive: true, force: true })
  }
}

async function isLeft(folder: string, clock: DiskClock): Promise<boolean> {
  const claim = await findClaim(join(folder, CLAIM))
  if (claim !== undefined) return provesAbandoned(join(folder, CLAIM), claim, clock)
  const pid = Number(/^\.unpacking-(\d{1,10})-/.exec(basename(folder))?.[1])
  if (mayHold(pid)) return false
  return !holdsArchives(folder) || clock() - (await lastChangeMs(folder)) > UNCHANGED_MS
}

/** Returns the time of the last change of a folder and its direct content. */
async function lastChangeMs(folder: string): Promise<number> {
  const names = await readdir(folder).catch(absent((): string[] => []))
  const changes = ['', ...names].map((name) =>
    stat(join(folder, name)).then(
      ({ mtimeMs }) => mtimeMs,
      absent(() => 0),
    ),
  )
  return Math.max(...(await Promise.all(changes)))
}
