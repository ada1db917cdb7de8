// Demonstrates the local cluster: import, search, resolve, publish while the leader is killed, and install from another node.
import { spawn, spawnSync } from 'node:child_process'
import { randomBytes } from 'node:crypto'
import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { fileURLToPath } from 'node:url'
import { MarketplaceBuilder } from '../dist/compose/marketplace-builder.js'
import { Ed25519Signer } from '../dist/trust/signer.js'

const root = dirname(dirname(fileURLToPath(import.meta.url)))
const main = join(root, 'dist/cli/main.js')
const nodes = [1, 2, 3].map((i) => ({
  id: `node-${i}`,
  client: `127.0.0.1:740${i}`,
  pidFile: join(root, `.cluster/node-${i}/pid`),
}))
const endpoints = nodes.map((node) => node.client)
const work = mkdtempSync(join(tmpdir(), 'ggen-market-demo-'))
process.on('exit', () => rmSync(work, { recursive: true, force: true }))

const title = (text) => console.log(`\n━━ ${text}`)

function fail(text) {
  console.error(`\nmake demo: ${text}`)
  process.exit(1)
}

/** Runs a command and prints it with its output, as in a terminal. */
function cli(args, { at = endpoints, cwd = root, quiet = false } = {}) {
  console.log(`$ ggen-market ${args.join(' ')}`)
  const env = { ...process.env, GGEN_MARKET_ENDPOINTS: at.join(',') }
  const ran = spawnSync(process.execPath, [main, ...args], {
    cwd,
    env,
    encoding: 'utf8',
    stdio: ['ignore', 'pipe', 'inherit'],
    maxBuffer: 64 * 1024 * 1024,
  })
  if (!quiet) process.stdout.write(ran.stdout)
  if (ran.status !== 0)
    fail(`ggen-market ${args.join(' ')} failed with exit code ${ran.status}:\n${ran.stdout}`)
  return ran.stdout
}

async function status(client) {
  return client.clusterStatus()
}

title('Import all npm packages that this checkout uses')
cli(['import', 'node_modules', join(root, 'node_modules')])

title('Search')
cli(['search', 'protocol buffers'])

title('Resolve')
cli(['resolve', 'grpc/grpc-js@^1.0.0'])

title('Publish in a loop, and kill the leader with kill -9')
const run = randomBytes(3).toString('hex')
const signer = Ed25519Signer.fromSeed(randomBytes(32))
const client = new MarketplaceBuilder().withCluster(endpoints).build()
const acknowledged = []
let stop = false
let failure
const publishing = (async () => {
  for (let n = 0; !stop; n++) {
    const id = { namespace: `demo-${run}`, name: 'heartbeat', version: `1.0.${n}` }
    const metadata = {
      id,
      kind: 'library',
      description: 'published while the leader dies',
      authors: [],
      keywords: [],
      categories: [],
      capabilities: [],
      dependencies: [],
    }
    try {
      await client.register({ metadata, signers: [signer] })
      acknowledged.push({ id, at: performance.now() })
    } catch (error) {
      failure = error
      return
    }
  }
})()
while (acknowledged.length < 50 && failure === undefined) await pause(10)
if (failure !== undefined) fail(failure.message)

const observer = new MarketplaceBuilder().withCluster(endpoints).build()
const leaderId = (await status(observer)).leader
const leader = nodes.find((node) => node.id === leaderId)
if (leader === undefined) fail('the cluster has no leader; check `ggen-market cluster status`')
const pid = Number(readFileSync(leader.pidFile, 'utf8'))
const killedAt = performance.now()
process.kill(pid, 'SIGKILL')
console.log(`killed the leader ${leader.id} (pid ${pid}) after ${acknowledged.length} acknowledged versions`)

const deadline = killedAt + 60_000
/**
 * The first write that another node acknowledged after the kill. It follows a gap of more than 20 ms, and that gap is the fail-over time.
 */
const after = () =>
  acknowledged.find(({ at }, i) => at > killedAt && at - (acknowledged[i - 1]?.at ?? killedAt) > 20)
while (after() === undefined && performance.now() < deadline && failure === undefined) await pause(5)
while (
  acknowledged.filter(({ at }) => at > killedAt).length < 50 &&
  performance.now() < deadline &&
  failure === undefined
)
  await pause(10)
stop = true
await publishing
if (failure !== undefined) fail(`a write failed: ${failure.message}`)
const gaps = acknowledged.slice(1).map(({ at }, i) => at - acknowledged[i].at)
console.log(
  `fail-over took ${Math.round(Math.max(...gaps))} ms, the longest time between two acknowledged writes; no call failed`,
)

const survivors = nodes.filter((node) => node !== leader)
for (const node of survivors) {
  const reader = new MarketplaceBuilder().withCluster([node.client]).build()
  const { versions } = await reader.listVersions({ namespace: `demo-${run}`, name: 'heartbeat' })
  const found = new Set(versions.map(({ id }) => id.version))
  const missing = acknowledged.filter(({ id }) => !found.has(id.version))
  console.log(
    `${node.id} has ${acknowledged.length - missing.length} of ${acknowledged.length} acknowledged versions`,
  )
  await reader.close()
  if (missing.length > 0)
    fail(`acknowledged versions are missing on ${node.id}: ${missing.map(({ id }) => id.version).join(', ')}`)
}

title(`Install from ${survivors[0].id}, which checks hash and signature`)
cli(['add', 'pino'], { at: [survivors[0].client], cwd: work })
if (!existsSync(join(work, '.ggen/packages/pino/package.json'))) fail('pino was not installed')
cli(['list'], { at: [survivors[0].client], cwd: work })

title(`Restart ${leader.id}`)
const restarted = spawn(process.execPath, [join(root, 'deploy/local-cluster.mjs'), 'start'], {
  stdio: ['ignore', 'ignore', 'inherit'],
})
await new Promise((resolve, reject) =>
  restarted.on('exit', (code) =>
    code === 0 ? resolve() : reject(new Error(`make cluster failed with exit code ${code}`)),
  ),
)
const agreeBy = performance.now() + 30_000
for (;;) {
  const { nodes: told } = await status(observer)
  const hashes = told.map((node) => node.stateHash)
  const agree =
    told.length === 3 &&
    hashes.every(
      (hash) => hash !== undefined && hash.hash === hashes[0].hash && hash.index === hashes[0].index,
    )
  if (agree || performance.now() > agreeBy) {
    for (const node of told) {
      console.log(
        `${node.id}  ${(node.role ?? 'unreachable').padEnd(9)} applied ${node.appliedIndex}  state hash at ${node.stateHash?.index}: ${node.stateHash?.hash?.slice(0, 16)}`,
      )
    }
    if (!agree) fail('the state hashes of the three nodes are not equal after 30 s')
    break
  }
  await pause(100)
}
console.log('all three state hashes are equal; the cluster is still running (to stop it: make stop)')
await Promise.all([client.close(), observer.close()])
