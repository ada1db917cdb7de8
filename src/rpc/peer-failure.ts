import { isErrorReason, MarketplaceError } from '../model/error.js'
import type { NodeId } from '../model/node-id.js'
import type { Logger } from '../runtime/logger.js'
import { raiseCoreFailure } from '../runtime/stray-errors.js'
import type { Failure, Failure__Output } from './gen/ggen/raft/v1/Failure.js'
import type { PeerSecurity } from './peer-security.js'

/** Converts an error with all its fields, so that the other side can throw the same error. */
export function toFailure(error: MarketplaceError): Failure {
  const { reason, message, help, field, details } = error
  return {
    reason,
    message,
    help,
    field: field ?? '',
    details: Object.entries(details).map(([name, value]) => ({ name, value })),
  }
}

/** Returns the error that the other side sent. An unknown reason becomes INTERNAL, with its name in the message. */
export function fromFailure(failure: Failure__Output): MarketplaceError {
  const reason = isErrorReason(failure.reason) ? failure.reason : undefined
  return new MarketplaceError({
    reason: reason ?? 'INTERNAL',
    message: reason === undefined ? `${failure.reason}: ${failure.message}` : failure.message,
    help: failure.help,
    field: failure.field === '' ? undefined : failure.field,
    details: Object.fromEntries(failure.details.map(({ name, value }) => [name, value])),
  })
}

/**
 * Returns why a handshake with a peer failed. A refusal can stop a node, so it counts only from the peer itself. But whoever answers at a
 * wrong address may say who it is.
 */
export function refusalFrom(
  security: PeerSecurity,
  peer: NodeId,
  refusal: MarketplaceError,
  certificate: Uint8Array | undefined,
): MarketplaceError {
  if (refusal.reason === 'CLUSTER_MISMATCH') return refusal
  try {
    security.recognise(peer, certificate, refusal)
    return refusal
  } catch (error) {
    if (error instanceof MarketplaceError) return error
    throw error
  }
}

/**
 * Returns the error to send to the other side for anything that a procedure threw. An unexpected error is logged here
 * with its stack, and is sent without details.
 */
export function errorToSend(thrown: unknown, procedure: string, logger: Logger): MarketplaceError {
  if (thrown instanceof MarketplaceError) return thrown
  raiseCoreFailure(thrown)
  logger.error({ error: thrown, procedure }, 'procedure failed')
  return new MarketplaceError({
    reason: 'INTERNAL',
    message: `${procedure} failed on the node that was called`,
    help: 'see the log of that node',
  })
}

export function unreachable(peer: NodeId, what: string, cause?: unknown): MarketplaceError {
  return new MarketplaceError({
    reason: 'UNREACHABLE',
    message: `${peer} cannot be reached: ${what}`,
    help: 'check that the node is running and that the network works; the connection is retried automatically',
    details: { peer },
    cause,
  })
}

export function deadlinePassed(peer: NodeId, procedure: string, deadlineMs: number): MarketplaceError {
  return new MarketplaceError({
    reason: 'DEADLINE',
    message: `${procedure} on ${peer} made no progress for ${deadlineMs} ms`,
    help: 'the node may be overloaded or cut off; try again',
    details: { peer },
  })
}

export function shuttingDown(): MarketplaceError {
  return new MarketplaceError({
    reason: 'SHUTTING_DOWN',
    message: 'this node is shutting down',
    help: 'ask another node',
  })
}

export function laneRefused(self: NodeId, peer: NodeId, lane: string): MarketplaceError {
  return unreachable(self, `${peer} is no member as far as it knows, and may not use the lane ${lane}`)
}

export function plainTextRefused(): MarketplaceError {
  return new MarketplaceError({
    reason: 'NOT_A_MEMBER',
    message: 'a caller uses plain text, but members prove their keys with TLS',
    help: 'this port is only for members of the cluster; clients use the address in listen.client',
  })
}
