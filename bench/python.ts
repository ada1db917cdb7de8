import { execFile } from 'node:child_process'
import { createHash, hash, randomBytes } from 'node:crypto'
import { createReadStream } from 'node:fs'
import { writeFile } from 'node:fs/promises'
import { Agent, request } from 'node:http'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { toAccountName } from '../src/access/account-name.js'
import { Ed25519Signer } from '../src/trust/signer.js'
import { formatToken } from '../src/trust/token-text.js'
import { type DistributionOptions, wheelOf } from '../test/integration/wheel-fixture.js'
import type { Bed } from './bed.js'
import { type Figure, median, ratioFigure, valueFigure } from './figure.js'
import { startGateway } from './gateway.js'
import { load, rateOfAll, rounds, timed } from './load.js'
import { claim, peakMib, peakMibOf } from './nodes.js'
import { NpmClient } from './npm-client.js'
import { basicAuthorization, type PythonIndex, startDevpi, startPypiserver } from './python-peers.js'
import { pythonPrograms } from './python-tools.js'
import { benchSigner } from './registration.js'

/** `QUICK=1` in the environment only shows that it runs. */
const SIZES = process.env.QUICK
  ? { forMs: 100, manyFiles: 20, uploads: 8, largeMib: 32 }
  : { forMs: 1_000, manyFiles: 1_000, uploads: 128, largeMib: 2_048 }
const WHEEL_BYTES = 50_000
const FILES_PER_RELEASE = 10
const IN_FLIGHT = 64
/** Fewer, because the peers need many seconds for 64 pages with 1,000 files. */
const WARM_UP_IN_FLIGHT = 8
const PEAK_MIB_MAX = 400
/** As pip sends it. */
const ACCEPT =
  'application/vnd.pypi.simple.v1+json, application/vnd.pypi.simple.v1+html; q=0.1, text/html; q=0.01'
const SEED = randomBytes(32)
const TOKEN = formatToken(SEED)
const agent = new Agent({ keepAlive: true, maxSockets: IN_FLIGHT })

/** The requests of pip and twine to one node, beside those to devpi-server and pypiserver. */
export async function* python(bed: Bed): AsyncIterable<Figure> {
  const front = await startGateway(await bed.cluster(1))
  const ours = {
    simple: `${front.address}/pypi/simple`,
    upload: `${front.address}/pypi/`,
    login: `__token__:${TOKEN}`,
    stop: async () => front.stop(),
  }
  const pypiserver = await startPypiserver(join(bed.folder, 'pypiserver'))
  const { alone, behindNginx } = await startDevpi(join(bed.folder, 'devpi'))
  const peers = { pypiserver, 'devpi-server': alone, 'devpi-server behind nginx': behindNginx }
  try {
    yield* besidePeers(bed, ours, peers, [ours, pypiserver, alone])
  } finally {
    await Promise.all([ours, ...Object.values(peers)].map((index) => index.stop()))
  }
}

/** @param stores one index for each place where files are kept */
async function* besidePeers(
  bed: Bed,
  ours: PythonIndex,
  peers: Readonly<Record<string, PythonIndex>>,
  stores: readonly PythonIndex[],
): AsyncIterable<Figure> {
  /** Returns requests a second. */
  type Rate = (inFlight: number) => Promise<number>
  const compare = async (
    name: string,
    atLeast: number,
    rateOf: (index: PythonIndex) => Rate | Promise<Rate>,
  ) => {
    const measures = await Promise.all([ours, ...Object.values(peers)].map(rateOf))
    const results = await rounds(bed.rounds, async (round) => {
      const rates: number[] = []
      for (const measure of measures) rates.push(await measure(round < 0 ? WARM_UP_IN_FLIGHT : IN_FLIGHT))
      return rates
    })
    const column = (at: number) => results.map((rates) => rates[at] ?? Number.NaN)
    const [fastest, ...others] = Object.keys(peers)
      .map((peer, at) => ({ name: peer, values: column(at + 1), value: median(column(at + 1)) }))
      .sort((a, b) => b.value - a.value)
    const goal = { kind: 'ratio at least', of: atLeast } as const
    return {
      ...ratioFigure(name, 'requests/s', column(0), fastest ?? { name: '', values: [] }, goal),
      others: others.map(({ name, value }) => ({ name, value })),
    }
  }
  const page = (project: string) => (index: PythonIndex) => reading(`${index.simple}/${project}/`, ACCEPT)
  const sized = (name: string) => ({ name, version: '1.0', files: { 'data.bin': randomBytes(WHEEL_BYTES) } })

  // In this order, because each file in its folder slows all answers of pypiserver.
  for (const index of stores) await upload(index, formOf(sized('small')))
  yield compare(`project page, ${IN_FLIGHT} in flight`, 5, page('small'))
  yield compare('wheel of 50 KB', 2, async (index) => reading(await wheelLink(index.simple, 'small'), '*/*'))
  const fill = (index: PythonIndex) =>
    load({ inFlight: 4, forMs: Number.POSITIVE_INFINITY, callsMax: SIZES.manyFiles }, (n) => {
      const version = `1.${Math.floor(n / FILES_PER_RELEASE)}`
      return upload(index, formOf({ name: 'many', version, tag: `py3${n % FILES_PER_RELEASE}-none-any` }))
    })
  await Promise.all(stores.map(fill))
  yield compare(`project page with ${SIZES.manyFiles.toLocaleString('en-US')} files`, 5, page('many'))
  let made = 0
  yield compare('upload of a wheel of 50 KB', 1, (index) => (inFlight) => {
    const forms = Array.from({ length: SIZES.uploads }, () => formOf(sized(`bench-n${made++}`)))
    return rateOfAll(forms, inFlight, (form) => upload(index, form))
  })
}

