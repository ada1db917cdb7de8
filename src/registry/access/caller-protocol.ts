import type { ReplicatedState } from '../../node/replicated-state.js'
import type { DeduplicatedCommand } from '../../state/request-table.js'
import type { CallOptions } from '../context.js'

/** The first cluster version in which commands can name a protocol. */
const PROTOCOL_CLUSTER_VERSION = 3

/** Returns the command with the protocol of its caller, for the audit. */
export function withProtocol<Command extends DeduplicatedCommand>(
  command: Command,
  { caller }: CallOptions,
  { applied }: Pick<ReplicatedState, 'applied'>,
): Command {
  const { protocol = 'grpc' } = caller ?? {}
  if (protocol === 'grpc' || applied.clusterVersion < PROTOCOL_CLUSTER_VERSION) return command
  return { ...command, door: protocol }
}
