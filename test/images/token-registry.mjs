// Debian's docker-registry as Docker Hub is run: behind a token service, with blobs at another server.
import { execFileSync, spawn } from 'node:child_process'
import { randomUUID, sign, X509Certificate } from 'node:crypto'
import { once } from 'node:events'
import { createReadStream, mkdirSync, readFileSync, statSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import { join } from 'node:path'
import { until } from '../proxies/condition.mjs'

export const PASSWORD = 'ann:secret'

/** Anonymous callers may pull below `library/`. The password allows everything. */
export async function startTokenRegistry(folder) {
  mkdirSync(folder, { recursive: true })
  const [key, certificate] = ['key.pem', 'cert.pem'].map((name) => join(folder, name))
  const files = ['-keyout', key, '-out', certificate]
  execFileSync(
    'openssl',
    ['req', '-x509', '-newkey', 'rsa:2048', '-nodes', '-subj', '/CN=tokens', ...files],
    { stdio: 'pipe' },
  )
  const tokens = await listen((request, response) => giveToken(key, certificate, request, response))
  /** What the server of the blobs was asked. */
  const downloads = []
  const store = await listen(({ method, url, headers }, response) => {
    if (method === 'GET') downloads.push({ url, authorization: headers.authorization })
    const path = join(folder, new URL(url, store.url).pathname)
    response.setHeader('content-length', statSync(path).size)
    createReadStream(path).pipe(response)
  })
  const registry = await startPlainRegistry(folder, {
    auth: { token: { realm: tokens.url, service: 'images', issuer: 'tokens', rootcertbundle: certificate } },
    middleware: { storage: [{ name: 'redirect', options: { baseurl: store.url } }] },
  })
  const stop = () => Promise.all([registry.stop(), tokens.close(), store.close()])
  return { ...registry, others: `${tokens.url},${store.url}`, downloads, stop }
}

/** Without more settings it is open to all, so tools can fill the folder. crane accepts no token service at another private address. */
export async function startPlainRegistry(folder, more = {}) {
  mkdirSync(folder, { recursive: true })
  const { url, close } = await listen()
  await close()
  const { host, port } = new URL(url)
  const config = join(folder, `${port}.yml`)
  const storage = { filesystem: { rootdirectory: folder } }
  writeFileSync(config, JSON.stringify({ version: 0.1, http: { addr: host }, storage, ...more }))
  const registry = spawn('docker-registry', ['serve', config], { stdio: 'ignore' })
  const ended = once(registry, 'exit')
  await until('docker-registry answers', () => fetch(`${url}/v2/`).catch(() => undefined))
  return { url, host, stop: () => registry.kill('SIGKILL') && ended }
}

function giveToken(key, certificate, { method, url, headers: { authorization } }, response) {
  if (method !== 'GET') return response.writeHead(404).end()
  const isKnown = authorization === `Basic ${btoa(PASSWORD)}`
  if (authorization !== undefined && !isKnown) return response.writeHead(401).end()
  const access = new URL(url, 'http://tokens').searchParams.getAll('scope').map((scope) => {
    const [type, name, actions] = scope.split(':')
    return { type, name, actions: isKnown ? actions.split(',') : name.startsWith('library/') ? ['pull'] : [] }
  })
  const now = Math.floor(Date.now() / 1000)
  const x5c = [new X509Certificate(readFileSync(certificate)).raw.toString('base64')]
  const claims = {
    iss: 'tokens',
    aud: 'images',
    nbf: now,
    iat: now,
    exp: now + 300,
    jti: randomUUID(),
    access,
  }
  const signed = [{ typ: 'JWT', alg: 'RS256', x5c }, claims]
    .map((each) => Buffer.from(JSON.stringify(each)).toString('base64url'))
    .join('.')
  const signature = sign('sha256', Buffer.from(signed), readFileSync(key)).toString('base64url')
  response.end(JSON.stringify({ token: `${signed}.${signature}`, expires_in: 300 }))
}

async function listen(listener) {
  const server = createServer(listener)
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const close = () => new Promise((resolve) => server.close(resolve).closeAllConnections())
  return { url: `http://127.0.0.1:${server.address().port}`, close }
}
