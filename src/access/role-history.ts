import type { KeyId } from '../model/metadata.js'
import type { PackageRef } from '../model/package-id.js'
import { isLongPrefix, namespacesOf } from '../model/prefix-scope.js'
import type { AccessChange } from './access-change.js'
import { type AccessScope, coversScope, formatAccessScope, sameScope } from './access-scope.js'
import type { AccountName } from './account-name.js'
import { type DatedChange, distrustedBy } from './distrust.js'
import { needsScopesVersion } from './people/scopes-version.js'
import { TeamHistory } from './people/team-history.js'
import { scopedRolesOf } from './people/token-scopes.js'
import { sameIdentity } from './trusted-identity.js'

interface KnownChange extends DatedChange {
  /** The key that the change adds or revokes, or else its signer. */
  readonly keyId: KeyId
  /** Log index from which on the change counts as not made, because a stolen key signed it. */
  undoneIndex?: number
  /** Whether it made its account. */
  readonly isFirst: boolean
}

/** The changes that can prove who may publish. Quotas, members and the mode cannot. */
const PROVING: ReadonlySet<AccessChange['action']> = new Set([
  'claimRegistry',
  'addAccount',
  'endAccount',
  'addKey',
  'createToken',
  'revokeKey',
  'grantRole',
  'withdrawRole',
  'setIssuer',
  'removeIssuer',
  'trustIdentity',
  'distrustIdentity',
  'signIn',
  ...([
    'createTeam',
    'addTeamMember',
    'removeTeamMember',
    'invite',
    'acceptInvitation',
    'createServiceToken',
  ] as const),
  ...(['setSsoRule', 'removeSsoRule', 'mapGroup', 'unmapGroup', 'linkAccount', 'signInWithSso'] as const),
  ...(['linkPrefix', 'unlinkPrefix', 'extendLink'] as const),
])

/** What a chain may use beside the roles of accounts. Each includes the one before it, and fewer released clients can verify it. */
export const CHAIN_KINDS = ['accounts', 'teams', 'links', 'everything'] as const
export type ChainKind = (typeof CHAIN_KINDS)[number]

/**
 * The signed changes of a registry in memory, to find the few that allowed a key to publish. A registry with many builds has one token each, so reading
 * and parsing all changes for every installed package would cost too much.
 */
export class RoleHistory {
  readonly #changes: KnownChange[] = []
  /** Also of ended accounts: a key never moves to another one. */
  readonly #accountOf = new Map<KeyId, AccountName>()
  readonly #names = new Set<AccountName>()
  readonly #teams = new TeamHistory()

  /** @param keyIdOf returns the id of a public key */
  constructor(private readonly keyIdOf: (publicKey: Uint8Array) => KeyId) {}

  /** Adds the next change of the log. */
  add(past: DatedChange): void {
    const { change, signer } = past
    if (!PROVING.has(change.action)) return
    const keyId = 'publicKey' in change ? this.keyIdOf(change.publicKey) : signer
    const isOfSigner =
      change.action === 'claimRegistry' || change.action === 'signIn' || change.action === 'signInWithSso'
    // An invitation counts as long as its maker is an admin.
    const name =
      change.action === 'invite'
        ? this.#accountOf.get(signer)
        : isOfSigner || 'publicKey' in change
          ? change.name
          : undefined
    const isFirst = name !== undefined && !this.#names.has(name)
    if (name !== undefined) {
      this.#accountOf.set(keyId, name)
      this.#names.add(name)
    }
    this.#teams.add(change)
    if (change.action === 'revokeKey' && change.compromisedSinceMs !== undefined)
      this.#undo(change.keyId, change.compromisedSinceMs, past.index)
    this.#changes.push({ ...past, isFirst, keyId: change.action === 'revokeKey' ? change.keyId : keyId })
  }

  #undo(stolen: KeyId, sinceMs: number, atIndex: number): void {
    const { indexes, accounts } = distrustedBy(this.#changes, stolen, sinceMs, this.keyIdOf)
    for (const name of accounts) this.#names.delete(name)
    for (const each of this.#changes) if (indexes.has(each.index)) each.undoneIndex ??= atIndex
  }

  /**
   * Returns the log indexes of the changes that decide whether these keys may publish a package at an index, oldest first. They begin with the claim of the
   * registry. Empty if nobody had claimed it.
   */
  deciding(
    ref: PackageRef,
    signers: readonly KeyId[],
    atIndex: number,
    kind: ChainKind = 'accounts',
  ): readonly number[] {
    const found: number[] = []
    const links = this.#linksAround(ref, kind)
    const covers = (scope: AccessScope) => {
      if (kind !== 'everything' && isLongPrefix(scope.namespace)) return false
      return coversScope(scope, ref) || links.some((link) => sameScope(link.scope, scope))
    }
    const needs = new Needs(
      this.#accountOf,
      covers,
      (name) => (kind === 'accounts' ? [] : this.#teams.of(name, covers)),
      (name) => this.#teams.isProvisioned(name),
    )
    for (const signer of signers) needs.add(signer)
    // Backwards: whether a signer could make a change depends only on what came before it.
    for (let at = this.#changes.length - 1; at >= 0; at--) {
      const known = this.#changes[at] as KnownChange
      const { index, signer, change, undoneIndex = atIndex } = known
      if (index >= atIndex || undoneIndex < atIndex) continue
      const isClaim = change.action === 'claimRegistry'
      if (!isClaim && !links.some((link) => link === change) && !needs.meet(known)) continue
      found.push(index)
      // After a restore without an admin there is a second claim. What came before it was granted by others.
      if (isClaim) return found.reverse()
      // The token of the issuer allowed a sign-in, not its key.
      if (change.action !== 'signInWithSso') needs.add(signer)
    }
    return []
  }

  /** Returns the changes to the links of a package's prefixes that a kind of chain may use. */
  #linksAround(ref: PackageRef, kind: ChainKind) {
    if (kind === 'accounts' || kind === 'teams') return []
    const prefixes = namespacesOf(ref)
    const all = this.#changes.flatMap(({ change }) =>
      'prefix' in change && prefixes.includes(change.prefix) ? [change] : [],
    )
    return kind === 'everything' ? all : all.filter((change) => !needsScopesVersion(change))
  }
}

