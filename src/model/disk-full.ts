import { hasReason, MarketplaceError } from './error.js'

/**
 * The details of a STORAGE_FAILED error whose cause is a full disk or an exhausted disk quota. It has no reason of its own, because
 * released clients would not try another node after a reason that they do not know.
 */
export const DISK_FULL = { disk: 'full' } as const

/**
 * Returns the refusal for a request that needs a full disk.
 * @param nodes those whose disks are full, by id or as "this node"
 * @param cause the error of the system, if the disk is this node's
 */
export function diskFull(nodes: readonly string[], cause?: Error): MarketplaceError {
  const names = [...nodes].sort().join(', ')
  const what = nodes.length === 1 ? `the disk of ${names} is full` : `the disks of ${names} are full`
  return new MarketplaceError({
    reason: 'STORAGE_FAILED',
    message: `${what}: ${cause?.message ?? 'no space left on device'}`,
    help: 'an operator has to free space there; then try again. No restart is needed',
    details: DISK_FULL,
    cause,
  })
}

/** The refusal of a part that does not know the id of its node. */
export class OwnDiskFull extends MarketplaceError {
  constructor(private readonly systemError: Error) {
    super(diskFull(['this node'], systemError))
  }

  /** Returns the same refusal for a caller, who may not know which node has answered. */
  of(node: string): MarketplaceError {
    return diskFull([node], this.systemError)
  }
}

/** Whether an error, of this program or of a node that it called, says that a disk is full. */
export function isDiskFull(error: unknown): boolean {
  return hasReason(error, 'STORAGE_FAILED') && error.details.disk === DISK_FULL.disk
}
