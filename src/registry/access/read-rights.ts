import type { AccessContext } from '../../access/access-store.js'
import type { KeyHolder } from '../../access/authority.js'
import { backupRightOf } from '../../access/people/backup-right.js'
import { accountUntilMs } from '../../access/people/membership.js'
import type { LinkSettings } from '../../access/people/namespace-links.js'
import {
  anonymousVisibility,
  SEES_ALL,
  type Visibility,
  visibilityOf,
} from '../../access/people/visibility.js'

/** What a caller can read. */
export interface ReadRights {
  readonly visibility: Visibility
  /** Whether it can take a backup, and so download all content by its hash. */
  readonly backsUp: boolean
  /** When its key or one of its roles expires. */
  readonly expiresMs: number
}

/** The rights of everybody while no scope is restricted. */
export const UNRESTRICTED: ReadRights = {
  visibility: SEES_ALL,
  backsUp: false,
  expiresMs: Number.POSITIVE_INFINITY,
}

export function anonymousRights(settings: LinkSettings | undefined): ReadRights {
  return { ...UNRESTRICTED, visibility: anonymousVisibility(settings) }
}

export function readRightsOf(facts: AccessContext, holder: KeyHolder): ReadRights {
  return {
    visibility: visibilityOf(facts, holder),
    backsUp: backupRightOf(facts, holder) !== undefined,
    expiresMs: nextEnd(facts, holder),
  }
}

/** The next time at which a role or key of the holder expires. */
function nextEnd({ nowMs }: AccessContext, { key, account, roles }: KeyHolder): number {
  const ends = [key?.untilMs, accountUntilMs(account), ...roles.map(({ untilMs }) => untilMs)]
  return ends.reduce<number>(
    (least, ms) => (ms !== undefined && ms > nowMs && ms < least ? ms : least),
    Number.POSITIVE_INFINITY,
  )
}
