import type { Account, AccountKey } from '../../access/access-store.js'
import type { AccountName } from '../../access/account-name.js'
import type { Decoder } from '../../model/codec.js'
import type { KeyId } from '../../model/metadata.js'
import type { PasswordRecord } from '../../model/password-record.js'
import { keyIdOf } from '../../trust/public-key.js'
import { keys, ranges, successor, TABLE } from '../key-layout.js'
import type { Counters } from '../meta.js'
import type { RangeReader } from '../range-reader.js'
import { decodeBody, readBody, type StateReader } from '../stored-value.js'
import { readClientSecret } from './client-secrets.js'
import { type KeyUse, readKeyUse } from './key-use.js'
import { readPassword } from './passwords.js'
import { changesSince, decodeRecordedChange, type RecordedChange } from './recorded-change.js'
import { decodeAccount, readAccountKey, readSsoAccount } from './state-access-store.js'
import { decodeWrite, type ListedWrite } from './write-record.js'

/** Reads accounts, signed changes to access and the audit of one frozen state. */
export class StoredAccess {
  constructor(
    private readonly reader: StateReader,
    private readonly ranges: RangeReader,
    private readonly counters: Readonly<Counters>,
  ) {}

  /** Accounts by name, after the given one. */
  async listAccounts(after: string | undefined, limit: number): Promise<Account[]> {
    const from = after === undefined ? ranges.accounts().from : successor(keys.account(after))
    const range = { ...ranges.accounts(), from, limit }
    return this.ranges.list(range, (key, body) => decodeBody(key, body, decodeAccount))
  }

  /** Accounts with an identity that has this claim, written `name=value`. */
  identityAccounts(issuer: string, claim: string, limit: number): Promise<AccountName[]> {
    const range = { ...ranges.identityAccounts(issuer, claim), limit }
    const nameOf = (input: Decoder) => input.text() as AccountName
    return this.ranges.list(range, (key, body) => decodeBody(key, body, nameOf))
  }

  /** The account that a person at an issuer is bound to. It may have ended. */
  ssoAccount(issuer: string, subject: string): AccountName | undefined {
    return readSsoAccount(this.reader, issuer, subject)
  }

  /** The keys of the invitations that were not used, revoked or replaced. Some may have expired. */
  async listInvitations(): Promise<AccountKey[]> {
    const decodeKeyId = (input: Decoder) => input.hex(8) as KeyId
    const found = await this.ranges.list(ranges.invitations(), (key, body) =>
      decodeBody(key, body, decodeKeyId),
    )
    const invitations = found.flatMap((keyId) => readAccountKey(this.reader, keyId) ?? [])
    return invitations.filter(({ revoked }) => revoked === undefined)
  }

  /** The account that a key or token belongs to. */
  accountOf(keyId: KeyId): AccountName | undefined {
    return readAccountKey(this.reader, keyId)?.account
  }

  /** The password of an account; undefined if it has none that can be used. */
  password(name: AccountName): PasswordRecord | undefined {
    return readPassword(this.reader, name)
  }

  /** The secret of an issuer's OAuth client. No call may answer with it. */
  clientSecret(issuer: string): string | undefined {
    return readClientSecret(this.reader, issuer)
  }

  /** Signed changes to access after a log index, oldest first. */
  async listAccessChanges(after: number, limit: number): Promise<RecordedChange[]> {
    const range = { ...ranges.accessChanges(), from: keys.accessChange(after + 1), limit }
    return this.ranges.list(range, (key, body) => decodeBody(key, body, decodeRecordedChange))
  }

  /** The key that signed the change to access at a log index. */
  signerOf(index: number): AccountKey | undefined {
    const change = readBody(this.reader, keys.accessChange(index), decodeRecordedChange)
    return change && readAccountKey(this.reader, keyIdOf(change.statement.publicKey))
  }

  /** Signed changes to access since a log time, oldest first. */
  accessChangesSince(sinceMs: number): RecordedChange[] {
    return changesSince(this.reader, sinceMs)
  }

  /** What callers wrote, newest first: at most `limit` records at positions below `before`. */
  async listWrites(before: number | undefined, limit: number): Promise<ListedWrite[]> {
    const end = Math.min(before ?? Number.MAX_SAFE_INTEGER, this.counters.writes)
    const range = { ...ranges.table(TABLE.write), to: keys.write(end), reverse: true, limit }
    const found = await this.ranges.list(range, (key, body) => decodeBody(key, body, decodeWrite))
    return found.map((record, at) => ({ ...record, position: end - 1 - at }))
  }

  /** When and how a key of an account was last used. Undefined if it was not. */
  keyUse(keyId: KeyId): KeyUse | undefined {
    return readKeyUse(this.reader, keyId)
  }
}