function reading(address: string, accept: string): (inFlight: number) => Promise<number> {
  const { origin, pathname } = new URL(address)
  const client = new NpmClient(origin)
  return async (inFlight) =>
    (await load({ inFlight, forMs: SIZES.forMs }, () => client.get(pathname, accept))).perSecond
}

async function wheelLink(simple: string, project: string): Promise<string> {
  const page = await fetch(`${simple}/${project}/`, { headers: { accept: 'text/html' } })
  const link = /href="([^"#]+\.whl)/.exec(await page.text())?.[1]
  if (link === undefined) throw new Error(`${page.url} has no wheel`)
  return new URL(link, page.url).href
}

interface UploadForm {
  readonly name: string
  readonly boundary: string
  readonly body: Buffer
}

/** Makes a wheel, and what twine sends for it. */
function formOf(options: DistributionOptions): UploadForm {
  const { name, bytes } = wheelOf(options)
  const fields = {
    ':action': 'file_upload',
    protocol_version: '1',
    metadata_version: '2.4',
    name: options.name,
    version: options.version,
    filetype: 'bdist_wheel',
    pyversion: 'py3',
    sha256_digest: hash('sha256', bytes, 'hex'),
  }
  const boundary = fields.sha256_digest
  const part = (field: string) => `--${boundary}\r\nContent-Disposition: form-data; name="${field}"`
  const body = Buffer.concat([
    ...Object.entries(fields).map(([field, value]) => Buffer.from(`${part(field)}\r\n\r\n${value}\r\n`)),
    Buffer.from(`${part('content')}; filename="${name}"\r\nContent-Type: application/octet-stream\r\n\r\n`),
    bytes,
    Buffer.from(`\r\n--${boundary}--\r\n`),
  ])
  return { name, boundary, body }
}

function upload(index: PythonIndex, { name, boundary, body }: UploadForm): Promise<void> {
  const headers = {
    'content-type': `multipart/form-data; boundary=${boundary}`,
    authorization: basicAuthorization(index.login),
  }
  return new Promise((resolve, reject) => {
    const call = request(index.upload, { method: 'POST', agent, headers }, (answer) => {
      answer.resume().on('error', reject)
      answer.on('end', () => {
        if (answer.statusCode === 200) resolve()
        else
          reject(
            new Error(`upload of ${name} to ${index.upload}: ${answer.statusCode} ${answer.statusMessage}`),
          )
      })
    })
    call.on('error', reject).end(body)
  })
}

const ADD_DATA = `
import os, sys, zipfile
chunk = os.urandom(2 ** 20)
with zipfile.ZipFile(sys.argv[1], "a") as wheel, wheel.open("large/data.bin", "w", force_zip64=True) as data:
    for _ in range(int(sys.argv[2])): data.write(chunk)
`

/** uv publishes one large wheel to three nodes, and it is downloaded again. */
export async function largeWheel(bed: Bed): Promise<Figure[]> {
  const { largeMib } = SIZES
  const run = (name: string, ...args: string[]) =>
    promisify(execFile)(join(pythonPrograms('clients'), name), args)
  const { name, bytes } = wheelOf({ name: 'large', version: '1.0' })
  const path = join(bed.folder, name)
  await writeFile(path, bytes)
  await run('python', '-c', ADD_DATA, path, String(largeMib))
  const expected = await sha256Of(createReadStream(path))
  const cluster = await bed.cluster()
  // Files above 1 GiB need the role publisher.
  await using admin = await claim(await cluster.leader())
  const { publicKey } = Ed25519Signer.fromSeed(SEED)
  await admin.access.change(benchSigner, {
    action: 'createToken',
    name: toAccountName('bench'),
    publicKey,
    role: 'publisher',
    scope: {},
    label: 'uv',
    untilMs: Date.now() + 3_600_000,
  })
  const front = await startGateway(cluster)
  try {
    const to = ['--trusted-publishing', 'never', '--publish-url', `${front.address}/pypi/`, '--token', TOKEN]
    const uploadMs = await timed(() => run('uv', '--no-config', '--no-cache', 'publish', ...to, path))
    const downloadMs = await timed(async () => {
      const { body } = await fetch(await wheelLink(`${front.address}/pypi/simple`, 'large'))
      if ((await sha256Of(body as unknown as AsyncIterable<Uint8Array>)) !== expected)
        throw new Error('the large wheel came back with other bytes')
    })
    return [
      valueFigure(
        `uv publish of ${largeMib.toLocaleString('en-US')} MiB`,
        largeMib / (uploadMs / 1_000),
        'MiB/s',
      ),
      valueFigure('its download', largeMib / (downloadMs / 1_000), 'MiB/s'),
      valueFigure('peak memory of the gateway', peakMibOf(front.pid), 'MiB', PEAK_MIB_MAX),
      ...cluster.nodes.map((node) =>
        valueFigure(`peak memory of ${node.id}`, peakMib(node), 'MiB', PEAK_MIB_MAX),
      ),
    ]
  } finally {
    front.stop()
  }
}

async function sha256Of(chunks: AsyncIterable<Uint8Array>): Promise<string> {
  const digest = createHash('sha256')
  for await (const chunk of chunks) digest.update(chunk)
  return digest.digest('hex')
}
