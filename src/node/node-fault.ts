import { hasReason, MarketplaceError } from '../model/error.js'
import type { NodeId } from '../model/node-id.js'
import type { NodeParts } from './node-parts.js'
import type { NodeStatus } from './node-status.js'

/** Returns the error that callers get once a fault has ended this node's part in the cluster. */
export function nodeFault(what: string, cause: unknown): MarketplaceError {
  if (cause instanceof MarketplaceError) return cause
  return new MarketplaceError({
    reason: 'STORAGE_FAILED',
    message: `${what}: ${cause instanceof Error ? cause.message : String(cause)}`,
    help: 'this node no longer takes part in the cluster: repair or replace its disk, then start it again',
    cause,
  })
}

/** Whether an error means that the state itself is wrong and has to be replaced. */
export function isDamage(error: unknown): boolean {
  return hasReason(error, 'STATE_CORRUPT')
}

/** Marks the state as damaged, so that the next start fetches another one. Never rejects. */
export async function condemnState({
  folders,
  logger,
}: Pick<NodeParts, 'folders' | 'logger'>): Promise<void> {
  await folders.condemnCurrent().catch((error: unknown) => {
    logger.error({ error: String(error) }, 'the damaged state could not be marked')
  })
}

/** @throws MEMBER_REMOVED if the node is no longer a member: its data is old, and the members do not answer it */
export function checkNotRemoved({ fault }: Pick<NodeStatus, 'fault'>): void {
  if (fault?.reason === 'MEMBER_REMOVED') throw fault
}

/** The error for calls that still wait when the node stops. */
export function stopping(): MarketplaceError {
  return new MarketplaceError({
    reason: 'SHUTTING_DOWN',
    message: 'this node is stopping',
    help: 'ask another node',
  })
}

/** Says how to heal a node whose state is wrong, as a part of help texts. */
export function howToHeal(node: NodeId): string {
  return `run \`ggen-market cluster heal ${node}\`, or restart ${node}: it discards its state and fetches that of the other members`
}
