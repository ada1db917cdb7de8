import { Metadata } from '@grpc/grpc-js'
import { type Received, textOrAbsent } from '../../wire/message.js'
import type { Endpoint } from '../transport/endpoint.js'
import { MessageStream } from '../transport/message-stream.js'
import type { RpcClient } from '../transport/rpc-client.js'

/** A problem found on a node. */
export interface VerifyFinding {
  readonly area: string
  /** Path relative to the node's data folder. */
  readonly file?: string | undefined
  readonly offset?: number | undefined
  readonly what: string
  /** How to fix it. */
  readonly remedy: string
}

/** Verification of one member. */
export interface NodeVerification {
  readonly id: string
  readonly reachable: boolean
  /** Why the member is not reachable. */
  readonly trouble?: string | undefined
  readonly done: boolean
  readonly bytesRead: number
  readonly logSegments: number
  readonly logEntries: number
  readonly markIndex: number
  readonly stateValues: number
  /** Hash of the member's complete state at the compared index. */
  readonly stateSha256?: string | undefined
  readonly blobs: number
  readonly blobBytes: number
  readonly searchIndex: number
  readonly findings: readonly VerifyFinding[]
  readonly findingsInAll: number
  /** What the member has not caught up with, so that not everything was compared. This is not damage. */
  readonly behind?: string | undefined
}

/** Progress or result of a cluster verification. */
export interface Verification {
  /**
   * Index at which the states are compared. 0 if there was no majority for an index, so that they were not compared.
   */
  readonly index: number
  readonly historyId: string
  readonly done: boolean
  readonly ok: boolean
  readonly nodes: readonly NodeVerification[]
}

/** Yields complete reports as the verification goes on. The last one is the result. */
export async function* verifyCluster(
  caller: RpcClient,
  bytesPerSecond: number,
): AsyncGenerator<Verification, void, undefined> {
  const open = await caller.attempts('read', (endpoint) => begin(caller, endpoint, bytesPerSecond))
  try {
    for (let next = open.first; next.done !== true; next = await open.next()) yield fromMessage(next.value)
  } finally {
    open.end()
  }
}

async function begin(caller: RpcClient, endpoint: Endpoint, bytesPerSecond: number) {
  const call = endpoint.cluster.verify({ bytesPerSecond }, new Metadata())
  const stream = new MessageStream<Received<'VerifyResponse'>>(caller, endpoint, call)
  const next = () => stream.next(caller.times.stallMs)
  return { first: await next(), next, end: () => stream.end() }
}

function fromMessage(message: Received<'VerifyResponse'>): Verification {
  const { index, historyId, done, ok } = message
  return { index, historyId, done, ok, nodes: message.nodes.map(nodeFromMessage) }
}

function nodeFromMessage(message: Received<'NodeVerification'>): NodeVerification {
  const { trouble, stateSha256, behind, findings, ...rest } = message
  return {
    ...rest,
    trouble: textOrAbsent(trouble),
    stateSha256: textOrAbsent(stateSha256),
    behind: textOrAbsent(behind),
    findings: findings.map((finding) => {
      const { area, file, what, remedy } = finding
      const offset = finding._offset === 'offset' ? finding.offset : undefined
      return { area, file: textOrAbsent(file), offset, what, remedy }
    }),
  }
}
