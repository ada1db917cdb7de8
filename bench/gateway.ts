import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { setTimeout as pause } from 'node:timers/promises'
import { fileURLToPath } from 'node:url'
import { promisify } from 'node:util'
import { credentials } from '@grpc/grpc-js'
import { CLIENT_CHANNEL_OPTIONS } from '../src/rpc/http2-window.js'
import { createServiceClient } from '../src/rpc/services.js'
import { type Bed, BLOB_MIB } from './bed.js'
import { type Figure, median, ratioFigure, valueFigure } from './figure.js'
import { load, rounds, timed } from './load.js'
import { type NodeCluster, peakMibOf, registryOf, rootFile } from './nodes.js'
import { NpmClient, npmArchive } from './npm-client.js'
import { MIB } from './size.js'
import { startVerdaccio } from './verdaccio.js'

const FOR_MS = 2_000
const MANY_VERSIONS = 100
const PACKAGE_BYTES = 50_000
const LARGE_BYTES = 100_000_000
const AT_ONCE = { count: 20, bytes: 80_000_000 } as const
/** A follower that hears nothing for longer wants another leader. */
const ELECTION_MS = 400
const ASK_EVERY_MS = 5
const many = { inFlight: 64, forMs: FOR_MS }

/** npm's requests to the gateway of a cluster, beside those to verdaccio, which keeps files on one machine. */
export async function gateway(bed: Bed): Promise<Figure[]> {
  const cluster = await bed.cluster()
  const front = await startGateway(cluster)
  const verdaccio = await startVerdaccio()
  try {
    return await besideVerdaccio(bed, cluster, front.address, verdaccio.address)
  } finally {
    front.stop()
    await verdaccio.stop()
  }
}

async function besideVerdaccio(
  bed: Bed,
  cluster: NodeCluster,
  address: string,
  verdaccio: string,
): Promise<Figure[]> {
  const ours = new NpmClient(`${address}/npm`)
  const theirs = new NpmClient(verdaccio)
  const echo = await bed.echo()
  const large = await npmArchive('large', '1.0.0', BLOB_MIB * MIB)
  for (const client of [ours, theirs]) {
    await client.publish('small', '1.0.0', await npmArchive('small', '1.0.0', PACKAGE_BYTES))
    await client.publish('large', '1.0.0', large)
    for (let n = 0; n < MANY_VERSIONS; n++)
      await client.publish('many', `1.${n}.0`, await npmArchive('many', `1.${n}.0`, 100))
  }
  let made = 0
  let asked = 0
  const spell = async (client: NpmClient) => {
    const publish = async () => {
      const name = `bench-${made++}`
      await client.publish(name, '1.0.0', await npmArchive(name, '1.0.0', PACKAGE_BYTES))
    }
    return {
      packument: (await load(many, () => client.get('/small'))).perSecond,
      versions: (await load(many, () => client.get('/many'))).perSecond,
      tarball: (await load(many, () => client.tarball('small', '1.0.0'))).perSecond,
      search: (await load(many, () => client.get(`/-/v1/search?text=bench-${asked++}&size=20`))).perSecond,
      sameSearch: (await load(many, () => client.get('/-/v1/search?text=bench&size=20'))).perSecond,
      publish1: (await load({ inFlight: 1, forMs: FOR_MS }, publish)).perSecond,
      publish8: (await load({ inFlight: 8, forMs: FOR_MS }, publish)).perSecond,
      large: BLOB_MIB / ((await timed(() => client.tarball('large', '1.0.0'))) / 1_000),
    }
  }
  const results = await rounds(bed.rounds, async () => ({
    ours: await spell(ours),
    theirs: await spell(theirs),
    file: BLOB_MIB / ((await echo.fetchFile()) / 1_000),
  }))
  const beside = (name: string, what: keyof (typeof results)[number]['ours'], atLeast: number) =>
    ratioFigure(
      name,
      'requests/s',
      results.map((each) => each.ours[what]),
      { name: 'verdaccio', values: results.map((each) => each.theirs[what]) },
      { kind: 'ratio at least', of: atLeast },
    )
  return [
    await searchBesideGrpc(cluster, `${address}/api/v1`, bed.rounds),
    beside('npm document of a package, 64 in flight', 'packument', 3),
    beside(`the same with ${MANY_VERSIONS} versions`, 'versions', 20),
    beside('npm archive of 50 KB, 64 in flight', 'tarball', 2),
    beside('npm search, always another one, 64 in flight', 'search', 100),
    beside('the same search again and again', 'sameSearch', 100),
    beside('npm publish of 50 KB, 1 in flight', 'publish1', 1),
    beside('npm publish of 50 KB, 8 in flight', 'publish8', 1.5),
    ratioFigure(
      `npm archive of ${BLOB_MIB} MiB`,
      'MiB/s',
      results.map((each) => each.ours.large),
      { name: 'http stream of a file', values: results.map(({ file }) => file) },
      { kind: 'ratio at least', of: 0.6 },
    ),
    valueFigure(
      'slowest answer of a node while npm publishes 100 MB',
      median(await waitsDuringPublish(cluster, ours, bed.rounds)),
      'ms',
      ELECTION_MS,
    ),
  ]
}

