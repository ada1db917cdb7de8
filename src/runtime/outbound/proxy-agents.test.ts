import { generateKeyPairSync } from 'node:crypto'
import { once } from 'node:events'
import { createServer, type IncomingMessage, type Server } from 'node:http'
import { createServer as createSecureServer, get } from 'node:https'
import { type AddressInfo, connect, type Socket } from 'node:net'
import { text } from 'node:stream/consumers'
import { gzipSync } from 'node:zlib'
import { afterAll, afterEach, beforeAll, expect, test, vi } from 'vitest'
import { CertificateAuthority } from '../../cli/cluster/certificate-authority.js'
import { SourceServer } from '../../cli/moving/source-server.js'
import { NodeOutbound } from './node-outbound.js'
import { SecureProxyAgent } from './proxy-agents.js'

const portOf = (server: Server) => (server.address() as AddressInfo).port
const newKey = () => generateKeyPairSync('ec', { namedCurve: 'P-256' }).privateKey
const sockets: Socket[] = []
/** What the proxy was asked. Its tunnels all lead to `server`, and it answers plain requests itself. */
let asked: string[] = []
let server: Server
let ca: string
let address: string

const proxy = createServer(({ url = '', headers }, response) => {
  asked.push(`${url} ${headers['proxy-authorization']} ${headers.authorization}`)
  const [, location] = url.split('?to=')
  if (location !== undefined) return response.writeHead(302, { location }).end()
  response.writeHead(200, { 'content-encoding': 'gzip' }).end(gzipSync('plain'))
}).on('connect', ({ url = '', headers }, socket: Socket) => {
  asked.push(`CONNECT ${url} ${headers['proxy-authorization']}`)
  sockets.push(socket.on('error', () => {}))
  if (url.startsWith('silent.')) return
  if (url.startsWith('denied.')) return socket.end('HTTP/1.1 407 Proxy Authentication Required\r\n\r\n')
  socket.write('HTTP/1.1 200 OK\r\n\r\n')
  socket.pipe(connect(portOf(server), '127.0.0.1').on('error', () => {})).pipe(socket)
})

beforeAll(async () => {
  const [key, nowMs] = [newKey(), Date.now()]
  const authority = await CertificateAuthority.create(newKey(), nowMs)
  const cert = await authority.sign([{ type: 'dns', value: 'npm.outside.test' }], key, { days: 1, nowMs })
  ca = authority.certificate.toString('pem')
  server = createSecureServer(
    { key: key.export({ type: 'pkcs8', format: 'pem' }), cert: cert.toString('pem') },
    ({ headers }, response) => response.end(`${headers.host} ${headers['proxy-authorization']}`),
  )
  for (const each of [server, proxy]) await once(each.listen(0, '127.0.0.1'), 'listening')
  address = `http://ada:p%40ss@127.0.0.1:${portOf(proxy)}`
})
afterEach(() => {
  asked = []
  vi.unstubAllEnvs()
})
afterAll(() => {
  for (const socket of sockets) socket.destroy()
  for (const each of [server, proxy]) each.close().closeAllConnections()
})

const BASIC = `Basic ${btoa('ada:p@ss')}`

/** Sends a request that must not reach a private address. @param ip what DNS says; by default, that it knows no such name */
async function sendGuarded(host: string, ip?: string, timeoutMs = 60_000): Promise<unknown> {
  const outbound = new NodeOutbound({ HTTPS_PROXY: address }, (_host, _options, done) =>
    ip === undefined ? done(new Error('ENOTFOUND'), []) : done(null, [{ address: ip, family: 4 }]),
  )
  const request = { url: `https://${host}/`, timeoutMs, answerBytesMax: 100, mayBePrivate: false }
  return outbound.send({ method: 'GET', ...request }).finally(() => outbound.close())
}

test('HTTPS goes through one tunnel, whose password the server never sees, and the name is checked', async () => {
  const agent = new SecureProxyAgent({ keepAlive: true, ca }, { HTTPS_PROXY: address })
  const read = async (url: string) =>
    text(await new Promise<IncomingMessage>((ok, fail) => get(url, { agent }, ok).on('error', fail)))
  for (const path of ['a', 'b'])
    expect(await read(`https://npm.outside.test/${path}`)).toBe('npm.outside.test undefined')
  expect(asked).toEqual([`CONNECT npm.outside.test:443 ${BASIC}`])
  await expect(read('https://other.outside.test/')).rejects.toMatchObject({
    code: 'ERR_TLS_CERT_ALTNAME_INVALID',
  })
  agent.destroy()
})

test('an import names the variable for a private CA', async () => {
  const url = `https://127.0.0.1:${portOf(server)}`
  await expect(
    new SourceServer('npm', url, { patience: { retryWithinMs: 0 } }).json('/'),
  ).rejects.toMatchObject({
    help: expect.stringContaining('NODE_EXTRA_CA_CERTS'),
  })
})

test('errors name the proxy without its password, or the variable for a private CA', async () => {
  await expect(sendGuarded('denied.outside.test')).rejects.toMatchObject({
    reason: 'UNREACHABLE',
    message: `https://denied.outside.test cannot be reached through the proxy 127.0.0.1:${portOf(proxy)}: it answers with status 407`,
  })
  await expect(sendGuarded('npm.outside.test')).rejects.toMatchObject({
    help: expect.stringContaining('NODE_EXTRA_CA_CERTS'),
  })
  await expect(sendGuarded('silent.outside.test', undefined, 50)).rejects.toMatchObject({
    reason: 'DEADLINE',
  })
})

test('the proxy never hears of a host that is known to be private', async () => {
  const refused = { reason: 'NOT_ALLOWED' }
  await expect(sendGuarded('npm.outside.test', '127.0.0.1')).rejects.toMatchObject(refused)
  for (const host of ['wiki', 'wiki.', 'wiki.internal', 'wiki.tools.svc.cluster.local', '192.0.2.1'])
    await expect(sendGuarded(host), host).rejects.toMatchObject(refused)
  expect(asked).toEqual([])
})

test('plain HTTP goes to the proxy with its whole address; an import decodes it, and keeps its token from other hosts', async () => {
  vi.stubEnv('http_proxy', address)
  vi.stubEnv('no_proxy', 'elsewhere.test')
  const url = 'http://a.outside.test/x?to=http://b.outside.test:81/y'
  using source = new SourceServer('cargo', 'http://a.outside.test', { token: 't' })
  expect((await source.document(url)).text).toBe('plain')
  expect(asked).toEqual([`${url} ${BASIC} t`, `http://b.outside.test:81/y ${BASIC} undefined`])
})
