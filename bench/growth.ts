import { randomBytes } from 'node:crypto'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { MarketplaceBuilder } from '../src/compose/marketplace-builder.js'
import { parsePackageId } from '../src/model/package-id.js'
import type { Bed } from './bed.js'
import type { Chart } from './chart.js'
import { copyAndSync } from './disk.js'
import { Echo } from './echo.js'
import { EtcdCluster } from './etcd-cluster.js'
import { type Figure, median, percentile, valueFigure } from './figure.js'
import { load, openLoop, timed } from './load.js'
import { registerMany } from './many-packages.js'
import { allocatedMib, makeCluster, type NodeCluster, registryOf, residentMib, rootFile } from './nodes.js'
import { benchSigner, metadataOf } from './registration.js'
import { KIB, MIB } from './size.js'
import type { PackageArchive } from './transfer.js'

const FOR_MS = 2_000
/** Reads leave no work for later, so a shorter spell says as much. */
const READS_FOR_MS = 1_000
const CLIENTS = [1, 4, 16, 64, 256]
const MEMBERS = [3, 5, 7]
const SIZES = [KIB, 32 * KIB, MIB, 16 * MIB, 64 * MIB]
const PACKAGES = [1_000, 10_000, 100_000, 1_000_000]
const VALUE = randomBytes(KIB)
const WARM_WRITES = 12_000
/** For the search index and the followers to catch up. */
const SETTLE_MS = 5_000
const PERCENTILES = [50, 90, 99, 99.9]
const RATES = [
  { name: 'a quarter of the load', share: 0.25 },
  { name: 'half of the load', share: 0.5 },
  { name: 'three quarters of the load', share: 0.75 },
]
const LATENCY_FOR_MS = 10_000

type Line = Chart['lines'][number]
type Call = () => Promise<unknown>

/** The same two calls to each program. */
interface Calls {
  readonly name: string
  readonly write: Call
  readonly read: Call
}

/** Calls a second, with one to 256 clients that wait for each answer. Before that, how long writes wait at fixed rates. */
export async function growthOfClients(bed: Bed): Promise<Chart[]> {
  await using both = await bothPrograms(await bed.cluster())
  const tops: number[] = []
  for (const { write } of both.programs)
    tops.push((await load({ inFlight: 64, forMs: 120_000, callsMax: WARM_WRITES }, write)).perSecond)
  const waits = await latency(both.programs, Math.min(...tops))
  const chartOf = async (what: 'write' | 'read', title: string, forMs: number): Promise<Chart> => ({
    title,
    x: { name: 'clients' },
    y: { name: 'calls', unit: 'per second' },
    lines: await inTurns(bed.rounds, both.programs, CLIENTS, (program, inFlight) =>
      load({ inFlight, forMs }, program[what]).then(({ perSecond }) => perSecond),
    ),
  })
  return [
    await chartOf('write', 'Writes with more clients', FOR_MS),
    await chartOf('read', 'Reads with more clients', READS_FOR_MS),
    ...waits,
  ]
}

/** Calls a second with three to seven nodes, all on this machine. */
export async function growthOfMembers(bed: Bed): Promise<Chart[]> {
  const points = new Map<string, [number, number][]>()
  for (const count of MEMBERS) {
    const cluster = await makeCluster({}, count)
    try {
      await cluster.start()
      await using both = await bothPrograms(cluster, count)
      for (const { write } of both.programs)
        await load({ inFlight: 64, forMs: 60_000, callsMax: WARM_WRITES / 4 }, write)
      for (const { name, points: found } of await inTurns(bed.rounds, both.programs, [64], ({ write }) =>
        load({ inFlight: 64, forMs: FOR_MS }, write).then(({ perSecond }) => perSecond),
      ))
        points.set(name, [...(points.get(name) ?? []), [count, found[0]?.[1] ?? Number.NaN]])
    } finally {
      await cluster.close()
    }
  }
  return [
    {
      title: 'Writes with more nodes on one machine',
      x: { name: 'nodes' },
      y: { name: 'writes', unit: 'per second' },
      lines: [...points].map(([name, found]) => ({ name, points: found })),
    },
  ]
}

/** Packages of 1 KiB to 64 MiB, beside a copy on the own disk and a plain file server. */
export async function growthOfSizes(bed: Bed): Promise<Chart[]> {
  const { packageArchive } = (await import(rootFile('test/chaos/package-archive.mjs'))) as {
    packageArchive: PackageArchive
  }
  const cluster = await bed.cluster()
  await using client = new MarketplaceBuilder().withCluster([(await cluster.leader()).client]).build()
  const speeds = new Map<string, [number, number][]>()
  for (const bytes of SIZES) {
    const file = join(bed.folder, `of-${bytes}`)
    writeFileSync(file, randomBytes(bytes))
    const echo = await Echo.start(file)
    const took: Record<string, number[]> = { publish: [], 'cp + fsync': [], download: [], 'file server': [] }
    // The first one warms up.
    for (let round = 0; round <= bed.rounds; round++) {
      const id = parsePackageId(`bench/size-${bytes}@1.${round}.0`)
      const { metadata, content } = await packageArchive(id, randomBytes(bytes))
      const times = {
        'cp + fsync': await copyAndSync(file, bed.folder),
        publish: await timed(() => client.publish({ metadata, signers: [benchSigner] }, content)),
        'file server': await echo.fetchFile(),
        download: await timed(async () => {
          for await (const _ of client.download({ sha256: content.sha256 }));
        }),
      }
      if (round > 0) for (const [name, ms] of Object.entries(times)) took[name]?.push(ms)
    }
    await echo.stop()
    for (const [name, list] of Object.entries(took))
      speeds.set(name, [...(speeds.get(name) ?? []), [bytes / KIB, bytes / MIB / (median(list) / 1_000)]])
  }
  const lines = (...names: string[]) => names.map((name): Line => ({ name, points: speeds.get(name) ?? [] }))
  const axes = { x: { name: 'package', unit: 'KiB' }, y: { name: 'speed', unit: 'MiB/s' } }
  return [
    { title: 'Publishing larger packages', ...axes, lines: lines('publish', 'cp + fsync') },
    { title: 'Downloading larger packages', ...axes, lines: lines('download', 'file server') },
  ]
}

