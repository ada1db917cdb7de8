import { assertNever } from '../model/assert.js'
import { bytesEqual } from '../model/codec.js'
import type {
  AccessCommand,
  ChangeCommand,
  Command,
  ImageCommand,
  OwnerCommand,
  PackageCommand,
  QuotaCommand,
  RegisterCommand,
  RequestId,
} from '../model/command.js'
import { LIMITS } from '../model/limit.js'
import { encodePackageId } from '../model/metadata-codec.js'
import { encodeOwnerScope } from '../model/owner-scope.js'
import { isAboutCopies } from './blob/holders.js'
import { sha256 } from './chain-hash.js'
import { type CommandResult, decodeResult, encodeResult, refused } from './command-result.js'
import { keys } from './key-layout.js'
import type { Counters, StateSettings } from './meta.js'
import { isAboutRules } from './policy/rules-index.js'
import { bodyEncoder, readBody, type StateReader, type StateWriter, stateCorrupt } from './stored-value.js'

/** The commands that are deduplicated by request id. Counters and ticks are idempotent. */
export type DeduplicatedCommand =
  | RegisterCommand
  | ChangeCommand
  | OwnerCommand
  | QuotaCommand
  | AccessCommand
  | PackageCommand
  | ImageCommand

export function isDeduplicated(command: Command): command is DeduplicatedCommand {
  switch (command.type) {
    case 'tick':
    case 'checkpoint':
    case 'raiseVersion':
    case 'backfillTree':
    case 'downloads':
    case 'dailyDownloads':
    case 'keyUses':
    case 'webhookDeliveries':
    case 'upstream':
    case 'purge':
    case 'cleanup':
    case 'collect':
    case 'copied':
    case 'signers':
    case 'checkpointNote':
      return false
    default:
      return true
  }
}

/**
 * Results that expire per log entry at most. An entry adds one result at most, so a backlog shrinks while writes go on.
 * The number is small, so that no entry takes long after a quiet time.
 */
export const EXPIRIES_PER_ENTRY = 4

/**
 * Hashes what the client sent, without what the node that took the call added (holders, lease). So a retry through
 * another node is the same request. The signed form covers metadata and content hash.
 */
export function requestFingerprint(command: DeduplicatedCommand): Uint8Array {
  const out = bodyEncoder().text(command.type)
  switch (command.type) {
    case 'register':
      out
        .hex(command.signedFormSha256, 32)
        .optional(command.content, (content) => out.hex(content.sha256, 32))
      if (command.tagging !== undefined) out.text(command.tagging.text)
      if (command.file !== undefined) out.text(command.file.name).hex(command.file.sha256, 32)
      break
    case 'yank':
    case 'unyank':
    case 'deprecate':
      encodePackageId(out, command.id)
      out.optional(command.text, (text) => out.text(text)).uint(command.signedAtMs)
      out.hex(command.verifiedKey.keyId, 8)
      break
    case 'addOwner':
    case 'removeOwner':
    case 'transferOwnership':
      encodeOwnerScope(out, command.scope)
      out.hex(command.owner.keyId, 8).uint(command.signedAtMs).hex(command.verifiedKey.keyId, 8)
      break
    case 'setQuota': {
      const { bytesMax, versionsMax } = command.quota
      out.optional(command.namespace, (namespace) => out.text(namespace))
      out.optional(bytesMax, (max) => out.uint(max)).optional(versionsMax, (max) => out.uint(max))
      break
    }
    case 'access':
    case 'packageChange':
    case 'imageChange':
      out.text(command.statement.text).bytes(command.statement.publicKey)
      break
    default:
      assertNever(command, 'remembered command')
  }
  return sha256(out.view())
}

