import type { MoveChange } from '../../access/move-change.js'
import { MarketplaceError } from '../../model/error.js'
import type { IndexAlias } from '../../model/index-alias.js'
import { LIMITS } from '../../model/limit.js'
import type { PackageRef } from '../../model/package-id.js'
import type { ApplyContext } from '../apply-context.js'
import { keys } from '../key-layout.js'
import { bodyEncoder, readBody, type StateReader, type StateWriter } from '../stored-value.js'
import { unhide } from './unhidden-names.js'

// The errors of this file are stored with their requests and hashed, so released texts never change.

/** The first cluster version with aliases of the cargo index, and with packages that no longer hide those of upstreams. */
export const MOVES_CLUSTER_VERSION = 4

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
export function changeMove(context: ApplyContext, change: MoveChange): boolean {
  if (change.action === 'unhidePackage') return unhide(context, change.ref, change.merge === true)
  const others = aliasesWithout(context.writer, change.url)
  return writeIndexAliases(
    context.writer,
    undefined,
    change.action === 'addIndexAlias' ? [...others, change.url] : others,
  )
}

function aliasesWithout(reader: StateReader, url: IndexAlias): IndexAlias[] {
  return readIndexAliases(reader).filter((each) => each !== url)
}

/** Takes back a change that a stolen key made. An alias that it removed stays removed. */
export function removeDistrustedMove(writer: StateWriter, change: MoveChange): void {
  if (change.action === 'unhidePackage') writer.delete(keys.unhidden(change.ref))
  else writeIndexAliases(writer, undefined, aliasesWithout(writer, change.url))
}
