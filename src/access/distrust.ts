import type { KeyId } from '../model/metadata.js'
import type { AccessChange } from './access-change.js'
import type { AccessReader, AccessStore, Account, AccountKey } from './access-store.js'
import type { AccountName } from './account-name.js'
import { hasLastingAdmin } from './authority.js'
import { type ChangeTime, lastAdmin, without } from './make-change.js'
import type { PolicyScope } from './policy-scope.js'
import { sameIdentity } from './trusted-identity.js'
import type { WebhookName } from './webhook.js'

/** An accepted change, without its text. */
export interface DatedChange {
  /** Log index. */
  readonly index: number
  /** Log time. */
  readonly changedAtMs: number
  readonly signer: KeyId
  readonly change: AccessChange
}

/** What does not count any more because a stolen key signed it, or a key that exists only through that one. */
export interface Distrusted {
  /** For each key the log time since which it is distrusted. The stolen key is the first one. */
  readonly keys: ReadonlyMap<KeyId, number>
  readonly accounts: ReadonlySet<AccountName>
  readonly roles: readonly (Extract<AccessChange, { action: 'grantRole' }> & { readonly index: number })[]
  readonly identities: readonly (Extract<AccessChange, { action: 'trustIdentity' }> & {
    readonly index: number
  })[]
  /** Accounts whose password it set. */
  readonly passwords: ReadonlySet<AccountName>
  /** Webhooks that it set. */
  readonly webhooks: ReadonlySet<WebhookName>
  /** Namespaces whose rules it changed. */
  readonly policies: ReadonlySet<PolicyScope>
  /** Log indexes of the changes that count as not made. */
  readonly indexes: ReadonlySet<number>
}

/**
 * Finds what a stolen key gave to others. What it took away stays away: nobody can tell which of it its owner wanted.
 * @param history the changes since the key was stolen, oldest first
 * @param keyIdOf returns the id of a public key
 */
export function distrustedBy(
  history: Iterable<DatedChange>,
  stolen: KeyId,
  sinceMs: number,
  keyIdOf: (publicKey: Uint8Array) => KeyId,
): Distrusted {
  const keys = new Map([[stolen, sinceMs]])
  const accounts = new Set<AccountName>()
  const passwords = new Set<AccountName>()
  const webhooks = new Set<WebhookName>()
  const policies = new Set<PolicyScope>()
  const indexes = new Set<number>()
  const roles: Distrusted['roles'][number][] = []
  const identities: Distrusted['identities'][number][] = []
  for (const { index, changedAtMs, signer, change } of history) {
    const isDistrusted = changedAtMs >= (keys.get(signer) ?? Number.POSITIVE_INFINITY)
    // Somebody else may have added an account again that a stolen key had added first.
    if (change.action === 'addAccount' && !isDistrusted) accounts.delete(change.name)
    const goesWithAccount =
      (change.action === 'addKey' || change.action === 'signIn') && accounts.has(change.name)
    const goesWithIdentity =
      change.action === 'signIn' &&
      identities.some((each) => each.name === change.name && sameIdentity(each, change))
    if (!isDistrusted && !goesWithAccount && !goesWithIdentity) continue
    switch (change.action) {
      case 'addAccount':
        accounts.add(change.name)
        keys.set(keyIdOf(change.publicKey), changedAtMs)
        break
      case 'addKey':
      case 'createToken':
        keys.set(keyIdOf(change.publicKey), changedAtMs)
        break
      case 'grantRole':
        roles.push({ ...change, index })
        break
      case 'trustIdentity':
        identities.push({ ...change, index })
        break
      case 'signIn':
        if (!keys.has(signer)) keys.set(signer, changedAtMs)
        break
      case 'setPassword':
        passwords.add(change.name)
        break
      case 'setWebhook':
        webhooks.add(change.webhook)
        break
      case 'setPolicy':
        policies.add(change.namespace)
        break
      case 'setUpstream':
      case 'setUpstreamRule':
      case 'releaseNames':
      case 'setPlugin':
      case 'addIndexAlias':
      case 'unhidePackage':
        break
      default:
        continue
    }
    indexes.add(index)
  }
  return { keys, accounts, roles, identities, passwords, webhooks, policies, indexes }
}

/**
 * Ends everything that is distrusted. Nothing is written if it is refused.
 * @throws LAST_ADMIN
 */
export function distrust(
  store: AccessStore,
  { keys, accounts, roles, identities }: Distrusted,
  at: ChangeTime,
): void {
  const revoked = { index: at.index, atMs: at.logTimeMs }
  const nextKeys = [...keys].map(([keyId, sinceMs]): AccountKey => {
    const key = store.key(keyId) ?? { keyId, addedIndex: at.index, addedAtMs: at.logTimeMs }
    const isOrphan = key.account !== undefined && accounts.has(key.account)
    return {
      ...key,
      // What the key owns must not go to whoever gets the name of its account next.
      account: isOrphan ? undefined : key.account,
      revoked: key.revoked ?? revoked,
      distrustedSinceMs: Math.min(sinceMs, key.distrustedSinceMs ?? sinceMs),
    }
  })
  const indexes = new Set([...roles, ...identities].map(({ index }) => index))
  const others = (list: readonly KeyId[]) => list.filter((keyId) => !keys.has(keyId))
  const holders = nextKeys.flatMap(({ account }) => (account === undefined ? [] : [account]))
  const nextAccounts = new Map<AccountName, Account>()
  for (const name of new Set([...holders, ...[...roles, ...identities].map((each) => each.name)])) {
    const account = accounts.has(name) ? undefined : store.account(name)
    if (account === undefined) continue
    nextAccounts.set(name, {
      ...account,
      keyIds: others(account.keyIds),
      tokenIds: others(account.tokenIds),
      roles: account.roles.filter(({ index }) => !indexes.has(index)),
      identities: account.identities?.filter(({ index }) => !indexes.has(index)),
    })
  }
  const { settings } = store
  if (settings !== undefined) {
    const isAdmin = (name: AccountName) =>
      !accounts.has(name) &&
      (nextAccounts.get(name) ?? store.account(name))?.roles.some(({ role }) => role === 'admin')
    const lost = settings.admins.filter((name) => isAdmin(name) !== true)
    const next = { ...lost.reduce(without, settings), changedIndex: at.index }
    const book: AccessReader = {
      settings: next,
      account: (name) => nextAccounts.get(name) ?? store.account(name),
      key: (keyId) => store.key(keyId),
      owners: (scope) => store.owners(scope),
    }
    if (!hasLastingAdmin(book, {})) throw lastAdmin()
    store.writeSettings(next)
  }
  for (const name of accounts) if (store.account(name)?.endedIndex === undefined) store.removeAccount(name)
  for (const account of nextAccounts.values()) store.writeAccount(account)
  for (const key of nextKeys) store.writeKey(key)
}
