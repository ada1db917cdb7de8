// One address for all nodes, like HAProxy in deploy/proxies: after an error or a 503 it tries the next node, but it sends only reads twice.

import { EventEmitter, once } from 'node:events'
import { createServer, request } from 'node:http'
import { createServer as createSecureServer } from 'node:https'
import { pipeline } from 'node:stream'
import { buffer } from 'node:stream/consumers'

/**
 * Sends each request to the next gateway.
 * @param tls the `key` and `cert` with which it encrypts
 * @returns its `address`, its `targets`, which can be changed, and its `events`: `upload` when one is passed on, and `broken` when a client gets a 502 or a 503
 */
export async function startBalancer(gateways, isUpload, tls = undefined) {
  const events = new EventEmitter()
  let turn = 0
  const pass = async (asked, answer) => {
    const body = await buffer(asked)
    const { url: path, method, headers } = asked
    const isRead = method === 'GET' || method === 'HEAD'
    if (isUpload(asked)) events.emit('upload')
    const first = turn++
    for (let tried = 1; ; tried++) {
      const call = request(gateways[(first + tried) % gateways.length], {
        path,
        method,
        headers,
        agent: false,
      })
      // An error after the head of the answer also ends its body.
      call.on('error', () => {}).end(body)
      const [got, error] = await once(call, 'response').catch((error) => [undefined, error])
      const isLast = tried === gateways.length || (!isRead && error?.code !== 'ECONNREFUSED')
      if (isLast && (got?.statusCode ?? 503) === 503) events.emit('broken', method)
      if (got !== undefined && (got.statusCode !== 503 || isLast))
        return pipeline(got, answer.writeHead(got.statusCode, got.statusMessage, got.headers), () => {})
      if (isLast) return answer.writeHead(502).end()
      call.destroy()
    }
  }
  const serve = (asked, answer) => pass(asked, answer).catch(() => answer.destroy())
  const server = tls === undefined ? createServer(serve) : createSecureServer(tls, serve)
  await once(server.listen(0, '127.0.0.1').unref(), 'listening')
  return {
    address: `${tls === undefined ? 'http' : 'https'}://localhost:${server.address().port}`,
    events,
    targets: gateways,
  }
}
