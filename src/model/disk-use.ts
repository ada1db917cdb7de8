/** The disk with the data folder of a node. */
export interface DiskUse {
  /** What the node could still write. */
  readonly freeBytes: number
  readonly sizeBytes: number
  /** The part of the free space that is not for packages. Absent if the release does not report it. */
  readonly reserveBytes?: number | undefined
  /** Usual growth in the last week. Absent until the node has three days of history. */
  readonly growthBytesPerDay?: number | undefined
}

/** Returns the whole days until only the reserve is free: infinite if the use does not grow, undefined if the growth is unknown. */
export function daysUntilFull({
  freeBytes,
  reserveBytes = 0,
  growthBytesPerDay,
}: DiskUse): number | undefined {
  if (freeBytes <= reserveBytes) return 0
  return growthBytesPerDay === undefined
    ? undefined
    : Math.floor((freeBytes - reserveBytes) / growthBytesPerDay)
}
