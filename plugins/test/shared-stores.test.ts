import { execFile, spawn } from 'node:child_process'
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { fileURLToPath } from 'node:url'
import { promisify } from 'node:util'
import { MarketplaceBuilder, parsePackageId, parsePackageRef } from 'ggen-marketplace'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { freePorts } from '../../test/chaos/node-facts.mjs'
import { Server } from '../postgres/test/server.mjs'
import { credentials, startS3 } from '../s3/test/s3-server.mjs'
import { addImage, expectImage, IMAGE } from './pushed-image.js'
import { addPythonRelease, expectPythonRelease, PYTHON_FILES } from './python-release.js'

// Three nodes without disks of their own: PostgreSQL orders the writes, and a bucket has the packages.

const START_MS = 60_000
const run = promisify(execFile)
const program = fileURLToPath(new URL('../../dist/cli/main.js', import.meta.url))
const folder = mkdtempSync(join(tmpdir(), 'ggen-shared-stores-'))
const env = {
  ...process.env,
  GGEN_MARKET_HOME: join(folder, 'home'),
  AWS_EC2_METADATA_DISABLED: 'true',
  AWS_ACCESS_KEY_ID: credentials.accessKeyId,
  AWS_SECRET_ACCESS_KEY: credentials.secretAccessKey,
}
let postgres: Server | undefined
let s3: Awaited<ReturnType<typeof startS3>> | undefined
const nodes = []

function startNode(node) {
  const flags = {
    '--node-id': node.id,
    '--data': join(folder, node.id),
    '--listen': node.client,
    '--http-listen': node.http,
    '--gateway-listen': node.gateway,
    '--order': postgres.url(),
    '--bytes': `s3://packages/team?endpoint=${s3.endpoint}`,
  }
  node.log = join(folder, `${node.id}.log`)
  const script = `exec "$0" "$@" >> ${node.log} 2>&1`
  node.process = spawn(
    'bash',
    ['-c', script, process.execPath, program, 'serve', ...Object.entries(flags).flat()],
    {
      env,
      stdio: 'ignore',
    },
  )
}

async function untilReady({ http, log }) {
  let reasons = ''
  for (const endMs = Date.now() + START_MS; Date.now() < endMs; await pause(100)) {
    const answer = await fetch(`http://${http}/readyz`).catch(() => undefined)
    if (answer?.status === 200) return
    reasons = (await answer?.text()) ?? 'no answer'
  }
  throw new Error(`the node is not ready: ${reasons}\n${readFileSync(log, 'utf8').slice(-2_000)}`)
}

async function market(...args) {
  const GGEN_MARKET_ENDPOINTS = nodes.map(({ client }) => client).join(',')
  return (
    await run(process.execPath, [program, ...args], { env: { ...env, GGEN_MARKET_ENDPOINTS }, cwd: folder })
  ).stdout
}

beforeAll(async () => {
  postgres = new Server()
  s3 = await startS3()
  await s3.createBucket('packages')
  const ports = await freePorts(9)
  for (const [at, id] of ['node-1', 'node-2', 'node-3'].entries()) {
    const [client, http, gateway] = ports.slice(at * 3).map((port) => `127.0.0.1:${port}`)
    nodes.push({ id, client, http, gateway })
    startNode(nodes[at])
  }
  for (const node of nodes) await untilReady(node)
}, 300_000)

afterAll(async () => {
  for (const node of nodes) node.process?.kill('SIGKILL')
  await s3?.close()
  postgres?.remove()
  rmSync(folder, { recursive: true, force: true, maxRetries: 10, retryDelay: 100 })
})

