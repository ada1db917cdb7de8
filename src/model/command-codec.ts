import { assert, assertNever } from './assert.js'
import { decodeClientProtocol, encodeClientProtocol } from './client-protocol.js'
import { DecodeError, Decoder, Encoder } from './codec.js'
import {
  type ChangeCommand,
  CLUSTER_VERSION,
  type Command,
  type DownloadsCommand,
  type RequestId,
} from './command.js'
import { decodeTail, encodeTail, tailClusterVersion } from './command-tail.js'
import type { Digest } from './content-hash.js'
import { extended } from './extended.js'
import {
  decodeCleanupCommand,
  decodeImageCommand,
  encodeCleanupCommand,
  encodeImageCommand,
} from './image.js'
import type { KeyId } from './metadata.js'
import { decodePackageId, encodePackageId } from './metadata-codec.js'
import type { NodeId } from './node-id.js'
import { decodeOwnerChange, encodeOwnerChange } from './owner-codec.js'
import type { Namespace } from './package-id.js'
import {
  decodeRegister,
  decodeStatement,
  decodeVerifiedKey,
  encodeRegister,
  encodeStatement,
  encodeVerifiedKey,
  formOf,
} from './register-codec.js'
import { decodeUpstream, encodeUpstream } from './upstream-codec.js'
import { decodeUpdate, encodeUpdate } from './webhook-delivery.js'

/** First byte of every encoded command. A node stops at an entry with another value. */
export const COMMAND_VERSION = 1

/** Second byte of every encoded command. Logs contain these codes, so a code is never changed or reused. */
const TYPE_CODE = {
  register: 1,
  yank: 2,
  unyank: 3,
  deprecate: 4,
  downloads: 5,
  tick: 6,
  checkpoint: 7,
  addOwner: 8,
  removeOwner: 9,
  transferOwnership: 10,
  dailyDownloads: 11,
  raiseVersion: 12,
  setQuota: 13,
  access: 14,
  backfillTree: 15,
  packageChange: 17,
  keyUses: 19,
  webhookDeliveries: 24,
  upstream: 27,
  collect: 28,
  purge: 29,
  copied: 31,
  signers: 32,
  checkpointNote: 33,
  imageChange: 35,
  cleanup: 36,
} as const satisfies Record<Command['type'], number>

/** A publish with parts that the first form cannot hold. The first form stays in use for all others. */
const EXTENDED_REGISTER_CODE = 16
/** A publish that says by which rules it was evaluated. */
const EVALUATED_REGISTER_CODE = 30
const REGISTER_CODE = {
  first: TYPE_CODE.register,
  extended: EXTENDED_REGISTER_CODE,
  judged: EVALUATED_REGISTER_CODE,
} as const
/** A signed change to access that brings a password record along. */
const PASSWORD_CODE = 18
/** A signed change to access that brings bytes along whose hash it names, such as the secret of a webhook. */
const ATTACHMENT_CODE = 25
/** A sign-in with the token of an issuer. */
const SIGN_IN_CODE = 26
/** A command with its protocol. The code of the command itself comes after the protocol. */
const PROTOCOL_CODE = 20
/** Where that is: after version, code, request id and protocol. */
const CODE_AFTER_PROTOCOL_AT = 19
/** Any command with a tagged tail. Before its body come its own code and the cluster version of the tail, a byte each. */
const TAIL_CODE = 34
/** Where they are if there is no protocol: after version, code and request id. */
const BEHIND_REQUEST_ID_AT = 18

/** The first cluster version in which a log may hold each command. Released entries never change. */
const SINCE_CLUSTER_VERSION = {
  register: 1,
  yank: 1,
  unyank: 1,
  deprecate: 1,
  downloads: 1,
  tick: 1,
  checkpoint: 1,
  addOwner: 2,
  removeOwner: 2,
  transferOwnership: 2,
  dailyDownloads: 2,
  raiseVersion: 2,
  setQuota: 2,
  access: 3,
  backfillTree: 3,
  packageChange: 3,
  keyUses: 3,
  webhookDeliveries: 3,
  upstream: 3,
  purge: 3,
  collect: 3,
  copied: 3,
  signers: 3,
  checkpointNote: 3,
  imageChange: 4,
  cleanup: 4,
} as const satisfies Record<Command['type'], number>

