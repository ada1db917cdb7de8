import { hash, randomBytes } from 'node:crypto'
import { setTimeout as pause } from 'node:timers/promises'
import { toUpstreamName } from '../src/access/upstream/upstream.js'
import type { MarketplaceClient } from '../src/client/marketplace-client.js'
import { parsePatternArgument } from '../src/client/typed-upstream.js'
import { formatToken } from '../src/trust/token-text.js'
import { SeededRandom } from '../test/sim/seeded-random.js'
import type { Bed } from './bed.js'
import { type Figure, median, percentile, valueFigure } from './figure.js'
import { BENCH_FORMATS, type BenchPackage, publishTo } from './format-packages.js'
import { startGateway } from './gateway.js'
import { rateOfAll, timed } from './load.js'
import { claim, createToken, makeCluster, memoryMib, residentMib } from './nodes.js'
import { NpmClient } from './npm-client.js'
import { benchSigner } from './registration.js'

/** `MINUTES=3` in the environment makes it shorter. */
const MINUTES = Number(process.env.MINUTES ?? 60)
/** How the upstream serves each format, and the names that it is asked for. */
const UPSTREAMS = {
  npm: { path: '/npm', packages: 'public-*' },
  pypi: { path: '/pypi/simple', packages: 'pypi:public-*' },
  maven: { path: '/maven', packages: 'maven:org.public.*' },
  go: { path: '/go', packages: 'go:public.example/*' },
  oci: { path: '', packages: 'oci:public/*' },
} as const
/** An open registry accepts any token, and does not throttle it. */
const UPSTREAM_TOKEN = Buffer.from(formatToken(randomBytes(32)))
const JOBS_PER_FORMAT = 4
/** Each job installs half of the packages of its format. */
const PACKAGES_PER_FORMAT = 80
const IN_FLIGHT_PER_JOB = 4
/** A job builds this long between two installs, on average. */
const BUILD_MS = 4_000
const PUBLISHERS = 2
const PUBLISH_PAUSE_MS = 500

type FormatId = keyof typeof UPSTREAMS
const FORMAT_IDS = Object.keys(UPSTREAMS) as FormatId[]

interface Job {
  readonly format: FormatId
  readonly client: NpmClient
  readonly packages: readonly BenchPackage[]
}

/** Milliseconds of each request, by the name of its figure. */
class Latencies {
  readonly #byName = new Map<string, number[]>()

  async time(name: string, request: () => Promise<unknown>): Promise<void> {
    const all = this.#byName.get(name) ?? []
    this.#byName.set(name, all)
    all.push(await timed(request))
  }

