import type { ReplicatedState } from '../../node/replicated-state.js'
import type { DeduplicatedCommand } from '../../state/request-table.js'
import type { CallOptions } from '../context.js'

/** The first cluster version in which commands can name a protocol. */
const PROTOCOL_CLUSTER_VERSION = 3

/** Proposes the command of a call within its deadline, and with the protocol of its caller for the audit log. */
export function proposeFor(
  state: Pick<ReplicatedState, 'applied' | 'propose'>,
  command: DeduplicatedCommand,
  { caller, deadlineMs }: CallOptions,
): ReturnType<ReplicatedState['propose']> {
  const { protocol = 'grpc' } = caller ?? {}
  const isNamed = protocol !== 'grpc' && state.applied.clusterVersion >= PROTOCOL_CLUSTER_VERSION
  return state.propose(isNamed ? { ...command, door: protocol } : command, { deadlineMs })
}
