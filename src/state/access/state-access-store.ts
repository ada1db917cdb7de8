import { ACCOUNT_KINDS, TOKEN_PURPOSES, TOKEN_ROLES, type TokenRole } from '../../access/access-change.js'
import { type AccessScope, formatAccessScope, parseAccessScope } from '../../access/access-scope.js'
import type {
  AccessReader,
  AccessSettings,
  AccessStore,
  Account,
  AccountKey,
} from '../../access/access-store.js'
import type { AccountName } from '../../access/account-name.js'
import { ACCESS_MODES } from '../../access/mode.js'
import { ROLES, type Role } from '../../access/role.js'
import { IDENTITY_USES, leadingClaim } from '../../access/trusted-identity.js'
import type { Decoder } from '../../model/codec.js'
import { MarketplaceError } from '../../model/error.js'
import type { KeyId } from '../../model/metadata.js'
import type { NodeId } from '../../model/node-id.js'
import type { OwnerScope } from '../../model/owner-scope.js'
import { foldedKey, type PackageRef } from '../../model/package-id.js'
import { keyIdOf } from '../../trust/public-key.js'
import type { ApplyContext } from '../apply-context.js'
import { keys } from '../key-layout.js'
import { checkKeyId, keepKey, readOwners } from '../package/ownership.js'
import {
  bodyEncoder,
  readBody,
  readShared,
  type StateReader,
  type StateWriter,
  stateCorrupt,
} from '../stored-value.js'
import { decodeIdentities, decodeIssuers, encodeIdentities, encodeIssuers } from './identity-codec.js'
import { revokedIfReplaced } from './newest-invitation.js'
import {
  decodeAccountTail,
  decodeSettingsTail,
  encodeAccountTail,
  encodeKeyTail,
  encodeSettingsTail,
  hasAccountTail,
  hasKeyTail,
  hasSettingsTail,
  withKeyTail,
} from './people-codec.js'

/** The position of a kind is stored. */
const STORED_KINDS: readonly Account['kind'][] = [...ACCOUNT_KINDS, 'service']
/** In place of the use of a sign-in, for a key that has later fields. */
const NOT_SIGNED_IN = 0xff

/** Accounts, keys and roles as the replicated state has them. */
export class StateAccessReader implements AccessReader {
  /** @param settings those that were read last, to save reading them for every command */
  constructor(
    protected readonly reader: StateReader,
    public settings: AccessSettings | undefined = readAccessSettings(reader),
  ) {}

  account(name: AccountName): Account | undefined {
    return readShared(this.reader, keys.account(name), decodeAccount)
  }

  key(keyId: KeyId): AccountKey | undefined {
    return readAccountKey(this.reader, keyId)
  }

  ssoAccount(issuer: string, subject: string): AccountName | undefined {
    return readSsoAccount(this.reader, issuer, subject)
  }

  owners(scope: OwnerScope): readonly KeyId[] | undefined {
    return readOwners(this.reader, scope)?.keyIds
  }
}

/** The same while a command is applied, which may change it. */
export class StateAccessStore extends StateAccessReader implements AccessStore {
  constructor(private readonly context: ApplyContext) {
    super(context.writer, context.access)
  }

  writeSettings(settings: AccessSettings): void {
    this.settings = settings
    writeAccessSettings(this.context.writer, settings)
  }

  writeAccount(account: Account): void {
    const { writer } = this.context
    const { name, kind, keyIds, tokenIds, roles, endedIndex, identities = [] } = account
    this.#unlist(name)
    for (const key of findingKeys(account)) writer.put(key, bodyEncoder().text(name).view())
    const out = bodyEncoder().text(name).byte(STORED_KINDS.indexOf(kind))
    out.list(keyIds, (keyId) => out.hex(keyId, 8)).list(tokenIds, (keyId) => out.hex(keyId, 8))
    out.list(roles, ({ role, scope, untilMs, index }) => {
      out.byte(ROLES.indexOf(role)).text(formatAccessScope(scope))
      out.optional(untilMs, (ms) => out.uint(ms)).uint(index)
    })
    out.optional(endedIndex, (index) => out.uint(index))
    // Most accounts have none, so they do not have this field.
    if (identities.length > 0 || hasAccountTail(account)) encodeIdentities(out, identities)
    if (hasAccountTail(account)) encodeAccountTail(out, account)
    writer.put(keys.account(name), out.view())
    // A deleted account keeps its person out, until an admin links them to another one.
    const { sso } = account
    if (
      sso !== undefined &&
      (endedIndex === undefined || this.ssoAccount(sso.issuer, sso.subject) === undefined)
    )
      writer.put(keys.ssoAccount(sso.issuer, sso.subject), bodyEncoder().text(name).view())
  }

