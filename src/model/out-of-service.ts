import { hasReason, MarketplaceError, type StatusCode } from './error.js'

/** The detail that marks the fault of a node. The fault keeps its reason, which tells an operator what to do. */
const OUT_OF_SERVICE = { serving: 'false' } as const

/** Returns the fault that has ended a node's part in the cluster, as its callers get it. */
export function outOfService(fault: MarketplaceError): MarketplaceError {
  const { reason, message, help, field } = fault
  const details = { ...fault.details, ...OUT_OF_SERVICE }
  return new MarketplaceError({ reason, message, help, field, details, cause: fault })
}

/** Whether the node that answered serves nothing until an operator acts. Another node can serve the same request. */
export function isOutOfService(error: MarketplaceError): boolean {
  if (error.details.serving === OUT_OF_SERVICE.serving) return true
  // Nodes of earlier releases do not mark their faults.
  return hasReason(error, 'MEMBER_REMOVED', 'IDENTITY_LOST', 'NOT_A_MEMBER')
}

/** The status code that every protocol answers with. Load balancers try another node only after UNAVAILABLE. */
export function responseCodeOf(error: MarketplaceError): StatusCode {
  return isOutOfService(error) ? 'UNAVAILABLE' : error.code
}
