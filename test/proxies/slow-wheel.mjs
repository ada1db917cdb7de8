// pip and uv, with their default timeouts, install a wheel that an upstream needs five minutes to send.
import assert from 'node:assert/strict'
import { hash, randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { createServer } from 'node:http'
import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { metadataOf, zipOf } from '../../.build/test/integration/wheel-fixture.js'
import { succeeded } from './condition.mjs'
import { NAME } from './registry.mjs'

const SECONDS = 300
const PAYLOAD = randomBytes(30 * 2 ** 20)
/** The address of this process in the network. */
const HOST = '10.0.0.254'
const INSTALLS = {
  pip: (target) => ['pip', 'install', '--disable-pip-version-check', '--target', target],
  uv: (target, python) => ['uv', 'pip', 'install', '--python', python, '--target', target],
}

/** @param programs the folder that has pip and uv */
export async function installSlowWheels(node, developers, programs) {
  const wheels = new Map()
  const server = createServer(({ url }, response) => {
    const [, kind, name] = url.split('/')
    const wheel = wheels.get(name)
    if (wheel === undefined) return response.writeHead(404).end()
    if (kind === 'files') return sendSlowly(wheel.bytes, response)
    // Without a metadata file, the tools need the wheel itself to resolve.
    const hashes = { sha256: hash('sha256', wheel.bytes) }
    response.end(
      JSON.stringify({ files: [{ filename: wheel.file, url: `/files/${name}/${wheel.file}`, hashes }] }),
    )
  })
  await once(server.listen(0, HOST), 'listening')
  const index = `http://${HOST}:${server.address().port}/simple`
  await node.market('upstream', 'add', 'slow', index, '--pypi', '--private-network', '--packages', 'slow*')
  const installs = developers.flatMap((developer) =>
    Object.keys(INSTALLS).map((tool) => {
      const name = `slow${tool}${developer.proxy.name}`
      wheels.set(name, wheelOf(name))
      return install(developer, tool, name, programs)
    }),
  )
  await Promise.all(installs).finally(() => server.close().closeAllConnections())
  await node.market('upstream', 'remove', 'slow')
}

function wheelOf(name) {
  const info = `${name}-1.dist-info`
  const bytes = zipOf([
    [`${name}/payload`, PAYLOAD],
    [`${info}/METADATA`, metadataOf({ name, version: '1' })],
    [`${info}/WHEEL`, 'Wheel-Version: 1.0\nRoot-Is-Purelib: true\nTag: py3-none-any\n'],
    [`${info}/RECORD`, `${name}/payload,,\n${info}/METADATA,,\n${info}/WHEEL,,\n${info}/RECORD,,\n`],
  ])
  return { file: `${name}-1-py3-none-any.whl`, bytes }
}

async function sendSlowly(bytes, response) {
  const bytesPerSecond = Math.ceil(bytes.length / SECONDS)
  response.writeHead(200, { 'content-length': bytes.length })
  for (let at = 0; at < bytes.length && !response.destroyed; at += bytesPerSecond) {
    await pause(1_000)
    response.write(bytes.subarray(at, at + bytesPerSecond))
  }
  response.end()
}

async function install({ machine, proxy, token, home, env }, tool, name, programs) {
  const target = join(home, name)
  const [program, ...args] = INSTALLS[tool](target, join(programs, 'python'))
  const index = `https://__token__:${token}@${NAME}/pypi/simple/`
  const trust = { PIP_CERT: proxy.certificate, SSL_CERT_FILE: proxy.certificate }
  const options = { cwd: home, env: { ...env, ...trust }, timeout: 2 * SECONDS * 1_000 }
  const ended = await machine.run(join(programs, program), [...args, '--index-url', index, name], options)
  succeeded(`${tool} behind ${proxy.name}`, ended)
  assert.doesNotMatch(ended.output, /retry|timed out|resum/i)
  assert(readFileSync(join(target, name, 'payload')).equals(PAYLOAD), `${name} has other bytes`)
}
