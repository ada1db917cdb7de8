import { fileURLToPath } from 'node:url'
import { MarketplaceBuilder } from '../src/compose/marketplace-builder.js'
import type { Bed } from './bed.js'
import { type Figure, ratioFigure } from './figure.js'
import { load, rounds } from './load.js'
import { makeCluster, type NodeCluster, processorMs, rootFile } from './nodes.js'
import { benchSigner, metadataOf } from './registration.js'

/** Twice as many as the search index commits at once. So each spell pays for its own commits. */
const SPELL_WRITES = 10_000

/** Nodes that differ from the usual ones. */
interface OtherNodes {
  readonly name: string
  /** Their `NODE_OPTIONS`. */
  readonly options: string
}

/** What the search index costs each write. */
export function indexing(bed: Bed): Promise<Figure[]> {
  const options = `--import=${new URL('./unindexed-node.js', import.meta.url)}`
  return writeCost(bed, 'a search index', { name: 'without', options })
}

/** The same registrations on usual nodes, and on others that lack one part. */
export async function writeCost(bed: Bed, part: string, { name, options }: OtherNodes): Promise<Figure[]> {
  const usual = await makeCluster()
  const other = await makeCluster({ NODE_OPTIONS: options })
  try {
    for (const cluster of [usual, other]) {
      // In the bundle, no part could be replaced.
      cluster.program = fileURLToPath(rootFile('.build/src/cli/main.js'))
      await cluster.start()
    }
    // In turns, so that neither always comes after the other.
    const results = await rounds(bed.rounds, async (round) =>
      round % 2 === 0
        ? { usual: await spell(usual, round), other: await spell(other, round) }
        : { other: await spell(other, round), usual: await spell(usual, round) },
    )
    const sides = (what: 'perSecond' | 'eachMs') =>
      [
        results.map((each) => each.usual[what]),
        { name, values: results.map((each) => each.other[what]) },
      ] as const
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
  } finally {
    await usual.close()
    await other.close()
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
