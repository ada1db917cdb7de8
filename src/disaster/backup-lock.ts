import { createHash, randomBytes, randomInt } from 'node:crypto'
import { readdir, utimes, writeFile } from 'node:fs/promises'
import { hostname } from 'node:os'
import { join } from 'node:path'
import { MarketplaceError } from '../model/error.js'
import { pause } from '../runtime/clock.js'
import { nodeClock } from '../runtime/node-clock.js'
import { processSpace } from '../runtime/process-identity.js'
import { onDisk, removeFile } from './backup-files.js'
import { statOf } from './unreadable-path.js'

/** `lock-MACHINE-PROCESS-RANDOM` */
export const LOCK_FILE = /^lock-([0-9a-f]{16})-(\d+)-[0-9a-f]{8}$/
/** A lock that was not renewed for this long belongs to a run that has died. */
export const LOCK_TTL_MS = 5 * 60_000
const RENEW_MS = 30_000
const TRIES_MAX = 4
const BACKOFF_MS_MAX = 200

/**
 * Lets one backup at a time write to a folder. Network shares often have no file locks. So each run creates a file, and goes on only
 * if it then finds no other.
 */
export class BackupLock implements AsyncDisposable {
  readonly #renewal = setInterval(() => this.renew().catch(() => {}), RENEW_MS).unref()

  private constructor(
    private readonly folder: string,
    private readonly name: string,
  ) {}

  /** @throws FOLDER_LOCKED, FILE_INVALID */
  static async acquire(folder: string): Promise<BackupLock> {
    const name = `lock-${machineId()}-${process.pid}-${randomBytes(4).toString('hex')}`
    const path = join(folder, name)
    for (let attempt = 1; ; attempt++) {
      await onDisk(path, () => writeFile(path, ''))
      if (await isOnlyLock(folder, name)) return new BackupLock(folder, name)
      await removeFile(path)
      if (attempt === TRIES_MAX) throw locked(folder)
      // Two runs that start together both step back.
      await pause(nodeClock, randomInt(BACKOFF_MS_MAX))
    }
  }

  /** @throws FOLDER_LOCKED if this run stood still for so long that another has taken over */
  async renew(): Promise<void> {
    const path = join(this.folder, this.name)
    if ((await statOf(path)) === undefined) throw locked(this.folder)
    // Some shares refuse to set times. Then the lock can expire, and the check above stops this run.
    await utimes(path, new Date(), new Date()).catch(() => {})
  }

  async [Symbol.asyncDispose](): Promise<void> {
    clearInterval(this.#renewal)
    // A lock that stays expires with this process.
    await removeFile(join(this.folder, this.name)).catch(() => {})
  }
}

/** Removes the locks of runs that have died. */
async function isOnlyLock(folder: string, own: string): Promise<boolean> {
  for (const name of await readdir(folder)) {
    const [, machine, processId] = LOCK_FILE.exec(name) ?? []
    if (machine === undefined || name === own) continue
    const ageMs = Date.now() - ((await statOf(join(folder, name)))?.mtimeMs ?? 0)
    const hasDied = machine === machineId() && !isRunning(Number(processId))
    if (!hasDied && ageMs < LOCK_TTL_MS) return false
    await removeFile(join(folder, name))
  }
  return true
}

/** Names the machine or container in which this process id is valid. */
function machineId(): string {
  return createHash('sha256').update(`${hostname()} ${processSpace()}`).digest('hex').slice(0, 16)
}

function isRunning(processId: number): boolean {
  try {
    return process.kill(processId, 0)
  } catch (error) {
    return (error as NodeJS.ErrnoException).code !== 'ESRCH'
  }
}

function locked(path: string): MarketplaceError {
  return new MarketplaceError({
    reason: 'FOLDER_LOCKED',
    message: `another backup is writing to ${path}`,
    help: `wait until it has ended. If it was killed on another machine, its lock expires after ${LOCK_TTL_MS / 60_000} minutes`,
    details: { path },
  })
}
