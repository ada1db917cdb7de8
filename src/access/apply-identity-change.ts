import { assertNever } from '../model/assert.js'
import { MarketplaceError } from '../model/error.js'
import { LIMITS } from '../model/limit.js'
import type { KeyId } from '../model/metadata.js'
import type { AccessLedger, AccessSettings, Account } from './access-store.js'
import type { AccountName } from './account-name.js'
import { accountUnknown, keyTaken, tooMany } from './change-refusal.js'
import type { IdentityChange } from './identity-change.js'
import type { Issuer } from './issuer.js'
import type { ChangeTime } from './make-change.js'
import { identityText, sameIdentity, type TrustedIdentity } from './trusted-identity.js'

// The errors of this file are stored with their requests and hashed, so released texts never change.

/**
 * Makes a change to issuers and identities that its signer may make, or signs somebody in. Nothing is written if it is refused.
 * @returns whether something changed
 * @throws ACCOUNT_UNKNOWN, KEY_REVOKED, LIMIT_EXCEEDED, NOT_ALLOWED
 */
export function changeIdentities(
  ledger: AccessLedger,
  change: IdentityChange,
  signer: KeyId,
  at: ChangeTime,
): boolean {
  switch (change.action) {
    case 'setIssuer': {
      const { action: _, ...issuer } = change
      return setIssuer(ledger, issuer, at)
    }
    case 'removeIssuer': {
      const { issuers = [] } = ledger.settings ?? {}
      const others = issuers.filter(({ issuer }) => issuer !== change.issuer)
      return others.length < issuers.length && changed(ledger, at, { issuers: others })
    }
    case 'trustIdentity':
      return trust(ledger, change, at)
    case 'distrustIdentity': {
      const account = accountOf(ledger, change.name)
      const { identities = [] } = account
      const others = identities.filter((each) => !sameIdentity(each, change))
      if (others.length === identities.length) return false
      ledger.writeAccount({ ...account, identities: others })
      return changed(ledger, at)
    }
    case 'signIn':
      return signIn(ledger, change, signer, at)
    default:
      return assertNever(change, 'change to identities')
  }
}

function setIssuer(ledger: AccessLedger, issuer: Issuer, at: ChangeTime): boolean {
  const { issuers = [] } = ledger.settings ?? {}
  const before = issuers.find((each) => each.issuer === issuer.issuer)
  const facts = ({ title, audience, clientId, network }: Issuer) =>
    JSON.stringify([title, audience, clientId, network])
  if (before !== undefined && facts(before) === facts(issuer)) return false
  if (before === undefined && issuers.length >= LIMITS.issuersMax)
    throw tooMany('the registry', 'issuers', LIMITS.issuersMax)
  return changed(ledger, at, { issuers: [...issuers.filter((each) => each !== before), issuer] })
}

function trust(
  ledger: AccessLedger,
  { name, use, issuer, claims, scope }: TrustedIdentity & { readonly name: AccountName },
  at: ChangeTime,
): boolean {
  const account = accountOf(ledger, name)
  const identity = { use, issuer, claims, scope }
  checkListed(ledger, identity)
  const { identities = [] } = account
  if (identities.some((each) => sameIdentity(each, identity))) return false
  if (identities.length >= LIMITS.accountIdentitiesMax)
    throw tooMany(name, 'identities', LIMITS.accountIdentitiesMax)
  ledger.writeAccount({ ...account, identities: [...identities, { ...identity, index: at.index }] })
  return changed(ledger, at)
}

/** Gives the signer to the account, for a short time. What others may do stays the same, so nothing that was decided about them is void. */
function signIn(
  ledger: AccessLedger,
  identity: TrustedIdentity & { readonly name: AccountName },
  keyId: KeyId,
  { index, logTimeMs }: ChangeTime,
): boolean {
  const { name, use, scope } = identity
  const account = accountOf(ledger, name)
  checkListed(ledger, identity)
  const trusted = account.identities?.find((each) => sameIdentity(each, identity))
  if (trusted === undefined)
    throw new MarketplaceError({
      reason: 'NOT_ALLOWED',
      field: 'arguments.claims',
      message: `${name} does not trust ${identityText(identity)}`,
      help: `an admin, or ${name} itself, can change that: ggen-market access trust ${name}`,
    })
  if (trusted.index <= (ledger.settings?.restoredIndex ?? 0))
    throw new MarketplaceError({
      reason: 'NOT_ALLOWED',
      field: 'arguments.claims',
      message:
        'nobody can sign in: the registry was restored from a backup, and no admin has confirmed the tokens',
      help: 'an admin can do that: ggen-market access restored',
    })
  const known = ledger.key(keyId)
  if (known !== undefined) throw keyTaken(known)
  const isBuild = use === 'build'
  ledger.writeKey({
    keyId,
    account: name,
    addedIndex: index,
    addedAtMs: logTimeMs,
    untilMs: logTimeMs + (isBuild ? LIMITS.buildKeyMs : LIMITS.personKeyMs),
    token: isBuild ? { role: 'publisher', scope, label: 'build' } : undefined,
    signedIn: use,
  })
  return true
}

function checkListed({ settings }: AccessLedger, { issuer, use }: TrustedIdentity): void {
  const listed = settings?.issuers?.find((each) => each.issuer === issuer)
  if ((use === 'build' ? listed?.audience : listed?.clientId) !== undefined) return
  throw new MarketplaceError({
    reason: 'NOT_ALLOWED',
    field: 'arguments.issuer',
    message: `${issuer} is not an issuer for ${use === 'build' ? 'builds' : 'people'} in this registry`,
    help: 'an admin can list it: ggen-market access issuer add',
  })
}

/** @throws ACCOUNT_UNKNOWN */
function accountOf(ledger: AccessLedger, name: AccountName): Account {
  const account = ledger.account(name)
  if (account === undefined || account.endedIndex !== undefined) throw accountUnknown(name)
  return account
}

function changed(ledger: AccessLedger, { index }: ChangeTime, next: Partial<AccessSettings> = {}): true {
  const { settings } = ledger
  if (settings !== undefined) ledger.writeSettings({ ...settings, ...next, changedIndex: index })
  return true
}
