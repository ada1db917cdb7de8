import { randomBytes } from 'node:crypto'
import { readFileSync, rmSync, utimesSync } from 'node:fs'
import { link, open, readFile, rm, stat, writeFile } from 'node:fs/promises'
import { setTimeout as sleep } from 'node:timers/promises'
import { quietly } from '../model/quietly.js'
import { absent } from '../runtime/absent.js'
import { isRunning, processSpace, startOfProcess } from '../runtime/process-identity.js'

/** Interval at which a holder renews its claims. */
const BEAT_MS = 1_000
/** Without a renewal for this long, a claim is abandoned if its process cannot be looked up. */
const SILENCE_MS = 8_000
/** Interval at which a claim is read while its holder is unknown. */
const WATCH_MS = 100

/** Process id, random mark, start time of the process, and PID namespace. Released versions wrote only the first two. */
const FORM = /^(\d{1,10}) [0-9a-f]{16}(?: (\S+) (\S+))?$/

/** Returns the time of the clock that stamps the files of a disk. For a network disk this is the server's clock, the same for all machines. */
export type DiskClock = () => number

/** A file that names this process as the holder, and shows that it is still running. */
export interface Claim {
  readonly clock: DiskClock
  release(): void
}

/** A claim that was found on the disk. */
export interface FoundClaim {
  readonly text: string
  /** Process id of the holder; undefined if the id is not valid in this PID namespace. */
  readonly processId: number | undefined
  /** Time of the last renewal, by the clock of the disk. */
  readonly renewedMs: number
  /** Returns whether the process is gone. If it cannot be looked up, the claim counts as abandoned after {@link SILENCE_MS}. */
  isAbandoned(clock: DiskClock): boolean
}

/** The claims of this process by path. */
const held = new Map<string, { readonly text: string; readonly clock: DiskClock }>()
let timer: NodeJS.Timeout | undefined
let beatenMs = 0

/**
 * Claims a path for this process until the claim is released or the process ends.
 * @returns undefined if there is already a claim
 */
export async function makeClaim(path: string): Promise<Claim | undefined> {
  const mark = randomBytes(8).toString('hex')
  const text = `${process.pid} ${mark} ${startOfProcess(process.pid)} ${processSpace()}`
  try {
    await writeFile(path, text, { flag: 'wx' })
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'EEXIST') return undefined
    throw error
  }
  const clock = await clockAt(path)
  held.set(path, { text, clock })
  if (timer === undefined) {
    timer = setInterval(showLife, BEAT_MS).unref()
    process.on('exit', releaseAll)
  }
  return { clock, release: () => release(path, text) }
}

/** Renews the claims of this process if that is due. Synchronous work calls this, because no timer can run meanwhile. */
export function showLife(): void {
  if (performance.now() - beatenMs < BEAT_MS / 2) return
  beatenMs = performance.now()
  for (const [path, { clock }] of held) {
    const now = clock() / 1_000
    // If somebody removed the file, the holder continues, and other processes see no claim.
    quietly(() => utimesSync(path, now, now))
  }
}

/** @returns undefined if there is no claim */
export async function findClaim(path: string): Promise<FoundClaim | undefined> {
  // A network disk asks its server for the current state only when the file is opened.
  const file = await open(path, 'r').catch(absent(() => undefined))
  if (file === undefined) return undefined
  try {
    const text = await file.readFile('utf8')
    const { mtimeMs } = await file.stat()
    const [, pid = '', start, space] = FORM.exec(text) ?? []
    const processId = Number(pid)
    const isSilent = (clock: DiskClock) => clock() - mtimeMs > SILENCE_MS
    if (space === processSpace())
      return { text, processId, renewedMs: mtimeMs, isAbandoned: () => !isRunning(processId, start) }
    const isNamed = pid !== '' && space === undefined && mayHold(processId)
    return {
      text,
      renewedMs: mtimeMs,
      processId: isNamed ? processId : undefined,
      isAbandoned: (clock) => !isNamed && isSilent(clock),
    }
  } finally {
    await file.close()
  }
}

/**
 * Returns whether the holder of a claim is gone. One in another container cannot be looked up, so this watches its claim until it is
 * renewed, released, or silent for {@link SILENCE_MS}.
 * @param pause waits between two looks
 */
export async function provesAbandoned(
  path: string,
  first: FoundClaim,
  clock: DiskClock,
  pause: () => Promise<unknown> = () => sleep(WATCH_MS),
): Promise<boolean> {
  if (first.processId !== undefined) return first.isAbandoned(clock)
  // A claim with a time in the future would never become silent.
  const endMs = clock() + SILENCE_MS
  while (!first.isAbandoned(clock) && clock() <= endMs) {
    await pause()
    if ((await findClaim(path))?.renewedMs !== first.renewedMs) return false
  }
  return true
}

/**
 * Returns whether a claim that contains only a process id, as released versions write it, may belong to a process that runs here.
 * Process 1 is the first process of a container, so such a claim comes from another container. A claim with the id of this process comes
 * from another container or an earlier process, because this process does not write such claims.
 */
export function mayHold(pid: number): boolean {
  return pid > 1 && pid !== process.pid && isRunning(pid)
}

/**
 * Removes an abandoned claim. Other processes may try the same, and one of them may already have made a new claim. So each links the claim
 * to a name that is derived from its text. Only one succeeds, and that one removes the claim.
 * @returns false if another process removes it, or there is already a new claim
 */
export async function dropClaim(path: string, claimed: string): Promise<boolean> {
  const own = `${path}-${claimed.replace(/[^0-9a-f]+/g, '-').slice(0, 32)}`
  try {
    await link(path, own)
  } catch {
    return false
  }
  const isStill = (await readFile(own, 'utf8')) === claimed
  if (isStill) await rm(path, { force: true })
  await rm(own, { force: true })
  return isStill
}

/** Returns the clock of the disk that contains a path. It creates a file there for a moment. */
export async function diskClock(path: string): Promise<DiskClock> {
  const probe = `${path}-${randomBytes(8).toString('hex')}`
  try {
    await writeFile(probe, '')
    return await clockAt(probe)
  } finally {
    await rm(probe, { force: true })
  }
}

/** @param path a file that was written just now */
async function clockAt(path: string): Promise<DiskClock> {
  const { mtimeMs } = await stat(path)
  const aheadMs = mtimeMs - performance.now()
  return () => performance.now() + aheadMs
}

function release(path: string, text: string): void {
  if (held.get(path)?.text === text) held.delete(path)
  if (held.size === 0) {
    clearInterval(timer)
    timer = undefined
    process.off('exit', releaseAll)
  }
  // The file may be gone already, alone or with its folder.
  quietly(() => readFileSync(path, 'utf8') === text && rmSync(path, { force: true }))
}

function releaseAll(): void {
  for (const [path, { text }] of held) release(path, text)
}
