import { spawn } from 'node:child_process'
import { mkdir, writeFile } from 'node:fs/promises'
import { availableParallelism } from 'node:os'
import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { packArchive, readPackageFolder } from '../src/archive/package-folder.js'
import type { MarketplaceClient } from '../src/client/marketplace-client.js'
import { parsePackageId } from '../src/model/package-id.js'
import { buildFaultyPlugin } from '../test/plugins/faulty-plugin.js'
import type { Bed } from './bed.js'
import { type Figure, percentile, ratioFigure } from './figure.js'
import { load, openLoop } from './load.js'
import { claim, makeCluster, rootFile } from './nodes.js'
import { benchSigner, metadataOf } from './registration.js'

const SPELL_MS = 5_000
const WARM_ROUNDS = 3
/** Well below what the machine can do, so that a waiting time is the plugin's fault. */
const READS_PER_SECOND = 200
const WRITES_PER_SECOND = 40
const JUDGED_IN_FLIGHT = 4
const JUDGED_PAUSE_MS = 500
/** The plugin refuses, as it may. */
const REFUSE = 'repeat'
/**
 * The faults that share one spell of the sound plugin in each round. Busy ones take all the processor time that is left, which by itself slows the
 * disk of some machines. So what they are compared with has unrelated programs of the lowest priority beside it.
 */
const FAULTS = [
  { faults: ['loop', 'memory'], isBusy: true },
  { faults: ['recursion', 'giant output', 'other form'], isBusy: false },
] as const
const BURN = "require('node:os').setPriority(19); for (;;);"
const KIT = new URL(rootFile('examples/plugins/quality-score/assembly/kit.ts'))
const RULE = parsePackageId('bench/faulty@1.0.0')

/** How long others wait at a node while a plugin misbehaves there in each publish that it judges, beside one that refuses each as it should. */
export async function plugins(bed: Bed): Promise<Figure[]> {
  const cluster = await makeCluster()
  try {
    await cluster.start()
    await using client = await claim(await cluster.leader())
    await publishPlugin(client, join(bed.folder, 'plugin'))
    let made = 0
    const write = () => client.register({ metadata: metadataOf('plugins', made++), signers: [benchSigner] })
    const { id } = await write()
    /** @param does what the plugin does in each publish that it judges */
    const spell = async (does: string) => {
      await client.plugins.add(benchSigner, 'faulty', RULE, { settings: { does }, namespaces: ['judged'] })
      const rate = (perSecond: number) => ({ perSecond, forMs: SPELL_MS })
      const [reads, writes] = await Promise.all([
        openLoop(rate(READS_PER_SECOND), () => client.get(id)),
        openLoop(rate(WRITES_PER_SECOND), write),
        publishJudged(client, SPELL_MS),
      ])
      return { does, reads: percentile(reads, 99), writes: percentile(writes, 99) }
    }
    for (let round = 0; round < WARM_ROUNDS; round++) await spell(REFUSE)
    const figures: Figure[] = []
    for (const { faults, isBusy } of FAULTS) {
      const spells: { does: string; reads: number; writes: number }[] = []
      for (let round = 0; round < bed.rounds; round++) {
        const burning = Array.from({ length: isBusy ? availableParallelism() : 0 }, () =>
          spawn(process.execPath, ['-e', BURN]),
        )
        spells.push(await spell(REFUSE))
        for (const each of burning) each.kill('SIGKILL')
        for (const does of faults) spells.push(await spell(does))
      }
      for (const fault of faults)
        for (const what of ['reads', 'writes'] as const) {
          const of = (does: string) => spells.filter((each) => each.does === does).map((each) => each[what])
          figures.push(
            ratioFigure(
              `p99 of ${what}, a plugin with ${fault}`,
              'ms',
              of(fault),
              { name: 'a sound one', values: of(REFUSE) },
              { kind: 'ratio at most', of: 1.25 },
            ),
          )
        }
    }
    return figures
  } finally {
    await cluster.close()
  }
}

async function publishPlugin(client: MarketplaceClient, folder: string): Promise<void> {
  await mkdir(folder)
  const { namespace, name, version } = RULE
  const manifest = { namespace, name, version, kind: 'plugin' }
  const lines = Object.entries(manifest).map(([field, value]) => `${field} = "${value}"\n`)
  await writeFile(join(folder, 'package.toml'), `[package]\n${lines.join('')}`)
  await writeFile(join(folder, 'plugin.wasm'), await buildFaultyPlugin(1, KIT))
  const { manifest: read, files } = await readPackageFolder(folder)
  await using archive = await packArchive(files)
  await client.publish({ metadata: read.metadata, signers: [benchSigner] }, archive)
}

/** Publishes what the plugin judges, some at once. Each has to fail. */
async function publishJudged(client: MarketplaceClient, forMs: number): Promise<void> {
  const metadata = { ...metadataOf('judged', 0), id: parsePackageId('judged/package@1.0.0') }
  await load({ inFlight: JUDGED_IN_FLIGHT, forMs }, async () => {
    const failure = await client.register({ metadata, signers: [benchSigner] }).then(
      () => undefined,
      (error: Error) => error,
    )
    if (!failure?.message.includes('plugin faulty'))
      throw new Error(`not judged: ${failure?.message ?? 'it was published'}`)
    await pause(JUDGED_PAUSE_MS)
  })
}