const SINCE_OF_CODE = new Map<number, number>([
  ...Object.entries(TYPE_CODE).map(
    ([type, code]) => [code, SINCE_CLUSTER_VERSION[type as Command['type']]] as const,
  ),
  [EXTENDED_REGISTER_CODE, 3],
  [EVALUATED_REGISTER_CODE, 3],
  [PASSWORD_CODE, 3],
  [ATTACHMENT_CODE, 3],
  [PROTOCOL_CODE, 3],
  [SIGN_IN_CODE, 3],
  [TAIL_CODE, 4],
])

/** Returns the first cluster version in which a log may hold this command, which this build encoded. */
export function clusterVersionOf(bytes: Uint8Array): number {
  const versions = [bytes[1], codeIn(bytes)].map((code) => SINCE_OF_CODE.get(code as number))
  const [outer, inner] = versions
  assert(outer !== undefined && inner !== undefined, () => `command type ${bytes[1]} has a cluster version`)
  const at = tailedCodeAt(bytes)
  const tail = at === undefined ? 0 : (bytes[at + 1] as number)
  assert(tail <= CLUSTER_VERSION, () => `this build supports a tail of cluster version ${tail}`)
  return Math.max(outer, inner, tail)
}

/** Does not decode the rest. */
export function isTick(bytes: Uint8Array): boolean {
  return codeIn(bytes) === TYPE_CODE.tick
}

/** Returns the code of a command, also if it comes with its protocol or a tail. Does not decode the rest. */
function codeIn(bytes: Uint8Array): number | undefined {
  return bytes[tailedCodeAt(bytes) ?? (bytes[1] === PROTOCOL_CODE ? CODE_AFTER_PROTOCOL_AT : 1)]
}

/** Returns where a command with a tail has its own code; undefined if it has no tail. */
function tailedCodeAt(bytes: Uint8Array): number | undefined {
  if (bytes[1] === TAIL_CODE) return BEHIND_REQUEST_ID_AT
  return bytes[1] === PROTOCOL_CODE && bytes[CODE_AFTER_PROTOCOL_AT] === TAIL_CODE
    ? CODE_AFTER_PROTOCOL_AT + 1
    : undefined
}

/** Reused for every command, so {@link encodeCommand} returns a copy. */
const scratch = new Encoder(16_384)

export function encodeCommand(command: Command): Uint8Array {
  const tailVersion = tailClusterVersion(command)
  const code = tailVersion === 0 ? codeOf(command) : TAIL_CODE
  const door = 'door' in command ? command.door : undefined
  const out = scratch.reset().byte(COMMAND_VERSION)
  out.byte(door === undefined ? code : PROTOCOL_CODE).hex(command.requestId, 16)
  if (door !== undefined) encodeClientProtocol(out, door).byte(code)
  if (code === TAIL_CODE) out.byte(codeOf(command)).byte(tailVersion)
  switch (command.type) {
    case 'register':
      encodeRegister(out, command)
      break
    case 'yank':
    case 'unyank':
    case 'deprecate':
      encodePackageId(out, command.id)
      out.optional(command.text, (text) => out.text(text)).uint(command.signedAtMs)
      encodeVerifiedKey(out, command.verifiedKey)
      out.bytes(command.signature)
      break
    case 'addOwner':
    case 'removeOwner':
    case 'transferOwnership':
      encodeOwnerChange(out, command)
      break
    case 'downloads':
    case 'dailyDownloads':
      out.text(command.nodeId).uint(command.epoch)
      out.list(command.counts, (entry) => {
        encodePackageId(out, entry.id)
        out.uint(entry.count)
      })
      break
    case 'raiseVersion':
      out.uint(command.version)
      break
    case 'setQuota': {
      const { bytesMax, versionsMax } = command.quota
      out.optional(command.namespace, (namespace) => out.text(namespace))
      out.optional(bytesMax, (max) => out.uint(max)).optional(versionsMax, (max) => out.uint(max))
      break
    }
    case 'access':
      encodeStatement(out, command.statement)
      if (command.password !== undefined) out.bytes(command.password)
      if (command.attachment !== undefined) out.bytes(command.attachment)
      if (command.usedToken !== undefined) out.raw(command.usedToken.sha256)
      break
    case 'packageChange':
      encodeStatement(out, command.statement)
      break
    case 'imageChange':
      encodeImageCommand(out, command)
      break
    case 'cleanup':
      encodeCleanupCommand(out, command)
      break
    case 'backfillTree':
      out.uint(command.fromIndex)
      break
    case 'keyUses':
      out.list(command.uses, (use) => encodeClientProtocol(out.hex(use.keyId, 8), use.door))
      break
    case 'webhookDeliveries':
      out.list(command.updates, (update) => encodeUpdate(out, update))
      break
    case 'upstream':
      encodeUpstream(out, command)
      break
    case 'purge':
      out.uint(command.seenIndex).list(command.ids, (id) => encodePackageId(out, id))
      break
    case 'collect':
      out.list(command.digests, (digest) => out.hex(digest, 32)).bool(command.deleted)
      break
    case 'copied':
      out.list(command.digests, (digest) => out.hex(digest, 32)).bool(command.lost)
      break
    case 'signers':
      out.list(command.signers, ({ id, publicKey }) => out.text(id).raw(publicKey))
      break
    case 'checkpointNote':
      out.uint(command.size).text(command.note)
      break
    case 'tick':
    case 'checkpoint':
      break
    default:
      assertNever(command, 'command')
  }
  if (code === TAIL_CODE) encodeTail(out, command)
  return out.finish()
}

