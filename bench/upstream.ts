import assert from 'node:assert/strict'
import { fork } from 'node:child_process'
import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { get, type IncomingMessage } from 'node:http'
import { finished } from 'node:stream/promises'
import { toNamePattern, toUpstreamName } from '../src/access/upstream/upstream.js'
import type { MarketplaceClient } from '../src/client/marketplace-client.js'
import { formatToken } from '../src/trust/token-text.js'
import type { Bed } from './bed.js'
import { type Figure, ratioFigure, valueFigure } from './figure.js'
import { startGateway } from './gateway.js'
import { rateOfAll, rounds } from './load.js'
import { claim, peakMib, peakMibOf } from './nodes.js'
import { NpmClient } from './npm-client.js'
import { benchSigner } from './registration.js'
import { MIB } from './size.js'
import { startVerdaccio } from './verdaccio.js'

/** `QUICK=1` in the environment only shows that it runs. */
const SIZES = process.env.QUICK ? { fileMib: 32, packages: 50 } : { fileMib: 1_024, packages: 1_000 }
const UPSTREAM_MIB_PER_SECOND = 50
const CLIENTS = 20
const PEAK_MIB_MAX = 300
/** npm's `maxsockets`. */
const IN_FLIGHT = 15
/** An open registry accepts any token, and does not throttle it. */
const TOKEN = formatToken(randomBytes(32))

/** A wheel that is not cached, through the registry and straight from its upstream. */
export async function* upstreamFile(bed: Bed): AsyncIterable<Figure> {
  using upstream = await startUpstream(SIZES.fileMib)
  const cluster = await bed.cluster()
  await using admin = await claim(await cluster.leader())
  await addUpstream(admin, 'pypi', `${upstream.url}/simple`)
  const gateway = await startGateway(cluster)
  const wheel = (version: number) => `large-${version}-py3-none-any.whl`
  const throughRegistry = (version: number) =>
    download(`${gateway.address}/pypi/files/large/${wheel(version)}`)
  const downloads = async () => Number(await (await fetch(`${upstream.url}/downloads`)).text())
  try {
    const direct = await download(`${upstream.url}/files/${wheel(1)}`)
    const ours = await throughRegistry(1)
    yield valueFigure('first byte', ours.firstByteMs, 'ms', 1_000)
    const floor = { name: 'directly', values: [direct.seconds] }
    yield ratioFigure('whole file', 's', [ours.seconds], floor, { kind: 'ratio at most', of: 1.2 })
    await admin.upstreams.store('pypi', 'large', wheel(1))
    const before = await downloads()
    const all = await Promise.all(Array.from({ length: CLIENTS }, () => throughRegistry(2)))
    await admin.upstreams.store('pypi', 'large', wheel(2))
    yield valueFigure(`${CLIENTS} clients: downloads at the upstream`, (await downloads()) - before, '', 2)
    yield valueFigure(
      `${CLIENTS} clients: the last has the file`,
      Math.max(...all.map(({ seconds }) => seconds)),
      's',
    )
    yield valueFigure('peak memory of a node', Math.max(...cluster.nodes.map(peakMib)), 'MiB', PEAK_MIB_MAX)
    yield valueFigure('peak memory of the gateway', peakMibOf(gateway.pid), 'MiB', PEAK_MIB_MAX)
  } finally {
    gateway.stop()
  }
}

/** Small packages that are not cached, through three nodes and through verdaccio. */
export async function* upstreamPackages(bed: Bed): AsyncIterable<Figure> {
  using upstream = await startUpstream(1)
  const cluster = await bed.cluster()
  await using admin = await claim(await cluster.leader())
  await addUpstream(admin, 'npm', upstream.url)
  const gateway = await startGateway(cluster)
  const verdaccio = await startVerdaccio({ uplink: upstream.url })
  try {
    const results = await rounds(bed.rounds, async (round) => {
      const names = Array.from({ length: SIZES.packages }, (_, at) => `cold-${round + 1}-${at}`)
      const theirs = await installRate(new NpmClient(verdaccio.address), names)
      const ours = await installRate(new NpmClient(`${gateway.address}/npm`, TOKEN), names)
      // The nodes must be idle in the next round.
      await rateOfAll(names, IN_FLIGHT, (name) => admin.upstreams.store('npm', name, '1.0.0'))
      return { ours, theirs }
    })
    const floor = { name: 'verdaccio', values: results.map(({ theirs }) => theirs) }
    const rates = results.map(({ ours }) => ours)
    yield ratioFigure('cold fetch, three nodes', 'packages/s', rates, floor, {
      kind: 'ratio at least',
      of: 1,
    })
  } finally {
    gateway.stop()
    await verdaccio.stop()
  }
}

function installRate(client: NpmClient, names: readonly string[]): Promise<number> {
  return rateOfAll(names, IN_FLIGHT, async (name) => {
    await client.get(`/${name}`)
    await client.tarball(name, '1.0.0')
  })
}

async function download(url: string): Promise<{ readonly firstByteMs: number; readonly seconds: number }> {
  const startMs = performance.now()
  const request = get(url, { agent: false, headers: { authorization: `Bearer ${TOKEN}` } })
  const [answer] = (await once(request, 'response')) as [IncomingMessage]
  let firstByteMs: number | undefined
  let bytes = 0
  answer.on('data', (chunk: Buffer) => {
    firstByteMs ??= performance.now() - startMs
    bytes += chunk.length
  })
  await finished(answer)
  assert(firstByteMs !== undefined && bytes === SIZES.fileMib * MIB, `${url} gave ${bytes} bytes`)
  return { firstByteMs, seconds: (performance.now() - startMs) / 1_000 }
}

function addUpstream({ access }: MarketplaceClient, protocol: 'npm' | 'pypi', url: string): Promise<unknown> {
  const settings = { upstream: toUpstreamName('bench'), protocol, url, packages: [toNamePattern('*')] }
  return access.change(benchSigner, { action: 'setUpstream', ...settings, mayBePrivate: true })
}

export async function startUpstream(fileMib: number): Promise<Disposable & { readonly url: string }> {
  const settings = [fileMib, UPSTREAM_MIB_PER_SECOND].map(String)
  const child = fork(new URL('./upstream-main.js', import.meta.url), settings)
  const [port] = await once(child, 'message')
  return { url: `http://127.0.0.1:${port}`, [Symbol.dispose]: () => void child.kill() }
}