test('what one node publishes, the others find, install and show', async () => {
  const hello = join(folder, 'hello')
  mkdirSync(hello)
  writeFileSync(
    join(hello, 'package.json'),
    JSON.stringify({ name: '@tour/hello', version: '1.0.0', license: 'MIT' }),
  )
  await market('publish', hello)
  expect(await market('search', 'hello')).toContain('tour/hello@1.0.0')
  expect(await market('add', 'tour/hello')).toContain('installed tour/hello@1.0.0')
  expect(await market('cluster', 'status')).toContain('on shared stores')
  const app = join(folder, 'app')
  mkdirSync(app)
  const registry = `http://localhost:${nodes[1].gateway.split(':')[1]}/npm/`
  await run('npm', ['install', '@tour/hello', '--registry', registry, '--no-audit', '--no-fund'], {
    cwd: app,
    env,
  })
  expect(JSON.parse(readFileSync(join(app, 'node_modules/@tour/hello/package.json'), 'utf8')).version).toBe(
    '1.0.0',
  )
  const [{ keys }, { versions }] = await Promise.all(
    ['-/npm/v1/keys', '@tour%2fhello'].map(async (path) => (await fetch(`${registry}${path}`)).json()),
  )
  expect(keys.map(({ keyid }) => keyid)).toContain(versions['1.0.0'].dist.signatures[0].keyid)
})

test('an image that one node takes, the others serve', async () => {
  await using first = new MarketplaceBuilder().withCluster([nodes[0].client]).build()
  await using second = new MarketplaceBuilder().withCluster([nodes[1].client]).build()
  await addImage(first)
  await expectImage(second)
  const answer = await fetch(`http://${nodes[2].gateway}/v2/images/web/manifests/v1`)
  expect(await answer.text()).toBe(String(IMAGE.bytes))
})

test('the Python files that one node takes, the others list and serve, with their metadata', async () => {
  await using first = new MarketplaceBuilder().withCluster([nodes[0].client]).build()
  await using second = new MarketplaceBuilder().withCluster([nodes[1].client]).build()
  await addPythonRelease(first)
  await expectPythonRelease(second)
  const read = async (path) => (await fetch(`http://${nodes[2].gateway}/pypi/${path}`)).text()
  const [, large] = PYTHON_FILES
  expect(await read('simple/demo/')).toContain(`#sha256=${large.sha256}`)
  expect(await read(`files/demo/${large.name}.metadata`)).toContain('Version: 1.0+cpu\n')
})

test('nothing acknowledged is lost while nodes and PostgreSQL are killed under load', async () => {
  const client = new MarketplaceBuilder()
    .withCluster(nodes.map((node) => node.client))
    .withTimes({ writeTotalMs: 120_000 })
    .build()
  const signer = client.crypto.generateKeypair()
  const parts = {
    kind: 'library',
    authors: [],
    keywords: [],
    categories: [],
    capabilities: [],
    dependencies: [],
  }
  const acknowledged = []
  let isOver = false
  // Every node applies every write, so one that is behind gains little on writers at full speed. They pause while it catches up.
  let caughtUp = Promise.resolve()
  const writers = Array.from({ length: 8 }, async (_, writer) => {
    for (let count = 0; !isOver; count++) {
      const id = parsePackageId(`storm/p${writer}@1.${count}.0`)
      const { created } = await client.register({ metadata: { ...parts, id }, signers: [signer] })
      expect(created).toBe(true)
      acknowledged.push(id)
      await caughtUp
    }
  })
  for (const node of nodes) {
    const before = acknowledged.length
    await expect.poll(() => acknowledged.length, { timeout: 60_000 }).toBeGreaterThan(before + 20)
    node.process.kill('SIGKILL')
    startNode(node)
    await expect.poll(() => acknowledged.length, { timeout: 60_000 }).toBeGreaterThan(before + 60)
    postgres.stop('immediate')
    await pause(500)
    postgres.start()
    const afterCrash = acknowledged.length
    await expect.poll(() => acknowledged.length, { timeout: 60_000 }).toBeGreaterThan(afterCrash + 20)
    caughtUp = untilReady(node)
    await caughtUp
  }
  isOver = true
  await Promise.all(writers)
  await client.close()
  for (const node of nodes) {
    const one = new MarketplaceBuilder().withCluster([node.client]).build()
    for (let writer = 0; writer < 8; writer++) {
      const { versions } = await one.listVersions(parsePackageRef(`storm/p${writer}`))
      const wanted = acknowledged.filter(({ name }) => name === `p${writer}`).length
      expect([node.id, writer, versions.length]).toEqual([node.id, writer, wanted])
    }
    await one.close()
  }
}, 300_000)
