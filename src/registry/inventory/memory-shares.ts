// Any namespace may use all the memory for SBOMs while it is free. Once it is full, the one that has most makes room for the others.
import { groupBy } from '../../model/group-by.js'

/** Whose memory an SBOM takes. The SBOMs of scanners and those of publishers are two shares of a namespace. */
export interface Share {
  readonly namespace: string | undefined
  readonly isScanner: boolean
}

export interface Charged {
  readonly share: Share
  /** The part of the memory that it takes beside the earlier ones, from 0 to 1. */
  readonly cost: number
}

/** An eviction looks at all lists, so it tries to free this part of the memory at once. */
const EVICTED_COST_MIN = 1 / 32

/**
 * Chooses SBOMs of one share to evict for a new one, the newest first. Those of publishers give way to a scanner's, and never the other way.
 * Among equals, a share gives way only while it has more than that of the new SBOM would.
 * @param held the oldest first
 * @returns none if the new one has to wait
 */
export function toEvict<Held extends Charged>(held: readonly Held[], wanted: Charged): Held[] {
  const ofPublishers = held.filter(({ share }) => !share.isScanner)
  const outranks = wanted.share.isScanner && ofPublishers.length > 0
  const rivals = wanted.share.isScanner && !outranks ? held : ofPublishers
  const shares = groupBy(rivals, ({ share }) => share.namespace)
  const floor = outranks
    ? Number.NEGATIVE_INFINITY
    : costOf(shares.get(wanted.share.namespace) ?? []) + wanted.cost
  const [largest = []] = [...shares.values()].sort((one, other) => costOf(other) - costOf(one))

  let cost = costOf(largest)
  const goal = Math.max(floor, cost - Math.max(wanted.cost, EVICTED_COST_MIN))
  const evicted: Held[] = []
  for (const each of largest.toReversed()) {
    if (cost <= goal) break
    evicted.push(each)
    cost -= each.cost
  }
  return evicted
}

function costOf(lists: readonly Charged[]): number {
  return lists.reduce((sum, { cost }) => sum + cost, 0)
}
