import { expect, test } from 'vitest'
import { metadataOf, sha256, signedPublish } from '../../../test/registry/signed-package.js'
import { contentOf } from '../../interface/whole-content.js'
import { type ErrorReason, MarketplaceError } from '../../model/error.js'
import { LIMITS } from '../../model/limit.js'
import { nodeClock } from '../../runtime/node-clock.js'
import { nodeRandom } from '../../runtime/node-random.js'
import { Endpoint } from '../transport/endpoint.js'
import { RpcClient } from '../transport/rpc-client.js'
import { ClusterRegistry } from './cluster-registry.js'

/** Returns the calls that a publish in one message makes, and why it fails, if Register fails for a reason and Publish is refused. */
async function callsOf(sizeBytes: number, reason: ErrorReason, message: string): Promise<string[]> {
  const calls: string[] = []
  const register = (...given: [unknown, unknown, unknown, (error: Error) => void]) => {
    calls.push('Register')
    given[3](new MarketplaceError({ reason, message, help: 'stop' }))
  }
  const current = {
    connected() {},
    identified() {},
    unary: Endpoint.prototype.unary,
    client: () => ({ register }),
  }
  const pool = { size: 1, current, leave() {} }
  const times = { connectMs: 1, attemptMs: 1, readTotalMs: 0, writeTotalMs: 0, stallMs: 1 }
  const caller = new RpcClient(pool as never, { met() {} } as never, nodeClock, nodeRandom, times)
  const attempts = caller.attempts.bind(caller)
  caller.attempts = (use, attempt) => {
    if (use !== 'upload') return attempts(use, attempt)
    calls.push('Publish')
    throw new MarketplaceError({ reason: 'NOT_OWNER', message: 'refused', help: 'stop' })
  }
  const bytes = new Uint8Array(sizeBytes)
  const version = signedPublish(metadataOf('acme/web@1.0.0'), bytes)
  await new ClusterRegistry(caller)
    .publish(version, contentOf(bytes, sha256(bytes)), { inOneMessage: true })
    .catch((error: MarketplaceError) => calls.push(error.reason))
  return calls
}

const SMALL = LIMITS.chunkBytesMin
/** What released nodes answer while a member is down. */
const NOT_FETCHED = `blob ${sha256(new Uint8Array(SMALL))} is not on this node and could not be read from n3`

test.each([
  [SMALL, 'NOT_OWNER', 'refused', ['Register', 'NOT_OWNER']],
  [SMALL, 'BLOB_MISSING', 'refused', ['Register', 'Publish', 'NOT_OWNER']],
  [SMALL, 'UNREACHABLE', NOT_FETCHED, ['Register', 'Publish', 'NOT_OWNER']],
  [SMALL, 'UNREACHABLE', 'the connection broke', ['Register', 'OUTCOME_UNKNOWN']],
  [SMALL + 1, 'NOT_OWNER', 'refused', ['Publish', 'NOT_OWNER']],
] as const)(
  'a publish of %i bytes in one message that meets %s (%s) leads to %j',
  async (sizeBytes, reason, message, calls) => {
    expect(await callsOf(sizeBytes, reason, message)).toEqual(calls)
  },
)