/** The keys and accounts whose rights are still to be proven, while a history is read backwards. */
class Needs {
  readonly #keys = new Set<KeyId>()
  /** For each account, the scopes in which its newest role is already known. */
  readonly #accounts = new Map<AccountName, AccessScope[]>()
  /** Through which a key signed in. */
  readonly #identities: Extract<AccessChange, { action: 'signIn' }>[] = []
  /** For each account, the kinds of change of which only the newest counts, and was found. */
  readonly #newest = new Map<AccountName, Set<string>>()
  /** Issuers whose SSO rule decided something, and the accounts that signed in by one. */
  readonly #rules = new Set<string>()
  readonly #signedIn = new Set<AccountName>()

  constructor(
    private readonly accountOf: ReadonlyMap<KeyId, AccountName>,
    /** Whether a role in a scope may count for the package. */
    private readonly covers: (scope: AccessScope) => boolean,
    private readonly teamsOf: (name: AccountName) => readonly AccountName[],
    private readonly expires: (name: AccountName) => boolean,
  ) {}

  add(keyId: KeyId): void {
    this.#keys.add(keyId)
    const name = this.accountOf.get(keyId)
    // An earlier change depends on the roles at its own time, so they are looked for again.
    if (name === undefined) return
    for (const each of [name, ...this.teamsOf(name)]) this.#accounts.set(each, [])
    this.#newest.set(name, new Set())
  }

  /** Returns whether a change says something about these keys and accounts. */
  meet({ change, keyId, isFirst }: KnownChange): boolean {
    switch (change.action) {
      case 'invite':
        return this.#keys.has(keyId)
      case 'acceptInvitation':
        return this.#accounts.has(change.name) && (isFirst || this.#keys.has(keyId))
      case 'createServiceToken': {
        if (!this.#accounts.has(change.name)) return false
        const grants = scopedRolesOf(change).filter(
          ({ role, scope }) => role === 'publisher' && this.covers(scope),
        )
        const newest = grants.filter(({ scope }) => this.#isNewest(change.name, formatAccessScope(scope)))
        return newest.length > 0 || isFirst || this.#keys.has(keyId)
      }
      case 'addTeamMember':
      case 'removeTeamMember':
        return this.#accounts.has(change.name) && this.#accounts.has(change.team)
      case 'signInWithSso': {
        const { name } = change
        if (!this.#accounts.has(name)) return false
        const decides =
          (this.expires(name) || this.teamsOf(name).length > 0) && this.#isNewest(name, change.action)
        if (!decides && !isFirst && !this.#keys.has(keyId)) return false
        this.#signedIn.add(name)
        this.#rules.add(change.issuer)
        return true
      }
      case 'linkAccount':
        return this.#signedIn.has(change.name)
      case 'mapGroup':
      case 'unmapGroup':
        if (this.#accounts.has(change.team)) this.#rules.add(change.issuer)
        return this.#accounts.has(change.team)
      case 'setSsoRule':
      case 'removeSsoRule':
        return this.#rules.has(change.issuer)
      case 'createTeam':
      case 'addAccount':
      case 'endAccount':
        return this.#accounts.has(change.name)
      case 'addKey':
      case 'createToken':
        return this.#accounts.has(change.name) && this.#keys.has(keyId)
      case 'revokeKey':
        return this.#keys.has(keyId)
      case 'signIn':
        if (!this.#keys.has(keyId)) return false
        this.#identities.push(change)
        return true
      case 'trustIdentity':
      case 'distrustIdentity':
        return this.#identities.some((each) => each.name === change.name && sameIdentity(each, change))
      case 'setIssuer':
      case 'removeIssuer':
        return (
          this.#rules.has(change.issuer) || this.#identities.some(({ issuer }) => issuer === change.issuer)
        )
      case 'grantRole':
      case 'withdrawRole': {
        const known = this.#accounts.get(change.name)
        const { scope } = change
        if (known === undefined || !this.covers(scope)) return false
        if (known.some((each) => sameScope(each, scope))) return false
        known.push(scope)
        return true
      }
      default:
        return false
    }
  }

  #isNewest(name: AccountName, kind: string): boolean {
    const found = this.#newest.get(name)
    if (found === undefined || found.has(kind)) return false
    found.add(kind)
    return true
  }
}
