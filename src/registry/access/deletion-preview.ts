import { type AccessScope, formatAccessScope } from '../../access/access-scope.js'
import type { AccessContext, Account, AccountKey } from '../../access/access-store.js'
import type { AccountName } from '../../access/account-name.js'
import { isInScope } from '../../access/name-scopes.js'
import { accountUntilMs, isTeam, membershipsOf, rolesOf } from '../../access/people/membership.js'
import { LIMITS } from '../../model/limit.js'
import type { KeyId } from '../../model/metadata.js'
import { packageKey } from '../../model/package-id.js'
import type { CallOptions, RegistryContext } from '../context.js'
import { LongWork } from '../long-work.js'
import { openView } from '../read-view.js'
import { noAccount } from './access.js'
import { allAccounts } from './account-index.js'

/** What an account would leave behind. */
export interface DeletionPreview {
  readonly index: number
  readonly teams: readonly string[]
  /** Those that it owns, and nobody else but admins. Not more than a page has. */
  readonly packages: readonly string[]
  readonly packageCount: number
  /** Those that it made, and that still work. */
  readonly serviceTokens: readonly AccountKey[]
  /** The packages and namespaces that its keys own. Not more than a page has. */
  readonly ownedByKey: readonly KeyOwnership[]
}

interface KeyOwnership {
  readonly scope: string
  readonly keyId: KeyId
}

/** Reads all accounts and packages. @throws ACCOUNT_UNKNOWN, DEADLINE, CANCELLED */
export async function previewDeletion(
  context: Pick<RegistryContext, 'state' | 'clock'>,
  name: AccountName,
  options: CallOptions = {},
): Promise<DeletionPreview> {
  await using view = await openView(context, {}, options)
  const facts = view.accessFacts(Math.max(view.logTimeMs, context.clock.wallMs()))
  const { book, nowMs } = facts
  const leaving = book.account(name)
  if (leaving === undefined) throw noAccount(name)
  const stays = (account: Account | undefined) =>
    account?.name !== name &&
    account?.endedIndex === undefined &&
    (accountUntilMs(account) ?? Number.POSITIVE_INFINITY) > nowMs
  const ofOthers = new Map<string, AccessScope>()
  const tokens: AccountKey[] = []
  for await (const account of allAccounts(view)) {
    // A team owns only through its members.
    if (!stays(account) || account.hasMembers) continue
    for (const scope of ownedScopes(facts, account, name)) ofOthers.set(JSON.stringify(scope), scope)
    if (account.kind === 'service') tokens.push(...account.tokenIds.flatMap((keyId) => book.key(keyId) ?? []))
  }
  const [own, others] = [ownedScopes(facts, leaving), [...ofOthers.values()]]
  const keyStays = (keyId: KeyId) => {
    const key = book.key(keyId)
    return key?.account === undefined ? key?.revoked === undefined : stays(book.account(key.account))
  }
  const work = new LongWork(context.clock, 'the search for its packages', LIMITS.matchMs, options)
  const packages: string[] = []
  let packageCount = 0
  const ownedByKey = new Map<string, KeyOwnership>()
  const noteOwners = (owned: AccessScope, keyIds: readonly KeyId[] = []): void => {
    for (const keyId of keyIds) {
      if (book.key(keyId)?.account !== name || ownedByKey.size >= LIMITS.pageEntriesMax) continue
      const scope = formatAccessScope(owned)
      ownedByKey.set(`${scope} ${keyId}`, { scope, keyId })
    }
  }
  for await (const { ref } of view.records()) {
    await work.step()
    const above = ref.namespace === undefined ? undefined : book.owners({ namespace: ref.namespace })
    const direct = book.owners(ref)
    noteOwners({ namespace: ref.namespace }, above)
    noteOwners(ref, direct)
    const keyIds = [...(direct ?? []), ...(above ?? [])]
    const covers = (scope: AccessScope) => isInScope(book.settings, ref, scope)
    if (!own.some(covers) && !keyIds.some((keyId) => book.key(keyId)?.account === name)) continue
    if (others.some(covers) || keyIds.some(keyStays)) continue
    if (packageCount++ < LIMITS.pageEntriesMax) packages.push(packageKey(ref))
  }
  return {
    index: view.appliedIndex,
    packages,
    packageCount,
    ownedByKey: [...ownedByKey.values()],
    teams: membershipsOf(facts, leaving).flatMap(({ team }) => (isTeam(book.account(team)) ? [team] : [])),
    serviceTokens: tokens.filter(({ token, untilMs = 0 }) => token?.createdBy === name && untilMs > nowMs),
  }
}

/** @param without a team whose roles do not count */
function ownedScopes(facts: AccessContext, account: Account, without?: AccountName): AccessScope[] {
  return rolesOf(facts, account).flatMap(({ role, scope, team, untilMs = Number.POSITIVE_INFINITY }) =>
    role === 'owner' && untilMs > facts.nowMs && (team === undefined || team !== without) ? [scope] : [],
  )
}