  removeAccount(name: AccountName): void {
    this.#unlist(name)
    this.context.writer.delete(keys.account(name))
  }

  #unlist(name: AccountName): void {
    const { writer } = this.context
    const account = this.account(name)
    for (const key of findingKeys(account)) writer.delete(key)
    const sso = account?.sso
    if (sso !== undefined && this.ssoAccount(sso.issuer, sso.subject) === name)
      writer.delete(keys.ssoAccount(sso.issuer, sso.subject))
  }

  writeKey(key: AccountKey): void {
    const { writer } = this.context
    const { keyId, account, addedIndex, addedAtMs, untilMs, token, revoked, distrustedSinceMs, signedIn } =
      key
    const out = bodyEncoder()
    out
      .optional(account, (name) => out.text(name))
      .uint(addedIndex)
      .uint(addedAtMs)
    out.optional(untilMs, (ms) => out.uint(ms))
    out.optional(token, ({ role, scope, label, purpose }) => {
      out.byte(TOKEN_ROLES.indexOf(role)).text(formatAccessScope(scope)).text(label)
      out.optional(purpose, (each) => out.byte(TOKEN_PURPOSES.indexOf(each)))
    })
    out.optional(revoked, ({ index, atMs }) => out.uint(index).uint(atMs))
    // Few keys are distrusted, so the others do not have this field.
    const hasUse = signedIn !== undefined || hasKeyTail(key)
    if (distrustedSinceMs !== undefined || hasUse) out.uint(distrustedSinceMs ?? 0)
    if (hasUse) out.byte(signedIn === undefined ? NOT_SIGNED_IN : IDENTITY_USES.indexOf(signedIn))
    if (hasKeyTail(key)) encodeKeyTail(out, key)
    writer.put(keys.accountKey(keyId), out.view())
    if (key.invitation === undefined) return
    if (revoked === undefined) writer.put(keys.invitation(keyId), bodyEncoder().hex(keyId, 8).view())
    else writer.delete(keys.invitation(keyId))
  }

  keepPublicKey(publicKey: Uint8Array): void {
    const { writer, counters, index } = this.context
    const key = { keyId: keyIdOf(publicKey), publicKey }
    const refusal = checkKeyId(writer, key, 'arguments.publicKey')
    if (refusal !== undefined) throw new MarketplaceError(refusal)
    keepKey(writer, key, { index, logTimeMs: counters.logTimeMs })
  }
}

function foldedScope(scope: AccessScope): string {
  return scope.name === undefined
    ? formatAccessScope(scope)
    : foldedKey({ ...scope, name: scope.name } as PackageRef)
}

/** The entries that find an account by the scopes of its roles, and by its identities. */
function findingKeys(account: Account | undefined): Uint8Array[] {
  if (account === undefined) return []
  const { name, roles, identities = [] } = account
  return [
    ...roles.map(({ scope }) => keys.scopeAccount(foldedScope(scope), name)),
    ...identities.map((identity) =>
      keys.identityAccount(identity.issuer, leadingClaim(identity).join('='), name),
    ),
  ]
}

export function writeAccessSettings(writer: StateWriter, settings: AccessSettings): void {
  writer.put(keys.accessSettings(), encodeAccessSettings(settings))
}

