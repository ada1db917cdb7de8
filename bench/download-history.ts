import { randomBytes } from 'node:crypto'
import { setTimeout as pause } from 'node:timers/promises'
import { EVERYWHERE } from '../src/access/policy-scope.js'
import { formatToken } from '../src/trust/token-text.js'
import type { Bed } from './bed.js'
import { type Figure, ratioFigure } from './figure.js'
import { startGateway } from './gateway.js'
import { rateOfAll, rounds, timed } from './load.js'
import { claim, createToken, makeCluster, processorMs, processorMsOf } from './nodes.js'
import { NpmClient, npmArchive } from './npm-client.js'
import { benchSigner } from './registration.js'

const PACKAGES = 500
const PACKAGE_BYTES = 50_000
const TOKENS = 4
const IN_FLIGHT = 64
/** Turns of each registry in a round. They are short, so that other work on the machine slows both alike. */
const TURNS = 10
/** After this, the gateway has reported the downloads, and the node has written them. */
const WRITTEN_MS = 6_500

const NAMES = Array.from({ length: PACKAGES }, (_, at) => `file-${at}`)

type Registry = Awaited<ReturnType<typeof startRegistry>>

/** Downloads from a registry with the download history, beside those from one without. */
export async function* downloadHistory(bed: Bed): AsyncIterable<Figure> {
  await using on = await startRegistry(true)
  await using off = await startRegistry(false)
  const results = await rounds(bed.rounds, () => inTurns([on, off]))
  const sides = (what: 'perSecond' | 'eachUs') => {
    const of = (at: number) => results.map((costs) => costs[at]?.[what] ?? Number.NaN)
    return [of(0), { name: 'without', values: of(1) }] as const
  }
  yield ratioFigure('downloads of 50 KB, with the history', 'requests/s', ...sides('perSecond'), {
    kind: 'ratio at least',
    of: 0.95,
  })
  yield ratioFigure('their processor time, node and gateway', 'µs', ...sides('eachUs'), {
    kind: 'ratio at most',
    of: 1.05,
  })
}

/** In each turn, every token downloads every file. The tokens are new, so the first turn writes a row for each download. */
async function inTurns(registries: readonly Registry[]) {
  const sides = []
  for (const registry of registries) {
    const clients = await Promise.all(Array.from({ length: TOKENS }, () => registry.newClient('reader')))
    const downloads = NAMES.flatMap((name) => clients.map((client) => () => client.tarball(name, '1.0.0')))
    sides.push({ registry, downloads, wallMs: 0, beganMs: registry.spentMs() })
  }
  for (let turn = 0; turn < TURNS; turn++)
    for (const side of turn % 2 === 0 ? sides : sides.toReversed())
      side.wallMs += await timed(() => rateOfAll(side.downloads, IN_FLIGHT, (download) => download()))
  await pause(WRITTEN_MS)
  const count = TURNS * TOKENS * PACKAGES
  return sides.map(({ registry, wallMs, beganMs }) => ({
    perSecond: count / (wallMs / 1_000),
    eachUs: (1_000 * (registry.spentMs() - beganMs)) / count,
  }))
}

async function startRegistry(downloadHistory: boolean) {
  const cluster = await makeCluster({}, 1)
  await cluster.start()
  const node = await cluster.leader()
  const admin = await claim(node)
  await admin.access.change(benchSigner, { action: 'setPolicy', namespace: EVERYWHERE, downloadHistory })
  const gateway = await startGateway(cluster)
  const newClient = async (role: 'reader' | 'publisher') => {
    const seed = randomBytes(32)
    await createToken(admin, seed, role)
    const client = new NpmClient(`${gateway.address}/npm`, formatToken(seed))
    // Many requests at once with a new token would be throttled.
    await client.get('/-/whoami')
    return client
  }
  const publisher = await newClient('publisher')
  await rateOfAll(NAMES, 8, async (name) =>
    publisher.publish(name, '1.0.0', await npmArchive(name, '1.0.0', PACKAGE_BYTES)),
  )
  return {
    newClient,
    spentMs: () => processorMs(node) + processorMsOf(gateway.pid ?? 0),
    async [Symbol.asyncDispose]() {
      gateway.stop()
      await admin.close()
      await cluster.close()
    },
  }
}
