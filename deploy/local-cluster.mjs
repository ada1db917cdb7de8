// Starts, stops and resets a cluster of three nodes on this machine. Data, pid and log of node i are in .cluster/node-i/.
import { execFileSync, spawn } from 'node:child_process'
import { createHash, randomBytes } from 'node:crypto'
import {
  closeSync,
  existsSync,
  mkdirSync,
  openSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs'
import { connect } from 'node:net'
import { dirname, join, relative } from 'node:path'
import { createInterface } from 'node:readline/promises'
import { setTimeout as pause } from 'node:timers/promises'
import { fileURLToPath } from 'node:url'
import { takeLock } from './command-lock.mjs'
import { commandLineOf, holderOfPort, isFree } from './port-holder.mjs'

const root = dirname(dirname(fileURLToPath(import.meta.url)))
const home = join(root, '.cluster')
const nodes = [1, 2, 3].map((i) => ({
  id: `node-${i}`,
  folder: join(home, `node-${i}`),
  client: `127.0.0.1:740${i}`,
  peer: `127.0.0.1:750${i}`,
  http: `127.0.0.1:760${i}`,
  gateway: `127.0.0.1:770${i}`,
}))
const endpoints = nodes.map((node) => node.client).join(',')
const certificates = join(home, 'certificates')
const START_MS = 60_000
/**
 * Limits the number of heaps that glibc makes for threads. Without it, an import of 60,000 packages uses 130 MiB more and is no faster.
 * Set it too if you start nodes by hand. Other C libraries ignore it.
 */
const NODE_ENVIRONMENT = { MALLOC_ARENA_MAX: '2' }
const STOP_MS = 15_000

/** An id that changes with every change of the built program. */
export function buildId() {
  const hash = createHash('sha256')
  const visit = (folder) => {
    for (const entry of readdirSync(folder, { withFileTypes: true }).sort((a, b) =>
      a.name < b.name ? -1 : 1,
    )) {
      const path = join(folder, entry.name)
      if (entry.isDirectory()) visit(path)
      else if (entry.name.endsWith('.js') || entry.name.endsWith('.node'))
        hash.update(
          `${relative(root, path)} ${createHash('sha256').update(readFileSync(path)).digest('hex')}\n`,
        )
    }
  }
  visit(join(root, 'dist'))
  for (const name of readdirSync(join(root, 'native')).filter((name) => name.endsWith('.node'))) {
    const { size, mtimeMs } = statSync(join(root, 'native', name))
    hash.update(`${name} ${size} ${mtimeMs}\n`)
  }
  return hash.digest('hex').slice(0, 12)
}

/** A random token, made once for each .cluster folder. After a reset there is a new one, so the new cluster has another identity. */
function clusterToken() {
  const path = join(home, 'token')
  mkdirSync(home, { recursive: true })
  if (!existsSync(path)) writeFileSync(path, `${randomBytes(16).toString('hex')}\n`, { mode: 0o600 })
  return readFileSync(path, 'utf8').trim()
}

/** Settings for encrypted connections, if this cluster was started with TLS=1. It stays encrypted until it is reset. */
function encryption() {
  if (process.env.TLS === '1' && !existsSync(certificates)) {
    const args = [join(root, 'dist/cli/main.js'), 'cluster', 'certificates', certificates]
    execFileSync(process.execPath, args, { stdio: ['ignore', 'ignore', 'inherit'] })
  }
  if (!existsSync(certificates)) return undefined
  return {
    GGEN_MARKET_TLS_MODE: 'require',
    GGEN_MARKET_TLS_CERTIFICATE: join(certificates, 'localhost.pem'),
    GGEN_MARKET_TLS_KEY: join(certificates, 'localhost-key.pem'),
  }
}

function pidOf(node) {
  try {
    const pid = Number(readFileSync(join(node.folder, 'pid'), 'utf8'))
    return Number.isSafeInteger(pid) && pid > 0 ? pid : undefined
  } catch {
    return undefined
  }
}

function isAlive(pid) {
  try {
    process.kill(pid, 0)
    return true
  } catch {
    return false
  }
}

/** A node starts its gateway last. Until that listens, npm cannot use the node. */
async function factsWithGateway(node, isNew) {
  const told = await facts(node)
  if (!isNew || !told?.ready || (await isListening(node.gateway))) return told
  return { ...told, ready: false, reasons: ['starting its gateway'] }
}

function isListening(address) {
  const [host, port] = address.split(':')
  const socket = connect(Number(port), host)
  return new Promise((resolve) => {
    socket.once('connect', () => resolve(true)).once('error', () => resolve(false))
  }).finally(() => socket.destroy())
}

/** What the node at this address reports about itself; undefined if none answers. */
async function facts(node) {
  try {
    const answer = await fetch(`http://${node.http}/readyz`, { signal: AbortSignal.timeout(2_000) })
    const body = await answer.json()
    return { ...body, ready: body.ready === true, reasons: body.reasons ?? [] }
  } catch {
    return undefined
  }
}

/**
 * The running node, if the process in its pid file answers as this node. Otherwise that pid may be reused, or another process may use the port.
 */
async function running(node) {
  const pid = pidOf(node)
  if (pid === undefined || !isAlive(pid)) return undefined
  const told = await facts(node)
  if (told === undefined || told.nodeId !== node.id || told.pid !== pid) return undefined
  return { pid, ...told }
}

function launch(node, build) {
  mkdirSync(node.folder, { recursive: true })
  const log = openSync(join(node.folder, 'log'), 'a')
  const members = nodes.flatMap((member) => ['--member', `${member.id}=${member.peer},${member.client}`])
  const child = spawn(
    process.execPath,
    [
      join(root, 'dist/cli/main.js'),
      'serve',
      '--node-id',
      node.id,
      '--data',
      join(node.folder, 'data'),
      '--cluster-token',
      clusterToken(),
      '--listen',
      node.client,
      '--peer-listen',
      node.peer,
      '--http-listen',
      node.http,
      '--gateway-listen',
      node.gateway,
      ...members,
    ],
    {
      detached: true,
      stdio: ['ignore', log, log],
      cwd: root,
      env: { ...NODE_ENVIRONMENT, ...process.env, ...encryption(), GGEN_MARKET_BUILD: build },
    },
  )
  child.unref()
  closeSync(log)
  writeFileSync(join(node.folder, 'pid'), `${child.pid}\n`)
  return child
}

function lastWords(node) {
  try {
    return readFileSync(join(node.folder, 'log'), 'utf8').trimEnd().split('\n').slice(-5).join('\n')
  } catch {
    return '(no log)'
  }
}

async function start() {
  const build = buildId()
  const found = await Promise.all(nodes.map((node) => lookAt(node)))
  const absent = found.filter(({ state }) => state === 'absent').map(({ node }) => node)
  if (process.env.TLS === '1' && !existsSync(certificates) && absent.length < nodes.length)
    fail("some nodes run without encryption: run 'make stop' first")
  await refuseTakenPorts(absent)
  const children = new Map()
  for (const { node, state, pid, told } of found) {
    if (state === 'absent') {
      const child = launch(node, build)
      children.set(node.id, child)
      const log = relative(process.cwd(), join(node.folder, 'log'))
      console.log(`${node.id} starting (pid ${child.pid}, log ${log})`)
      continue
    }
    writeFileSync(join(node.folder, 'pid'), `${pid}\n`)
    const old =
      told !== undefined && told.build !== build
        ? `, with another build than this checkout: to update it, run 'make stop' and 'make cluster'`
        : ''
    console.log(`${node.id} is ${state} (pid ${pid}${old})`)
  }
  await untilServing(children)
  const authority = relative(process.cwd(), join(certificates, 'ca.pem'))
  console.log(`
The cluster is ready. Use it from another terminal:

  export PATH="${join(root, 'bin')}:$PATH"
  export GGEN_MARKET_ENDPOINTS=${endpoints}${existsSync(certificates) ? `\n  export GGEN_MARKET_CA=${authority}` : ''}
  ggen-market cluster status
  ggen-market import node_modules
  ggen-market search json

npm, cargo and HTTP: ${nodes.map((node) => `http${existsSync(certificates) ? 's' : ''}://localhost:${node.gateway.split(':')[1]}`).join('  ')}
Metrics and health: ${nodes.map((node) => `http://${node.http}/metrics`).join('  ')}
To test a crash, kill -9 the process id in .cluster/node-1/pid. The other nodes keep working. 'make cluster' starts it again.
To stop all three nodes, run 'make stop'; it keeps their data.`)
}

/** Whether a node of this checkout is running, starting or absent. */
async function lookAt(node) {
  const told = await facts(node)
  const pids = [pidOf(node), told?.pid].filter((pid) => pid !== undefined && isAlive(pid))
  for (const pid of pids) {
    if (told?.nodeId === node.id && told.pid === pid && (pid === pidOf(node) || isOurs(node, pid)))
      return { node, state: 'running', pid, told }
    if (told === undefined && isOurs(node, pid)) return { node, state: 'starting', pid }
  }
  return { node, state: 'absent' }
}

/** Checks all ports before any node starts. If some are in use, the error names each of them and the process to stop. */
async function refuseTakenPorts(absent) {
  const uses = absent.flatMap((node) =>
    ['client', 'peer', 'http', 'gateway'].map((use) => ({ node, use, address: node[use] })),
  )
  const free = await Promise.all(uses.map(({ address }) => isFree(address)))
  const taken = uses.filter((_, i) => !free[i])
  if (taken.length === 0) return
  const holders = new Map()
  for (const { address } of taken) {
    const holder = holderOfPort(Number(address.split(':')[1]))
    const name =
      holder === undefined
        ? 'by a process that this user cannot see'
        : `by pid ${holder.pid} (${holder.command})`
    holders.set(name, { pid: holder?.pid, addresses: [...(holders.get(name)?.addresses ?? []), address] })
  }
  const lines = [...holders].map(([name, { addresses }]) => `  ${addresses.join(', ')} ${name}`)
  const pids = [...holders.values()].flatMap(({ pid }) => (pid === undefined ? [] : [pid]))
  const stop =
    pids.length === 0
      ? ''
      : `: kill ${pids.join(' ')} (if they are nodes of another checkout, run 'make stop' there)`
  fail(`the cluster needs ports that are in use:\n${lines.join('\n')}\nstop these processes first${stop}`)
}

/**
 * Whether a process is this node. It recognises the data folder in the command line, so it works even if the node does not answer yet or
 * the pid file is out of date.
 */
function isOurs(node, pid) {
  return commandLineOf(pid).includes(join(node.folder, 'data'))
}

async function untilServing(children) {
  const deadline = Date.now() + START_MS
  const exited = new Map()
  for (const [id, child] of children) child.on('exit', (code, signal) => exited.set(id, signal ?? code))
  let waitingFor = ''
  const members = [...nodes]
  for (;;) {
    const seen = await Promise.all(
      members.map(async (node) => ({ node, told: await factsWithGateway(node, children.has(node.id)) })),
    )
    for (const { node } of seen.filter(({ node, told }) => isRemoved(node, told, exited))) {
      console.log(
        `${node.id} was removed from the cluster; continuing without it ('make reset' removes the cluster)`,
      )
      members.splice(members.indexOf(node), 1)
    }
    const states = seen.filter(({ node }) => members.includes(node))
    if (states.every(({ told }) => told?.ready)) return
    for (const node of members) {
      if (exited.has(node.id))
        fail(`${node.id} exited (${exited.get(node.id)}); the end of its log:\n${lastWords(node)}`)
    }
    const now = states
      .filter(({ told }) => !told?.ready)
      .map(
        ({ node, told }) =>
          `${node.id} (${told === undefined ? 'opening' : told.reasons.join(', ') || 'not ready'})`,
      )
      .join(', ')
    if (now !== waitingFor) console.log(`waiting for ${now}`)
    waitingFor = now
    if (Date.now() > deadline)
      fail(`the cluster is not ready after ${START_MS / 1000} s: ${now}; see .cluster/node-*/log`)
    await pause(100)
  }
}

/** Whether the node was removed with `ggen-market cluster remove`. It reports that itself, or exited with that error. */
function isRemoved(node, told, exited) {
  if (told !== undefined) return told.fault === 'MEMBER_REMOVED'
  return exited.has(node.id) && lastWords(node).includes('"reason":"MEMBER_REMOVED"')
}

async function stop() {
  const pids = []
  for (const node of nodes) {
    const pid = pidOf(node)
    if (pid === undefined || !isAlive(pid)) continue
    if ((await running(node)) === undefined && !isOurs(node, pid)) continue
    process.kill(pid, 'SIGTERM')
    pids.push({ node, pid })
  }
  const deadline = Date.now() + STOP_MS
  while (pids.some(({ pid }) => isAlive(pid)) && Date.now() < deadline) await pause(50)
  for (const { node, pid } of pids) {
    if (isAlive(pid)) {
      console.log(`${node.id} did not stop within ${STOP_MS / 1000} s and was killed`)
      process.kill(pid, 'SIGKILL')
    } else console.log(`${node.id} stopped`)
    rmSync(join(node.folder, 'pid'), { force: true })
  }
  if (pids.length === 0) console.log('no node of this checkout is running')
}

async function reset() {
  if (!existsSync(join(home, 'token'))) return console.log('there is no cluster to remove')
  if (process.env.YES !== '1') {
    if (!process.stdin.isTTY)
      fail("this removes all data under .cluster; to confirm without a terminal, run 'make reset YES=1'")
    const question = createInterface({ input: process.stdin, output: process.stdout })
    const answer = await question
      .question('Remove the three nodes and all their data under .cluster? [y/N] ')
      .catch(() => '')
    question.close()
    if (!/^y(es)?$/i.test(answer.trim())) return console.log('nothing was removed')
  }
  await stop()
  rmSync(home, { recursive: true, force: true })
  console.log('removed .cluster')
}

function fail(message) {
  console.error(message)
  process.exit(1)
}

/** Runs one of these commands at a time. Two that start the same node would overwrite each other's pid file. */
async function alone(run) {
  const take = () => takeLock(join(home, 'command-lock'), isCommand)
  const deadline = Date.now() + START_MS
  let taken = take()
  for (let said = false; taken.release === undefined; taken = take()) {
    const { holder } = taken
    if (Date.now() > deadline)
      fail(`another command still starts or stops this cluster (pid ${holder}); try again when it is done`)
    if (!said) console.log(`waiting for another command that starts or stops this cluster (pid ${holder})`)
    said = true
    await pause(200)
  }
  process.on('exit', taken.release)
  await run()
}

/** Whether this process id belongs to another command that starts or stops a cluster. */
function isCommand(pid) {
  // Containers reuse process ids, so a lock left by a killed process can contain the id of this one.
  if (pid === process.pid) return false
  return isAlive(pid) && commandLineOf(pid).includes('local-cluster')
}

const commands = { start, stop, reset }
const command = commands[process.argv[2]]
if (command === undefined) fail(`unknown command ${process.argv[2]}: use start, stop or reset`)
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.once(signal, () => process.exit(130))
await alone(command)