/** Many large publishes at once, each of another package. */
export async function largePublishes(bed: Bed): Promise<Figure[]> {
  const front = await startGateway(await bed.cluster())
  try {
    const client = new NpmClient(`${front.address}/npm`)
    const bodies: [name: string, body: Buffer][] = []
    for (let n = 0; n < AT_ONCE.count; n++) {
      const name = `at-once-${n}`
      bodies.push([name, client.publishBody(name, '1.0.0', await npmArchive(name, '1.0.0', AT_ONCE.bytes))])
    }
    let failed = 0
    const fail = (error: unknown) => console.error(`${++failed}. failure: ${error}`)
    const ms = await timed(() => Promise.all(bodies.map((each) => client.send(...each).catch(fail))))
    return [
      valueFigure(
        `failures of ${AT_ONCE.count} npm publishes of ${AT_ONCE.bytes / 1e6} MB`,
        failed,
        'publishes',
        1,
      ),
      valueFigure('peak memory of the gateway', peakMibOf(front.pid), 'MiB', 250),
      valueFigure('time for all', ms / 1_000, 's'),
    ]
  } finally {
    front.stop()
  }
}

/** The same searches over HTTP and over gRPC, one after the other: what the gateway adds to an answer. */
async function searchBesideGrpc({ nodes }: NodeCluster, api: string, count: number): Promise<Figure> {
  const http = new NpmClient(api)
  const grpc = createServiceClient(
    'ggen.marketplace.v1.SearchService',
    nodes[0]?.client ?? '',
    credentials.createInsecure(),
    CLIENT_CHANNEL_OPTIONS,
  )
  // Always another one: an answer that is known costs the node little.
  const queryOf = (n: number) => `bench-${n}`
  const one = { inFlight: 1, forMs: FOR_MS }
  const results = await rounds(count, async () => {
    const overHttp = await load(one, (n) =>
      http.get(`/search?q=${encodeURIComponent(queryOf(2 * n))}&limit=20`),
    )
    const overGrpc = await load(one, (n) =>
      promisify(grpc.search.bind(grpc, { query: queryOf(2 * n + 1), pageSize: 20 }))(),
    )
    return { http: median(overHttp.latenciesMs), grpc: median(overGrpc.latenciesMs) }
  })
  grpc.close()
  return ratioFigure(
    'search over HTTP',
    'ms',
    results.map((each) => each.http),
    { name: 'the same over gRPC', values: results.map((each) => each.grpc) },
    { kind: 'ratio at most', of: 1.5 },
  )
}

/** Publishes large packages, and asks each node something all the while. @returns the longest wait in each round, in milliseconds */
async function waitsDuringPublish(
  { nodes }: NodeCluster,
  client: NpmClient,
  count: number,
): Promise<number[]> {
  const registries = nodes.map(registryOf)
  return rounds(count, async (n) => {
    const version = `1.0.${n + 1}`
    const body = client.publishBody('huge', version, await npmArchive('huge', version, LARGE_BYTES))
    let isOver = false
    const publish = client.send('huge', body).finally(() => {
      isOver = true
    })
    let longestMs = 0
    const watch = registries.map(async (registry) => {
      for (; !isOver; await pause(ASK_EVERY_MS)) {
        const waitedMs = await timed(() => new Promise((resolve) => registry.isYanked({}, resolve)))
        longestMs = Math.max(longestMs, waitedMs)
      }
    })
    await Promise.all([publish, ...watch])
    return longestMs
  })
}

/** Starts a gateway as a node starts it beside itself. */
export async function startGateway({
  endpoints,
  nodes,
}: NodeCluster): Promise<{ readonly address: string; readonly pid: number | undefined; stop(): void }> {
  const program = fileURLToPath(rootFile('dist/cli/main.js'))
  const packages = join(nodes[0]?.data ?? '', 'blobs')
  const child = spawn(
    process.execPath,
    [program, 'gateway', '--listen', '127.0.0.1:0', '--packages', packages],
    {
      stdio: ['ignore', 'inherit', 'pipe'],
      env: { ...process.env, GGEN_MARKET_ENDPOINTS: endpoints.join(',') },
    },
  )
  process.once('exit', () => child.kill('SIGKILL'))
  const lines = createInterface({ input: child.stderr })
  for await (const line of lines) {
    const address = /^npm: (http:\S+)\/npm\//.exec(line)?.[1]
    if (address !== undefined)
      return {
        address: address.replace('localhost', '127.0.0.1'),
        pid: child.pid,
        stop: () => child.kill('SIGTERM'),
      }
  }
  await once(child, 'exit')
  throw new Error('the gateway did not start')
}
