// The errors of this file are stored with their requests and hashed, so released texts never change.

import type { OldAddressChange } from '../../access/upstream/old-address-change.js'
import { MarketplaceError } from '../../model/error.js'
import type { PackageManager } from '../../model/format.js'
import { LIMITS } from '../../model/limit.js'
import type { KeyId } from '../../model/metadata.js'
import { isAtOrBelow, type OldAddress, type OldAddressUse } from '../../model/old-address.js'
import type { ApplyContext } from '../apply-context.js'
import { KeyBuilder } from '../key-builder.js'
import { TABLE } from '../key-layout.js'
import { dayOf } from '../statistics/download-days.js'
import { bodyEncoder, readBody, type StateReader, type StateWriter } from '../stored-value.js'
import { UPSTREAM } from './key-kinds.js'
import { changeOldAddressPolicies, removeOldAddressPolicies } from './old-address-policies.js'

const addressesKey = () => new KeyBuilder().of(TABLE.upstream).byte(UPSTREAM.oldAddresses).finish()
const usesKey = (path: string) =>
  new KeyBuilder().of(TABLE.upstream).byte(UPSTREAM.oldAddressUses).text(path).finish()

export interface StoredOldAddress extends OldAddress {
  /** The log index at which an admin set it. */
  readonly setIndex: number
}

export interface LastUse {
  readonly keyId: KeyId
  /** Counted from the Unix epoch, in UTC. */
  readonly day: number
}

/** @returns whether something changed. @throws INVALID_ARGUMENT, LIMIT_EXCEEDED */
export function changeOldAddresses(writer: StateWriter, change: OldAddressChange, setIndex: number): boolean {
  const all = readOldAddresses(writer)
  const before = all.find(({ path }) => path === change.path)
  const others = all.filter((each) => each !== before)
  if (change.action === 'removeOldAddress') {
    if (before !== undefined) replaceOldAddresses(writer, all, others)
    return before !== undefined
  }
  const { path, format, folder, needsLogin } = change
  const nested = others.find((each) => isAtOrBelow(path, each.path) || isAtOrBelow(each.path, path))
  if (nested !== undefined) throw overlapping(path, nested.path)
  if (others.length >= LIMITS.oldAddressesMax) throw tooMany(others.length + 1)
  const hasNewPolicies = changeOldAddressPolicies(writer, path, change)
  const isSame = before?.format === format && before.folder === folder && before.needsLogin === needsLogin
  if (isSame && !hasNewPolicies) return false
  replaceOldAddresses(writer, all, [...others, { path, format, folder, needsLogin, setIndex }])
  return true
}

/** Removes the addresses that a stolen key set. */
export function removeDistrustedOldAddresses(
  writer: StateWriter,
  distrustedIndexes: ReadonlySet<number>,
): void {
  const all = readOldAddresses(writer)
  const trusted = all.filter(({ setIndex }) => !distrustedIndexes.has(setIndex))
  if (trusted.length < all.length) replaceOldAddresses(writer, all, trusted)
}

/** In the order of their paths. */
export function readOldAddresses(reader: StateReader): readonly StoredOldAddress[] {
  const all = readBody(reader, addressesKey(), (input) =>
    input.list(() => ({
      path: input.text(),
      format: input.text() as PackageManager,
      folder: input.text(),
      needsLogin: input.bool(),
      setIndex: input.uint(),
    })),
  )
  return all ?? []
}

/** Notes that keys have used addresses today. Each address keeps the keys that used it last. Unknown addresses are skipped. */
export function recordOldAddressUses(
  { writer, counters }: Pick<ApplyContext, 'writer' | 'counters'>,
  uses: readonly OldAddressUse[],
): void {
  if (uses.length === 0) return
  const known = new Set(readOldAddresses(writer).map(({ path }) => path))
  const day = dayOf(counters.logTimeMs)
  for (const { path, keyId } of uses) {
    if (!known.has(path)) continue
    const others = readLastUses(writer, path).filter((each) => each.keyId !== keyId)
    const kept = [{ keyId, day }, ...others].slice(0, LIMITS.oldAddressKeysMax)
    const out = bodyEncoder()
    out.list(kept, (each) => out.hex(each.keyId, 8).uint(each.day))
    writer.put(usesKey(path), out.view())
  }
}

/** The latest first. */
export function readLastUses(reader: StateReader, path: string): readonly LastUse[] {
  const uses = readBody(reader, usesKey(path), (input) =>
    input.list(() => ({ keyId: input.hex(8) as KeyId, day: input.uint() })),
  )
  return uses ?? []
}

function replaceOldAddresses(
  writer: StateWriter,
  before: readonly StoredOldAddress[],
  after: readonly StoredOldAddress[],
): void {
  const kept = new Set(after.map(({ path }) => path))
  for (const { path } of before) {
    if (kept.has(path)) continue
    writer.delete(usesKey(path))
    removeOldAddressPolicies(writer, path)
  }
  const sorted = after.toSorted((one, other) => (one.path < other.path ? -1 : 1))
  const out = bodyEncoder()
  out.list(sorted, (each) =>
    out.text(each.path).text(each.format).text(each.folder).bool(each.needsLogin).uint(each.setIndex),
  )
  writer.put(addressesKey(), out.view())
}

function overlapping(path: string, other: string): MarketplaceError {
  return new MarketplaceError({
    reason: 'INVALID_ARGUMENT',
    field: 'arguments.path',
    message: `one of the old addresses ${path} and ${other} would be inside the other`,
    help: `remove ${other} first`,
  })
}

function tooMany(count: number): MarketplaceError {
  return new MarketplaceError({
    reason: 'LIMIT_EXCEEDED',
    field: 'arguments.path',
    message: `there would be ${count} old addresses, the limit is ${LIMITS.oldAddressesMax}`,
    help: 'remove one that is not used any more',
  })
}
