import { randomBytes } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { MarketplaceBuilder } from '../src/compose/marketplace-builder.js'
import { parsePackageId } from '../src/model/package-id.js'
import { Ed25519Signer } from '../src/trust/signer.js'
import { formatToken } from '../src/trust/token-text.js'
import type { Bed } from './bed.js'
import { type Figure, median, valueFigure } from './figure.js'
import { startGateway } from './gateway.js'
import { load, rounds, timed } from './load.js'
import { registerMany } from './many-packages.js'
import { processorMsOf, registryOf, rootFile } from './nodes.js'
import { NpmClient, npmArchive } from './npm-client.js'
import { metadataOf } from './registration.js'

const VERSIONS = 3_000
const PACKAGES = 10_000
const CHANGES = 9
const GOAL_MS = 50
const GOAL_KB = 150
const VIEWS = { inFlight: 1, forMs: 10_000, callsMax: 20 }

/** The pages of the web UI at one node with a gateway, one view after the other. */
export async function pages(bed: Bed): Promise<Figure[]> {
  const cluster = await bed.cluster(1)
  const node = await cluster.leader()
  const front = await startGateway(cluster)
  try {
    const npm = await publishVersions(cluster.endpoints, front.address)
    const registry = registryOf(node)
    await registerMany(registry, PACKAGES).finally(() => registry.close())
    const reader = new NpmClient(front.address)
    const get = (path: string) => reader.get(path, 'text/html')
    const spentMs = () => processorMsOf(node.child?.pid ?? 0) + processorMsOf(front.pid ?? 0)
    const figures = [
      valueFigure(
        '3,000 versions, the first view after a start',
        await timed(() => get('/packages/_/many/versions')),
        'ms',
      ),
      valueFigure('the first view after a change', median(await viewsAfterChanges(npm, get)), 'ms', GOAL_MS),
      valueFigure('10,000 packages, the first list after a start', await timed(() => get('/packages')), 'ms'),
    ]
    for (const [name, path] of [
      ['a package with one version', '/packages/_/one'],
      ['a package with 3,000 versions', '/packages/_/many'],
      ...['versions', 'dependents', 'trust'].map((tab) => [`its tab ${tab}`, `/packages/_/many/${tab}`]),
      ...['name', 'recent', 'downloads'].map((sort) => [
        `10,000 packages by ${sort}`,
        `/packages?sort=${sort}`,
      ]),
      ['the two of them for npm', '/packages?format=npm'],
    ] as [string, string][]) {
      await load(VIEWS, () => get(path))
      const beforeMs = spentMs()
      const { latenciesMs } = await load(VIEWS, () => get(path))
      const floor = { name: 'processor time', value: (spentMs() - beforeMs) / latenciesMs.length }
      figures.push({ ...valueFigure(name, median(latenciesMs), 'ms', GOAL_MS), others: [floor] })
    }
    const html = await (await fetch(`${front.address}/packages/_/many`)).text()
    let bytes = 0
    for (const path of new Set(['/packages/_/many', ...(html.match(/\/assets\/[^"]+/g) ?? [])]))
      bytes += await get(path)
    return [...figures, valueFigure('the first view with all its files', bytes / 1_000, 'KB', GOAL_KB)]
  } finally {
    front.stop()
  }
}

/** The latest versions come from npm, with the readme of this project. The others have only metadata. */
async function publishVersions(endpoints: readonly string[], address: string): Promise<NpmClient> {
  const seed = randomBytes(32)
  const signer = Ed25519Signer.fromSeed(seed)
  await using client = new MarketplaceBuilder().withCluster(endpoints).build()
  await load({ inFlight: 64, forMs: Number.POSITIVE_INFINITY, callsMax: VERSIONS - 1 }, (n) =>
    client.register({
      metadata: { ...metadataOf('many', n), id: parsePackageId(`many@1.${n}.0`) },
      signers: [signer],
    }),
  )
  const npm = new NpmClient(`${address}/npm`, formatToken(seed))
  const readme = readFileSync(new URL(rootFile('README.md')))
  for (const name of ['one', 'many'])
    await npm.publish(name, '2.0.0', await npmArchive(name, '2.0.0', 100, readme))
  return npm
}

/** @returns milliseconds of the view that follows each of some publishes */
async function viewsAfterChanges(npm: NpmClient, get: (path: string) => Promise<unknown>): Promise<number[]> {
  return rounds(CHANGES, async (round) => {
    const version = `0.0.${round + 1}`
    await npm.publish('many', version, await npmArchive('many', version, 100))
    // The other figures are of the version with the readme.
    await npm.put('/-/package/many/dist-tags/latest', Buffer.from('"2.0.0"'), 'application/json')
    return timed(() => get('/packages/_/many/versions'))
  })
}