function codeOf(command: Command): number {
  if (command.type === 'register') return REGISTER_CODE[formOf(command)]
  if (command.type === 'access' && command.password !== undefined) return PASSWORD_CODE
  if (command.type === 'access' && command.attachment !== undefined) return ATTACHMENT_CODE
  if (command.type === 'access' && command.usedToken !== undefined) return SIGN_IN_CODE
  return TYPE_CODE[command.type]
}

/** @throws DecodeError if the bytes are not a command that this build supports */
export function decodeCommand(bytes: Uint8Array): Command {
  const input = new Decoder(bytes)
  const version = input.byte()
  if (version !== COMMAND_VERSION)
    throw new DecodeError(`command version ${version}; this build supports ${COMMAND_VERSION}`)
  const code = input.byte()
  const requestId = input.hex(16) as RequestId
  const door = code === PROTOCOL_CODE ? decodeClientProtocol(input) : undefined
  const inner = door === undefined ? code : input.byte()
  const command = inner === TAIL_CODE ? decodeWithTail(input, requestId) : decodeBody(input, inner, requestId)
  input.end()
  return door === undefined ? command : (extended(command, { door }) as Command)
}

/** Whether an encoded command is a checkpoint. Does not decode the rest. */
export function isCheckpoint(bytes: Uint8Array): boolean {
  return bytes[0] === COMMAND_VERSION && codeIn(bytes) === TYPE_CODE.checkpoint
}

/** Whether an encoded command changes access. Does not decode the rest. */
export function isAccessChange(bytes: Uint8Array): boolean {
  const code = codeIn(bytes)
  const codes: readonly unknown[] = [TYPE_CODE.access, PASSWORD_CODE, ATTACHMENT_CODE, SIGN_IN_CODE]
  return bytes[0] === COMMAND_VERSION && codes.includes(code)
}

function decodeWithTail(input: Decoder, requestId: RequestId): Command {
  const [code, version] = [input.byte(), input.byte()]
  const command = decodeTail(input, decodeBody(input, code, requestId))
  const needed = tailClusterVersion(command)
  if (version !== needed) throw new DecodeError(`a tail of cluster version ${needed} says ${version}`)
  return command
}

