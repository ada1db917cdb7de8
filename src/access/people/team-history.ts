import type { AccessChange } from '../access-change.js'
import type { AccessScope } from '../access-scope.js'
import type { AccountName } from '../account-name.js'

/** Which teams each account was ever in, and where these could ever publish. It narrows the search for a chain of trust. */
export class TeamHistory {
  readonly #scopes = new Map<AccountName, AccessScope[]>()
  /** By account, and by issuer and group. */
  readonly #teams = new Map<string, Set<AccountName>>()
  readonly #groups = new Map<AccountName, Set<string>>()
  readonly #provisioned = new Set<AccountName>()

  add(change: AccessChange): void {
    switch (change.action) {
      case 'createTeam':
        this.#scopes.set(change.name, [])
        break
      case 'grantRole':
        if (change.role !== 'reader') this.#scopes.get(change.name)?.push(change.scope)
        break
      case 'addTeamMember':
        put(this.#teams, change.name, change.team)
        break
      case 'invite':
        for (const team of change.teams) put(this.#teams, change.name, team)
        break
      case 'mapGroup':
        put(this.#teams, `${change.issuer} ${change.group}`, change.team)
        break
      case 'signInWithSso':
        if (change.first) this.#provisioned.add(change.name)
        for (const group of change.groups) put(this.#groups, change.name, `${change.issuer} ${group}`)
        break
    }
  }

  /** The teams through which an account may have had a role in one of some scopes. */
  of(name: AccountName, covers: (scope: AccessScope) => boolean): AccountName[] {
    const teams = [name, ...(this.#groups.get(name) ?? [])].flatMap((key) => [
      ...(this.#teams.get(key) ?? []),
    ])
    return teams.filter((team) => this.#scopes.get(team)?.some(covers))
  }

  /** Whether SSO made the account, so that it expires without sign-ins. */
  isProvisioned(name: AccountName): boolean {
    return this.#provisioned.has(name)
  }
}

function put<Key, Value>(sets: Map<Key, Set<Value>>, key: Key, value: Value): void {
  sets.set(key, (sets.get(key) ?? new Set<Value>()).add(value))
}
