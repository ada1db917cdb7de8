import { MarketplaceError } from '../model/error.js'
import { LIMITS } from '../model/limit.js'
import type { KeyId } from '../model/metadata.js'
import type { NodeId } from '../model/node-id.js'
import type { AccessChange } from './access-change.js'
import { type AccessScope, formatAccessScope, isWholeRegistry, sameScope } from './access-scope.js'
import type { AccessSettings, AccessStore, Account, AccountKey } from './access-store.js'
import type { AccountName } from './account-name.js'
import type { ApprovedMember } from './approved-members.js'
import { hasLastingAdmin } from './authority.js'
import { accountUnknown, adminThroughGroup, keyTaken, teamWithoutKeys, tooMany } from './change-refusal.js'
import { PEOPLE_CLUSTER_VERSION } from './people/people-change.js'
import type { Role } from './role.js'

// The errors of this file are stored with their requests and hashed, so released texts never change.

/** When a change is made. */
export interface ChangeTime {
  readonly index: number
  readonly logTimeMs: number
  /** Default: that of this build. */
  readonly clusterVersion?: number | undefined
}

/** Whether a change is made with the rules and fields of {@link PEOPLE_CLUSTER_VERSION}. */
export function hasPeopleRules({ clusterVersion = PEOPLE_CLUSTER_VERSION }: ChangeTime): boolean {
  return clusterVersion >= PEOPLE_CLUSTER_VERSION
}

/** Writes the changes to accounts, keys and roles of one log entry. Each method returns whether something changed. */
export class ChangeMaker {
  constructor(
    readonly store: AccessStore,
    readonly at: ChangeTime,
    private readonly keyIdOf: (publicKey: Uint8Array) => KeyId,
  ) {}

