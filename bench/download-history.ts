import { randomBytes } from 'node:crypto'
import { setTimeout as pause } from 'node:timers/promises'
import { EVERYWHERE } from '../src/access/policy-scope.js'
import { formatToken } from '../src/trust/token-text.js'
import type { Bed } from './bed.js'
import { type Figure, ratioFigure } from './figure.js'
import { startGateway } from './gateway.js'
import { load, rateOfAll, rounds } from './load.js'
import { claim, createToken, processorMs, processorMsOf } from './nodes.js'
import { NpmClient, npmArchive } from './npm-client.js'
import { benchSigner } from './registration.js'

const PACKAGES = 500
const PACKAGE_BYTES = 50_000
const TOKENS = 4
const SPELL = { inFlight: 64, forMs: 5_000 }
/** After this, the gateway has reported the downloads, and the node has written them. */
const WRITTEN_MS = 6_500

/** Downloads with the download history, beside those without. */
export async function* downloadHistory(bed: Bed): AsyncIterable<Figure> {
  const cluster = await bed.cluster(1)
  const node = await cluster.leader()
  await using admin = await claim(node)
  const gateway = await startGateway(cluster)
  const newClient = async (role: 'reader' | 'publisher') => {
    const seed = randomBytes(32)
    await createToken(admin, seed, role)
    return new NpmClient(`${gateway.address}/npm`, formatToken(seed))
  }
  const spentMs = () => processorMs(node) + processorMsOf(gateway.pid ?? 0)
  const spell = async (downloadHistory: boolean) => {
    await admin.access.change(benchSigner, { action: 'setPolicy', namespace: EVERYWHERE, downloadHistory })
    // New tokens, so that each file gets new rows.
    const clients = await Promise.all(Array.from({ length: TOKENS }, () => newClient('reader')))
    const beganMs = spentMs()
    const { perSecond, latenciesMs } = await load(SPELL, (n) => {
      const client = clients[n % TOKENS] as NpmClient
      return client.tarball(`file-${Math.floor(n / TOKENS) % PACKAGES}`, '1.0.0')
    })
    await pause(WRITTEN_MS)
    return { perSecond, eachUs: (1_000 * (spentMs() - beganMs)) / latenciesMs.length }
  }
  try {
    const publisher = await newClient('publisher')
    const names = Array.from({ length: PACKAGES }, (_, at) => `file-${at}`)
    await rateOfAll(names, 8, async (name) =>
      publisher.publish(name, '1.0.0', await npmArchive(name, '1.0.0', PACKAGE_BYTES)),
    )
    const results = await rounds(bed.rounds, async () => ({ on: await spell(true), off: await spell(false) }))
    const sides = (what: 'perSecond' | 'eachUs') =>
      [
        results.map(({ on }) => on[what]),
        { name: 'without', values: results.map(({ off }) => off[what]) },
      ] as const
    yield ratioFigure('downloads of 50 KB, with the history', 'requests/s', ...sides('perSecond'), {
      kind: 'ratio at least',
      of: 0.95,
    })
    yield ratioFigure('their processor time, node and gateway', 'µs', ...sides('eachUs'), {
      kind: 'ratio at most',
      of: 1.05,
    })
  } finally {
    gateway.stop()
  }
}
