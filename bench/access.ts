import type { AccessMode } from '../src/access/mode.js'
import { parsePackageId } from '../src/model/package-id.js'
import type { Bed } from './bed.js'
import { type Figure, ratioFigure } from './figure.js'
import { load, rounds } from './load.js'
import { claim, makeCluster } from './nodes.js'
import { benchSigner } from './registration.js'

const SPELL_MS = 2_000

/** The same calls by the same admin, while everybody may make them and while only accounts with a role may. */
export async function access(bed: Bed): Promise<Figure[]> {
  const cluster = await makeCluster()
  try {
    await cluster.start()
    await using client = await claim(await cluster.leader())
    let made = 0
    const spell = async (mode: AccessMode) => {
      await client.access.change(benchSigner, { action: 'setAccessMode', mode })
      const register = () => {
        const id = parsePackageId(`bench/access-${made++}@1.0.0`)
        const metadata = {
          id,
          kind: 'library',
          authors: [],
          keywords: [],
          categories: [],
          capabilities: [],
          dependencies: [],
        }
        return client.register({ metadata, signers: [benchSigner] })
      }
      const first = await register()
      const writes = await load({ inFlight: 64, forMs: SPELL_MS }, register)
      const reads = await load({ inFlight: 64, forMs: SPELL_MS }, () => client.get(first.id))
      return { writes: writes.perSecond, reads: reads.perSecond }
    }
    await spell('open')
    const results = await rounds(bed.rounds, async () => ({
      open: await spell('open'),
      private: await spell('private'),
    }))
    const compared = (name: string, what: 'writes' | 'reads') =>
      ratioFigure(
        name,
        'calls/s',
        results.map((each) => each.private[what]),
        { name: 'open', values: results.map((each) => each.open[what]) },
        { kind: 'ratio at least', of: 0.85 },
      )
    return [
      compared('Register, 64 in flight, private registry', 'writes'),
      compared('Get, linearizable, 64 in flight, private registry', 'reads'),
    ]
  } finally {
    await cluster.close()
  }
}
