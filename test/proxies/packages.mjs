// The packages that the test installs.
import assert from 'node:assert/strict'
import { randomBytes } from 'node:crypto'
import { buffer } from 'node:stream/consumers'
import { gunzipSync, gzipSync } from 'node:zlib'
import { packTarGz } from '../../dist/archive/tar-writer.js'

/** Can be read on the wire, a quarter into each large tarball. */
export const MIDDLE = 'middle-of-a-tarball'

/** So many are large that each node sends some, however a proxy takes turns. */
const COUNTS = { small: 24, large: 12 }

/** Publishes them through a proxy. @returns the dependencies of a project that has all */
export async function publishPackages(proxy, token) {
  const names = Object.entries(COUNTS).flatMap(([size, count]) =>
    Array.from({ length: count }, (_, i) => `@acme/${size}-${i}`),
  )
  for (const name of names) {
    const payload = name.includes('large')
      ? Buffer.concat([randomBytes(200_000), Buffer.from(MIDDLE.repeat(4)), randomBytes(600_000)])
      : randomBytes(4_000)
    const manifest = { name, version: '1.0.0', license: 'MIT' }
    const archive = await tarball({ 'package.json': Buffer.from(JSON.stringify(manifest)), payload })
    const body = {
      name,
      'dist-tags': { latest: '1.0.0' },
      versions: { '1.0.0': manifest },
      _attachments: { [`${name}-1.0.0.tgz`]: { data: archive.toString('base64'), length: archive.length } },
    }
    const headers = { authorization: `Bearer ${token}`, 'content-type': 'application/json' }
    const answer = await proxy.send('PUT', `/npm/${name.replace('/', '%2f')}`, headers, JSON.stringify(body))
    assert.equal(answer.status, 201, answer.body)
  }
  return Object.fromEntries(names.map((name) => [name, '1.0.0']))
}

async function tarball(files) {
  const entries = Object.entries(files).map(([path, bytes]) => ({
    path: `package/${path}`,
    sizeBytes: bytes.length,
    executable: false,
    async *read() {
      yield bytes
    },
  }))
  return gzipSync(gunzipSync(await buffer(packTarGz(entries))), { level: 0 })
}
