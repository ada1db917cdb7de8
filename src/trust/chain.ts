import type { AccessChange } from '../access/access-change.js'
import { checkMay } from '../access/access-rules.js'
import { formatAccessScope, isWholeRegistry, sameScope } from '../access/access-scope.js'
import type { AccountName } from '../access/account-name.js'
import { holderOf, publishes } from '../access/authority.js'
import { type DatedChange, distrust, distrustedBy } from '../access/distrust.js'
import { isAccessStoreChange, makeChange } from '../access/make-change.js'
import { MemoryAccessStore } from '../access/memory-access-store.js'
import { isInScope } from '../access/name-scopes.js'
import { readSignedChange, type SignedAccessChange } from '../access/signed-change.js'
import type {
  ChainLink,
  Distrust,
  DistrustReason,
  SigningClaim,
  TrustVerdict,
} from '../interface/trust-chain.js'
import { hasReason, MarketplaceError } from '../model/error.js'
import { LIMITS } from '../model/limit.js'
import type { KeyId } from '../model/metadata.js'
import type { ClusterId } from '../model/node-id.js'
import { packageKey } from '../model/package-id.js'
import { verifyAcceptance } from './acceptance.js'
import { keyIdOf, type SignatureVerifier } from './public-key.js'
import { verifyStatement } from './statement.js'

/** What the checking program knows about keys by itself. */
export interface KnownKeys extends SignatureVerifier {
  isRoot(publicKey: Uint8Array): boolean
  /** Whether the program distrusts what this key signed at a time. */
  isRevokedAt(keyId: KeyId, atMs: number): boolean
}

/** Every key, token and role is in force at this time, since none ends before it. Shows whether something failed only because it expired. */
const BEFORE_EVERY_END_MS = 0

/** An owner by key of a package has no statement that proves it, so nobody counts as one here. */
const NO_OWNERS = { keyIds: [], areSeparate: false }

/**
 * Checks that a key was allowed to publish a package. Replays the signed changes in the order of the log, with the rules of the registry.
 * A list that does not hold is refused as a whole: what took something away could be the part that is damaged.
 */
export function verifyChain(chain: readonly ChainLink[], claim: SigningClaim, keys: KnownKeys): TrustVerdict {
  const max = LIMITS.trustChainLinksMax
  if (chain.length > max)
    return untrusted('tooLong', `the chain has ${chain.length} statements, the limit is ${max}`)
  const replay = new ChainReplay(claim, keys)
  for (const link of [...chain].sort((one, other) => one.index - other.index)) {
    const broken = replay.add(link)
    if (broken !== undefined) return broken
  }
  return replay.judge()
}

class ChainReplay {
  readonly #store = new MemoryAccessStore(keyIdOf)
  readonly #requestIds = new Set<string>()
  /** What was replayed so far. A revocation can say that a part of it does not count. */
  readonly #made: DatedChange[] = []
  #last: Pick<ChainLink, 'index' | 'changedAtMs'> = { index: 0, changedAtMs: 0 }
  /** For each account, the newest role for this package that nothing shows its signer could grant. */
  readonly #unproven = new Map<AccountName, Distrust>()

  constructor(
    private readonly claim: SigningClaim,
    private readonly keys: KnownKeys,
  ) {}

  /** Returns why the chain ends here, if it does. */
  add(link: ChainLink): Distrust | undefined {
    const signed = this.#read(link)
    if ('trusted' in signed) return signed
    const { change } = signed
    const forged =
      change.action === 'acceptInvitation'
        ? refusalOf(() => verifyAcceptance(change, link.statement.publicKey, this.keys))
        : undefined
    if (forged !== undefined) return refusalAs('signatureInvalid', forged, link.index)
    const disorder = this.#disorder(link, signed)
    if (disorder !== undefined) return untrusted('outOfOrder', `change ${link.index} ${disorder}`, link.index)
    this.#last = link
    this.#requestIds.add(signed.requestId)
    // What came later does not change who was allowed to publish.
    return link.index < this.claim.publishedIndex ? this.#replay(link, change) : undefined
  }

  judge(): TrustVerdict {
    const { claim, keys } = this
    const { publicKey, publishedAtMs } = claim
    const keyId = keyIdOf(publicKey)
    const what = packageKey(claim.package)
    if (keys.isRevokedAt(keyId, publishedAtMs)) return untrusted('revoked', `key ${keyId} was revoked here`)
    const facts = { book: this.#store, nowMs: publishedAtMs, uploadMs: LIMITS.uploadMs }
    try {
      this.#store.keepPublicKey(publicKey)
      const holder = holderOf(facts, keyId)
      const account = holder.account?.name
      if (keys.isRoot(publicKey) || publishes(facts, holder, claim.package, NO_OWNERS))
        return { trusted: true, keyId, account }
      if (publishes({ ...facts, nowMs: BEFORE_EVERY_END_MS }, holder, claim.package, NO_OWNERS))
        return untrusted('expired', `the role of ${account} for ${what} had expired when key ${keyId} signed`)
    } catch (error) {
      return this.#refusal(error)
    }
    const account = this.#store.key(keyId)?.account
    const unproven = account && this.#unproven.get(account)
    return unproven ?? untrusted('missingLink', `nothing in the chain allows key ${keyId} to publish ${what}`)
  }

  /** Verifies the signature and reads what was signed. */
  #read({ index, statement }: ChainLink): SignedAccessChange | Distrust {
    const { length } = statement.text
    if (length > LIMITS.statementLengthMax)
      return untrusted(
        'tooLong',
        `change ${index} has ${length} characters, the limit is ${LIMITS.statementLengthMax}`,
        index,
      )
    try {
      verifyStatement('change', statement, this.keys)
    } catch (error) {
      return refusalAs('signatureInvalid', error, index)
    }
    try {
      return readSignedChange(statement.text, this.claim.clusterId as ClusterId)
    } catch (error) {
      const isForeign = hasReason(error, 'SIGNATURE_INVALID')
      return refusalAs(isForeign ? 'otherRegistry' : 'statementInvalid', error, index)
    }
  }

