import { displayScope } from '../src/access/display-name.js'
import type { ShownInvitation, ShownRole } from '../src/client/calls/access-answers.js'

/** Returns roles as text, such as `admin, publisher in acme/`. */
export function rolesInWords(roles: readonly ShownRole[]): string {
  return roles
    .map(({ role, scope }) => (scope === '*' ? role : `${role} in ${displayScope(scope)}`))
    .join(', ')
}

/** Says what an invitation gives, such as `publisher in acme/, member of web`. */
export function termsInWords({
  teams = [],
  existing,
  ...role
}: ShownRole & Partial<Pick<ShownInvitation, 'teams' | 'existing'>>): string {
  if (existing) return 'access to this existing account from one more device'
  return [rolesInWords([role]), ...teams.map((team) => `member of ${team}`)].join(', ')
}
