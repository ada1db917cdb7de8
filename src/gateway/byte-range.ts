/** Some bytes of a file: the first one, and the one after the last. */
export interface ByteRange {
  readonly from: number
  readonly to: number
}

const RANGE = /^bytes=\s*(\d*)\s*-\s*(\d*)\s*$/i

/** HTTP lets a server ignore such a range. OCI clients expect a refusal. */
export function isReversed(header: string | undefined): boolean {
  const [, first, last] = RANGE.exec(header ?? '') ?? []
  return Boolean(first && last) && Number(last) < Number(first)
}

/**
 * Returns the part of a file that the header `Range` asks for (RFC 9110 §14.2). Undefined means the whole file: also for several parts at once, and
 * for what is no valid range.
 */
export function rangeIn(header: string | undefined, sizeBytes: number): ByteRange | 'beyond' | undefined {
  const [, first = '', last = ''] = RANGE.exec(header ?? '') ?? []
  if (first === '') {
    if (last === '') return undefined
    // The last bytes of the file.
    const from = Math.max(0, sizeBytes - Number(last))
    return from < sizeBytes ? { from, to: sizeBytes } : 'beyond'
  }
  const from = Number(first)
  const to = last === '' ? sizeBytes : Math.min(Number(last) + 1, sizeBytes)
  if (isReversed(header)) return undefined
  return from < sizeBytes ? { from, to } : 'beyond'
}
