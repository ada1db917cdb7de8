import { expect, test } from 'vitest'
import { metadataOf, sha256, signedPublish } from '../../../test/registry/signed-package.js'
import { contentOf } from '../../interface/whole-content.js'
import { type ErrorReason, MarketplaceError } from '../../model/error.js'
import { LIMITS } from '../../model/limit.js'
import { nodeRandom } from '../../runtime/node-random.js'
import { ClusterRegistry } from './cluster-registry.js'

/** Returns the kinds of calls that a publish in one message makes, if Register is refused for a reason. */
async function callsOf(sizeBytes: number, reason: ErrorReason): Promise<string[]> {
  const calls: string[] = []
  const refuse = (kind: string) => async () => {
    calls.push(kind)
    throw new MarketplaceError({ reason, message: 'refused', help: 'stop' })
  }
  const caller = {
    random: nodeRandom,
    times: { stallMs: 1 },
    unary: refuse('unary'),
    attempts: refuse('stream'),
  }
  const bytes = new Uint8Array(sizeBytes)
  const version = signedPublish(metadataOf('acme/web@1.0.0'), bytes)
  await expect(
    new ClusterRegistry(caller as never).publish(version, contentOf(bytes, sha256(bytes)), {
      inOneMessage: true,
    }),
  ).rejects.toMatchObject({ reason })
  return calls
}

test.each([
  [LIMITS.chunkBytesMin, 'NOT_OWNER', ['unary']],
  [LIMITS.chunkBytesMin, 'BLOB_MISSING', ['unary', 'stream']],
  [LIMITS.chunkBytesMin + 1, 'NOT_OWNER', ['stream']],
] as const)(
  'a publish of %i bytes in one message that meets %s calls %j',
  async (sizeBytes, reason, calls) => {
    expect(await callsOf(sizeBytes, reason)).toEqual(calls)
  },
)
