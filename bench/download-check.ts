import assert from 'node:assert/strict'
import { randomBytes } from 'node:crypto'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { BlobPaths } from '../src/blob/blob-path.js'
import { sha256Hex } from '../src/trust/sha256.js'
import { formatToken } from '../src/trust/token-text.js'
import { imageOf, pushImage } from '../test/integration/image-fixture.js'
import type { Bed } from './bed.js'
import { type Figure, ratioFigure } from './figure.js'
import { startGateway } from './gateway.js'
import { HttpReader } from './http-reader.js'
import { rounds, timed } from './load.js'
import { claim, processorMsOf, rootFile } from './nodes.js'
import { benchSigner } from './registration.js'
import { MIB } from './size.js'

/** `downloads` is for one turn. Gateways cache the first two sizes in memory, and read the others from the disk each time. */
const FILES = [
  { name: '16 KiB', sizeBytes: 16 * 1_024, downloads: 5 },
  { name: '1 MiB', sizeBytes: MIB, downloads: 5 },
  { name: '4 MiB', sizeBytes: 4 * MIB, downloads: 4 },
  { name: '32 MiB', sizeBytes: 32 * MIB, downloads: 1 },
] as const
/** Turns of each gateway in a round. They are short, so that other work on the machine slows both alike. */
const TURNS = 24
const REPOSITORY = 'acme/web'
/** An open registry accepts any token, and does not throttle it. */
const TOKEN = formatToken(randomBytes(32))

type Gateway = Awaited<ReturnType<typeof startGateway>>

interface Cost {
  readonly wallMs: number
  readonly processorMs: number
}

/** Warm downloads from a gateway, beside those from one that does not check files. */
export async function* downloadCheck(bed: Bed): AsyncIterable<Figure> {
  const cluster = await bed.cluster(1)
  const node = await cluster.leader()
  const paths = new BlobPaths(join(node.data, 'blobs'))
  await using admin = await claim(node)
  const program = fileURLToPath(rootFile('dist/cli/main.js'))
  const preload = new URL('./unchecked-gateway.js', import.meta.url).href
  const checked = await startGateway(cluster)
  const unchecked = await startGateway(cluster, ['--import', preload, program])
  try {
    for (const { name, sizeBytes, downloads } of FILES) {
      const layer = randomBytes(sizeBytes)
      const sha256 = sha256Hex(layer)
      await pushImage(admin, benchSigner, REPOSITORY, imageOf([layer]), `t${sizeBytes}`)
      const path = `/v2/${REPOSITORY}/blobs/sha256:${sha256}`
      const results = await rounds(bed.rounds, () => inTurns(checked, unchecked, path, downloads))
      if (sizeBytes > MIB) {
        // The figures mean nothing unless exactly one of the gateways notices damage.
        writeFileSync(paths.blob(sha256), 'damage', { flag: 'r+' })
        await meterOf(unchecked).download(path)
        await assert.rejects(meterOf(checked).download(path))
      }
      const mib = (TURNS * downloads * sizeBytes) / MIB
      const columns = (of: (cost: Cost) => number) =>
        [
          results.map(([ours]) => of(ours)),
          { name: 'unchecked', values: results.map(([, other]) => of(other)) },
        ] as const
      const speeds = columns(({ wallMs }) => mib / (wallMs / 1_000))
      yield ratioFigure(`download of ${name}`, 'MiB/s', ...speeds, { kind: 'ratio at least', of: 0.9 })
      const costs = columns(({ processorMs }) => processorMs / mib)
      yield ratioFigure(`processor time of the gateway, ${name}`, 'ms/MiB', ...costs)
    }
  } finally {
    checked.stop()
    unchecked.stop()
  }
}

async function inTurns(
  first: Gateway,
  second: Gateway,
  path: string,
  downloads: number,
): Promise<[Cost, Cost]> {
  const one = meterOf(first)
  const other = meterOf(second)
  for (let turn = 0; turn < TURNS; turn++)
    for (const meter of turn % 2 === 0 ? [one, other] : [other, one])
      for (let done = 0; done < downloads; done++) await meter.download(path)
  return [one.cost(), other.cost()]
}

function meterOf({ address, pid = 0 }: Gateway): { download(path: string): Promise<void>; cost(): Cost } {
  const reader = new HttpReader(new URL(address))
  const beforeMs = processorMsOf(pid)
  let wallMs = 0
  return {
    async download(path) {
      wallMs += await timed(() => reader.get(path, '*/*', TOKEN))
    },
    cost: () => ({ wallMs, processorMs: processorMsOf(pid) - beforeMs }),
  }
}
