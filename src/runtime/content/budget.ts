import { MarketplaceError } from '../../model/error.js'

const MIB = 1024 * 1024

/** What one job may use. Time in which it waits for a processor or for its file does not count, so a busy machine fails no job. */
export interface Budget {
  readonly processorMs: number
  /** The growth of the worker's resident memory, which includes buffers. */
  readonly memoryBytes: number
}

export type Resource = keyof Budget

export const MEMORY_BYTES_MAX = 2_048 * MIB

/**
 * Returns the budget for content of a size, as it was sent. Documents unpack to hundreds of times that, so the first MiB count most. Large
 * archives are streamed, and need only more time.
 */
export function budgetFor(sizeBytes: number): Budget {
  const sizeMib = sizeBytes / MIB
  return {
    processorMs: Math.ceil(Math.min(5_000 + 20_000 * sizeMib, 60_000 + 100 * sizeMib)),
    memoryBytes: Math.min(256 * MIB + 1_024 * sizeBytes, MEMORY_BYTES_MAX),
  }
}

export function overBudget(resource: Resource, budget: Budget, sizeBytes: number): MarketplaceError {
  const limit =
    resource === 'processorMs'
      ? `${(budget.processorMs / 1_000).toFixed(1)} seconds of processor time`
      : `${Math.round(budget.memoryBytes / MIB)} MiB of memory`
  return new MarketplaceError({
    reason: 'LIMIT_EXCEEDED',
    message: `reading this content takes more than ${limit}, the limit for ${sizeBytes} bytes`,
    help: 'look for a list, a text or a path in it that is unusually long or deep',
    details: { resource, limit: String(budget[resource]) },
  })
}
