import type { MoveChange } from '../../access/move-change.js'
import { isReserved } from '../../access/upstream/upstream-names.js'
import { MarketplaceError } from '../../model/error.js'
import { upstreamNameOf } from '../../model/format.js'
import type { IndexAlias } from '../../model/index-alias.js'
import { LIMITS } from '../../model/limit.js'
import { type PackageRef, packageKey } from '../../model/package-id.js'
import { keys } from '../key-layout.js'
import { readPackage } from '../package/packages.js'
import { bodyEncoder, readBody, type StateReader, type StateWriter } from '../stored-value.js'
import { readUpstreamSettings } from './upstream-settings.js'

// The errors of this file are stored with their requests and hashed, so released texts never change.

/** The first cluster version with aliases of the cargo index, and with packages that no longer hide those of upstreams. */
export const MOVES_CLUSTER_VERSION = 4

/** Whether npm and cargo get the upstream's package instead of this one. A reservation counts more. */
export function isUnhidden(reader: StateReader, ref: PackageRef): boolean {
  if (reader.get(keys.unhidden(ref)) === undefined) return false
  return !isReserved(readUpstreamSettings(reader).reserved, upstreamNameOf(ref))
}

/** @param ref of a crate. Absent: those that count for all crates */
export function readIndexAliases(reader: StateReader, ref?: PackageRef): readonly IndexAlias[] {
  return (
    readBody(reader, keys.indexAliases(ref), (input) => input.list(() => input.text() as IndexAlias)) ?? []
  )
}

/** Replaces the aliases of a crate, or those for all. @returns whether something changed */
export function writeIndexAliases(
  writer: StateWriter,
  ref: PackageRef | undefined,
  aliases: readonly IndexAlias[],
): boolean {
  const sorted = [...new Set(aliases)].sort()
  if (sorted.join(' ') === readIndexAliases(writer, ref).join(' ')) return false
  if (sorted.length > LIMITS.indexAliasesMax)
    throw new MarketplaceError({
      reason: 'LIMIT_EXCEEDED',
      field: 'arguments.url',
      message: `there would be ${sorted.length} aliases, the limit is ${LIMITS.indexAliasesMax}`,
      help: 'remove one that no crate names',
    })
  const out = bodyEncoder()
  writer.put(keys.indexAliases(ref), out.list(sorted, (alias) => out.text(alias)).view())
  return true
}

/** @returns whether something changed. @throws PACKAGE_NOT_FOUND, LIMIT_EXCEEDED */
export function changeMove(writer: StateWriter, change: MoveChange): boolean {
  if (change.action !== 'unhidePackage') {
    const others = readIndexAliases(writer).filter((each) => each !== change.url)
    return writeIndexAliases(
      writer,
      undefined,
      change.action === 'addIndexAlias' ? [...others, change.url] : others,
    )
  }
  if (readPackage(writer, change.ref) === undefined)
    throw new MarketplaceError({
      reason: 'PACKAGE_NOT_FOUND',
      field: 'arguments.package',
      message: `there is no package ${packageKey(change.ref)} here, so it hides nothing`,
      help: 'check the name',
    })
  const key = keys.unhidden(change.ref)
  if (writer.get(key) !== undefined) return false
  writer.put(key, bodyEncoder().view())
  return true
}

/** Takes back a change that a stolen key made. An alias that it removed stays removed. */
export function removeDistrustedMove(writer: StateWriter, change: MoveChange): void {
  if (change.action === 'unhidePackage') writer.delete(keys.unhidden(change.ref))
  else changeMove(writer, { action: 'removeIndexAlias', url: change.url })
}
