import { type handleUnaryCall, type Metadata, status } from '@grpc/grpc-js'
import { afterEach, describe, expect, it } from 'vitest'
import { MarketplaceBuilder } from '../../compose/marketplace-builder.js'
import { parsePackageId } from '../../model/package-id.js'
import { bindGrpcServer, createGrpcServer } from '../../rpc/grpc-server.js'
import { PLAIN_TEXT } from '../../rpc/secure-port.js'
import { serviceDefinition } from '../../rpc/services.js'
import { readAuthorization } from '../../trust/authorization.js'
import { Ed25519Signer } from '../../trust/signer.js'
import type { MarketplaceClient } from '../marketplace-client.js'
import type { CallTimes } from './rpc-client.js'

const CLUSTER_ID = 'c1'.repeat(16)
const FOREVER_MS = 600_000

const undo: (() => unknown)[] = []
afterEach(async () => {
  for (const step of undo.splice(0).reverse()) await step()
})

/** What a node does when it is asked for the id of its registry. */
type Reply = 'answer' | 'silence' | status

/**
 * Real servers that refuse every call but `WhoAmI`, and note the registry that its proof names.
 * @param reply gets the number of the question, and whether this node got the first one
 */
async function setUp(
  count: number,
  times: Partial<CallTimes>,
  reply: (nth: number, isFirst: boolean) => Reply,
) {
  const seen = { questions: 0, proofs: [] as (string | undefined)[] }
  let first: number | undefined
  const refusal = ({ metadata }: { metadata: Metadata }) => {
    const text = readAuthorization(String(metadata.get('authorization')[0]))?.statement.text
    seen.proofs.push(text && JSON.parse(text).clusterId)
    return { code: status.INVALID_ARGUMENT, details: 'it has arrived' }
  }
  const addresses: string[] = []
  for (let node = 0; node < count; node++) {
    const server = createGrpcServer()
    const WhoAmI: handleUnaryCall<unknown, unknown> = (_call, done) => {
      first ??= node
      const code = reply(++seen.questions, first === node)
      if (code === 'answer') done(null, { clusterId: CLUSTER_ID })
      else if (code !== 'silence') done({ code, details: 'not now' })
    }
    server.addService(serviceDefinition('ggen.marketplace.v1.TrustService'), { WhoAmI })
    const unary: handleUnaryCall<unknown, unknown> = (call, done) => done(refusal(call))
    server.addService(serviceDefinition('ggen.marketplace.v1.ClusterService'), { TransferLeadership: unary })
    server.addService(serviceDefinition('ggen.marketplace.v1.RegistryService'), {
      Get: unary,
      GetPackage: (call: { metadata: Metadata; emit(name: string, error: unknown): void }) =>
        call.emit('error', refusal(call)),
    })
    const bound = await bindGrpcServer(server, PLAIN_TEXT, '127.0.0.1:0', 'test')
    undo.push(() => bound.stop(0))
    addresses.push(bound.address)
  }
  const client = new MarketplaceBuilder()
    .withCluster(addresses)
    .withIdentity(Ed25519Signer.fromSeed(new Uint8Array(32)))
    .withTimes({ connectMs: FOREVER_MS, readTotalMs: FOREVER_MS, ...times })
    .build()
  // Closing waits for calls, which a failed test leaves under way.
  undo.push(() => void client.close())
  return { client, seen }
}

const ID = parsePackageId('acme/web@1.0.0')
const CALLS: [string, (client: MarketplaceClient) => Promise<unknown>][] = [
  ['a read', (client) => client.get(ID)],
  ['a stream', (client) => client.getPackage(ID)],
  ['a signed call', (client) => client.transferLeadership('node-2')],
]

describe.each(CALLS)('%s, as the first call of a client with a key', (_, call) => {
  it('ends at its deadline if the node is connected but silent, and says that nothing was done', async () => {
    const { client, seen } = await setUp(
      1,
      { attemptMs: 50, readTotalMs: 0, writeTotalMs: 0 },
      () => 'silence',
    )
    await expect(call(client)).rejects.toMatchObject({ reason: 'DEADLINE' })
    expect(seen.proofs).toEqual([])
  })

  it('goes on from a silent node to the next', async () => {
    const { client, seen } = await setUp(2, { attemptMs: 200 }, (_, isFirst) =>
      isFirst ? 'silence' : 'answer',
    )
    await expect(call(client)).rejects.toThrow('it has arrived')
    expect(new Set(seen.proofs)).toEqual(new Set([CLUSTER_ID]))
  })

  it('is not sent anonymously after the connection broke', async () => {
    const { client, seen } = await setUp(1, {}, (nth) => (nth === 1 ? status.UNAVAILABLE : 'answer'))
    await expect(call(client)).rejects.toThrow('it has arrived')
    expect(seen).toEqual({ questions: 2, proofs: [CLUSTER_ID] })
  })

  it('goes without a proof to a node of a release that asks for none', async () => {
    const { client, seen } = await setUp(1, {}, () => status.UNIMPLEMENTED)
    for (let times = 0; times < 2; times++) await expect(call(client)).rejects.toThrow('it has arrived')
    expect(seen).toEqual({ questions: 1, proofs: [undefined, undefined] })
  })

  it('shares one question with the calls beside it', async () => {
    const { client, seen } = await setUp(1, {}, () => 'answer')
    await Promise.allSettled([call(client), call(client), call(client)])
    expect(seen).toEqual({ questions: 1, proofs: [CLUSTER_ID, CLUSTER_ID, CLUSTER_ID] })
  })
})
