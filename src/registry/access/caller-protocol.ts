import { protocolAt } from '../../model/client-protocol.js'
import { extended } from '../../model/extended.js'
import type { ReplicatedState } from '../../node/replicated-state.js'
import type { DeduplicatedCommand } from '../../state/request-table.js'
import type { CallOptions } from '../context.js'
import { Names } from './names.js'
import { isAboutRights, withCause } from './refusal-cause.js'

/** The first cluster version in which commands can name a protocol. */
const PROTOCOL_CLUSTER_VERSION = 3

/** Proposes the command of a call within its deadline, and with the protocol of its caller for the audit log. A refusal for lack of rights gets its cause. */
export async function proposeFor(
  state: Pick<ReplicatedState, 'applied' | 'propose' | 'view'>,
  command: DeduplicatedCommand,
  { caller, deadlineMs }: CallOptions,
): ReturnType<ReplicatedState['propose']> {
  const { clusterVersion } = state.applied
  const protocol = protocolAt(clusterVersion, caller?.protocol ?? 'grpc')
  const isNamed = protocol !== 'grpc' && clusterVersion >= PROTOCOL_CLUSTER_VERSION
  const applied = await state.propose(isNamed ? extended(command, { door: protocol }) : command, {
    deadlineMs,
  })
  const { result } = applied
  if (result.type !== 'refused' || !isAboutRights(result)) return applied
  await using view = await state.view({ consistency: 'stale' })
  const ref = command.type === 'register' ? command.metadata.id : 'id' in command ? command.id : undefined
  const explained =
    ref === undefined ? new Names(view).inRefusal(result) : withCause(view, result, ref, caller?.known?.keyId)
  return { ...applied, result: explained }
}
