// `make proxies`: behind each configuration of deploy/proxies, no `npm ci` or `npm publish` fails while each node fails in turn.
//   --quick         each node is killed, but only one is cut off and one frozen, and no slow wheel is installed
//   --proxy NAME    only nginx, haproxy or caddy
//   --file PATH     another configuration for that proxy
//   --only PATTERN  only the steps whose name matches
import { spawnSync } from 'node:child_process'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { Developer } from './developer.mjs'
import { FAULTS, failDuringWork, loseMajority, partitionOne } from './faults.mjs'
import { carryImage, pushBesideRemoved } from './images.mjs'
import { isolate, Network } from './network.mjs'
import { publishPackages } from './packages.mjs'
import { carryPlainFile } from './plain-file.mjs'
import { makeCertificate, PROXIES, ReverseProxy } from './proxy.mjs'
import { uploadPython } from './python-upload.mjs'
import { startRegistry } from './registry.mjs'
import { carryStreams } from './streams.mjs'
import { stripSubPath } from './sub-path.mjs'

const TEXT = { type: 'string' }
const { values } = parseArgs({ options: { quick: { type: 'boolean' }, proxy: TEXT, file: TEXT, only: TEXT } })
const names = Object.keys(PROXIES).filter((name) => name === (values.proxy ?? name))
if (names.length === 0) stop(`there is no proxy ${values.proxy}: use ${Object.keys(PROXIES).join(', ')}`)
if (values.file !== undefined && names.length > 1) stop('--file needs --proxy')
for (const tool of [...names, 'ip', 'iptables', 'openssl'])
  if (spawnSync('sh', ['-c', `command -v ${tool}`]).status !== 0)
    stop(`${tool} is missing. On Debian: apt-get install nginx haproxy caddy iproute2 iptables openssl`)

// They are installed while there is a network.
const slow = values.quick ? undefined : await import('./slow-wheel.mjs')
const programs = slow && (await import('../../.build/bench/python-tools.js')).pythonPrograms('clients')
await isolate()
const folder = mkdtempSync(join(tmpdir(), 'ggen-market-proxies-'))
try {
  await main()
} catch (error) {
  stop(`${error.message}\nThe logs are in ${folder}`)
}
rmSync(folder, { recursive: true, force: true, maxRetries: 5 })
// Every process ends with this one.
process.exit(0)

async function main() {
  const network = new Network()
  makeCertificate(folder)
  const addresses = names.map((name) => PROXIES[name].address)
  const { nodes, token } = await startRegistry(network, folder, addresses)
  const proxies = names.map((name) => new ReverseProxy(network, folder, name, { source: values.file }))
  const developers = proxies.map((proxy) => new Developer(network, folder, proxy, token))
  const untilAllServe = () => Promise.all(proxies.map((proxy) => proxy.untilUses(3)))
  await untilAllServe()
  const dependencies = await publishPackages(proxies[0], token)
  await Promise.all(developers.map((developer) => developer.lock(dependencies)))

  const steps = Object.entries(FAULTS).flatMap(([name, fault], i) =>
    (values.quick && name !== 'killed' ? [nodes[i]] : nodes).map((node) => [
      `${node.id} is ${name} during npm ci and npm publish`,
      () => failDuringWork(node, fault, developers),
    ]),
  )
  if (!values.quick)
    steps.push(['node-1 is partitioned from its peers', () => partitionOne(nodes[0], developers)])
  // The larger one is above the limit that nginx has for npm.
  const sizeBytes = (values.quick ? 4 : 150) * 2 ** 20
  const streams = () => Promise.all(developers.map((developer) => carryStreams(developer, sizeBytes)))
  steps.push(['a watch, and ggen-market publish, add and cluster backup', streams])
  const images = () => Promise.all(developers.map((developer) => carryImage(developer, sizeBytes)))
  steps.push(['a push and a pull of an image', images])
  const python = () => Promise.all(developers.map((developer) => uploadPython(developer)))
  steps.push(['a Python upload, and its download', python])
  const files = () => Promise.all(developers.map((developer) => carryPlainFile(developer, sizeBytes)))
  steps.push(['a plain file, there and back', files])
  if (slow !== undefined)
    steps.push([
      'pip and uv install a wheel that takes five minutes',
      () => slow.installSlowWheels(nodes[0], developers, programs),
    ])
  const withoutMajority = async () => {
    await loseMajority(nodes, developers)
    await Promise.all(proxies.map((proxy) => stripSubPath(network, folder, proxy)))
    await Promise.all(nodes.slice(1).map((node) => node.start()))
  }
  steps.push(['npm ci, and a sub-path, without a majority', withoutMajority])
  steps.push(['pushes of images while a removed node still runs', () => pushBesideRemoved(nodes, developers)])
  const chosen = steps.filter(([name]) => new RegExp(values.only ?? '').test(name))
  if (chosen.length === 0) throw new Error(`no step matches ${values.only}`)
  console.log(`Behind ${names.join(', ')}:`)
  for (const [name, step] of chosen) {
    await untilAllServe()
    const beganMs = performance.now()
    await step().catch((error) => Promise.reject(new Error(`FAILED: ${name}\n${error.message}`)))
    console.log(`ok  ${name} (${Math.round((performance.now() - beganMs) / 1_000)} s)`)
  }
  // They must not write while their folders are removed.
  await Promise.all(nodes.map((node) => node.kill()))
}

function stop(message) {
  console.error(message)
  process.exit(1)
}
