import type { KeyId } from '../model/metadata.js'
import type { OwnerScope } from '../model/owner-scope.js'
import type { Namespace } from '../model/package-id.js'
import type { AccountKind, TokenPurpose } from './access-change.js'
import type { AccessScope } from './access-scope.js'
import type { AccountName } from './account-name.js'
import type { ApprovedMember } from './approved-members.js'
import type { Issuer } from './issuer.js'
import type { AccessMode } from './mode.js'
import type { NamespaceLink } from './people/namespace-links.js'
import type { InvitationTerms } from './people/people-change.js'
import type { SsoRule } from './people/sso-rule.js'
import type { TokenScopes } from './people/token-scopes.js'
import type { Role } from './role.js'
import type { TokenAbilities } from './token-abilities.js'
import type { IdentityUse, TrustedIdentity } from './trusted-identity.js'

/** A role that an account has in a scope. */
export interface GrantedRole {
  readonly role: Role
  readonly scope: AccessScope
  /** In log time. Absent: it has no end. */
  readonly untilMs?: number | undefined
  /** Log index of the signed change that granted it. */
  readonly index: number
}

/** An identity that an account also acts through. */
export interface AccountIdentity extends TrustedIdentity {
  /** Log index of the signed change that added it. */
  readonly index: number
}

/** The person at an issuer who signs in to an account by the SSO rule. */
export interface SsoBinding {
  readonly issuer: string
  readonly subject: string
  /** Those of the last sign-in that gave a team. */
  readonly groups: readonly string[]
  /** In log time. The groups count until then. */
  readonly untilMs: number
  /** Whether a sign-in made the account. Then all of it expires with the groups. */
  readonly isProvisioned: boolean
  /** Log index of the signed change that bound them. */
  readonly index: number
}

/** A person, a team or a service, with its keys and roles. */
export interface Account {
  readonly name: AccountName
  readonly kind: AccountKind | 'service'
  /** Keys in force. Tokens are not among them. */
  readonly keyIds: readonly KeyId[]
  readonly tokenIds: readonly KeyId[]
  readonly roles: readonly GrantedRole[]
  /** Log index at which the account ended. */
  readonly endedIndex?: number | undefined
  readonly identities?: readonly AccountIdentity[] | undefined
  /** Log index. Absent before cluster version 4, when every account could back up. 0: from then, but an admin has denied that. */
  readonly addedIndex?: number | undefined
  /** Set for a team that has members and no key. */
  readonly hasMembers?: true | undefined
  /** The teams that an admin put it in, with the log index of that change. */
  readonly teams?: readonly { readonly team: AccountName; readonly index: number }[] | undefined
  readonly sso?: SsoBinding | undefined
  /** Log index of the change that lets it take backups. */
  readonly backupIndex?: number | undefined
}

/** A key or token of an account. Without an account: the key of an invitation, or a revoked one. */
export interface AccountKey {
  readonly keyId: KeyId
  readonly account?: AccountName | undefined
  readonly addedIndex: number
  readonly addedAtMs: number
  /** In log time. */
  readonly untilMs?: number | undefined
  /** Set if the key is a token. */
  readonly token?:
    | (TokenAbilities &
        TokenScopes & {
          readonly label: string
          readonly purpose?: TokenPurpose | undefined
          /** Absent for a token from before cluster version 4, and for that of a build. */
          readonly backup?: boolean | undefined
          /** The admin who made it, for a token of a service account. */
          readonly createdBy?: AccountName | undefined
        })
    | undefined
  readonly revoked?: { readonly index: number; readonly atMs: number } | undefined
  /** In log time. What the key signed from then on does not count. Only a revoked key has it. */
  readonly distrustedSinceMs?: number | undefined
  /** Set if the key came with a token of an issuer. The account does not list it. */
  readonly signedIn?: IdentityUse | undefined
  readonly invitation?: (InvitationTerms & { readonly inviter: AccountName }) | undefined
}

/** Of a registry that an admin has claimed. A registry without these settings is open to everybody. */
export interface AccessSettings {
  readonly mode: AccessMode
  /** Log index of the claim. 0 if the keys of all admins are lost: then the registry can be claimed again, and everything else holds. */
  readonly claimedIndex: number
  /** Log index of the newest change to accounts, keys, roles or the mode. What was decided before it may not hold any more. */
  readonly changedIndex: number
  /** Accounts with the role of an admin. Never empty. */
  readonly admins: readonly AccountName[]
  /**
   * Log index of the last restore. Tokens from before it cannot be used until an admin confirms them, because some may have been revoked
   * after the backup was made.
   */
  readonly restoredIndex?: number | undefined
  /** The members that the cluster may have. */
  readonly members: readonly ApprovedMember[]
  /** Services that can say who somebody is. Absent if there are none. */
  readonly issuers?: readonly Issuer[] | undefined
  readonly ssoRules?: readonly SsoRule[] | undefined
  /** Namespaces that only admins, and accounts with a role there, can read. Sorted. */
  readonly restricted?: readonly Namespace[] | undefined
  /** Prefixes of other formats that are part of a namespace. Sorted. Absent if there are none. */
  readonly links?: readonly NamespaceLink[] | undefined
  /** Set once accounts and tokens can no longer back up just because they are from before cluster version 4. */
  readonly backupsConfirmed?: true | undefined
}

/** What decisions about access depend on: in the replicated state, or proven by signed changes. */
export interface AccessReader {
  /** Undefined: nobody has claimed the registry. */
  readonly settings: AccessSettings | undefined
  account(name: AccountName): Account | undefined
  key(keyId: KeyId): AccountKey | undefined
  /** The keys that own exactly this scope. Undefined if it has no owners of its own. */
  owners(scope: OwnerScope): readonly KeyId[] | undefined
}

/** A reader that also writes. */
export interface AccessStore extends AccessReader {
  /** The account that a person at an issuer is bound to. It may have ended. */
  ssoAccount(issuer: string, subject: string): AccountName | undefined
  writeSettings(settings: AccessSettings): void
  writeAccount(account: Account): void
  writeKey(key: AccountKey): void
  /** Removes an account as if nobody had ever added it. */
  removeAccount(name: AccountName): void
  /** Keeps the bytes of a key. @throws SIGNATURE_INVALID if its id stands for another key already */
  keepPublicKey(publicKey: Uint8Array): void
}

/** Authorization context: a state at a time. */
export interface AccessContext {
  readonly book: AccessReader
  /** Log time, or the node's clock if that is later. */
  readonly nowMs: number
  /** How long before that time an upload may have begun. The key of a build counts if it was in force then. Absent: there is none. */
  readonly uploadMs?: number | undefined
  /** Set in apply, which stores refusals. Their texts must stay those of the release with this cluster version. */
  readonly storedAtVersion?: number | undefined
}

/** Whether somebody can become the first admin. */
export function isClaimable(settings: AccessSettings | undefined): boolean {
  return settings === undefined || settings.claimedIndex === 0
}
