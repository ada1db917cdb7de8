import { execFile } from 'node:child_process'
import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { fileURLToPath } from 'node:url'
import { promisify } from 'node:util'
import { ProcessCluster } from '../chaos/process-cluster.mjs'

const START_MS = 30_000
const program = fileURLToPath(new URL('../../dist/cli/main.js', import.meta.url))

/** Starts nodes with an admin, whose commands `market` runs. */
export async function startCluster(count = 3, settings = {}) {
  const cluster = await ProcessCluster.make(count, { gateways: true, settings })
  await cluster.start()
  const env = { ...process.env, GGEN_MARKET_HOME: join(cluster.folder, 'home') }
  env.GGEN_MARKET_ENDPOINTS = cluster.endpoints.join(',')
  const market = (...args) => runMarket(args, { env })
  await market('access', 'claim', 'ada', '--data', cluster.dataFolder(cluster.nodes[0]))
  const gateways = cluster.nodes.map(({ gateway }) => `http://${gateway.replace('127.0.0.1', 'localhost')}`)
  for (const gateway of gateways) await untilServing(gateway)
  return { cluster, market, gateways, env }
}

/** Runs `ggen-market`. @returns what it prints */
export async function runMarket(args, options) {
  const ran = promisify(execFile)(process.execPath, [program, ...args], options)
  const { stdout } = await ran.catch(({ stdout, stderr }) => {
    throw new Error(`ggen-market ${args.join(' ')} failed:\n${stdout}${stderr}`)
  })
  return stdout
}

export async function untilServing(gateway) {
  for (const endMs = Date.now() + START_MS; Date.now() < endMs; await pause(100))
    if ((await fetch(`${gateway}/npm/-/ping`).catch(() => undefined))?.ok) return
  throw new Error(`no gateway answers at ${gateway}`)
}
