import type { Bed } from './bed.js'
import { atLeast, inTurns, startBoth } from './beside-gitea.js'
import { type Figure, ratioFigure } from './figure.js'
import { BENCH_FORMATS, type BenchFormat, type Product, publishTo } from './format-packages.js'
import type { Gitea } from './gitea.js'
import { load, rateOfAll } from './load.js'
import { NpmClient } from './npm-client.js'

const READS = { inFlight: 64, forMs: 1_000 }
const WRITES = { inFlight: 4, count: 60 }
/** Until then, V8 is still busy with optimizing the code of a node. */
const WARM_WRITES = 1_000

interface Side {
  readonly product: Product
  readonly client: NpmClient
}

/** Each format with the same 50 KB, at one node and at Gitea. */
export async function* formats(bed: Bed): AsyncIterable<Figure> {
  await using both = await startBoth(bed)
  const { ours, gitea } = both
  const { origin } = new URL(gitea.url)
  const first = new NpmClient(ours.url, ours.token)
  await load({ ...WRITES, forMs: Number.POSITIVE_INFINITY, callsMax: WARM_WRITES }, async (n) =>
    publishTo(first, await BENCH_FORMATS.npm.make('ours', 'acme', `warm${n}`)),
  )
  for (const [id, format] of Object.entries(BENCH_FORMATS)) {
    const sides: Side[] = [
      { product: 'ours', client: new NpmClient(ours.url, ours.token) },
      {
        product: 'gitea',
        client: new NpmClient(origin, id === 'oci' ? await imageToken(gitea) : gitea.token),
      },
    ]
    const figure = (what: string, unit: string, column: (at: number) => number[], goal?: number) =>
      ratioFigure(
        `${format.title}: ${what}`,
        unit,
        column(0),
        { name: 'Gitea', values: column(1) },
        goal === undefined ? undefined : atLeast(goal),
      )
    yield figure('write', 'packages/s', await writeRates(bed, sides, format), id === 'npm' ? 2 : undefined)
    yield figure('read', 'requests/s', await readRates(bed, sides, format))
  }
}

function writeRates(bed: Bed, sides: readonly Side[], format: BenchFormat) {
  let made = 0
  return inTurns(bed, sides, async ({ product, client }) => {
    const names = Array.from({ length: WRITES.count }, () => `written${made++}`)
    const packages = await Promise.all(names.map((name) => format.make(product, 'acme', name)))
    return rateOfAll(packages, WRITES.inFlight, (each) => publishTo(client, each))
  })
}

async function readRates(bed: Bed, sides: readonly Side[], format: BenchFormat) {
  const reads: (() => Promise<unknown>)[] = []
  for (const { product, client } of sides) {
    const made = await format.make(product, 'acme', 'read')
    await publishTo(client, made)
    reads.push(() => client.get(made.file, '*/*'))
  }
  return inTurns(bed, reads, async (read) => (await load(READS, read)).perSecond)
}

/** Gitea's images take a token of their own. */
async function imageToken({ url, token }: Gitea): Promise<string> {
  const headers = { authorization: `Basic ${btoa(`ada:${token}`)}` }
  const answer = await fetch(new URL('/v2/token', url), { headers })
  return ((await answer.json()) as { token: string }).token
}
