// Sends the bench's node small content that is costly to read, with one caller for each token: node costly-content-main.js URL TOKEN…
// It is also the node's upstream for NuGet. Each input has a new name and a new hash, so no cache spares the node its work.
import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { gzipSync } from 'node:zlib'
import { assert, defined } from '../src/model/assert.js'
import { DEPENDENCY_ON_PROPERTY, PROPERTY_LOOP } from '../test/fuzz/content/generators/maven.js'
import { xmlSbomOf } from '../test/fuzz/content/generators/sbom.js'
import { descriptorOf, imageOf, pushOverHttp } from '../test/integration/image-fixture.js'
import { parentOf, pathOf, pomOf } from '../test/integration/pom-fixture.js'
import { moduleZipOf } from '../test/integration/zip-fixtures.js'

const [url = '', ...tokens] = process.argv.slice(2)
const numbers = (count: number) => Array.from({ length: count }, (_, at) => at)

const REQUIREMENTS = `require (\n${'a b\n'.repeat(4_190_000)}`
const DEPENDENCIES = `<dependencies>${DEPENDENCY_ON_PROPERTY.repeat(700)}</dependencies>`
// A gzip file may have several members, so the large parts are packed only once.
const TAGS = gzipSync('a '.repeat(12_000_000))
const SBOMS = numbers(10).map((sbom) => {
  const purls = numbers(50_000).map((at) => `<purl>pkg:gem/${sbom}-${at}@1</purl>`)
  return gzipSync(xmlSbomOf(purls.join('')), { level: 1 })
})

let pagesServed = 0
const upstream = createServer((request, response) => response.end(upstreamAnswer(request.url ?? '')))
await once(upstream.listen(0, '127.0.0.1'), 'listening')
const upstreamUrl = `http://127.0.0.1:${(upstream.address() as AddressInfo).port}`

function upstreamAnswer(path: string): string | Buffer {
  const [, kind, id, page] = path.split('/')
  if (kind === 'registration')
    return JSON.stringify({ items: numbers(24).map((at) => ({ '@id': `${upstreamUrl}/page/${id}/${at}` })) })
  if (kind === 'page') {
    pagesServed++
    const head = `{"items":[{"catalogEntry":{"id":"${id}","version":"1.0.${page}","tags":"`
    return Buffer.concat([gzipSync(head), TAGS, gzipSync('"}}]}')])
  }
  const resources = [
    { '@id': `${upstreamUrl}/registration`, '@type': 'RegistrationsBaseUrl/3.6.0' },
    { '@id': `${upstreamUrl}/content`, '@type': 'PackageBaseAddress/3.0.0' },
  ]
  return JSON.stringify({ resources })
}

/** @returns the status */
async function send(token: string, method: string, path: string, body?: Buffer | string): Promise<number> {
  const headers = {
    authorization: `Bearer ${token}`,
    'content-type': method === 'POST' ? 'application/json' : 'application/octet-stream',
  }
  const answer = await fetch(url + path, { method, headers, body: body as BodyInit })
  const text = await answer.text()
  assert(![401, 403, 404].includes(answer.status), `${path} has reached no reader: ${text}`)
  return answer.status
}

function putModule(token: string, name: string, directives: string, files = {}): Promise<number> {
  const module = `example.com/${name}`
  const zip = moduleZipOf(module, 'v1.0.0', { 'go.mod': `module ${module}\n${directives}`, ...files })
  return send(token, 'PUT', `/go/${module}/@v/v1.0.0.zip`, zip)
}

function putPom(token: string, coordinates: string, ...elements: string[]): Promise<number> {
  return send(token, 'PUT', `/maven/${pathOf(coordinates, '.pom')}`, pomOf(coordinates, ...elements))
}

/** Each returns the status of its last request. `CASE=POM` in the environment keeps those with that text in their title. */
const CASES = Object.entries<(token: string, name: string, team: string) => Promise<number>>({
  'Go zip with a deep path': (token, name) =>
    putModule(token, name, '', { [`${'A/'.repeat(12_000)}x.go`]: 'package x' }),
  'go.mod of four million lines': (token, name) => putModule(token, name, REQUIREMENTS),
  'NuGet pages of an upstream': (token, name) => send(token, 'GET', `/nuget/v3/content/${name}/index.json`),
  async 'POM with a loop of parents'(token, name, team) {
    const loop = `com.${team}:${name}-loop:1.0`
    await putPom(token, loop, PROPERTY_LOOP, DEPENDENCIES, parentOf(loop))
    return putPom(token, `com.${team}:${name}:1.0`, parentOf(loop))
  },
  async 'ten SBOMs of 50,000 components'(token, name, team) {
    const image = imageOf([name])
    const layers = SBOMS.map((sbom) => Buffer.concat([sbom, gzipSync(`<!--${name}-->`)]))
    const attachment = imageOf(layers, {
      artifactType: 'application/vnd.cyclonedx+xml',
      subject: descriptorOf(image),
    })
    await pushOverHttp(url, token, `${team}/toy`, image, name)
    await pushOverHttp(url, token, `${team}/toy`, attachment)
    return send(token, 'POST', '/ggen.marketplace.v1.InventoryService/FindAffected', '{"query":"npm:none"}')
  },
}).filter(([title]) => title.includes(process.env.CASE ?? ''))

/** How often each case has got each status. */
const answers: Record<string, number> = {}
let isStopping = false

/** Each caller begins with another case, and sends each at least once. */
async function call(token: string, caller: number): Promise<void> {
  for (let sent = 0; !isStopping || sent < CASES.length; sent++) {
    const [title, sendCase] = defined(CASES[(caller + sent) % CASES.length], 'a case')
    const status = await sendCase(token, `c${caller}n${sent}`, `team${caller}`)
    const key = `${title}: status ${status}`
    answers[key] = (answers[key] ?? 0) + 1
  }
}

let calls: Promise<void>[] = []
process.once('disconnect', () => process.exit())
process.on('message', async (message) => {
  if (message === 'upstream') process.send?.(`${upstreamUrl}/index.json`)
  if (message === 'start') calls = tokens.map(call)
  if (message === 'stop') {
    isStopping = true
    await Promise.all(calls)
    const hasUpstream = CASES.some(([title]) => title.includes('upstream'))
    assert(!hasUpstream || pagesServed > 0, 'the node has asked the upstream for no page')
    process.send?.(answers)
  }
})
