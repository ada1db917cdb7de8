import { type AccessScope, isWholeRegistry } from '../../access/access-scope.js'
import type { AccessContext, Account, GrantedRole } from '../../access/access-store.js'
import type { AccountName } from '../../access/account-name.js'
import { holdsIn } from '../../access/authority.js'
import { isInScope } from '../../access/name-scopes.js'
import { accountUntilMs, isTeam, membershipsOf } from '../../access/people/membership.js'
import { linkOf } from '../../access/people/namespace-links.js'
import { foldName } from '../../model/package-id.js'
import { namespacesOf } from '../../model/prefix-scope.js'
import type { StateView } from '../../state/state-view.js'
import type { RegistryContext } from '../context.js'

/** Accounts read from the state at once. */
const BATCH = 500

/** A role, and the account or team that it was granted to. */
export interface Grant extends GrantedRole {
  readonly account: Account
}

/**
 * Finds accounts by the scopes of their roles, and by their teams. The stored index by scope does not help here: nearly everybody is a
 * reader of the whole registry, and it does not name the role.
 */
export class AccountIndex {
  /** By {@link bucketOf}. Without the readers of the whole registry, unless they are teams. */
  readonly #grants = new Map<string, Grant[]>()
  readonly #members = new Map<AccountName, Account[]>()
  /** By name. */
  readonly teams: Account[] = []

  add(facts: AccessContext, account: Account): void {
    if (account.endedIndex !== undefined) return
    if (isTeam(account)) this.teams.push(account)
    for (const { team } of membershipsOf(facts, account)) append(this.#members, team, account)
    for (const role of account.roles)
      if (role.role !== 'reader' || !isWholeRegistry(role.scope) || isTeam(account))
        append(this.#grants, bucketOf(role.scope), { ...role, account })
  }

  /** The grants in force in a scope, above it and below it. */
  grants(facts: AccessContext, scope: AccessScope): Grant[] {
    const { book, nowMs } = facts
    const everywhere = this.#grants.get('*') ?? []
    const here = isWholeRegistry(scope) ? [] : (this.#grants.get(bucketOf(scope)) ?? [])
    const namespace = linkOf(book.settings, scope)?.namespace
    const linked = namespace === undefined ? [] : (this.#grants.get(bucketOf({ namespace })) ?? [])
    const counts = (grant: Grant) =>
      isInScope(book.settings, scope, grant.scope)
        ? holdsIn(facts, grant, scope)
        : isInScope(book.settings, grant.scope, scope)
    return [...here, ...linked, ...everywhere].filter(
      (each) =>
        counts(each) &&
        Math.min(each.untilMs ?? Infinity, accountUntilMs(renewed(book, each.account)) ?? Infinity) > nowMs,
    )
  }

  /** The members of a team, by name. */
  members(facts: AccessContext, team: AccountName) {
    return (this.#members.get(team) ?? [])
      .map((each) => renewed(facts.book, each))
      .flatMap((account) =>
        (accountUntilMs(account) ?? Infinity) <= facts.nowMs
          ? []
          : membershipsOf(facts, account)
              .filter((each) => each.team === team)
              .map((each) => ({ ...each, name: account.name })),
      )
  }
}

/** A sign-in that only moves the expiry of an account is no change to access, so the index lacks it. */
function renewed(book: AccessContext['book'], account: Account): Account {
  return (account.sso && book.account(account.name)) ?? account
}

const indexes = new WeakMap<object, { readonly stamp: string; readonly index: Promise<AccountIndex> }>()

/** Returns the index of a view. It reads all accounts once after each change to access. */
export function accountIndexOf(
  { state }: Pick<RegistryContext, 'state'>,
  view: StateView,
): Promise<AccountIndex> {
  const stamp = `${state.historyId} ${view.accessFacts().book.settings?.changedIndex}`
  const known = indexes.get(state)
  if (known?.stamp === stamp) return known.index
  const index = readIndex(view)
  indexes.set(state, { stamp, index })
  index.catch(() => indexes.delete(state))
  return index
}

async function readIndex(view: StateView): Promise<AccountIndex> {
  const [index, facts] = [new AccountIndex(), view.accessFacts()]
  for await (const account of allAccounts(view)) index.add(facts, account)
  return index
}

/** All accounts by name, also the deleted ones. */
export async function* allAccounts(view: StateView): AsyncGenerator<Account> {
  for (let after: string | undefined; ; ) {
    const batch = await view.access.listAccounts(after, BATCH)
    yield* batch
    if (batch.length < BATCH) return
    after = batch.at(-1)?.name
  }
}

function bucketOf(scope: AccessScope): string {
  const namespace = namespacesOf(scope).at(-1)
  if (namespace !== undefined) return `${namespace}/`
  return scope.name === undefined ? '*' : foldName(scope.name)
}

function append<K, V>(lists: Map<K, V[]>, key: K, value: V): void {
  const list = lists.get(key)
  if (list === undefined) lists.set(key, [value])
  else list.push(value)
}
