import type { BackupManifest } from './backup-manifest.js'

const DAY_MS = 86_400_000
/** Backups in quick succession get names a little ahead of the clock. A name further ahead comes from a wrong clock. */
const NAME_AHEAD_MS_MAX = 60_000
/** The epoch was a Thursday, and weeks begin on Monday. */
const MONDAY_OFFSET_DAYS = 3

/** One backup of a folder. */
export interface Generation {
  /** When it was taken, in UTC: `2026-12-01T03-15-00Z`. */
  readonly name: string
  readonly manifest: BackupManifest
}

/** Days and weeks without a backup do not count, so a pause ages out nothing. */
export interface KeepRule {
  /** Keeps this many of the newest generations, and the last one of as many days. At least 1. */
  readonly daily: number
  /** Keeps the last generation of this many weeks. */
  readonly weekly: number
}

export const KEEP_DEFAULTS: KeepRule = { daily: 7, weekly: 4 }

/** A state that is about to become a generation. */
export interface NewState extends Pick<BackupManifest, 'clusterId' | 'historyId' | 'index'> {
  /** The last events of generations that this state has too. */
  readonly sharedEvents: ReadonlySet<string>
}

/** Returns the sequence number of a new generation. @param generations oldest first */
export function nextSequence(generations: readonly Generation[]): number {
  return (generations.at(-1)?.manifest.sequence ?? 0) + 1
}

/** Returns an unused name for a new generation. Generations that are dated in the future do not move it. */
export function nextName(generations: readonly Generation[], nowMs: number): string {
  const times = generations.map(takenMs)
  const plausible = times.filter((timeMs) => timeMs < nowMs + NAME_AHEAD_MS_MAX)
  let atMs = Math.max(nowMs - (nowMs % 1_000), ...plausible)
  while (times.includes(atMs)) atMs += 1_000
  return `${new Date(atMs).toISOString().slice(0, 19).replaceAll(':', '-')}Z`
}

/** Whether a state descends from that of a backup. Ids cannot tell: a registry that is founded again with its settings has the same. */
export function descendsFrom(state: NewState, backup: BackupManifest): boolean {
  if (state.index < backup.index) return false
  if (backup.lastEvent === undefined) return state.clusterId === backup.clusterId
  return state.sharedEvents.has(backup.lastEvent)
}

/** Whether a state continues the newest generation, or was restored or recovered since, with all of an earlier one. */
export function continues(state: NewState, generations: readonly Generation[]): boolean {
  const manifests = generations.map(({ manifest }) => manifest)
  const newest = manifests.at(-1)
  if (newest === undefined || descendsFrom(state, newest)) return true
  if (manifests.some(({ historyId }) => historyId === state.historyId)) return false
  return manifests.some((each) => each.lastEvent !== undefined && descendsFrom(state, each))
}

export function lastEventsOf(generations: readonly Generation[]): string[] {
  return generations.flatMap(({ manifest }) => manifest.lastEvent ?? [])
}

/** Returns the founding of the generations that a state descends from, or else a new one. */
export function foundingOf(state: NewState, stateSha256: string, generations: readonly Generation[]): string {
  const ancestor = generations.findLast(({ manifest }) => descendsFrom(state, manifest))
  return ancestor?.manifest.founding ?? stateSha256.slice(0, 8)
}

/** Returns the generations that the rule does not keep. The newest one without lost files always stays. @param generations oldest first */
export function expired(generations: readonly Generation[], { daily, weekly }: KeepRule): Generation[] {
  const day = (each: Generation): number => Math.floor(takenMs(each) / DAY_MS)
  const week = (each: Generation): number => Math.floor((day(each) + MONDAY_OFFSET_DAYS) / 7)
  const lastOfEach = (period: (each: Generation) => number, count: number): Generation[] => {
    const last = new Map(generations.map((each) => [period(each), each]))
    return [...last.values()].reverse().slice(0, count)
  }
  const kept = new Set([
    ...generations.slice(-daily),
    ...lastOfEach(day, daily),
    ...lastOfEach(week, weekly),
    generations.findLast(({ manifest }) => manifest.lost === undefined),
  ])
  return generations.filter((each) => !kept.has(each))
}

function takenMs({ name }: Generation): number {
  return Date.parse(name.replace(/T(\d\d)-(\d\d)-/, 'T$1:$2:'))
}
