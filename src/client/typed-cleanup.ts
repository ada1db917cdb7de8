import { type CleanupConditions, checkCleanupConditions } from '../access/image-rules.js'
import { counted } from '../model/count.js'
import { LIMITS } from '../model/limit.js'
import { formatBytes } from '../model/size.js'
import type { CleanupPreview } from './calls/policy-calls.js'
import { parseDays } from './typed-policy.js'
import { parseKeepLast } from './typed-retention.js'

/** The conditions of a cleanup rule as people type them into a command or a form. */
export interface CleanupOptions {
  readonly untagged?: true
  readonly keepLast?: string
  readonly olderThan?: string
  readonly notPulledFor?: string
  readonly repositories?: string
  readonly tags?: string
}

/** What a command calls each condition. */
export type CleanupFlags = Readonly<Record<keyof CleanupConditions, string>>

export const CLEANUP_FLAGS: CleanupFlags = {
  untagged: '--untagged',
  keepLast: '--keep-last',
  olderThanDays: '--older-than',
  notPulledDays: '--not-pulled-for',
  repositories: '--repositories',
  tags: '--tags',
}

/** Why tags and manifests stay, in the order in which they are shown. */
const KEPT = new Map([
  ['keepLast', 'among the last tags'],
  ['latest', 'latest, unless the rule names it'],
  ['immutable', 'immutable'],
  ['referrer', 'the tag of a signature or of referrers'],
  ['inUse', 'a referrer of a manifest that stays'],
  ['young', 'pushed too recently'],
  ['pulled', 'pulled too recently'],
  ['pullsUnknown', 'pulls are not recorded for that long yet'],
  ['pattern', 'tags that no rule is about'],
])

/** @throws INVALID_ARGUMENT */
export function cleanupConditionsOf(options: CleanupOptions, flags = CLEANUP_FLAGS): CleanupConditions {
  const days = (text: string | undefined, flag: string) =>
    text === undefined ? 0 : parseDays(text, flag, LIMITS.purgeDaysMax)
  const list = (text: string | undefined) => text?.split(',').map((entry) => entry.trim()) ?? []
  const conditions = {
    untagged: options.untagged ?? false,
    keepLast: parseKeepLast(options.keepLast),
    olderThanDays: days(options.olderThan, flags.olderThanDays),
    notPulledDays: days(options.notPulledFor, flags.notPulledDays),
    repositories: list(options.repositories),
    tags: list(options.tags),
  }
  checkCleanupConditions(conditions, (name) => flags[name])
  return conditions
}

/** Such as `image tags that fit pr-*, beyond the last 5`. */
export function cleanedInWords(rule: CleanupConditions): string {
  const { untagged, keepLast, olderThanDays, notPulledDays, repositories, tags } = rule
  const conditions = [
    repositories.length > 0 && `in the repositories ${repositories.join(',')}`,
    tags.length > 0 && `that fit ${tags.join(',')}`,
    olderThanDays > 0 && `older than ${counted(olderThanDays, 'day')}`,
    notPulledDays > 0 && `not pulled for ${counted(notPulledDays, 'day')}`,
    keepLast > 0 && `beyond the last ${keepLast}`,
  ].filter((each) => each !== false)
  return `${untagged ? 'untagged images' : 'image tags'} ${conditions.join(', ')}`.trimEnd()
}

/** Says why tags and manifests stay, such as `3 stay: immutable`. */
export function cleanupKeptLines({ kept }: CleanupPreview): string[] {
  const order = [...KEPT.keys()]
  return kept
    .toSorted((a, b) => order.indexOf(a.reason) - order.indexOf(b.reason))
    .map(({ reason, count }) => `${count} ${count === 1 ? 'stays' : 'stay'}: ${KEPT.get(reason) ?? reason}`)
}

export function cleanupTotal({ tagCount, manifestCount, sizeBytes }: CleanupPreview): string {
  if (tagCount + manifestCount === 0) return 'no image would be removed now'
  const what = `${counted(tagCount, 'tag')} and ${counted(manifestCount, 'manifest')}`
  return `${what} would be removed now, ${formatBytes(sizeBytes)}`
}