  /** Returns the figures so far, and begins anew. */
  take(phase: string): Figure[] {
    const named = [...this.#byName].sort(([one], [other]) => one.localeCompare(other))
    this.#byName.clear()
    return named.flatMap(([name, all]) => [
      valueFigure(`${phase}: ${name}, p50`, median(all), 'ms'),
      valueFigure(`${phase}: ${name}, p99`, percentile(all, 99), 'ms'),
    ])
  }
}

/** Twenty CI jobs install through a private cluster while two publish, first with a cold cache. */
export async function* teamDay(bed: Bed): AsyncIterable<Figure> {
  await using upstream = await startFilledUpstream()
  const cluster = await bed.cluster()
  await using admin = await claim(await cluster.leader())
  await admin.access.change(benchSigner, { action: 'setAccessMode', mode: 'private' })
  for (const protocol of FORMAT_IDS) await addUpstream(admin, protocol, upstream.url)
  const gateway = await startGateway(cluster)
  const newClient = async (role: 'reader' | 'publisher') => {
    const seed = randomBytes(32)
    await createToken(admin, seed, role, (MINUTES + 60) * 60_000)
    const client = new NpmClient(gateway.address, formatToken(seed))
    // Many new tokens at once from one address would be throttled.
    await client.get('/npm/-/whoami')
    return client
  }
  const memory = (when: string) => [
    valueFigure(`memory of a node ${when}`, Math.max(...cluster.nodes.map(residentMib)), 'MiB'),
    valueFigure(`memory of the gateway ${when}`, memoryMib(gateway.pid, 'VmRSS'), 'MiB'),
  ]
  const latencies = new Latencies()
  const newest = new Map<FormatId, BenchPackage>()
  let published = 0
  let isOver = false
  const random = new SeededRandom(1)

  const publishAllDay = async (client: NpmClient) => {
    while (!isOver) {
      const format = FORMAT_IDS[published % FORMAT_IDS.length] as FormatId
      const made = await BENCH_FORMATS[format].make('ours', 'acme', `lib${published++}`)
      await latencies.time('publish', () => publishTo(client, made))
      newest.set(format, made)
      await pause(PUBLISH_PAUSE_MS)
    }
  }
  // Each install also takes the team's newest package, which no cache has yet.
  const install = ({ format, client, packages }: Job) =>
    rateOfAll([packages, newest.get(format) ?? []].flat(), IN_FLIGHT_PER_JOB, async ({ lookups, file }) => {
      for (const path of [...lookups, file])
        await latencies.time(BENCH_FORMATS[format].title, () => client.get(path, '*/*'))
    })
  const installAllDay = async (job: Job) => {
    while (!isOver) {
      await pause(random.below(2 * BUILD_MS))
      await install(job)
    }
  }
  try {
    const jobs: Job[] = []
    for (const [format, all] of upstream.packages)
      for (let at = 0; at < JOBS_PER_FORMAT; at++) {
        const from = (at * all.length) / JOBS_PER_FORMAT
        const packages = [...all, ...all].slice(from, from + all.length / 2)
        jobs.push({ format, packages, client: await newClient('reader') })
      }
    const publishers = await Promise.all(Array.from({ length: PUBLISHERS }, () => newClient('publisher')))
    const publishing = Promise.all(publishers.map(publishAllDay))
    await Promise.race([publishing, Promise.all(jobs.map(install))])
    yield* latencies.take('cold')
    const working = Promise.all([publishing, ...jobs.map(installAllDay)])
    for (const third of [1, 2, 3]) {
      await Promise.race([working, pause((MINUTES * 60_000) / 3)])
      yield* memory(`after ${Math.round((10 * third * MINUTES) / 3) / 10} minutes`)
    }
    isOver = true
    await working
    yield* latencies.take('warm')
  } finally {
    isOver = true
    gateway.stop()
  }
}

function addUpstream({ access }: MarketplaceClient, protocol: FormatId, url: string): Promise<unknown> {
  const { path, packages } = UPSTREAMS[protocol]
  const settings = {
    upstream: toUpstreamName(protocol),
    protocol,
    url: url + path,
    mayBePrivate: true,
    tokenSha256: hash('sha256', UPSTREAM_TOKEN, 'hex'),
  }
  const patterns = [parsePatternArgument(packages, 'packages')]
  return access.changeWith(
    benchSigner,
    { action: 'setUpstream', ...settings, packages: patterns },
    UPSTREAM_TOKEN,
  )
}

/** Another registry, of one node, stands for the public ones. */
async function startFilledUpstream() {
  const cluster = await makeCluster({}, 1)
  await cluster.start()
  const gateway = await startGateway(cluster)
  const client = new NpmClient(gateway.address)
  const packages = new Map<FormatId, BenchPackage[]>()
  for (const format of FORMAT_IDS) {
    const names = Array.from({ length: PACKAGES_PER_FORMAT }, (_, at) => `lib${at}`)
    const all = await Promise.all(names.map((name) => BENCH_FORMATS[format].make('ours', 'public', name)))
    await rateOfAll(all, 4, (each) => publishTo(client, each))
    packages.set(format, all)
  }
  return {
    // Its documents name it by this host.
    url: gateway.address.replace('127.0.0.1', 'localhost'),
    packages,
    async [Symbol.asyncDispose]() {
      gateway.stop()
      await cluster.close()
    },
  }
}