function decodeBody(input: Decoder, code: number, requestId: RequestId): Command {
  switch (code) {
    case TYPE_CODE.register:
      return decodeRegister(input, requestId, 'first')
    case EXTENDED_REGISTER_CODE:
      return decodeRegister(input, requestId, 'extended')
    case EVALUATED_REGISTER_CODE:
      return decodeRegister(input, requestId, 'judged')
    case TYPE_CODE.yank:
      return decodeChange(input, 'yank', requestId)
    case TYPE_CODE.unyank:
      return decodeChange(input, 'unyank', requestId)
    case TYPE_CODE.deprecate:
      return decodeChange(input, 'deprecate', requestId)
    case TYPE_CODE.addOwner:
      return decodeOwnerChange(input, 'addOwner', requestId)
    case TYPE_CODE.removeOwner:
      return decodeOwnerChange(input, 'removeOwner', requestId)
    case TYPE_CODE.transferOwnership:
      return decodeOwnerChange(input, 'transferOwnership', requestId)
    case TYPE_CODE.downloads:
      return decodeDownloads(input, 'downloads', requestId)
    case TYPE_CODE.dailyDownloads:
      return decodeDownloads(input, 'dailyDownloads', requestId)
    case TYPE_CODE.tick:
      return { type: 'tick', requestId }
    case TYPE_CODE.checkpoint:
      return { type: 'checkpoint', requestId }
    case TYPE_CODE.raiseVersion:
      return { type: 'raiseVersion', requestId, version: decodeClusterVersion(input) }
    case TYPE_CODE.setQuota:
      return {
        type: 'setQuota',
        requestId,
        namespace: input.optional(() => input.text() as Namespace),
        quota: {
          bytesMax: input.optional(() => input.uint()),
          versionsMax: input.optional(() => input.uint()),
        },
      }
    case TYPE_CODE.access:
      return { type: 'access', requestId, statement: decodeStatement(input) }
    case PASSWORD_CODE:
      return { type: 'access', requestId, statement: decodeStatement(input), password: input.bytes() }
    case ATTACHMENT_CODE:
      return { type: 'access', requestId, statement: decodeStatement(input), attachment: input.bytes() }
    case SIGN_IN_CODE: {
      const statement = decodeStatement(input)
      return { type: 'access', requestId, statement, usedToken: { sha256: input.raw(32).slice() } }
    }
    case TYPE_CODE.packageChange:
      return { type: 'packageChange', requestId, statement: decodeStatement(input) }
    case TYPE_CODE.imageChange:
      return decodeImageCommand(input, requestId)
    case TYPE_CODE.cleanup:
      return decodeCleanupCommand(input, requestId)
    case TYPE_CODE.backfillTree:
      return { type: 'backfillTree', requestId, fromIndex: input.uint() }
    case TYPE_CODE.keyUses: {
      const uses = input.list(() => ({ keyId: input.hex(8) as KeyId, door: decodeClientProtocol(input) }))
      return { type: 'keyUses', requestId, uses }
    }
    case TYPE_CODE.webhookDeliveries:
      return { type: 'webhookDeliveries', requestId, updates: input.list(() => decodeUpdate(input)) }
    case TYPE_CODE.upstream:
      return decodeUpstream(input, requestId)
    case TYPE_CODE.purge: {
      const seenIndex = input.uint()
      return { type: 'purge', requestId, seenIndex, ids: input.list(() => decodePackageId(input)) }
    }
    case TYPE_CODE.collect: {
      const digests = input.list(() => input.hex(32) as Digest)
      return { type: 'collect', requestId, digests, deleted: input.bool() }
    }
    case TYPE_CODE.copied: {
      const digests = input.list(() => input.hex(32) as Digest)
      return { type: 'copied', requestId, digests, lost: input.bool() }
    }
    case TYPE_CODE.signers: {
      const signers = input.list(() => ({ id: input.text() as NodeId, publicKey: input.raw(32).slice() }))
      return { type: 'signers', requestId, signers }
    }
    case TYPE_CODE.checkpointNote:
      return { type: 'checkpointNote', requestId, size: input.uint(), note: input.text() }
    default:
      throw new DecodeError(`command type ${code} is unknown to this build`)
  }
}

/** Refuses a cluster version that this build does not support, which must neither be proposed nor applied. */
function decodeClusterVersion(input: Decoder): number {
  const version = input.uint()
  if (version <= CLUSTER_VERSION) return version
  throw new DecodeError(`cluster version ${version}; this build supports ${CLUSTER_VERSION}`)
}

function decodeDownloads(
  input: Decoder,
  type: DownloadsCommand['type'],
  requestId: RequestId,
): DownloadsCommand {
  return {
    type,
    requestId,
    nodeId: input.text() as NodeId,
    epoch: input.uint(),
    counts: input.list(() => ({ id: decodePackageId(input), count: input.uint() })),
  }
}

function decodeChange(input: Decoder, type: ChangeCommand['type'], requestId: RequestId): ChangeCommand {
  const id = decodePackageId(input)
  const text = input.optional(() => input.text())
  return {
    type,
    requestId,
    id,
    text,
    signedAtMs: input.uint(),
    verifiedKey: decodeVerifiedKey(input),
    signature: input.bytes(),
  }
}
