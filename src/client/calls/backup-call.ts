import { Metadata } from '@grpc/grpc-js'
import { assert } from '../../model/assert.js'
import type { ClusterId, HistoryId } from '../../model/node-id.js'
import type { ReadDemand } from '../../model/read-demand.js'
import type { Received } from '../../wire/message.js'
import { readDemandToMessage } from '../../wire/request-options.js'
import type { Endpoint } from '../transport/endpoint.js'
import { MessageStream } from '../transport/message-stream.js'
import type { RpcClient } from '../transport/rpc-client.js'

/** The complete state of the registry, streamed by one node. The caller must dispose of it. */
export interface StateStream extends AsyncDisposable {
  readonly clusterId: ClusterId
  readonly historyId: HistoryId
  /** The state contains every log entry up to this index, and none after it. */
  readonly index: number
  readonly term: number
  readonly logTimeMs: number
  /** The node that sends the state. */
  readonly nodeId: string
  /**
   * Can be read only once, and cannot be resumed. If it breaks, open a new stream: the client then asks another node.
   * @throws UNREACHABLE, DEADLINE
   */
  readonly body: AsyncIterable<Uint8Array>
}

/** Opens a stream of the state on the first node that offers one. */
export function openStateStream(caller: RpcClient, demand: ReadDemand | undefined): Promise<StateStream> {
  return caller.attempts('read', (endpoint) => open(caller, endpoint, demand))
}

/** Tells a node that a backup is whole. A node of an older release sends its state instead, which is dropped. */
export async function reportBackup(caller: RpcClient): Promise<void> {
  const stream = await caller.attempts('read', (endpoint) =>
    open(caller, endpoint, { consistency: 'stale' }, true),
  )
  await stream[Symbol.asyncDispose]()
}

async function open(
  caller: RpcClient,
  endpoint: Endpoint,
  demand: ReadDemand | undefined,
  completed = false,
): Promise<StateStream> {
  const request = { ...readDemandToMessage(caller.session.demand(demand)), completed }
  const call = endpoint.cluster.backup(request, new Metadata())
  const stream = new MessageStream<Received<'BackupResponse'>>(caller, endpoint, call)
  const next = async () => {
    try {
      return await stream.next(caller.times.stallMs)
    } catch (error) {
      caller.pool.leave(endpoint)
      throw error
    }
  }
  const end = async () => stream.end()
  async function* body() {
    for (let message = await next(); message.done !== true; message = await next()) {
      if (message.value.chunk) yield message.value.chunk
    }
  }
  try {
    const first = await next()
    const header = first.done === true ? undefined : first.value.header
    assert(header !== undefined && header !== null, 'a backup begins with its header')
    const { index, term, logTimeMs, nodeId } = header
    return {
      clusterId: header.clusterId as ClusterId,
      historyId: header.historyId as HistoryId,
      index,
      term,
      logTimeMs,
      nodeId,
      body: body(),
      [Symbol.asyncDispose]: end,
    }
  } catch (error) {
    await end()
    throw error
  }
}
