import { fileURLToPath } from 'node:url'
import { MarketplaceBuilder } from '../src/compose/marketplace-builder.js'
import type { Bed } from './bed.js'
import { type Figure, ratioFigure } from './figure.js'
import { load, rounds } from './load.js'
import { makeCluster, type NodeCluster, processorMs, rootFile } from './nodes.js'
import { benchSigner, metadataOf } from './registration.js'

/** Twice as many as the search index commits at once. So each spell pays for its own commits. */
const SPELL_WRITES = 10_000

/** Each is compared with nodes that import a module which takes it away. */
const PARTS = [
  { part: 'a search index', name: 'without', module: './unindexed-node.js' },
  { part: 'a signed log', name: 'unsigned', module: './unsigned-node.js' },
] as const

/** The same registrations on usual nodes, and on others that lack one part. */
export async function writeCost(bed: Bed): Promise<Figure[]> {
  const clusters = [await makeCluster()]
  for (const { module } of PARTS)
    clusters.push(await makeCluster({ NODE_OPTIONS: `--import=${new URL(module, import.meta.url)}` }))
  try {
    for (const cluster of clusters) {
      // In the bundle, no part could be replaced.
      cluster.program = fileURLToPath(rootFile('.build/src/main.js'))
      await cluster.start()
    }
    const results = await rounds(bed.rounds, async (round) => {
      const spells: Awaited<ReturnType<typeof spell>>[] = []
      // Each round begins with another one.
      for (const turn of clusters.keys()) {
        const at = (turn + round + 1) % clusters.length
        spells[at] = await spell(clusters[at] as NodeCluster, round)
      }
      return spells
    })
    return PARTS.flatMap(({ part, name }, at) => {
      const sides = (what: 'perSecond' | 'eachMs') => {
        const of = (cluster: number) => results.map((spells) => spells[cluster]?.[what] ?? Number.NaN)
        return [of(0), { name, values: of(at + 1) }] as const
      }
      return [
        ratioFigure(`Register, 64 in flight, with ${part}`, 'calls/s', ...sides('perSecond'), {
          kind: 'ratio at least',
          of: 0.9,
        }),
        ratioFigure('its processor time, all nodes', 'ms', ...sides('eachMs'), {
          kind: 'ratio at most',
          of: 1.1,
        }),
      ]
    })
  } finally {
    for (const cluster of clusters) await cluster.close()
  }
}

async function spell(cluster: NodeCluster, round: number): Promise<{ perSecond: number; eachMs: number }> {
  await using client = new MarketplaceBuilder().withCluster([(await cluster.leader()).client]).build()
  const spentMs = () => cluster.nodes.reduce((sum, node) => sum + processorMs(node), 0)
  const beganMs = spentMs()
  const { perSecond, latenciesMs } = await load(
    { inFlight: 64, forMs: 120_000, callsMax: SPELL_WRITES },
    (n) => client.register({ metadata: metadataOf(`cost-${round + 1}`, n), signers: [benchSigner] }),
  )
  return { perSecond, eachMs: (spentMs() - beganMs) / latenciesMs.length }
}