  /** Index and log time are not signed, so they are compared with what is. */
  #disorder({ index, changedAtMs }: ChainLink, signed: SignedAccessChange): string | undefined {
    const { claim } = this
    const last = this.#last
    if (!Number.isSafeInteger(index) || index <= last.index) return `does not come after change ${last.index}`
    if (!(changedAtMs >= last.changedAtMs)) return `is older than change ${last.index} before it`
    if (index < claim.publishedIndex && changedAtMs > claim.publishedAtMs)
      return 'is newer than the version that was published after it'
    if (Math.abs(changedAtMs - signed.signedAtMs) > LIMITS.signedAtSkewMs)
      return 'was recorded long before or after it was signed'
    if (this.#requestIds.has(signed.requestId)) return 'is in the chain twice'
    return undefined
  }

  #replay({ index, changedAtMs, statement }: ChainLink, change: AccessChange): Distrust | undefined {
    const { keys } = this
    const store = this.#store
    const keyId = keyIdOf(statement.publicKey)
    if (change.action === 'claimRegistry' && !keys.isRoot(statement.publicKey))
      return untrusted(
        'rootNotTrusted',
        `the registry was claimed with key ${keyId}, which is not trusted`,
        index,
      )
    if (keys.isRevokedAt(keyId, changedAtMs))
      return untrusted('revoked', `change ${index} was signed by key ${keyId}, which was revoked here`, index)
    if (store.settings === undefined && change.action !== 'claimRegistry' && change.action !== 'revokeKey')
      return untrusted('missingLink', `change ${index} comes before anybody claimed the registry`, index)
    const facts = { book: store, nowMs: changedAtMs }
    try {
      store.keepPublicKey(statement.publicKey)
      const holder = holderOf(facts, keyId)
      const refused = refusalOf(() => checkMay(facts, holder, change))
      if (refused !== undefined) {
        if (refused.reason !== 'NOT_ALLOWED') throw refused
        const inTime = { ...facts, nowMs: BEFORE_EVERY_END_MS }
        const isExpired = refusalOf(() => checkMay(inTime, holder, change)) === undefined
        const broken = refusalAs(isExpired ? 'expired' : 'missingLink', refused, index)
        return this.#leaveOut(change, broken) ? undefined : broken
      }
      // These say nothing about who may publish, and a chain does not show the members at the claim.
      const { action } = change
      const at = { index, logTimeMs: changedAtMs }
      if (action === 'revokeKey' && change.compromisedSinceMs !== undefined)
        distrust(store, distrustedBy(this.#made, change.keyId, change.compromisedSinceMs, keyIdOf), at)
      else if (isAccessStoreChange(change) && action !== 'changeMembers')
        makeChange(store, change, keyId, at, keyIdOf)
      this.#made.push({ index, changedAtMs, signer: keyId, change })
      return undefined
    } catch (error) {
      return this.#refusal(error, index)
    }
  }

  /**
   * Leaves out a role below the registry. Owners by key may grant one, and no statement proves them. If it took the place of another role,
   * that one ends all the same. Returns false for other changes.
   */
  #leaveOut(change: AccessChange, broken: Distrust): boolean {
    if (change.action !== 'grantRole' && change.action !== 'withdrawRole') return false
    const { name, scope } = change
    if (isWholeRegistry(scope)) return false
    const account = this.#store.account(name)
    if (account !== undefined)
      this.#store.writeAccount({
        ...account,
        roles: account.roles.filter((role) => !sameScope(role.scope, scope)),
      })
    if (isInScope(this.#store.settings, this.claim.package, scope)) {
      const message = `${name} has no proven role in ${formatAccessScope(scope)}: ${broken.message}`
      this.#unproven.set(name, { ...broken, message })
    }
    return true
  }

  /** Says how a key has ended. Undefined: the error is about a key that was to be added. */
  #endOf(keyId: KeyId | undefined): DistrustReason {
    const key = keyId && this.#store.key(keyId)
    if (key === undefined) return 'statementInvalid'
    const account = key.account && this.#store.account(key.account)
    return key.revoked !== undefined || account?.endedIndex !== undefined ? 'revoked' : 'expired'
  }

  /** Names the reason for an error of the rules. */
  #refusal(error: unknown, index?: number): Distrust {
    if (!(error instanceof MarketplaceError)) throw error
    switch (error.reason) {
      case 'KEY_REVOKED':
        return refusalAs(this.#endOf(error.details.keyId as KeyId | undefined), error, index)
      case 'ACCOUNT_UNKNOWN':
        return refusalAs('missingLink', error, index)
      default:
        return refusalAs('statementInvalid', error, index)
    }
  }
}

function refusalOf(check: () => void): MarketplaceError | undefined {
  try {
    check()
    return undefined
  } catch (error) {
    if (error instanceof MarketplaceError) return error
    throw error
  }
}

function refusalAs(reason: DistrustReason, error: unknown, index?: number): Distrust {
  if (!(error instanceof MarketplaceError)) throw error
  return untrusted(reason, index === undefined ? error.message : `change ${index}: ${error.message}`, index)
}

function untrusted(reason: DistrustReason, message: string, index?: number): Distrust {
  return { trusted: false, reason, message, index }
}
