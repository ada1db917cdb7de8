import { credentials, Metadata } from '@grpc/grpc-js'
import { Endpoint } from '../src/client/transport/endpoint.js'
import type { Sent } from '../src/wire/message.js'
import type { Bed } from './bed.js'
import { type Figure, floorFigure, median, ratioFigure } from './figure.js'
import { load, rounds } from './load.js'
import { type NodeProcess, processorMs, type Registry, registryOf } from './nodes.js'
import { metadataOf, registrations } from './registration.js'

const PACKAGES = 100
const FOR_MS = 1_000
const ATTEMPT_MS = 10_000

/** What a spell of calls took: how many a second, and of each the processor time of the client and of the node. */
interface Spent {
  readonly perSecond: number
  readonly clientUs: number
  readonly nodeUs: number
}

async function spell(node: NodeProcess, registry: Registry, inFlight: number): Promise<Spent> {
  const requests = Array.from(
    { length: PACKAGES },
    (_, n): Sent<'GetRequest'> => ({ id: metadataOf('calls', n).id, consistency: 'CONSISTENCY_STALE' }),
  )
  const get = (n: number) =>
    new Promise<void>((resolve, reject) => {
      const request = requests[n % PACKAGES] as Sent<'GetRequest'>
      registry.get(request, new Metadata(), { deadline: Date.now() + ATTEMPT_MS }, (error) =>
        error === null ? resolve() : reject(error),
      )
    })
  const before = { client: process.cpuUsage(), nodeMs: processorMs(node) }
  const { perSecond, latenciesMs } = await load({ inFlight, forMs: FOR_MS }, get)
  const { user, system } = process.cpuUsage(before.client)
  const nodeUs = (processorMs(node) - before.nodeMs) * 1_000
  return { perSecond, clientUs: (user + system) / latenciesMs.length, nodeUs: nodeUs / latenciesMs.length }
}

/** The calls of the project's client, which go over one stream, beside the same calls by themselves. */
export async function calls(bed: Bed): Promise<Figure[]> {
  const cluster = await bed.cluster()
  const node = await cluster.leader()
  const plain = registryOf(node)
  const endpoint = new Endpoint(node.client, credentials.createInsecure())
  const requests = registrations('calls', PACKAGES)
  await load(
    { inFlight: 16, forMs: 60_000, callsMax: PACKAGES },
    (n) =>
      new Promise<void>((resolve, reject) =>
        plain.register(requests[n] ?? {}, (error) => (error === null ? resolve() : reject(error))),
      ),
  )
  const figures: Figure[] = []
  for (const inFlight of [1, 64]) {
    const results = await rounds(bed.rounds, async () => ({
      plain: await spell(node, plain, inFlight),
      stream: await spell(node, endpoint.registry, inFlight),
    }))
    const of = (way: 'plain' | 'stream', what: keyof Spent) => results.map((result) => result[way][what])
    figures.push(
      ratioFigure(
        `Get over the stream, ${inFlight} in flight`,
        'calls/s',
        of('stream', 'perSecond'),
        { name: 'by themselves', values: of('plain', 'perSecond') },
        { kind: 'ratio at least', of: 1 },
      ),
      floorFigure('  processor time of the client, stream', median(of('stream', 'clientUs')), 'µs'),
      floorFigure('  processor time of the client, by itself', median(of('plain', 'clientUs')), 'µs'),
      floorFigure('  processor time of the node, stream', median(of('stream', 'nodeUs')), 'µs'),
      floorFigure('  processor time of the node, by itself', median(of('plain', 'nodeUs')), 'µs'),
    )
  }
  endpoint.close()
  plain.close()
  return figures
}
