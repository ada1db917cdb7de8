import { execFile } from 'node:child_process'
import { randomBytes } from 'node:crypto'
import { appendFileSync, readdirSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { promisify } from 'node:util'
import { toAccountName } from '../src/access/account-name.js'
import type { MarketplaceClient } from '../src/client/marketplace-client.js'
import { Ed25519Signer } from '../src/trust/signer.js'
import { formatToken } from '../src/trust/token-text.js'
import { imageOf, pushImage } from '../test/integration/image-fixture.js'
import { osvRecord, sbomOf } from '../test/integration/sbom-fixture.js'
import type { Bed } from './bed.js'
import { type Figure, median, valueFigure } from './figure.js'
import { rateOfAll, rounds, timed } from './load.js'
import { claim, type NodeProcess, peakMib, rootFile } from './nodes.js'
import { benchSigner } from './registration.js'
import { MIB } from './size.js'

/** `QUICK=1` in the environment only shows that it runs. */
const SHARE = process.env.QUICK ? 0.01 : 1
const IMAGES = 10_000 * SHARE
const REPOSITORIES = 500 * SHARE
const COMPONENTS = { debian: 150, npm: 350 }
const NPM_NAMES = 20_000
/** Records of each ecosystem, and the releases or packages that each names. */
const RECORDS = [
  ['npm', 220_000, 1],
  ['PyPI', 20_000, 1],
  ['Debian', 55_000, 4],
  ['Ubuntu', 55_000, 8],
  ['Alpine', 5_000, 8],
] as const
const PEAK_MIB_MAX = 500

/** The import of many advisories, and `affected` among many images. */
export async function* inventory(bed: Bed): AsyncIterable<Figure> {
  const cluster = await bed.cluster(1)
  const node = await cluster.leader()
  await using admin = await claim(node)
  yield* importing(bed, node, admin)
  const numbers = Array.from({ length: IMAGES }, (_, at) => at)
  await rateOfAll(numbers, 16, async (at) => {
    const image = imageOf([`layer ${at}`])
    const repository = `team${at % 10}/app${at % REPOSITORIES}`
    await pushImage(admin, benchSigner, repository, image, `v${at}`)
    await pushImage(admin, benchSigner, repository, sbomOf(image, componentsOf(at)))
  })
  await admin.inventory.affected('npm-1')
  for (const [name, query, countMin] of [
    ['an advisory about few images', 'CVE-npm-30', 1],
    ['an advisory about all images', 'CVE-Debian-1', IMAGES],
    ['a package', 'npm:name-30', 1],
  ] as const) {
    const ask = async () => {
      const { total, pendingRepositories } = await admin.inventory.affectedPage(query)
      if (pendingRepositories > 0 || total < countMin) throw new Error(`${query} affects only ${total}`)
    }
    yield valueFigure(`affected: ${name}`, median(await rounds(bed.rounds, () => timed(ask))), 'ms', 1_000)
  }
  yield valueFigure('peak memory of the node', peakMib(node), 'MiB', PEAK_MIB_MAX)
  await cluster.kill(node)
  await cluster.start()
  await cluster.leader()
  yield valueFigure(
    'reading all SBOMs after a start',
    (await timed(() => admin.inventory.affected('npm-1'))) / 1_000,
    's',
  )
  yield valueFigure('peak memory after that', peakMib(node), 'MiB', PEAK_MIB_MAX)
}

async function* importing(bed: Bed, node: NodeProcess, admin: MarketplaceClient): AsyncIterable<Figure> {
  const path = join(bed.folder, 'osv.jsonl')
  for (const [ecosystem, count, packages] of RECORDS) {
    const lines = Array.from({ length: count * SHARE }, (_, at) =>
      JSON.stringify(recordOf(ecosystem, at, packages)),
    )
    appendFileSync(path, `${lines.join('\n')}\n`)
  }
  const seed = randomBytes(32)
  const { publicKey } = Ed25519Signer.fromSeed(seed)
  const token = {
    role: 'reader',
    scope: {},
    label: 'bench',
    untilMs: Date.now() + 86_400_000,
    advisories: true,
  } as const
  await admin.access.change(benchSigner, {
    action: 'createServiceToken',
    name: toAccountName('advisories'),
    publicKey,
    ...token,
  })
  const env = {
    GGEN_MARKET_HOME: bed.folder,
    GGEN_MARKET_ENDPOINTS: node.client,
    GGEN_MARKET_TOKEN: formatToken(seed),
  }
  const run = () =>
    promisify(execFile)(
      process.execPath,
      [fileURLToPath(rootFile('dist/cli/main.js')), 'import', 'advisories', path],
      { env },
    )
  yield valueFigure('first import of the advisories', (await timed(run)) / 1_000, 's')
  yield valueFigure('the same import again', (await timed(run)) / 1_000, 's')
  yield valueFigure('state after it', bytesIn(join(node.data, 'state-1')) / MIB, 'MiB')
  yield valueFigure('peak memory of the node in it', peakMib(node), 'MiB', PEAK_MIB_MAX)
}

/** A fifth of a distribution's records is about its kernel. */
function recordOf(ecosystem: string, at: number, packages: number): object {
  const fields = { aliases: [`CVE-${ecosystem}-${at}`], summary: randomBytes(60).toString('base64') }
  const id = `${ecosystem.toUpperCase()}-${at}`
  if (packages === 1) return osvRecord(id, ecosystem, `name-${at}`, '9.0.0', fields)
  const source = at % 5 === 0 ? 'linux' : `source-${at % 5_000}`
  const releaseOf = (number: number) => (ecosystem === 'Debian' ? `${11 + number}` : `${18 + number}.04`)
  const all = Array.from({ length: packages }, (_, number) =>
    osvRecord(id, `${ecosystem}:${releaseOf(number)}`, source, '9.0', fields),
  )
  return { ...all[0], affected: all.flatMap(({ affected }) => affected) }
}

/** All images have the same system in one of twenty states. Each repository has its own libraries, in one of five versions. */
function componentsOf(image: number): string[] {
  const system = Array.from(
    { length: COMPONENTS.debian },
    (_, at) => `pkg:deb/debian/lib${at}@1.${image % 20}-1?arch=amd64&upstream=source-${at}&distro=debian-12`,
  )
  const libraries = Array.from({ length: COMPONENTS.npm }, (_, at) => {
    const name = ((image % REPOSITORIES) * 37 + at * 3) % NPM_NAMES
    return `pkg:npm/name-${name}@1.${Math.floor(image / REPOSITORIES) % 5}.0`
  })
  return [...system, ...libraries]
}

function bytesIn(folder: string): number {
  const files = readdirSync(folder, { recursive: true, withFileTypes: true }).filter((entry) =>
    entry.isFile(),
  )
  return files.reduce(
    (sum, { parentPath, name }) =>
      sum + (statSync(join(parentPath, name), { throwIfNoEntry: false })?.size ?? 0),
    0,
  )
}
