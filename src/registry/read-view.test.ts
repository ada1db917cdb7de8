import { expect, onTestFinished, test, vi } from 'vitest'
import { SimClock } from '../../test/sim/sim-clock.js'
import type { BlobInfo } from '../blob/blob-store.js'
import { UpstreamKeys } from '../formats/npm/registry/upstream-keys.js'
import { type Digest, sha256Hash } from '../model/content-hash.js'
import { silentLogger } from '../runtime/logger.js'
import { IdentityTokens } from './access/identity-tokens.js'
import { SignIns } from './access/sign-in.js'
import type { CallOptions, RegistryContext } from './context.js'
import { describeBlob, verifyIntegrity } from './publish/content.js'
import { readAttestations } from './upstream/upstream-attestations.js'

const DIGESTS = Array.from({ length: 250 }, (_, at) => at.toString(16).padStart(64, '0') as Digest)
const UPSTREAM = { upstream: 'npm', protocol: 'npm', url: 'http://upstream.invalid', packages: ['*'] }
const RESTRICTED = { caller: { visibility: { seesAll: false } } } as CallOptions

/** A registry that notes how many views are open during each slow step. Blobs whose digest ends in 0 are hidden. */
function countingRegistry() {
  let openViews = 0
  const counts: number[] = []
  const slowly = async <T>(result: T): Promise<T> => {
    counts.push(openViews)
    return result
  }
  const view = {
    upstreams: { settings: { upstreams: [UPSTREAM] }, npmKeys: [] },
    accessFacts: () => ({ book: {} }),
    visibleTo: (visibility = { seesAll: true }): object => ({ ...view, visibility }),
    [Symbol.asyncDispose]: async () => void openViews--,
  }
  const context = {
    clock: new SimClock().forNode(),
    logger: silentLogger,
    state: {
      status: () => ({ hasQuorum: true }),
      async view() {
        openViews++
        return view
      },
    },
    upstreamClient: { get: () => slowly(Buffer.from('{}')) },
    restrictedContent: { in: async () => (digest: Digest) => ({ references: digest.endsWith('0') ? 0 : 1 }) },
    blobs: {
      info: () => slowly(undefined),
      verify: () => slowly(true),
      async *list(after = ''): AsyncIterable<BlobInfo> {
        for (const digest of DIGESTS) if (digest > after) yield { digest, sizeBytes: 1 }
      },
    },
  } as unknown as RegistryContext
  return { context, counts, slowly }
}

test.each<[string, (context: RegistryContext) => Promise<unknown>]>([
  [
    'an issuer for its keys',
    (context) => new SignIns(context).find({ identityToken: 'token', accessToken: '' }),
  ],
  ['an upstream for its keys', (context) => new UpstreamKeys(context).npmKeys()],
  [
    'an upstream for attestations',
    (context) => readAttestations(context, { supplierOf: async () => UPSTREAM as never }, 'web', '1.0.0'),
  ],
  ['members for a blob', (context) => describeBlob(context, sha256Hash(DIGESTS[1] as Digest), {})],
])('no view is open while a node asks %s', async (_, call) => {
  const { context, counts, slowly } = countingRegistry()
  const verify = vi.spyOn(IdentityTokens.prototype, 'verify')
  verify.mockImplementation(() => slowly({ claims: new Map() } as never))
  onTestFinished(() => verify.mockRestore())
  await call(context)
  expect(counts).toEqual([0])
})

test('no view is open while the blobs that a restricted caller sees are hashed', async () => {
  const { context, counts } = countingRegistry()
  for await (const _ of verifyIntegrity(context, undefined, RESTRICTED));
  expect(counts).toEqual(DIGESTS.filter((digest) => !digest.endsWith('0')).map(() => 0))
})
