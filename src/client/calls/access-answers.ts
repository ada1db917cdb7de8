import type { TokenRole } from '../../access/access-change.js'
import type { AccessMode } from '../../access/mode.js'
import type { BackupRight } from '../../access/people/backup-right.js'
import type { TokenScopes } from '../../access/people/token-scopes.js'
import type { Role } from '../../access/role.js'
import type { IdentityUse } from '../../access/trusted-identity.js'
import type { Reflected } from '../../interface/answer.js'
import type { ChainLink } from '../../interface/trust-chain.js'
import type { SignedStatement } from '../../model/command.js'
import type { KeyId } from '../../model/metadata.js'
import type { ClusterId } from '../../model/node-id.js'
import type { PackageId } from '../../model/package-id.js'
import type { NamedFile } from '../../model/release-file.js'
import { type Received, textOrAbsent } from '../../wire/message.js'

export interface ShownRole {
  readonly role: Role
  /** `acme/web`, `zlib`, `acme/` for a namespace, or `*` for the whole registry. */
  readonly scope: string
  /** Absent: it has no end. */
  readonly untilMs?: number | undefined
  /** The team that has the role. Absent if it is the account's own. */
  readonly team?: string | undefined
}

export interface ShownToken extends TokenScopes<string> {
  readonly label: string
  /** The admin who made it, if it is of a service account. */
  readonly createdBy?: string | undefined
  /** Some of `scan`, `advisories` and `noDelete`. Absent: none. */
  readonly abilities?: readonly string[]
}

/** A one-time key that gives an account to a person. */
export interface ShownInvitation {
  readonly keyId: KeyId
  readonly name: string
  readonly inviter: string
  readonly teams: readonly string[]
  readonly role: Role
  readonly scope: string
  /** Whether it only adds a key to an account that exists. */
  readonly existing: boolean
  readonly addedAtMs: number
  readonly untilMs: number
}

/** Who the caller is to a registry. */
export interface WhoAmI extends Reflected {
  readonly clusterId: ClusterId
  readonly mode: AccessMode
  /** Whether the registry has an admin. Until then, everybody can do everything. */
  readonly claimed: boolean
  readonly account?: string | undefined
  readonly keyId?: KeyId | undefined
  /** Those of the account and of its teams. */
  readonly roles: readonly ShownRole[]
  readonly token?: ShownToken | undefined
  /** End of the key. Absent: it has no end, or the caller is not known by a key. */
  readonly keyUntilMs?: number | undefined
  /** When the account expires without another sign-in with SSO. */
  readonly accountUntilMs?: number | undefined
  /** Set if the key is an invitation. */
  readonly invitation?: ShownInvitation | undefined
  /** Set if a restricted scope looks absent to the caller. */
  readonly hidesPackages?: true | undefined
  /** What the caller reads in restricted scopes, such as `payroll/` or `payroll/web`. Absent: nothing. */
  readonly restrictedScopes?: readonly string[] | undefined
}

export interface ShownAccountKey {
  readonly keyId: KeyId
  /** Log index of the change that added it. Absent from nodes of earlier releases. */
  readonly addedIndex?: number | undefined
  readonly addedAtMs: number
  readonly untilMs?: number | undefined
  readonly token?: ShownToken | undefined
  /** Hour of the last use. Absent: it was never used. */
  readonly lastUsedMs?: number | undefined
  /** How it was used then: `grpc`, `npm`, `cargo` or `http`. */
  readonly lastDoor?: string | undefined
  /** Absent: it cannot take backups. */
  readonly backup?: BackupRight | undefined
}

/** What a caller wrote, or was refused. */
export interface ShownWrite {
  /** Log index. */
  readonly index: number
  readonly writtenAtMs: number
  /** Such as `publish`, `yank` or `grantRole`. */
  readonly action: string
  /** `acme/web@1.2.0`, `acme/web`, `acme/` for a namespace, or `*` for the whole registry. */
  readonly scope?: string | undefined
  /** The account that the write is about. */
  readonly about?: string | undefined
  /** The key that signed it. Absent if nothing was signed. */
  readonly keyId?: KeyId | undefined
  /** The account of the key at that time. */
  readonly account?: string | undefined
  /** `grpc`, `npm`, `cargo` or `http`. */
  readonly door: string
  /** `ok`, or the reason of the refusal. */
  readonly outcome: string
  /** Its other objects, such as `tag=next`. Empty if it was written before cluster version 4. */
  readonly details: readonly string[]
}

/** A service that says who somebody is. */
export interface ShownIssuer {
  /** Address, exactly as its tokens name it. */
  readonly issuer: string
  readonly title: string
  /** What the tokens of builds must name. Absent: builds cannot sign in. */
  readonly audience?: string | undefined
  /** What the tokens of people must name. Absent: people cannot sign in. */
  readonly clientId?: string | undefined
  readonly privateNetwork: boolean
  /** What the sign-in of a person asks for. Empty from nodes of an older release. */
  readonly oauthScopes: readonly string[]
  /** Set if the nodes keep a secret for the OAuth client. */
  readonly hasClientSecret?: true | undefined
}

/** An identity at an issuer, with the account that also acts through it. */
export interface ShownIdentity {
  readonly account: string
  readonly use: IdentityUse
  readonly issuer: string
  readonly claims: Readonly<Record<string, string>>
  readonly scope: string
  /** Log index of the change that added it. */
  readonly index: number
  /** The prefixes that are linked to its scope, if it was found by a token of its issuer. Absent: none. */
  readonly linkedPrefixes?: readonly string[]
  /** Set if the SSO rule lets the person in. `first`: the sign-in makes the account. */
  readonly sso?: { readonly groups: readonly string[]; readonly first: boolean } | undefined
}

