import type { AccountName } from '../../access/account-name.js'
import {
  type ClientProtocol,
  decodeClientProtocol,
  encodeClientProtocol,
} from '../../model/client-protocol.js'
import { DecodeError, type Decoder } from '../../model/codec.js'
import { type ErrorReason, isErrorReason } from '../../model/error.js'
import { LIMITS } from '../../model/limit.js'
import type { KeyId } from '../../model/metadata.js'
import type { ApplyContext } from '../apply-context.js'
import { isAboutCopies } from '../blob/holders.js'
import type { CommandResult } from '../command-result.js'
import { keys } from '../key-layout.js'
import type { Counters } from '../meta.js'
import { isAboutRules } from '../policy/rules-index.js'
import type { DeduplicatedCommand } from '../request-table.js'
import { bodyEncoder, type StateWriter } from '../stored-value.js'
import { noteKeyUse } from './key-use.js'
import { readAccountKey } from './state-access-store.js'
import { detailsOf } from './write-details.js'
import { signerOf, subjectOf } from './write-subject.js'

/** The first cluster version that records what callers write. */
const AUDIT_CLUSTER_VERSION = 3

/** What a caller wrote, or was refused. One for each command that was applied for a caller. */
export interface WriteRecord {
  /** Log index of the command. */
  readonly index: number
  /** Log time. */
  readonly atMs: number
  /** Such as `publish`, `yank` or `grantRole`. */
  readonly action: string
  /** `acme/web@1.2.0`, `acme/web`, `acme/` for a namespace, or `*` for the whole registry. */
  readonly scope?: string | undefined
  /** The account that the write is about. */
  readonly about?: string | undefined
  /** The key that signed it. Absent if nothing was signed. */
  readonly keyId?: KeyId | undefined
  /** The account of the key at that time. */
  readonly account?: AccountName | undefined
  readonly door: ClientProtocol
  readonly outcome: 'ok' | ErrorReason
  /** Its other objects, such as `tag=next`. Absent if there are none, and before cluster version 4. */
  readonly details?: readonly string[] | undefined
}

export interface ListedWrite extends WriteRecord {
  /** Position in the audit, from 0. */
  readonly position: number
}

/**
 * Records a command in the audit, and when its key was used. Refusals about copies or changed rules are left out: the node that took the call repeats the
 * command by itself.
 */
export function recordWrite(
  context: ApplyContext,
  command: DeduplicatedCommand,
  result: CommandResult,
): void {
  const { writer, counters, index, clusterVersion, configuration } = context
  if (clusterVersion < AUDIT_CLUSTER_VERSION || isAboutCopies(result) || isAboutRules(result)) return
  const { door = 'grpc' } = command
  const keyId = signerOf(command)
  const account = keyId && readAccountKey(writer, keyId)?.account
  const {
    action,
    scope,
    account: named,
    aboutKeyId,
  } = subjectOf(command, configuration?.clusterId, context.clusterVersion)
  const isRefused = result.type === 'refused'
  // The layers of images would push everything else out of the audit log.
  if (action === 'linkBlob' && !isRefused) return
  keepWrite(writer, counters, {
    action,
    scope,
    index,
    atMs: counters.logTimeMs,
    about: aboutKeyId === undefined ? named : readAccountKey(writer, aboutKeyId)?.account,
    keyId,
    account,
    door,
    outcome: isRefused ? result.reason : 'ok',
    details: detailsOf(command, configuration?.clusterId, clusterVersion),
  })
  if (keyId !== undefined && account !== undefined && !isRefused)
    noteKeyUse(writer, keyId, door, counters.logTimeMs)
}

/** Appends a record, and removes the oldest one if there are more than LIMITS.auditWritesMax. */
export function keepWrite(writer: StateWriter, counters: Counters, record: WriteRecord): void {
  const out = bodyEncoder().uint(record.index).uint(record.atMs).text(record.action)
  out.optional(record.scope, (text) => out.text(text)).optional(record.about, (name) => out.text(name))
  out.optional(record.keyId, (keyId) => out.hex(keyId, 8)).optional(record.account, (name) => out.text(name))
  encodeClientProtocol(out, record.door).text(record.outcome)
  if (record.details?.length) out.list(record.details, (text) => out.text(text))
  writer.put(keys.write(counters.writes), out.view())
  counters.writes++
  const surplus = counters.writes - LIMITS.auditWritesMax - 1
  if (surplus >= 0) writer.delete(keys.write(surplus))
}

/** @throws DecodeError */
export function decodeWrite(input: Decoder): WriteRecord {
  return {
    index: input.uint(),
    atMs: input.uint(),
    action: input.text(),
    scope: input.optional(() => input.text()),
    about: input.optional(() => input.text()),
    keyId: input.optional(() => input.hex(8) as KeyId),
    account: input.optional(() => input.text() as AccountName),
    door: decodeClientProtocol(input),
    outcome: outcomeOf(input.text()),
    ...(input.remaining > 0 && { details: input.list(() => input.text()) }),
  }
}

function outcomeOf(text: string): WriteRecord['outcome'] {
  if (text === 'ok' || isErrorReason(text)) return text
  throw new DecodeError(`outcome ${text}`)
}