  claim(name: AccountName, signer: KeyId, members: readonly ApprovedMember[]): boolean {
    const { store } = this
    const { index } = this.at
    const { settings } = store
    const existing = store.account(name)
    const known = store.key(signer)
    if (existing !== undefined && known?.account !== name) throw accountExists(name)
    if (known !== undefined && known.account !== name) throw keyTaken(known)
    for (const admin of settings?.admins ?? []) this.#endAdmin(admin)
    const { roles = [], ...account } = store.account(name) ?? {}
    store.writeAccount({
      ...(existing === undefined && this.newAccount(name, 'person')),
      name,
      kind: 'person',
      keyIds: [signer],
      tokenIds: [],
      ...account,
      roles: [...roles.filter(({ scope }) => !isWholeRegistry(scope)), { role: 'admin', scope: {}, index }],
    })
    if (known === undefined) store.writeKey({ ...this.#newKey(signer), account: name })
    store.writeSettings({
      mode: 'open',
      members,
      ...(settings === undefined && hasPeopleRules(this.at) && { backupsConfirmed: true }),
      ...settings,
      claimedIndex: index,
      changedIndex: index,
      admins: [name],
    })
    return true
  }

  /** Whoever finds the lost key of an admin must not become one again. */
  #endAdmin(name: AccountName): void {
    const account = this.account(name)
    const roles = account.roles.filter(({ role }) => role !== 'admin')
    this.store.writeAccount({ ...account, roles })
  }

  changeMembers({
    add,
    promote,
    remove,
    nodeKey,
  }: Extract<AccessChange, { action: 'changeMembers' }>): boolean {
    const before = this.store.settings?.members ?? []
    const kept = before.filter(({ id }) => id !== remove && id !== add?.id)
    const moved = before.find(({ id }) => id === add?.id)
    const added = add && { voter: false, ...(nodeKey && { publicKey: nodeKey }), ...moved, ...add }
    const members = [...kept, ...(added === undefined ? [] : [added])].map((member) =>
      member.id === promote ? { ...member, voter: true } : member,
    )
    if (promote !== undefined && !members.some(({ id }) => id === promote)) throw memberUnknown(promote)
    if (members.length > LIMITS.membersMax) throw tooMany('the cluster', 'members', LIMITS.membersMax)
    const text = (list: readonly ApprovedMember[]) =>
      list
        .map(({ id, address, voter }) => `${id} ${address} ${voter}`)
        .sort()
        .join()
    if (text(before) === text(members)) return false
    return this.changed((settings) => ({ ...settings, members }))
  }

  setMode(mode: AccessSettings['mode']): boolean {
    if (this.store.settings?.mode === mode) return false
    return this.changed((settings) => ({ ...settings, mode }))
  }

  confirmTokens(): boolean {
    if (this.store.settings?.restoredIndex === undefined) return false
    return this.changed((settings) => ({ ...settings, restoredIndex: undefined }))
  }

  addAccount(name: AccountName, kind: Account['kind'], publicKey: Uint8Array): boolean {
    const existing = this.store.account(name)
    if (existing?.endedIndex === undefined && existing?.keyIds.includes(this.keyIdOf(publicKey))) return false
    return this.add(this.newAccount(name, kind), publicKey, {})
  }

  /** Returns an empty account, which is not written yet. @throws ACCOUNT_EXISTS */
  newAccount(name: AccountName, kind: Account['kind']): Account {
    const existing = this.store.account(name)
    if (existing !== undefined)
      throw existing.endedIndex === undefined ? accountExists(name) : nameEnded(name)
    const account = { name, kind, keyIds: [], tokenIds: [], roles: [] }
    return hasPeopleRules(this.at) ? { ...account, addedIndex: this.at.index } : account
  }

  write(account: Account): true {
    this.store.writeAccount(account)
    return this.changed()
  }

  endAccount(name: AccountName): boolean {
    const account = this.store.account(name)
    if (account === undefined) throw accountUnknown(name)
    if (account.endedIndex !== undefined) return false
    this.#checkAdminsLeft({ account: name })
    this.store.writeAccount({ ...account, roles: [], teams: undefined, endedIndex: this.at.index })
    return this.changed((settings) => without(settings, name))
  }

  addKey(name: AccountName, publicKey: Uint8Array, more: Pick<AccountKey, 'untilMs' | 'token'>): boolean {
    return this.add(this.keyedAccount(name), publicKey, more)
  }

  revokeKey(keyId: KeyId): boolean {
    if (this.store.key(keyId)?.revoked !== undefined) return false
    this.#checkAdminsLeft({ keyId })
    return this.revokeUnchecked(keyId)
  }

  /** Revokes a key that no admin depends on, such as a token. It is never refused. */
  revokeUnchecked(keyId: KeyId): true {
    const { store, at } = this
    const key = store.key(keyId) ?? this.#newKey(keyId)
    store.writeKey({ ...key, revoked: { index: at.index, atMs: at.logTimeMs } })
    const account = key.account === undefined ? undefined : store.account(key.account)
    if (account !== undefined) {
      const others = (list: readonly KeyId[]) => list.filter((each) => each !== keyId)
      const { keyIds, tokenIds } = account
      store.writeAccount({ ...account, keyIds: others(keyIds), tokenIds: others(tokenIds) })
    }
    return this.changed()
  }

  grant(name: AccountName, role: Role, scope: AccessScope, untilMs: number | undefined): boolean {
    const { store, at } = this
    const account = this.account(name)
    checkPlace(role, scope, at)
    const before = account.roles.find((each) => sameScope(each.scope, scope))
    if (before?.role === role && before.untilMs === untilMs) return false
    const isLastingAdmin = role === 'admin' && untilMs === undefined
    if (before?.role === 'admin' && !isLastingAdmin) this.#checkAdminsLeft({ account: name })
    if (before === undefined && account.roles.length >= LIMITS.accountRolesMax)
      throw tooMany(name, 'roles', LIMITS.accountRolesMax)
    this.checkAdminRoom(name, role)
    const others = account.roles.filter((each) => each !== before)
    store.writeAccount({ ...account, roles: [...others, { role, scope, untilMs, index: at.index }] })
    return this.changed((settings) => {
      if (!isWholeRegistry(scope)) return settings
      const rest = without(settings, name)
      return role === 'admin' ? { ...rest, admins: [...rest.admins, name] } : rest
    })
  }

  /** Checks that an account can become an admin, if that is the role. @throws LIMIT_EXCEEDED, NOT_ALLOWED */
  checkAdminRoom(name: AccountName, role: Role): void {
    if (role !== 'admin') return
    const { admins = [], ssoRules = [] } = this.store.settings ?? {}
    if (!admins.includes(name) && admins.length >= LIMITS.adminsMax)
      throw tooMany('the registry', 'admins', LIMITS.adminsMax)
    for (const rule of ssoRules) {
      const mapping = rule.admins === true ? undefined : rule.teams.find(({ team }) => team === name)
      if (mapping !== undefined) throw adminThroughGroup(name, mapping.group, rule.issuer)
    }
  }

  withdraw(name: AccountName, scope: AccessScope): boolean {
    const account = this.account(name)
    const before = account.roles.find((each) => sameScope(each.scope, scope))
    if (before === undefined) return false
    if (before.role === 'admin') this.#checkAdminsLeft({ account: name })
    this.store.writeAccount({ ...account, roles: account.roles.filter((each) => each !== before) })
    return this.changed((settings) => (before.role === 'admin' ? without(settings, name) : settings))
  }

  /** Writes an account with one more key or token. */
  add(account: Account, publicKey: Uint8Array, more: Pick<AccountKey, 'untilMs' | 'token'>): boolean {
    const { store } = this
    const { name } = account
    const keyId = this.keyIdOf(publicKey)
    const known = store.key(keyId)
    if (known?.account === name && known.revoked === undefined) return false
    if (known !== undefined) throw keyTaken(known)
    const isToken = more.token !== undefined
    const max = isToken ? LIMITS.accountTokensMax : LIMITS.accountKeysMax
    let list = isToken ? account.tokenIds : account.keyIds
    // Each sign-in makes a token, so those that have expired make room.
    if (list.length >= max && hasPeopleRules(this.at))
      list = list.filter((each) => (store.key(each)?.untilMs ?? Number.POSITIVE_INFINITY) > this.at.logTimeMs)
    if (list.length >= max) throw tooMany(name, isToken ? 'tokens' : 'keys', max)
    store.keepPublicKey(publicKey)
    store.writeKey({ ...this.#newKey(keyId), account: name, ...more })
    store.writeAccount({ ...account, [isToken ? 'tokenIds' : 'keyIds']: [...list, keyId] })
    return this.changed()
  }

  /** @throws ACCOUNT_UNKNOWN */
  account(name: AccountName): Account {
    const account = this.store.account(name)
    if (account === undefined || account.endedIndex !== undefined) throw accountUnknown(name)
    return account
  }

  /** Returns an account that can have keys. @throws ACCOUNT_UNKNOWN, NOT_ALLOWED */
  keyedAccount(name: AccountName): Account {
    const account = this.account(name)
    if (account.hasMembers === true) throw teamWithoutKeys(name)
    return account
  }

  /** Returns the record of a key that has none yet. @throws KEY_REVOKED */
  unusedKey(publicKey: Uint8Array): AccountKey {
    const keyId = this.keyIdOf(publicKey)
    const known = this.store.key(keyId)
    if (known !== undefined) throw keyTaken(known)
    return this.#newKey(keyId)
  }

  /** Without an admin whose role and key have no end, nobody could change access any more. @throws LAST_ADMIN */
  #checkAdminsLeft(leaving: { readonly account?: AccountName; readonly keyId?: KeyId }): void {
    if (this.store.settings === undefined || hasLastingAdmin(this.store, leaving)) return
    throw lastAdmin()
  }

  #newKey(keyId: KeyId): AccountKey {
    return { keyId, addedIndex: this.at.index, addedAtMs: this.at.logTimeMs }
  }

  /** Notes that something changed, if the registry is claimed. */
  changed(next = (settings: AccessSettings) => settings): true {
    const { settings } = this.store
    if (settings !== undefined) this.store.writeSettings({ ...next(settings), changedIndex: this.at.index })
    return true
  }
}

export function without(settings: AccessSettings, name: AccountName): AccessSettings {
  return { ...settings, admins: settings.admins.filter((admin) => admin !== name) }
}

/** @throws INVALID_ARGUMENT */
export function checkPlace(role: Role, scope: AccessScope, at: ChangeTime): void {
  if (isWholeRegistry(scope) || (role !== 'admin' && (role !== 'reader' || hasPeopleRules(at)))) return
  throw new MarketplaceError({
    reason: 'INVALID_ARGUMENT',
    field: 'arguments.scope',
    message: `the role ${role} is for the whole registry, not for ${formatAccessScope(scope)}`,
    help: role === 'admin' ? 'grant the role owner there' : 'leave out the scope',
  })
}

function memberUnknown(id: NodeId): MarketplaceError {
  return new MarketplaceError({
    reason: 'MEMBER_UNKNOWN',
    field: 'arguments.promote',
    message: `${id} is not a member that was approved`,
    help: `add it first: ggen-market cluster add ${id}=HOST:PORT`,
  })
}

export function lastAdmin(): MarketplaceError {
  return new MarketplaceError({
    reason: 'LAST_ADMIN',
    field: 'arguments',
    message: 'afterwards no admin would be left who can use the registry without an end',
    help: 'make another account an admin first: ggen-market access grant NAME admin',
  })
}

function accountExists(name: AccountName): MarketplaceError {
  return new MarketplaceError({
    reason: 'ACCOUNT_EXISTS',
    field: 'arguments.name',
    message: `there is an account ${name} already, with other keys`,
    help: 'choose another name, or let the owner of the account add the key',
  })
}

function nameEnded(name: AccountName): MarketplaceError {
  return new MarketplaceError({
    reason: 'ACCOUNT_EXISTS',
    field: 'arguments.name',
    message: `the account ${name} has ended, and names are never used again`,
    help: 'choose another name',
  })
}
