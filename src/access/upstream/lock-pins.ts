import { bytesToHex } from '../../model/codec.js'
import { MarketplaceError } from '../../model/error.js'
import { PACKAGE_MANAGERS } from '../../model/format.js'
import { LIMITS } from '../../model/limit.js'
import { quoted } from '../../model/quoted.js'
import type { UpstreamVersionId } from '../../model/upstream-package.js'
import type { JsonFields } from '../json-fields.js'
import { isUpstreamPackageName } from './upstream-names.js'

// The errors of this file are stored with their requests and hashed, so released texts never change.

/** Where pins are listed and typed, the versions of a lock file are `lock:NAME`. */
export const LOCK_PIN_PREFIX = 'lock:'

/** Pins the versions of a lock file under one name, or removes all pins of that name. */
export type LockPinChange =
  /** Adds to the versions that the name has. They are sent beside the signed text. */
  | { readonly action: 'pinUpstreamLock'; readonly lock: string; readonly versionsSha256: string }
  | { readonly action: 'unpinUpstreamLock'; readonly lock: string }

export const LOCK_PIN_ACTIONS = ['pinUpstreamLock', 'unpinUpstreamLock'] as const

export function isLockPinChange(change: { readonly action: string }): change is LockPinChange {
  return (LOCK_PIN_ACTIONS as readonly string[]).includes(change.action)
}

const LOCK_NAME = /^[A-Za-z0-9._@/+-]{1,128}$/
const VERSION = /^[0-9A-Za-z][0-9A-Za-z.+!_-]{0,255}$/

/** @throws INVALID_NAME */
export function toLockName(text: string, field: string): string {
  if (LOCK_NAME.test(text)) return text
  throw new MarketplaceError({
    reason: 'INVALID_NAME',
    field,
    message: `${quoted(text)} is not a name for the pins of a lock file`,
    help: 'use at most 128 letters, digits and the characters . _ @ / + -',
  })
}

export function lockPinArguments(change: LockPinChange) {
  const { lock } = change
  return change.action === 'pinUpstreamLock' ? { lock, versionsSha256: change.versionsSha256 } : { lock }
}

/** @throws INVALID_ARGUMENT, INVALID_NAME */
export function readLockPinChange(action: LockPinChange['action'], fields: JsonFields): LockPinChange {
  const lock = toLockName(fields.text('lock'), 'arguments.lock')
  if (action === 'unpinUpstreamLock') return { action, lock }
  return { action, lock, versionsSha256: bytesToHex(fields.bytes('versionsSha256', 32)) }
}

export function isPinnable({ protocol, name, version }: UpstreamVersionId): boolean {
  return isUpstreamPackageName(protocol, name) && VERSION.test(version)
}

/** Writes versions as lines such as `npm lodash 4.17.21`, in as many attachments as they need. */
export function pinAttachments(versions: readonly UpstreamVersionId[]): Uint8Array[] {
  const texts: string[] = []
  let text = ''
  for (const { protocol, name, version } of versions) {
    const line = `${protocol} ${name} ${version}\n`
    if (text.length + line.length > LIMITS.lockPinBatchBytesMax) {
      texts.push(text)
      text = ''
    }
    text += line
  }
  if (text !== '') texts.push(text)
  return texts.map((each) => new TextEncoder().encode(each))
}

/** @throws INVALID_ARGUMENT, LIMIT_EXCEEDED */
export function readPinAttachment(attachment: Uint8Array): UpstreamVersionId[] {
  if (attachment.length > LIMITS.lockPinBatchBytesMax)
    throw new MarketplaceError({
      reason: 'LIMIT_EXCEEDED',
      field: 'attachment',
      message: `the list of versions has ${attachment.length} bytes, the limit is ${LIMITS.lockPinBatchBytesMax}`,
      help: 'send it in several changes',
    })
  const lines = new TextDecoder().decode(attachment).replace(/\n$/, '').split('\n')
  return lines.map((line) => {
    const [format, name = '', version = '', ...rest] = line.split(' ')
    const protocol = PACKAGE_MANAGERS.find((each) => each === format)
    if (protocol !== undefined && rest.length === 0 && isPinnable({ protocol, name, version }))
      return { protocol, name, version }
    throw new MarketplaceError({
      reason: 'INVALID_ARGUMENT',
      field: 'attachment',
      message: `${quoted(line)} does not name a version of an upstream`,
      help: 'write one a line, as in `npm lodash 4.17.21`',
    })
  })
}
