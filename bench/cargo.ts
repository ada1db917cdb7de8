import { randomBytes } from 'node:crypto'
import { mkdirSync } from 'node:fs'
import { join } from 'node:path'
import { bodyOf } from '../test/integration/crate-fixture.js'
import type { Bed } from './bed.js'
import { type Figure, ratioFigure } from './figure.js'
import { startGateway } from './gateway.js'
import { load, rateOfAll, rounds } from './load.js'
import { archiveOf, NpmClient } from './npm-client.js'
import { freeAddress, startNginx } from './python-peers.js'

const CRATE_BYTES = 50_000
const VERSIONS = 20
const READS = { inFlight: 64, forMs: 1_500 }
const PUBLISHES = { warm: 1_000, round: 100 }
const PUBLISH = '/api/v1/crates/new'
const INDEX_FILE = '/index/sm/al/small'
const DOWNLOAD = '/api/v1/crates/small/1.0.0/download'

/** The requests of cargo to one node, beside nginx with the same bytes in plain files. */
export async function cargo(bed: Bed): Promise<Figure[]> {
  const front = await startGateway(await bed.cluster(1))
  const [folder, host] = [join(bed.folder, 'nginx'), await freeAddress()]
  mkdirSync(join(folder, 'files'), { recursive: true })
  const site = `server { listen ${host}; root files; dav_methods PUT; create_full_put_path on; location = /health { return 200; } }`
  const stopNginx = await startNginx(folder, site, `http://${host}/health`)
  try {
    return await besideNginx(bed, new NpmClient(`${front.address}/cargo`), new NpmClient(`http://${host}`))
  } finally {
    front.stop()
    await stopNginx()
  }
}

async function besideNginx(bed: Bed, ours: NpmClient, nginx: NpmClient): Promise<Figure[]> {
  for (let n = 0; n < VERSIONS; n++) await ours.put(PUBLISH, await publishBody('small', `1.${n}.0`))
  for (const path of [INDEX_FILE, DOWNLOAD]) {
    const answer = await fetch(`${ours.registry}${path}`)
    await nginx.put(path, Buffer.from(await answer.arrayBuffer()))
  }
  const reads = (path: string) => async () => ({
    ours: (await load(READS, () => ours.get(path, '*/*'))).perSecond,
    nginx: (await load(READS, () => nginx.get(path, '*/*'))).perSecond,
  })
  let made = 0
  const publishes = async (round: number) => {
    const [count, inFlight] = round < 0 ? [PUBLISHES.warm, 8] : [PUBLISHES.round, 1]
    const bodies: Buffer[] = []
    while (bodies.length < count) bodies.push(await publishBody(`bench-${made++}`, '1.0.0'))
    return {
      ours: await rateOfAll(bodies, inFlight, (body) => ours.put(PUBLISH, body)),
      nginx: await rateOfAll(bodies, inFlight, (body) => nginx.put(`/crates/${made++}`, body)),
    }
  }
  const compare = async (name: string, round: typeof publishes) => {
    const results = await rounds(bed.rounds, round)
    const floor = { name: 'nginx, plain files', values: results.map((each) => each.nginx) }
    return ratioFigure(
      name,
      'requests/s',
      results.map((each) => each.ours),
      floor,
    )
  }
  return [
    await compare(`index file with ${VERSIONS} versions, 64 in flight`, reads(INDEX_FILE)),
    await compare('crate of 50 KB, 64 in flight', reads(DOWNLOAD)),
    await compare('publish of 50 KB, 1 in flight', publishes),
  ]
}

async function publishBody(name: string, version: string): Promise<Buffer> {
  const manifest = `[package]\nname = "${name}"\nversion = "${version}"\ndescription = "a crate of the bench"\nlicense = "MIT"\n`
  const crate = await archiveOf({
    [`${name}-${version}/Cargo.toml`]: Buffer.from(manifest),
    [`${name}-${version}/data.bin`]: randomBytes(CRATE_BYTES),
  })
  return bodyOf({ name, vers: version, deps: [] }, crate)
}
