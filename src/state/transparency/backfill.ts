import type { BackfillTreeCommand } from '../../model/command.js'
import { decodePackageId } from '../../model/metadata-codec.js'
import type { RegistryEvent } from '../../trust/transparency/registry-event.js'
import { readAudit } from '../audit.js'
import { keys } from '../key-layout.js'
import type { Counters } from '../meta.js'
import { readVersion } from '../package/versions.js'
import { bodyEncoder, readBody, type StateReader, type StateWriter, stateCorrupt } from '../stored-value.js'
import { publishEvent, signedChangeEvent } from './record-event.js'
import type { TreeAppender } from './tree-store.js'

/** Log indexes in one portion, so that no entry holds a member for long. All members must use the same number: it never changes. */
export const BACKFILL_INDEXES = 250

/** The log indexes whose changes are older than the tree and not in it yet. */
export interface Backfill {
  readonly fromIndex: number
  readonly lastIndex: number
}

/** What is left to add; undefined if nothing is. */
export function readBackfill(reader: StateReader): Backfill | undefined {
  return readBody(reader, keys.treeBackfill(), (input) => ({
    fromIndex: input.uint(),
    lastIndex: input.uint(),
  }))
}

/**
 * Remembers that the changes up to an index are to be added. Runs once, when the cluster rises to the version that has the tree.
 * @returns where to begin; undefined if nothing was ever published
 */
export function beginBackfill(
  writer: StateWriter,
  { versions }: Readonly<Counters>,
  lastIndex: number,
): number | undefined {
  return versions === 0 ? undefined : writeBackfill(writer, { fromIndex: 1, lastIndex })
}

/**
 * Adds the changes of the next {@link BACKFILL_INDEXES} log indexes to the tree, in the order of the log. New changes are appended
 * meanwhile, so they may come before older ones.
 * @returns where the next portion begins; undefined if nothing is left
 */
export function applyBackfill(
  writer: StateWriter,
  tree: TreeAppender,
  command: BackfillTreeCommand,
): number | undefined {
  const backfill = readBackfill(writer)
  if (backfill?.fromIndex !== command.fromIndex) return backfill?.fromIndex
  const { fromIndex, lastIndex } = backfill
  const end = Math.min(fromIndex + BACKFILL_INDEXES, lastIndex + 1)
  tree.append(writer, eventsBetween(writer, fromIndex, end))
  return writeBackfill(writer, { fromIndex: end, lastIndex })
}

function writeBackfill(writer: StateWriter, { fromIndex, lastIndex }: Backfill): number | undefined {
  if (fromIndex > lastIndex) {
    writer.delete(keys.treeBackfill())
    return undefined
  }
  writer.put(keys.treeBackfill(), bodyEncoder().uint(fromIndex).uint(lastIndex).view())
  return fromIndex
}

function* eventsBetween(reader: StateReader, from: number, end: number): Iterable<RegistryEvent> {
  for (let index = from; index < end; index++) {
    const event = eventAt(reader, index)
    if (event !== undefined) yield event
  }
}

/** The change at a log index: a publish, or a signed change. There is one at most. */
function eventAt(reader: StateReader, index: number): RegistryEvent | undefined {
  const id = readBody(reader, keys.recent(index), decodePackageId)
  if (id !== undefined) {
    const version = readVersion(reader, id)
    if (version === undefined) throw stateCorrupt(`log index ${index} published ${id.name}, which is missing`)
    return publishEvent(version)
  }
  const audit = readAudit(reader, index)
  return audit && signedChangeEvent(reader, index, audit, undefined)
}
