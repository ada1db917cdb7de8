// A real Gitea with all formats. The import is killed on the way, and so is the leader.
import { hash } from 'node:crypto'
import { once } from 'node:events'
import { createServer, request } from 'node:http'
import { startGitea } from '../../.build/bench/gitea.js'
import { bodyOf, crateOf } from '../../.build/test/integration/crate-fixture.js'
import { publishBody } from '../../.build/test/integration/gateway-fixture.js'
import { imageOf, indexOf } from '../../.build/test/integration/image-fixture.js'
import { pathOf, pomOf } from '../../.build/test/integration/pom-fixture.js'
import { wheelOf } from '../../.build/test/integration/wheel-fixture.js'
import { moduleZipOf, nupkgOf } from '../../.build/test/integration/zip-fixtures.js'
import { startRegistry } from '../python/registry.mjs'
import { check } from '../upstream/checks.mjs'
import { problemsOf, startImport } from './running-import.mjs'

/** Together they fill more than one page of its list. */
const PACKAGES = 8
const PLAIN_FILES = 60

/** Publishes through the protocols of Gitea. @returns for each file its path there, and its bytes */
async function fill({ url, token }) {
  const { origin, pathname: base } = new URL(url)
  const files = []
  const send = async (method, path, body, headers = {}) => {
    const authorization = `Basic ${btoa(`ada:${token}`)}`
    const answer = await fetch(origin + path, { method, body, headers: { authorization, ...headers } })
    if (!answer.ok) throw new Error(`${method} ${path}: ${answer.status} ${await answer.text()}`)
  }
  const put = async (path, bytes, downloadPath = path) => {
    await send('PUT', `${base}/${path}`, bytes)
    files.push([`${base}/${downloadPath}`, bytes])
  }
  const pushImage = async (name, { bytes, digest, mediaType, blobs, manifests }, reference = digest) => {
    for (const each of manifests) await pushImage(name, each)
    for (const each of blobs)
      await send('POST', `/v2/${name}/blobs/uploads/?digest=${each.digest}`, each.bytes)
    await send('PUT', `/v2/${name}/manifests/${reference}`, bytes, { 'content-type': mediaType })
    files.push(...blobs.map((each) => [`/v2/${name}/blobs/${each.digest}`, each.bytes]))
  }
  for (let at = 0; at < PLAIN_FILES; at++)
    await put(`generic/tools/1.${at}/setup.bin`, Buffer.from(`setup ${at}`))
  for (let at = 0; at < PACKAGES; at++) {
    const [name, version] = [`web${at % 4}`, `1.${at}.0`]
    const { body, archive } = await publishBody(`@acme/${name}`, version)
    body.versions[version].dist = { integrity: `sha512-${hash('sha512', archive, 'base64')}` }
    await send('PUT', `${base}/npm/@acme%2F${name}`, JSON.stringify(body))
    files.push([`${base}/npm/%40acme%2F${name}/-/${version}/${name}-${version}.tgz`, archive])
    const crate = await crateOf(`acme-${name}`, version)
    await send(
      'PUT',
      `${base}/cargo/api/v1/crates/new`,
      bodyOf({ name: `acme-${name}`, vers: version }, crate),
    )
    files.push([`${base}/cargo/api/v1/crates/acme-${name}/${version}/download`, crate])
    const wheel = wheelOf({ name: `acme-${name}`, version })
    const form = new FormData()
    const fields = { name: `acme-${name}`, version, sha256_digest: hash('sha256', wheel.bytes) }
    for (const [field, value] of Object.entries(fields)) form.set(field, value)
    form.set('content', new Blob([wheel.bytes]), wheel.name)
    await send('POST', `${base}/pypi`, form)
    files.push([`${base}/pypi/files/acme-${name}/${version}/${wheel.name}`, wheel.bytes])
    const id = `com.acme:${name}:${at < 4 ? version : `${version}-20260101.120000-1`}`
    await put(`maven/${pathOf(id, '.pom')}`, Buffer.from(pomOf(id.replace(/-2026.*/, '-SNAPSHOT'))))
    await put(`maven/${pathOf(id, '.jar')}`, Buffer.from(`jar ${id}`))
    const module = `example.com/acme/${name}`
    await put('go/upload', moduleZipOf(module, `v${version}`), `go/${module}/@v/v${version}.zip`)
    await put(
      'nuget',
      nupkgOf(`Acme.${name}`, version),
      `nuget/package/acme.${name}/${version}/acme.${name}.${version}.nupkg`,
    )
    await pushImage(
      `ada/${name}`,
      at < 4 ? imageOf([`layer ${at}`]) : indexOf([imageOf([`layer ${at}`])]),
      version,
    )
  }
  return files
}

/** Passes requests on to Gitea, and calls `onFile` before each one for a plain file. */
async function startWatcher(origin, onFile) {
  const server = createServer(async (asked, answer) => {
    if (asked.url.includes('/generic/') && !asked.url.startsWith('/api/v1/')) await onFile()
    const passed = request(origin + asked.url, { method: asked.method, headers: asked.headers }, (got) =>
      got.pipe(answer.writeHead(got.statusCode, got.headers)),
    )
    asked.pipe(passed).on('error', () => answer.destroy())
  })
  await once(server.listen(0, '127.0.0.1').unref(), 'listening')
  return `http://127.0.0.1:${server.address().port}`
}

export async function moveFromGitea() {
  const gitea = await startGitea()
  const registry = await startRegistry(3, {})
  const { cluster } = registry
  try {
    const files = await fill(gitea)
    const { origin } = new URL(gitea.url)
    let onFile = () => {}
    const watched = await startWatcher(origin, () => onFile())
    const start = () => startImport(registry, 'gitea', watched, `ada:${gitea.token}`)
    const afterFiles = (count, act) => {
      let left = count
      onFile = () => (--left === 0 ? act() : undefined)
    }
    await check(
      'an import from Gitea ends with no difference, although it and the leader were killed',
      async () => {
        const first = start()
        afterFiles(PLAIN_FILES / 3, () => first.child.kill('SIGKILL'))
        const early = await first.result
        if (early !== undefined) return [`it ended before it was killed: ${JSON.stringify(early)}`]
        let restarted
        afterFiles(PLAIN_FILES / 6, async () => {
          const leader = await cluster.leader()
          await cluster.kill(leader)
          restarted = Promise.resolve(cluster.launch(leader)).then(() => cluster.ready(leader))
        })
        const result = await start().result
        await restarted
        return [...(restarted === undefined ? ['no leader was killed'] : []), ...problemsOf(result)]
      },
    )
    await check('each file that was published there has the same bytes at the same path here', async () => {
      const problems = []
      for (const [path, bytes] of files) {
        const answer = await fetch(registry.gateways[0] + path, {
          headers: { authorization: `Bearer ${registry.token}` },
        })
        if (!Buffer.from(await answer.arrayBuffer()).equals(Buffer.from(bytes)))
          problems.push(`${path}: ${answer.status}`)
      }
      return problems
    })
    await check('another run publishes nothing', async () => {
      const result = await start().result
      return [...problemsOf(result), ...(result.published === 0 ? [] : [`it published ${result.published}`])]
    })
  } finally {
    await gitea.stop()
    await cluster.close()
  }
}
