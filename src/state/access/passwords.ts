import type { AccessChange } from '../../access/access-change.js'
import type { AccountName } from '../../access/account-name.js'
import { ChangeMaker } from '../../access/change-maker.js'
import { bytesEqual, bytesToHex } from '../../model/codec.js'
import { MarketplaceError } from '../../model/error.js'
import { decodePassword, type PasswordRecord } from '../../model/password-record.js'
import { keyIdOf } from '../../trust/public-key.js'
import type { ApplyContext } from '../apply-context.js'
import { sha256 } from '../chain-hash.js'
import { keys } from '../key-layout.js'
import { bodyEncoder, readBody, type StateReader, type StateWriter } from '../stored-value.js'
import { readAccessSettings, StateAccessStore, writeAccessSettings } from './state-access-store.js'

/** The first cluster version in which a password takes its login token with it. */
const LOGIN_TOKENS_CLUSTER_VERSION = 5

type PasswordChange = Extract<AccessChange, { action: 'setPassword' }>

/**
 * The password of an account. Undefined if it has none, and after a restore until an admin confirms the tokens: like a token, an old
 * password may have been replaced after the backup was made.
 */
export function readPassword(reader: StateReader, name: AccountName): PasswordRecord | undefined {
  const stored = readStored(reader, name)
  const restoredIndex = readAccessSettings(reader)?.restoredIndex ?? 0
  if (stored === undefined || stored.setIndex <= restoredIndex) return undefined
  return decodePassword(stored.record)
}

/**
 * Sets or removes the password of an account. The signed text has only the hash of the record, because everybody may read the text.
 * @param record as the command brings it along
 * @returns whether something changed
 * @throws INVALID_ARGUMENT
 */
export function changePassword(
  context: ApplyContext,
  { name, recordSha256 }: PasswordChange,
  record: Uint8Array | undefined,
): boolean {
  const { writer, access, index } = context
  const before = readStored(writer, name)
  if (recordSha256 === undefined) {
    if (before === undefined) return false
    writer.delete(keys.password(name))
  } else {
    if (record === undefined || bytesToHex(sha256(record)) !== recordSha256) throw otherRecord()
    decodePassword(record)
    if (before !== undefined && bytesEqual(before.record, record)) return false
    writer.put(keys.password(name), bodyEncoder().uint(index).bytes(record).view())
  }
  if (context.clusterVersion >= LOGIN_TOKENS_CLUSTER_VERSION)
    revokeLoginTokens(context, name, recordSha256 !== undefined)
  // Nodes forget what they decided about callers.
  if (access !== undefined) writeAccessSettings(writer, { ...access, changedIndex: index })
  return true
}

/**
 * Whoever knew an earlier password may have kept the token that it unsealed.
 * @param keepsNewest whether there is a new password. Its token was made just before it was set.
 */
function revokeLoginTokens(context: ApplyContext, name: AccountName, keepsNewest: boolean): void {
  const store = new StateAccessStore(context)
  const maker = new ChangeMaker(
    store,
    { index: context.index, logTimeMs: context.counters.logTimeMs },
    keyIdOf,
  )
  const tokenIds = store.account(name)?.tokenIds ?? []
  const logins = tokenIds.filter((keyId) => store.key(keyId)?.token?.purpose === 'login')
  for (const keyId of keepsNewest ? logins.slice(0, -1) : logins) maker.revokeUnchecked(keyId)
}

/** An account that has ended has no password any more. */
export function removePassword(writer: StateWriter, name: AccountName): void {
  const key = keys.password(name)
  if (writer.get(key) !== undefined) writer.delete(key)
}

function readStored(reader: StateReader, name: AccountName) {
  return readBody(reader, keys.password(name), (input) => ({
    setIndex: input.uint(),
    record: input.bytes(),
  }))
}

function otherRecord(): MarketplaceError {
  return new MarketplaceError({
    reason: 'INVALID_ARGUMENT',
    field: 'password',
    message: 'the password record is not the one whose hash was signed',
    help: 'send the record together with the signed text',
  })
}
