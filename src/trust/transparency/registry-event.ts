import { hash } from 'node:crypto'
import { DecodeError, Decoder, type Encoder } from '../../model/codec.js'
import type { Digest } from '../../model/content-hash.js'
import { extended } from '../../model/extended.js'
import type { KeyId } from '../../model/metadata.js'
import { decodePackageId, encodePackageId } from '../../model/metadata-codec.js'
import type { HistoryId, NodeId } from '../../model/node-id.js'
import { decodeOwnerScope, encodeOwnerScope, type OwnerScope } from '../../model/owner-scope.js'
import type { PackageId, PackageRef } from '../../model/package-id.js'
import type { TagName } from '../../model/tag-name.js'
import type { Version } from '../../model/version.js'
import type { LogSigner } from './checkpoint.js'

interface Recorded {
  /** Log index at which the registry accepted it. */
  readonly index: number
  /** Log time. Absent for older changes, of which only the signing time was kept. */
  readonly logTimeMs: number | undefined
  /** The keys whose signatures were verified. */
  readonly keyIds: readonly KeyId[]
  /**
   * What proves it. For a publish, SHA-256 of its signed form. For a purge, that of the signature of the policy. For everything else, SHA-256 of the signature, which belongs to one key
   * and one signed text: the signed text names the cluster id, which a restored registry no longer knows.
   */
  readonly proofSha256: Digest
}

export interface VersionEvent extends Recorded {
  readonly action: 'publish' | 'yank' | 'unyank' | 'deprecate' | 'undeprecate' | 'unpublish' | 'purge'
  /** As published. */
  readonly id: PackageId
}

export interface OwnerEvent extends Recorded {
  readonly action: 'addOwner' | 'removeOwner' | 'transferOwnership'
  readonly scope: OwnerScope
  /** The key that was added or removed, or that took over. */
  readonly owner: KeyId
}

/** A change to accounts, roles, keys, quotas or the access mode. */
export interface AccessEvent extends Recorded {
  readonly action: 'access'
  /** The action that the signed text names, or an added file (`file-event.ts`). */
  readonly change: string
}

/** A tag was set to a version, or removed. */
export interface TagEvent extends Recorded {
  readonly action: 'setTag' | 'removeTag'
  readonly package: PackageRef
  readonly tag: TagName
  /** Absent if the tag was removed. */
  readonly version: Version | undefined
}

/** The times at which versions were first published elsewhere were noted. */
export interface OriginEvent extends Recorded {
  readonly action: 'recordOrigin'
  readonly package: PackageRef
}

/**
 * Other members sign the tree from now on. Its proof is the SHA-256 of the last checkpoint that was stored before, or of nothing.
 */
export interface SignersEvent extends Recorded {
  readonly action: 'signers'
  /** It changes when the registry was restored, or recovered from a lost majority. */
  readonly historyId: HistoryId
  readonly signers: readonly LogSigner[]
}

/** What one leaf of the transparency tree records. */
export type RegistryEvent = VersionEvent | OwnerEvent | AccessEvent | TagEvent | OriginEvent | SignersEvent

/** An action is encoded as its position in this list, so positions are never reused. */
const ACTIONS = [
  'publish',
  'yank',
  'unyank',
  'deprecate',
  'undeprecate',
  'addOwner',
  'removeOwner',
  'transferOwnership',
  'access',
  'setTag',
  'removeTag',
  'unpublish',
  'purge',
  'recordOrigin',
  'signers',
] as const satisfies readonly RegistryEvent['action'][]

/** The proof of an event that one key signed. */
export function proofOfSignature(signature: Uint8Array): Digest {
  return hash('sha256', signature, 'hex') as Digest
}

/** Writes the data of the leaf. Clients hash it too, so the encoding never changes. */
export function encodeEvent(out: Encoder, event: RegistryEvent): Encoder {
  out.byte(ACTIONS.indexOf(event.action)).uint(event.index)
  out.optional(event.logTimeMs, (ms) => out.uint(ms))
  out.hex(event.proofSha256, 32).list(event.keyIds, (keyId) => out.hex(keyId, 8))
  if ('id' in event) encodePackageId(out, event.id)
  else if ('scope' in event) {
    encodeOwnerScope(out, event.scope)
    out.hex(event.owner, 8)
  } else if ('tag' in event) {
    encodeOwnerScope(out, event.package)
    out.text(event.tag).optional(event.version, (version) => out.text(version))
  } else if ('package' in event) encodeOwnerScope(out, event.package)
  else if ('signers' in event) {
    out.text(event.historyId).list(event.signers, ({ id, publicKey }) => out.text(id).raw(publicKey))
  } else out.text(event.change)
  return out
}

/** @throws DecodeError */
export function decodeEvent(data: Uint8Array): RegistryEvent {
  const input = new Decoder(data)
  const action = ACTIONS[input.byte()]
  const recorded = {
    index: input.uint(),
    logTimeMs: input.optional(() => input.uint()),
    proofSha256: input.hex(32) as Digest,
    keyIds: input.list(() => input.hex(8) as KeyId),
  }
  const event = decodeSubject(input, action, recorded)
  input.end()
  return event
}

function decodeSubject(
  input: Decoder,
  action: RegistryEvent['action'] | undefined,
  recorded: Recorded,
): RegistryEvent {
  switch (action) {
    case 'addOwner':
    case 'removeOwner':
    case 'transferOwnership':
      return { ...recorded, action, scope: decodeOwnerScope(input), owner: input.hex(8) as KeyId }
    case 'access':
      return { ...recorded, action, change: input.text() }
    case 'signers': {
      const historyId = input.text() as HistoryId
      const signers = input.list(() => ({ id: input.text() as NodeId, publicKey: input.raw(32).slice() }))
      return { ...recorded, action, historyId, signers }
    }
    case 'recordOrigin':
      return { ...recorded, action, package: decodePackage(input) }
    case 'setTag':
    case 'removeTag': {
      const scope = decodePackage(input)
      const tag = input.text() as TagName
      return {
        ...recorded,
        action,
        package: scope,
        tag,
        version: input.optional(() => input.text() as Version),
      }
    }
    case undefined:
      throw new DecodeError('the action of a leaf')
    default:
      return extended(recorded, { action, id: decodePackageId(input) })
  }
}

function decodePackage(input: Decoder): PackageRef {
  const scope = decodeOwnerScope(input)
  if (scope.name === undefined) throw new DecodeError('an event without a package')
  return scope
}
