// This build beside the newest release, so that a change cannot make ordinary work slower unnoticed.
import { randomBytes } from 'node:crypto'
import { setTimeout as pause } from 'node:timers/promises'
import { toUpstreamName } from '../src/access/upstream/upstream.js'
import type { MarketplaceClient } from '../src/client/marketplace-client.js'
import { parsePatternArgument } from '../src/client/typed-upstream.js'
import { defined } from '../src/model/assert.js'
import { formatToken } from '../src/trust/token-text.js'
import type { Bed } from './bed.js'
import { atLeast } from './beside-gitea.js'
import { type Figure, ratioFigure, valueFigure } from './figure.js'
import { BENCH_FORMATS, type BenchFormat, publishTo } from './format-packages.js'
import { load, rateOfAll, rounds } from './load.js'
import {
  allocatedByTreeMib,
  claim,
  createToken,
  makeCluster,
  type NodeCluster,
  processorMs,
  rootFile,
} from './nodes.js'
import { NpmClient } from './npm-client.js'
import { benchSigner } from './registration.js'
import { startUpstream } from './upstream.js'

const IDLE_MS = 10_000
const IDLE_GROWTH_MIB_MAX = 15
const READS = { inFlight: 32, forMs: 500 }
const PUBLISHES_PER_FORMAT = 8
const WARM_UP_ROUNDS = 8
const COLD_PACKAGES = 60
/** npm's `maxsockets`. */
const COLD_IN_FLIGHT = 15
/** A node that uses no more processor time than this has nothing to do. */
const QUIET = { spanMs: 200, processorMsMax: 20 }
/** Many short turns, because the speed of a shared machine changes within seconds. */
const TURNS_PER_ROUND = 4

/** One private node with its gateway. */
interface Side {
  readonly cluster: NodeCluster
  readonly admin: MarketplaceClient
  readonly client: NpmClient
}

/** Measures both sides in turns, and returns the figure. */
type Compare = (name: string, goal: number, measure: (side: Side) => Promise<number>) => Promise<Figure>

export async function* besideRelease(bed: Bed): AsyncIterable<Figure> {
  const { RELEASES } = (await import(rootFile('proto/releases.mjs'))) as { RELEASES: string[] }
  const { releaseOf } = (await import(rootFile('test/chaos/builds.mjs'))) as {
    releaseOf(commit: string): string
  }
  const release = defined(RELEASES.at(-1), 'a release')
  const ours = await startSide(undefined)
  const theirs = await startSide(releaseOf(release))
  let turn = 0
  const compare: Compare = async (name, goal, measure) => {
    const results = await rounds(bed.rounds * TURNS_PER_ROUND, async () => {
      const rates = new Map<Side, number>()
      for (const side of turn++ % 2 === 0 ? [ours, theirs] : [theirs, ours])
        rates.set(side, await measure(side))
      return rates
    })
    const ratesOf = (side: Side) => results.map((rates) => rates.get(side) ?? Number.NaN)
    return ratioFigure(name, '/s', ratesOf(ours), { name: release, values: ratesOf(theirs) }, atLeast(goal))
  }
  try {
    await pause(IDLE_MS)
    const growthMib = memoryOf(ours) - memoryOf(theirs)
    yield valueFigure(`memory of an idle node, more than ${release}`, growthMib, 'MiB', IDLE_GROWTH_MIB_MAX)
    yield* hosted([ours, theirs], compare)
    yield* cached([ours, theirs], compare)
  } finally {
    for (const { admin, cluster } of [ours, theirs]) {
      await admin[Symbol.asyncDispose]()
      await cluster.close()
    }
  }
}

/** @param program undefined for this build */
async function startSide(program: string | undefined): Promise<Side> {
  const cluster = await makeCluster({}, 1, { gateways: true })
  cluster.program = program
  await cluster.start()
  const node = await cluster.leader()
  const admin = await claim(node)
  const seed = randomBytes(32)
  await createToken(admin, seed, 'publisher')
  return { cluster, admin, client: new NpmClient(`http://${node.gateway}`, formatToken(seed)) }
}

function memoryOf({ cluster }: Side): number {
  return allocatedByTreeMib(cluster.nodes[0]?.child?.pid)
}

async function* hosted(sides: readonly Side[], compare: Compare): AsyncIterable<Figure> {
  const formats: BenchFormat[] = Object.values(BENCH_FORMATS)
  let made = 0
  const oneOfEach = () => Promise.all(formats.map((format) => format.make('ours', 'acme', `n${made++}`)))
  const publish = async ({ client }: Side, inFlight: number) => {
    const packages = await Promise.all(Array.from({ length: PUBLISHES_PER_FORMAT }, oneOfEach))
    return rateOfAll(packages.flat(), inFlight, (each) => publishTo(client, each))
  }
  for (let round = 0; round < WARM_UP_ROUNDS; round++) for (const side of sides) await publish(side, 8)
  yield await compare('publishes of all formats, 1 in flight', 0.9, (side) => publish(side, 1))
  yield await compare('publishes of all formats, 8 in flight', 1, (side) => publish(side, 8))

  const packages = await oneOfEach()
  for (const { client } of sides) for (const each of packages) await publishTo(client, each)
  const paths = packages.flatMap(({ lookups, file }) => [...lookups, file])
  yield await compare('reads of all formats', 0.95, (side) => readRate(side, paths))
}

/** What a build asks for, by the name of a package that the upstream has. */
const CACHED_PATHS = {
  npm: (name: string) => [`/npm/${name}`, `/npm/${name}/-/${name}-1.0.0.tgz`],
  maven: (name: string) =>
    ['maven-metadata.xml', `1.0/${name}-1.0.pom`, `1.0/${name}-1.0.jar`].map(
      (file) => `/maven/org/example/${name}/${file}`,
    ),
}

async function* cached(sides: readonly Side[], compare: Compare): AsyncIterable<Figure> {
  using upstream = await startUpstream(1)
  let made = 0
  for (const protocol of ['npm', 'maven'] as const) {
    for (const { admin } of sides)
      await admin.access.change(benchSigner, {
        action: 'setUpstream',
        upstream: toUpstreamName(protocol),
        protocol,
        url: protocol === 'npm' ? upstream.url : `${upstream.url}/maven`,
        packages: [parsePatternArgument(protocol === 'npm' ? '*' : 'maven:*', 'packages')],
        mayBePrivate: true,
      })
    const pathsOf = CACHED_PATHS[protocol]
    yield await compare(`cold cache, ${protocol}`, 0.95, async (side) => {
      const names = Array.from({ length: COLD_PACKAGES }, () => `cold${made++}`)
      const rate = await rateOfAll(names, COLD_IN_FLIGHT, async (name) => {
        for (const path of pathsOf(name)) await side.client.get(path, '*/*')
      })
      await untilStored(side)
      return rate
    })
    yield await compare(`warm cache, ${protocol}`, 0.95, (side) => readRate(side, pathsOf('warm')))
  }
}

/** A node stores small files after it has answered. That work must not fall into the turn of the other side. */
async function untilStored({ cluster }: Side): Promise<void> {
  const node = defined(cluster.nodes[0], 'a node')
  let beforeMs: number
  do {
    beforeMs = processorMs(node)
    await pause(QUIET.spanMs)
  } while (processorMs(node) - beforeMs > QUIET.processorMsMax)
}

async function readRate({ client }: Side, paths: readonly string[]): Promise<number> {
  return (await load(READS, (n) => client.get(paths[n % paths.length] ?? '', '*/*'))).perSecond
}