/** What a node with more packages takes: memory, and time for a read and a search. One node alone is filled three times as fast. */
export async function growthOfPackages(bed: Bed): Promise<(Figure | Chart)[]> {
  const cluster = await bed.cluster(1)
  const leader = await cluster.leader()
  const registry = registryOf(leader)
  await using client = new MarketplaceBuilder().withCluster([leader.client]).build()
  const points: Record<'memory' | 'allocated' | 'read' | 'search', [number, number][]> = {
    memory: [],
    allocated: [],
    read: [],
    search: [],
  }
  let there = 0
  for (const count of PACKAGES) {
    await registerMany(registry, count, there)
    there = count
    await pause(SETTLE_MS)
    const at = (n: number) => metadataOf('many-packages', (n * 7_919) % count).id
    const one = { inFlight: 1, forMs: FOR_MS }
    const reads = await load(one, (n) => client.get(at(n)))
    const searches = await load(one, (n) => client.search({ query: `topic-${n % 211}` }))
    points.memory.push([count, residentMib(leader)])
    points.allocated.push([count, allocatedMib(leader)])
    points.read.push([count, median(reads.latenciesMs)])
    points.search.push([count, median(searches.latenciesMs)])
  }
  registry.close()
  const x = { name: 'packages' }
  const last = (what: keyof typeof points) => points[what].at(-1)?.[1] ?? Number.NaN
  return [
    valueFigure('memory of a node with 1,000,000 packages', last('memory'), 'MiB', 700),
    valueFigure('the same without mapped files', last('allocated'), 'MiB'),
    valueFigure('a read from it, p50', last('read'), 'ms'),
    valueFigure('a search in it, p50', last('search'), 'ms'),
    {
      title: 'Memory of a node with more packages',
      x,
      y: { name: 'memory', unit: 'MiB' },
      lines: [
        { name: 'resident', points: points.memory },
        { name: 'without mapped files', points: points.allocated },
      ],
    },
    {
      title: 'Time of a call with more packages',
      x,
      y: { name: 'median', unit: 'ms' },
      lines: [
        { name: 'read', points: points.read },
        { name: 'search', points: points.search },
      ],
    },
  ]
}

/**
 * How long writes wait if they come at a fixed rate, whether the nodes keep up or not. The rates are shares of what the slower program can do,
 * so both get the same.
 */
async function latency(programs: readonly Calls[], topPerSecond: number): Promise<Chart[]> {
  const charts: Chart[] = []
  for (const { name: rate, share } of RATES) {
    const perSecond = Math.round(share * topPerSecond)
    const lines: Line[] = []
    for (const { name, write } of programs) {
      const tookMs = await openLoop({ perSecond, forMs: LATENCY_FOR_MS }, write)
      // One in N calls takes longer.
      lines.push({ name, points: PERCENTILES.map((each) => [100 / (100 - each), percentile(tookMs, each)]) })
    }
    charts.push({
      title: `Waiting for a write at ${rate}`,
      x: { name: `one of so many takes longer, at ${perSecond} a second` },
      y: { name: 'time', unit: 'ms' },
      lines,
    })
  }
  return charts
}

/** Measures each program at each point, in alternating rounds. */
async function inTurns(
  count: number,
  programs: readonly Calls[],
  points: readonly number[],
  measure: (program: Calls, point: number) => Promise<number>,
): Promise<Line[]> {
  const lines = programs.map(({ name }) => ({ name, points: [] as [number, number][] }))
  for (const point of points) {
    const found = programs.map(() => [] as number[])
    for (let round = 0; round < count; round++)
      for (const [at, program] of programs.entries()) found[at]?.push(await measure(program, point))
    for (const [at, line] of lines.entries()) line.points.push([point, median(found[at] ?? [])])
  }
  return lines
}

/** This registry, and etcd if it can be built here. */
async function bothPrograms(
  cluster: NodeCluster,
  servers = 3,
): Promise<AsyncDisposable & { readonly programs: readonly Calls[] }> {
  const client = new MarketplaceBuilder().withCluster([(await cluster.leader()).client]).build()
  const etcd = await EtcdCluster.start(servers)
  const series = randomBytes(4).toString('hex')
  let made = 0
  const write = () => client.register({ metadata: metadataOf(series, made++), signers: [benchSigner] })
  const { id } = await write()
  await etcd?.put('/bench/read', VALUE)
  const programs: Calls[] = [{ name: 'ggen-marketplace', write, read: () => client.get(id) }]
  if (etcd !== undefined)
    programs.push({
      name: 'etcd',
      write: () => etcd.put(`/bench/${series}/${made++}`, VALUE),
      read: () => etcd.get('/bench/read'),
    })
  return {
    programs,
    [Symbol.asyncDispose]: async () => {
      etcd?.stop()
      await client[Symbol.asyncDispose]()
    },
  }
}
