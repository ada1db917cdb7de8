import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { NodeOutbound } from './node-outbound.js'
import { isPublicAddress } from './public-address.js'

let port = 0
let arrived = 0
const outbound = new NodeOutbound()
const server = createServer(async (request, response) => {
  arrived++
  const chunks = []
  for await (const chunk of request) chunks.push(chunk)
  if (request.url === '/silent') return
  if (request.url === '/elsewhere') response.writeHead(302, { location: '/' })
  if (request.url === '/flood') return response.write(Buffer.alloc(1024 * 1024))
  if (request.url === '/who') {
    const who = { 'x-agent': request.headers['user-agent'], 'x-port': request.socket.remotePort }
    return response.writeHead(404, who).end('nothing')
  }
  if (request.url === '/endless') return response.write('a beginning')
  response.end(request.url === '/long' ? 'x'.repeat(1001) : Buffer.concat(chunks))
})

beforeAll(async () => {
  server.listen(0, '127.0.0.1')
  await once(server, 'listening')
  port = (server.address() as AddressInfo).port
})
afterAll(() => {
  outbound.close()
  server.closeAllConnections()
  server.close()
})

const send = (path: string, more = {}) =>
  outbound.send({
    method: 'POST',
    url: `http://127.0.0.1:${port}${path}`,
    timeoutMs: 10_000,
    answerBytesMax: 1000,
    mayBePrivate: true,
    ...more,
  })

describe('requests to servers outside', () => {
  it('send a body, and return the answer whatever its status is', async () => {
    const { status, body } = await send('/', { body: 'héllo' })
    expect([status, Buffer.from(body).toString()]).toEqual([200, 'héllo'])
    expect(await send('/elsewhere')).toMatchObject({ status: 302, headers: { location: '/' } })
  })

  it('end if the answer is too long or takes too long', async () => {
    await expect(send('/long')).rejects.toMatchObject({ reason: 'LIMIT_EXCEEDED' })
    await expect(send('/silent', { timeoutMs: 50 })).rejects.toMatchObject({ reason: 'DEADLINE' })
  })

  it('need not wait for a body that nobody reads', async () => {
    for (const path of ['/long', '/endless'])
      expect(await send(path, { answerBytesMax: 0 }), path).toMatchObject({
        status: 200,
        body: { length: 0 },
      })
  })

  it('reach this machine only if an admin allows it', async () => {
    const before = arrived
    const refused = { reason: 'NOT_ALLOWED' }
    for (const host of ['127.0.0.1', 'localhost', '2130706433', '[::1]', '[::ffff:127.0.0.1]'])
      await expect(
        send('/', { url: `https://${host}:${port}/`, mayBePrivate: false }),
        host,
      ).rejects.toMatchObject(refused)
    await expect(send('/', { mayBePrivate: false })).rejects.toMatchObject(refused)
    expect(arrived).toBe(before)
  })

  it('refuse what is no address of a server', async () => {
    for (const url of ['', 'hooks', 'file:///etc/hosts'])
      await expect(send('/', { url }), url).rejects.toMatchObject({ reason: 'INVALID_ARGUMENT' })
  })
})

describe('downloads', () => {
  const open = (path: string, silenceMs = 10_000) =>
    outbound.open({ url: `http://127.0.0.1:${port}${path}`, silenceMs, mayBePrivate: true })

  it('say who asks, and free the connection of a body that nobody reads', async () => {
    const ports = new Set<unknown>()
    for (let n = 0; n < 5; n++) {
      const { headers, close } = await open('/who')
      close()
      expect(headers['x-agent']).toBe('ggen-market')
      ports.add(headers['x-port'])
      await new Promise((resolve) => setImmediate(resolve))
    }
    expect(ports.size).toBe(1)
  })

  it('end the connection of a long body that nobody reads', async () => {
    const arriving = once(server, 'request')
    ;(await open('/flood')).close()
    const [{ socket }] = await arriving
    if (!socket.destroyed) await new Promise((resolve) => socket.on('close', resolve))
  })

  it('end if the server is silent, before or after its headers', async () => {
    await expect(open('/silent', 50)).rejects.toMatchObject({ reason: 'DEADLINE' })
    const read = async () => {
      for await (const _ of (await open('/endless', 200)).body);
    }
    await expect(read()).rejects.toMatchObject({ reason: 'DEADLINE' })
  })
})

it('only addresses of the public internet are public', () => {
  const isPublic = ['1.1.1.1', '2606:4700::1111', '::ffff:1.1.1.1']
  const isNot = ['10.1.2.3', '172.16.0.1', '192.168.1.1', '169.254.1.1', '100.64.0.1', '0.0.0.0', '224.0.0.1']
  const isNotEither = [
    'fe80::1',
    'fc00::1',
    '::',
    '::1',
    '::ffff:10.0.0.1',
    '64:ff9b::a00:1',
    'example.org',
    '',
  ]
  expect(isPublic.filter(isPublicAddress)).toEqual(isPublic)
  expect([...isNot, ...isNotEither].filter(isPublicAddress)).toEqual([])
})