/** A person, a team or a service. */
export interface ShownAccount {
  readonly name: string
  readonly kind: string
  readonly roles: readonly ShownRole[]
  readonly keys: readonly ShownAccountKey[]
  readonly identities: readonly ShownIdentity[]
  readonly ended: boolean
  /** Whether it is a team with members. Other teams share a key. */
  readonly hasMembers: boolean
  /** The teams that it is in, and their roles. */
  readonly teams: readonly string[]
  readonly teamRoles: readonly ShownRole[]
  /** When it expires without another sign-in with SSO. */
  readonly untilMs?: number | undefined
  /** The issuer whose SSO rule applies to it. */
  readonly ssoIssuer?: string | undefined
  /** Absent: it cannot take backups. */
  readonly backup?: BackupRight | undefined
}

/** A change to access as it was signed. */
export interface ShownAccessChange extends SignedStatement {
  readonly index: number
  readonly changedAtMs: number
}

/** Who allowed the signers of a version to publish it. `client.crypto.verifyTrust` checks it. */
export interface TrustChain extends Reflected {
  readonly clusterId: ClusterId
  /** From the claim of the registry to the role of a signer, oldest first. */
  readonly links: readonly ChainLink[]
  /** The signers, if no signed change proves that one of them could publish. Then `links` is empty. */
  readonly ownerKeyIds: readonly KeyId[]
}

/** What a revocation would end, besides the key itself. */
export interface RevocationPreview extends Reflected {
  /** Whether the registry knows the key: it belongs to an account, has signed something, or was revoked. */
  readonly known: boolean
  /** Versions that nobody else signed, newest first. At most 1000. */
  readonly versions: readonly PackageId[]
  /** Number of all such versions. */
  readonly versionCount: number
  /** Files that nobody else signed, except the first one of each version. Newest first, at most 1000. */
  readonly files: readonly NamedFile[]
  readonly fileCount: number
  /** Tags that were set and manifests that were pushed with it. At most 1000. */
  readonly images: readonly string[]
  readonly imageCount: number
  /** Names of the accounts that were added with the key, or with a key that was. */
  readonly accounts: readonly string[]
  /** Keys and tokens that were added in the same way. */
  readonly keys: readonly ShownAccountKey[]
  readonly roles: readonly (ShownRole & { readonly account: string })[]
  readonly identities: readonly ShownIdentity[]
}

export function accountFromMessage(message: Received<'Account'>): ShownAccount {
  return {
    name: message.name,
    kind: message.kind,
    roles: message.roles.map(roleFromMessage),
    keys: message.keys.map(keyFromMessage),
    identities: message.identities.map(identityFromMessage),
    ended: message.ended,
    hasMembers: message.hasMembers,
    teams: message.teams,
    teamRoles: message.teamRoles.map(roleFromMessage),
    untilMs: message.untilMs || undefined,
    ssoIssuer: textOrAbsent(message.ssoIssuer),
    backup: textOrAbsent(message.backup) as BackupRight | undefined,
  }
}

export function invitationFromMessage(message: Received<'Invitation'>): ShownInvitation {
  return { ...message, keyId: message.keyId as KeyId, role: message.role as Role }
}

export function identityFromMessage(message: Received<'AccountIdentity'>): ShownIdentity {
  const { account, use, issuer, claims, scope, index, sso, linkedPrefixes } = message
  return {
    account,
    use: use as IdentityUse,
    issuer,
    claims,
    scope,
    index,
    sso: sso ?? undefined,
    ...(linkedPrefixes.length > 0 && { linkedPrefixes }),
  }
}

export function issuerFromMessage(message: Received<'Issuer'>): ShownIssuer {
  const { issuer, title, audience, clientId, privateNetwork, oauthScopes } = message
  return {
    issuer,
    title,
    audience: textOrAbsent(audience),
    clientId: textOrAbsent(clientId),
    privateNetwork,
    oauthScopes,
    hasClientSecret: message.hasClientSecret || undefined,
  }
}

export function keyFromMessage(message: Received<'Account'>['keys'][number]): ShownAccountKey {
  const { keyId, addedAtMs, untilMs, token, lastUsedMs, lastDoor } = message
  return {
    keyId: keyId as KeyId,
    addedIndex: message.addedIndex || undefined,
    addedAtMs,
    untilMs: untilMs || undefined,
    token: token === null ? undefined : tokenFromMessage(token),
    lastUsedMs: lastUsedMs || undefined,
    lastDoor: textOrAbsent(lastDoor),
    backup: textOrAbsent(message.backup) as BackupRight | undefined,
  }
}

export function writeFromMessage(message: Received<'WriteRecord'>): ShownWrite {
  const { index, writtenAtMs, action, door, outcome, details } = message
  return {
    index,
    writtenAtMs,
    action,
    scope: textOrAbsent(message.scope),
    about: textOrAbsent(message.about),
    keyId: textOrAbsent(message.keyId) as KeyId | undefined,
    account: textOrAbsent(message.account),
    door,
    outcome,
    details,
  }
}

export function roleFromMessage({ role, scope, untilMs, team }: Received<'GrantedRole'>): ShownRole {
  return { role: role as Role, scope, untilMs: untilMs || undefined, team: textOrAbsent(team) }
}

export function tokenFromMessage({
  role,
  scope,
  label,
  createdBy,
  abilities,
  further,
}: Received<'Token'>): ShownToken {
  return {
    role: role as TokenRole,
    scope,
    label,
    createdBy: textOrAbsent(createdBy),
    ...(abilities.length > 0 && { abilities }),
    ...(further.length > 0 && {
      further: further.map((each) => ({ role: each.role as TokenRole, scope: each.scope })),
    }),
  }
}
