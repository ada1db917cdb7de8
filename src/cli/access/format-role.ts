import { displayScope } from '../../access/display-name.js'
import type { ShownAccountKey, ShownRole } from '../../client/calls/access-answers.js'

/** Returns roles as text, such as `admin; publisher in @acme until 2027-01-31 (team web)`. */
export function formatRoles(roles: readonly ShownRole[]): string {
  if (roles.length === 0) return 'no role'
  return roles
    .map(({ role, scope, untilMs, team }) => {
      const where = scope === '*' ? '' : ` in ${displayScope(scope)}`
      const until = untilMs === undefined ? '' : ` until ${formatDay(untilMs)}`
      return `${role}${where}${until}${team === undefined ? '' : ` (team ${team})`}`
    })
    .join('; ')
}

export function formatDay(ms: number): string {
  return new Date(ms).toISOString().slice(0, 10)
}

/** Returns the last use of a key as text, such as `last used 2027-01-31 14:00 UTC (npm)`. */
export function formatUse({
  lastUsedMs,
  lastDoor,
}: Pick<ShownAccountKey, 'lastUsedMs' | 'lastDoor'>): string {
  if (lastUsedMs === undefined) return 'never used'
  const hour = new Date(lastUsedMs).toISOString().slice(0, 16).replace('T', ' ')
  return `last used ${hour} UTC (${lastDoor})`
}
