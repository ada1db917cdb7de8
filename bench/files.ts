import { randomBytes } from 'node:crypto'
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { sha256Hex } from '../src/trust/sha256.js'
import { formatToken } from '../src/trust/token-text.js'
import { bodyOf } from '../test/integration/crate-fixture.js'
import { imageOf, pushOverHttp } from '../test/integration/image-fixture.js'
import type { Bed } from './bed.js'
import { type Figure, ratioFigure } from './figure.js'
import { startGateway } from './gateway.js'
import { HttpReader } from './http-reader.js'
import { rounds, timed } from './load.js'
import { claim, createToken } from './nodes.js'
import { archiveOf } from './npm-client.js'
import { freeAddress, startNginx } from './python-peers.js'
import { MIB } from './size.js'

/** `downloads` is for one turn. The gateway has the first size in memory, and reads the others from the disk. */
const SIZES = [
  { name: '50 KB', sizeBytes: 50_000, downloads: 200 },
  { name: '4 MiB', sizeBytes: 4 * MIB, downloads: 8 },
  { name: '64 MiB', sizeBytes: 64 * MIB, downloads: 1 },
] as const
/** Turns of each address in a round. They are short, so that other work on the machine slows all alike. */
const TURNS = 8
const SEED = randomBytes(32)
const TOKEN = formatToken(SEED)

/** Downloads of a plain file, beside the same bytes as a crate, as a layer, and from nginx. */
export async function* files(bed: Bed): AsyncIterable<Figure> {
  const cluster = await bed.cluster(1)
  await using admin = await claim(await cluster.leader())
  await createToken(admin, SEED, 'publisher')
  const front = await startGateway(cluster)
  const folder = join(bed.folder, 'nginx')
  const host = await freeAddress()
  mkdirSync(join(folder, 'files'), { recursive: true })
  const site = `server { listen ${host}; root files; keepalive_requests 100000; location = /health { return 200; } }`
  const stopNginx = await startNginx(folder, site, `http://${host}/health`)
  try {
    for (const { name, sizeBytes, downloads } of SIZES) {
      const { bytes, urls } = await publishInEachFormat(front.address, sizeBytes)
      writeFileSync(join(folder, 'files/file'), bytes)
      const all = [...urls, `http://${host}/file`]
      const results = await rounds(bed.rounds, () => speedsInTurns(all, downloads))
      const column = (at: number) => results.map((speeds) => speeds[at] ?? Number.NaN)
      for (const [at, other] of ['crate', 'layer', 'nginx'].entries()) {
        const goal = other === 'nginx' ? undefined : ({ kind: 'ratio at least', of: 0.9 } as const)
        const floor = { name: other, values: column(at + 1) }
        yield ratioFigure(`file of ${name}, beside ${other}`, 'MiB/s', column(0), floor, goal)
      }
    }
  } finally {
    front.stop()
    await stopNginx()
  }
}

/** @returns the addresses of the file, the crate and the layer */
async function publishInEachFormat(gateway: string, sizeBytes: number) {
  const name = `size${sizeBytes}`
  const bytes = await archiveOf({
    [`${name}-1.0.0/Cargo.toml`]: Buffer.from(`[package]\nname = "${name}"\nversion = "1.0.0"\n`),
    [`${name}-1.0.0/data.bin`]: randomBytes(sizeBytes),
  })
  await put(`${gateway}/files/bench/${name}`, bytes)
  await put(`${gateway}/cargo/api/v1/crates/new`, bodyOf({ name, vers: '1.0.0', deps: [] }, bytes))
  await pushOverHttp(gateway, TOKEN, 'bench/web', imageOf([bytes]), name)
  const paths = [
    `/files/bench/${name}`,
    `/cargo/api/v1/crates/${name}/1.0.0/download`,
    `/v2/bench/web/blobs/sha256:${sha256Hex(bytes)}`,
  ]
  return { bytes, urls: paths.map((path) => gateway + path) }
}

async function put(url: string, body: Buffer): Promise<void> {
  const headers = { authorization: `Bearer ${TOKEN}` }
  const answer = await fetch(url, { method: 'PUT', headers, body: body as BodyInit })
  if (!answer.ok) throw new Error(`${url}: ${answer.status} ${await answer.text()}`)
}

/** @returns MiB/s for each address */
async function speedsInTurns(urls: readonly string[], downloads: number): Promise<number[]> {
  const meters = urls.map((text) => {
    const url = new URL(text)
    return { path: url.pathname, reader: new HttpReader(url), bytes: 0, ms: 0 }
  })
  for (let turn = 0; turn < TURNS; turn++)
    for (const meter of turn % 2 === 0 ? meters : meters.toReversed())
      meter.ms += await timed(async () => {
        for (let done = 0; done < downloads; done++)
          meter.bytes += await meter.reader.get(meter.path, '*/*', TOKEN)
      })
  return meters.map(({ bytes, ms }) => bytes / MIB / (ms / 1_000))
}
