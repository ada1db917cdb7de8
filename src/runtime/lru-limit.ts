/**
 * Returns the options that limit an `LRUCache` to this many entries. With its own option `max`, it allocates room for all of them at once:
 * 220 KiB for 10,000.
 */
export function entriesAtMost(count: number): { maxSize: number; sizeCalculation: () => number } {
  return { maxSize: count, sizeCalculation: () => 1 }
}