/** The remembered result of a request; REQUEST_ID_REUSED if the id belongs to another command. */
export function recallResult(
  reader: StateReader,
  requestId: RequestId,
  fingerprint: Uint8Array,
): CommandResult | undefined {
  const remembered = readBody(reader, keys.request(requestId), (input) => ({
    fingerprint: input.raw(32),
    result: decodeResult(input),
  }))
  if (remembered === undefined) return undefined
  if (bytesEqual(remembered.fingerprint, fingerprint)) return remembered.result
  return refused({
    reason: 'REQUEST_ID_REUSED',
    field: 'request_id',
    message: `request id ${requestId} was used for another write`,
    help: 'make a new random request id for every logical write',
  })
}

/**
 * The limit that states begin with by default. It never changes: it is hashed into the first chain hash, so members that begin later have
 * to begin with the same.
 */
export const FIRST_REQUEST_TABLE_MAX = 1_000_000
/** The first cluster version in which that default stands for LIMITS.requestTableMax. */
const LARGER_TABLE_CLUSTER_VERSION = 3

/**
 * Requests that the table holds at most. States keep the settings that they began with, so the default is raised here, by the cluster
 * version, which all members have at the same log index. A limit that somebody chose stays.
 */
export function requestsMax({ requestTableMax }: StateSettings, clusterVersion: number): number {
  const isRaised =
    clusterVersion >= LARGER_TABLE_CLUSTER_VERSION && requestTableMax === FIRST_REQUEST_TABLE_MAX
  return isRaised ? LIMITS.requestTableMax : requestTableMax
}

/** Refuses new writes while the table is full. Results are never dropped before their time. */
export function checkRoom(
  counters: Readonly<Counters>,
  settings: StateSettings,
  clusterVersion: number,
): CommandResult | undefined {
  const held = counters.requestTail - counters.requestHead
  if (held < requestsMax(settings, clusterVersion)) return undefined
  return refused({
    reason: 'REQUEST_TABLE_FULL',
    message: `the registry remembers ${held} requests of the last ${settings.requestMemoryMs / 60_000} minutes, and that is its limit`,
    help: 'retry later with the same request id',
  })
}

/**
 * Whether a result is final for its request, so that retries get the same one. Refusals about copies, changed
 * rules, a full request table or the quota are not: they hold for one log entry, and a retry is evaluated again.
 */
export function isForGood(result: CommandResult): boolean {
  if (result.type !== 'refused') return true
  return (
    !isAboutCopies(result) &&
    !isAboutRules(result) &&
    result.reason !== 'REQUEST_TABLE_FULL' &&
    result.reason !== 'QUOTA_EXCEEDED'
  )
}

/** Stores a result for requestMemoryMs of log time. */
export function rememberResult(
  writer: StateWriter,
  counters: Counters,
  requestId: RequestId,
  fingerprint: Uint8Array,
  result: CommandResult,
): void {
  const out = bodyEncoder().raw(fingerprint)
  encodeResult(out, result)
  writer.put(keys.request(requestId), out.view())
  writer.put(
    keys.requestQueue(counters.requestTail),
    bodyEncoder().hex(requestId, 16).uint(counters.logTimeMs).view(),
  )
  counters.requestTail++
}

/**
 * Removes results older than requestMemoryMs, oldest first, at most {@link EXPIRIES_PER_ENTRY}. Returns the log time up
 * to which none expires, so that the entries until then need not look.
 */
export function expireRequests(writer: StateWriter, counters: Counters, settings: StateSettings): number {
  for (let count = 0; count < EXPIRIES_PER_ENTRY && counters.requestHead < counters.requestTail; count++) {
    const key = keys.requestQueue(counters.requestHead)
    const oldest = readBody(writer, key, (input) => ({
      requestId: input.hex(16) as RequestId,
      atMs: input.uint(),
    }))
    if (oldest === undefined) throw stateCorrupt(`the request queue has no entry ${counters.requestHead}`)
    const keptUntilMs = oldest.atMs + settings.requestMemoryMs
    if (keptUntilMs >= counters.logTimeMs) return keptUntilMs
    writer.delete(keys.request(oldest.requestId))
    writer.delete(key)
    counters.requestHead++
  }
  return 0
}
