import type { ShownAccount, ShownRole } from './calls/access-answers.js'
import type { DeletionPreview } from './calls/people-calls.js'

/** What an account has after it has left a team. */
export interface RemainingAccess extends Pick<DeletionPreview, 'ownedByKey' | 'serviceTokens'> {
  /** Its own roles, and those of its other teams. */
  readonly roles: readonly ShownRole[]
  /** Whether it may take backups without being an admin. */
  readonly backup: boolean
}

/** @param account without the roles of the team that it leaves */
export function remainingAccessOf(
  account: ShownAccount,
  { ownedByKey, serviceTokens }: DeletionPreview,
  nowMs: number,
): RemainingAccess {
  const roles = [...account.roles, ...account.teamRoles].filter(
    ({ untilMs }) => untilMs === undefined || untilMs > nowMs,
  )
  const backup = account.backup !== undefined && !roles.some(({ role }) => role === 'admin')
  return { roles, ownedByKey, serviceTokens, backup }
}
