import { execFile } from 'node:child_process'
import { createHash, randomBytes } from 'node:crypto'
import { mkdirSync, readdirSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { promisify } from 'node:util'
import {
  collect,
  MarketplaceBuilder,
  type MarketplaceClient,
  packArchive,
  readPackageFolder,
} from 'ggen-marketplace'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { ProcessCluster } from '../../test/chaos/process-cluster.mjs'
import { credentials, startS3 } from '../s3/test/s3-server.mjs'
import { addPythonRelease, expectPythonRelease, PYTHON_FILES } from './python-release.js'

// Three members with a bucket behind their disks, which take less than the packages need.

const COUNT = 30
const SIZE_BYTES = 100_000
const LIMIT_BYTES = 1_500_000

let s3: Awaited<ReturnType<typeof startS3>>
let cluster: ProcessCluster
let client: MarketplaceClient
const published = []

const numbersOf = async ({ http }) => {
  const text = await (await fetch(`http://${http}/metrics`)).text()
  return (name) => Number(new RegExp(`^ggen_${name} (.+)$`, 'm').exec(text)?.[1])
}
const filesOn = ({ data }) =>
  readdirSync(join(data, 'blobs'), { recursive: true }).filter((name) => /^..\/[0-9a-f]{62}$/.test(name))
const eventually = (ask) => expect.poll(ask, { timeout: 150_000, interval: 500 })

async function publish(number) {
  const folder = join(cluster.folder, `p${number}`)
  mkdirSync(folder)
  writeFileSync(join(folder, 'package.json'), JSON.stringify({ name: `@shelf/p${number}`, version: '1.0.0' }))
  writeFileSync(join(folder, 'noise'), randomBytes(SIZE_BYTES))
  const { manifest, files } = await readPackageFolder(folder)
  await using archive = await packArchive(files)
  await client.publish({ metadata: manifest.metadata, signers: [publish.signer] }, archive)
  published.push({ id: manifest.metadata.id, sha256: archive.sha256 })
}

const download = async (from, { id, sha256 }) => {
  const bytes = await collect(from.download({ sha256, id }))
  expect(createHash('sha256').update(bytes).digest('hex')).toBe(sha256)
}

beforeAll(async () => {
  s3 = await startS3()
  await s3.createBucket('packages')
  process.env.AWS_ACCESS_KEY_ID = credentials.accessKeyId
  process.env.AWS_SECRET_ACCESS_KEY = credentials.secretAccessKey
  cluster = await ProcessCluster.make(3, {
    settings: {
      GGEN_MARKET_BACKEND_BYTES: `s3://packages/team?endpoint=${s3.endpoint}`,
      GGEN_MARKET_BLOBS_DISK_BYTES_MAX: LIMIT_BYTES,
    },
  })
  await cluster.start()
  client = new MarketplaceBuilder().withCluster(cluster.nodes.map((node) => node.client)).build()
  publish.signer = client.crypto.generateKeypair()
}, 300_000)

afterAll(async () => {
  await client?.close()
  await cluster?.close()
  await s3?.close()
})

test('a bucket follows the disks, which then keep to their limit, and every package can still be read', async () => {
  for (let number = 0; number < COUNT; number++) await publish(number)
  const sizes = () => cluster.nodes.map((node) => filesOn(node).length * SIZE_BYTES <= LIMIT_BYTES)
  await eventually(sizes).toEqual([true, true, true])
  const kept = new Set(cluster.nodes.flatMap(filesOn))
  expect(kept.size).toBeLessThan(COUNT)
  for (const node of cluster.nodes) {
    const numbers = await numbersOf(node)
    expect([numbers('blobs_missing'), numbers('copies_waiting')]).toEqual([0, 0])
    const one = new MarketplaceBuilder().withCluster([node.client]).build()
    for (const each of published) await download(one, each)
    await one.close()
  }
  const backup = join(cluster.folder, 'backup')
  const program = fileURLToPath(new URL('../../dist/cli/main.js', import.meta.url))
  const env = {
    ...process.env,
    GGEN_MARKET_HOME: cluster.folder,
    GGEN_MARKET_ENDPOINTS: cluster.endpoints.join(),
  }
  for (const args of [[backup], ['--check', backup]])
    await promisify(execFile)(process.execPath, [program, 'cluster', 'backup', ...args], { env })
  expect(
    readdirSync(join(backup, 'blobs'), { recursive: true }).filter((name) => name.length > 60),
  ).toHaveLength(COUNT)
})

test('without the bucket, publishes go on; it catches up afterwards, even if the leader was killed', async () => {
  await s3.stop()
  const before = published.length
  for (let number = COUNT; number < COUNT + 5; number++) await publish(number)
  const late = published.slice(before)
  const waiting = async () =>
    Math.max(
      ...(await Promise.all(cluster.nodes.map(async (node) => (await numbersOf(node))('copies_waiting')))),
    )
  await eventually(waiting).toBeGreaterThanOrEqual(5)
  const leader = await cluster.leader()
  await cluster.kill(leader)
  cluster.launch(leader)
  await cluster.ready(leader)
  await s3.start()
  const lacking = async () => {
    const keys = await s3.keys('team')
    return published.filter(({ sha256 }) => !keys.some((key) => key.endsWith(sha256))).length
  }
  await eventually(lacking).toBe(0)
  for (const each of late) await download(client, each)
})

test('a node without a limit gets every package back', async () => {
  const [node] = cluster.nodes
  await cluster.kill(node)
  cluster.settings.GGEN_MARKET_BLOBS_DISK_BYTES_MAX = '0'
  cluster.launch(node)
  await cluster.ready(node)
  await eventually(() => filesOn(node).length).toBe(published.length)
  expect((await numbersOf(node))('blobs_missing')).toBe(0)
})

test('the files of a Python release reach the bucket, and are served when no disk has them', async () => {
  await addPythonRelease(client)
  const lacking = async () => {
    const keys = await s3.keys('team')
    return PYTHON_FILES.filter(({ sha256 }) => !keys.some((key) => key.endsWith(sha256))).length
  }
  await eventually(lacking).toBe(0)
  for (const node of cluster.nodes) await cluster.kill(node)
  for (const node of cluster.nodes) {
    for (const name of filesOn(node)) rmSync(join(node.data, 'blobs', name))
    cluster.launch(node)
  }
  for (const node of cluster.nodes) await cluster.ready(node)
  await expectPythonRelease(client)
})
