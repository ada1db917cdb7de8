// An upstream in a process of its own. It has every npm package, every Maven artifact, and every version of the Python project `large`.
// `upstream-main.js FILE_MIB MIB_PER_SECOND`
import { createHash, hash, randomBytes } from 'node:crypto'
import { createServer, type ServerResponse } from 'node:http'
import type { AddressInfo } from 'node:net'
import { pipeline } from 'node:stream/promises'
import { setTimeout as pause } from 'node:timers/promises'
import { gzipSync } from 'node:zlib'
import { pomOf } from '../test/integration/pom-fixture.js'
import { MIB } from './size.js'

const [fileMib, mibPerSecond] = process.argv.slice(2).map(Number) as [number, number]
const NOISE = randomBytes(MIB)
const PACKAGE_BYTES = 10 * 1_024
const COMPRESSED_NOISE = gzipSync(NOISE.subarray(0, PACKAGE_BYTES))
const WHEELS = ['1', '2'].map((version) => `large-${version}-py3-none-any.whl`)
const files = WHEELS.map((filename) => {
  const sha256 = createHash('sha256')
  for (const chunk of chunksOf(filename)) sha256.update(chunk)
  return { filename, url: `/files/${filename}`, hashes: { sha256: sha256.digest('hex') } }
})
let wheelDownloads = 0

function* chunksOf(filename: string): Iterable<Buffer> {
  yield Buffer.alloc(MIB, filename)
  for (let at = 1; at < fileMib; at++) yield NOISE
}

async function* throttled(chunks: Iterable<Buffer>): AsyncIterable<Buffer> {
  let dueMs = performance.now()
  for (const chunk of chunks) {
    if (dueMs > performance.now()) await pause(dueMs - performance.now())
    yield chunk
    // A reader that falls behind does not get more later, as on a real link.
    dueMs = Math.max(dueMs, performance.now() - 100) + 1_000 / mibPerSecond
  }
}

/** Each package has other bytes. */
function archiveOf(name: string): Buffer {
  return Buffer.concat([COMPRESSED_NOISE, Buffer.from(name)])
}

function documentOf(name: string, origin: string): object {
  const archive = archiveOf(name)
  const dist = {
    tarball: `${origin}/${name}/-/${name}-1.0.0.tgz`,
    shasum: hash('sha1', archive),
    integrity: `sha512-${hash('sha512', archive, 'base64')}`,
  }
  return { name, 'dist-tags': { latest: '1.0.0' }, versions: { '1.0.0': { name, version: '1.0.0', dist } } }
}

function sendJson(response: ServerResponse, value: unknown): void {
  response.setHeader('content-type', 'application/json').end(JSON.stringify(value))
}

/** @param path below `/maven/org/example/` */
function sendMavenFile(response: ServerResponse, path: string): void {
  const [name = ''] = path.split('/')
  const metadata = '<metadata><versioning><versions><version>1.0</version></versions></versioning></metadata>'
  const texts: Record<string, string> = { xml: metadata, pom: pomOf(`org.example:${name}:1.0`) }
  const bytes = Buffer.from(texts[path.slice(-3)] ?? archiveOf(name))
  response.writeHead(200, { 'content-length': bytes.length, 'x-checksum-sha1': hash('sha1', bytes) })
  response.end(bytes)
}

const server = createServer(({ url = '', headers }, response) => {
  const [, first = '', second] = url.split('/')
  if (first === 'downloads') return sendJson(response, wheelDownloads)
  if (first === 'simple') return sendJson(response, { files })
  if (first === 'maven') return sendMavenFile(response, url.split('/').slice(4).join('/'))
  if (first === 'files') {
    wheelDownloads++
    response.writeHead(200, { 'content-length': fileMib * MIB })
    return void pipeline(throttled(chunksOf(second ?? '')), response).catch(() => response.destroy())
  }
  if (second === undefined) return sendJson(response, documentOf(first, `http://${headers.host}`))
  response.end(archiveOf(first))
})
server.listen(0, '127.0.0.1', () => process.send?.((server.address() as AddressInfo).port))
process.once('disconnect', () => process.exit())