export function encodeAccessSettings(settings: AccessSettings): Uint8Array {
  const out = bodyEncoder().byte(ACCESS_MODES.indexOf(settings.mode))
  out.uint(settings.claimedIndex).uint(settings.changedIndex)
  out.list(settings.admins, (name) => out.text(name))
  out.optional(settings.restoredIndex, (index) => out.uint(index))
  out.list(settings.members, ({ id, address, voter }) => out.text(id).text(address).bool(voter))
  const hasKeys =
    hasSettingsTail(settings) || settings.members.some(({ publicKey }) => publicKey !== undefined)
  if (settings.issuers !== undefined || hasKeys) encodeIssuers(out, settings.issuers ?? [])
  if (hasKeys) for (const { publicKey } of settings.members) out.optional(publicKey, (key) => out.bytes(key))
  if (hasSettingsTail(settings)) encodeSettingsTail(out, settings)
  return out.view()
}

export function readAccessSettings(reader: StateReader): AccessSettings | undefined {
  return readShared(reader, keys.accessSettings(), (input) => {
    const mode = ACCESS_MODES[input.byte()]
    if (mode === undefined) throw stateCorrupt('the access mode of the state is unknown')
    const settings: AccessSettings = {
      mode,
      claimedIndex: input.uint(),
      changedIndex: input.uint(),
      admins: input.list(() => input.text() as AccountName),
      restoredIndex: input.optional(() => input.uint()),
      members: input.list(() => ({
        id: input.text() as NodeId,
        address: input.text(),
        voter: input.bool(),
      })),
    }
    if (input.remaining === 0) return settings
    const issuers = decodeIssuers(input)
    if (input.remaining === 0) return { ...settings, issuers }
    const members = settings.members.map((member) => {
      const publicKey = input.optional(() => input.bytes().slice())
      return publicKey === undefined ? member : { ...member, publicKey }
    })
    const tail = input.remaining > 0 && decodeSettingsTail(input)
    return { ...settings, members, ...(issuers.length > 0 && { issuers }), ...tail }
  })
}

/** A key or token with its account. Undefined if the key is unknown here, as those of packages are. */
export function readAccountKey(reader: StateReader, keyId: KeyId): AccountKey | undefined {
  const stored = readShared(reader, keys.accountKey(keyId), (input) => {
    const key = decodeKey(input, keyId)
    return input.remaining === 0 ? key : withKeyTail(input, key)
  })
  return stored && revokedIfReplaced(reader, stored)
}

export function readSsoAccount(
  reader: StateReader,
  issuer: string,
  subject: string,
): AccountName | undefined {
  return readBody(reader, keys.ssoAccount(issuer, subject), (input) => input.text() as AccountName)
}

function decodeKey(input: Decoder, keyId: KeyId): AccountKey {
  return {
    keyId,
    account: input.optional(() => input.text() as AccountName),
    addedIndex: input.uint(),
    addedAtMs: input.uint(),
    untilMs: input.optional(() => input.uint()),
    token: input.optional(() => ({
      role: TOKEN_ROLES[input.byte()] as TokenRole,
      scope: parseAccessScope(input.text()),
      label: input.text(),
      purpose: input.optional(() => TOKEN_PURPOSES[input.byte()]),
    })),
    revoked: input.optional(() => ({ index: input.uint(), atMs: input.uint() })),
    ...(input.remaining === 0 ? {} : { distrustedSinceMs: input.uint() || undefined }),
    ...(input.remaining === 0 ? {} : { signedIn: IDENTITY_USES[input.byte()] }),
  }
}

export function decodeAccount(input: Decoder): Account {
  return {
    name: input.text() as AccountName,
    kind: STORED_KINDS[input.byte()] as Account['kind'],
    keyIds: input.list(() => input.hex(8) as KeyId),
    tokenIds: input.list(() => input.hex(8) as KeyId),
    roles: input.list(() => ({
      role: ROLES[input.byte()] as Role,
      scope: parseAccessScope(input.text()),
      untilMs: input.optional(() => input.uint()),
      index: input.uint(),
    })),
    endedIndex: input.optional(() => input.uint()),
    ...(input.remaining === 0 ? {} : { identities: decodeIdentities(input) }),
    ...(input.remaining === 0 ? {} : decodeAccountTail(input)),
  }
}
