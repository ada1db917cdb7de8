import { afterAll, beforeAll, expect, it } from 'vitest'
import type { Gateway } from '../../src/gateway/gateway.js'
import { LogLines, startGateway } from './gateway-fixture.js'
import { imageOf } from './image-fixture.js'
import { PrivateRegistry } from './private-registry.js'

let registry: PrivateRegistry
let gateway: Gateway

beforeAll(async () => {
  registry = await PrivateRegistry.start(1)
  gateway = await startGateway(registry.cluster.endpoints, new LogLines())
})

afterAll(async () => {
  await gateway[Symbol.asyncDispose]()
  await registry[Symbol.asyncDispose]()
})

it('pushes and pulls an image', async () => {
  const headers = { authorization: `Bearer ${(await registry.token('publisher')).text}` }
  const ask = (path: string, method = 'GET', body?: Buffer) =>
    fetch(`${gateway.publicUrl}${path}`, { method, headers, body: body as BodyInit })
  expect((await fetch(`${gateway.publicUrl}/v2/`)).status).toBe(401)
  expect((await ask('/v2/')).status).toBe(200)
  expect((await ask('/v2/token')).status).toBe(200)
  const image = imageOf(['layer', ''])
  for (const { digest, bytes } of image.blobs) {
    const begun = await ask('/v2/acme/a/web/blobs/uploads/', 'POST')
    const sent = await ask(begun.headers.get('location') ?? '', 'PATCH', bytes)
    const done = await ask(`${sent.headers.get('location')}?digest=${digest}`, 'PUT')
    expect(await done.text()).toBe('')
    expect(await (await ask(done.headers.get('location') ?? '')).text()).toBe(bytes.toString())
  }
  expect(await (await ask('/v2/acme/a/web/manifests/1', 'PUT', image.bytes)).text()).toBe('')
  expect(await (await ask('/v2/acme/a/web/manifests/1')).text()).toBe(image.bytes.toString())
  const head = await ask('/v2/acme/a/web/manifests/1', 'HEAD')
  expect(head.headers.get('content-length')).toBe(String(image.bytes.length))
  expect(head.headers.get('content-type')).toBe(image.mediaType)
  expect(await (await ask('/v2/acme/a/web/tags/list')).json()).toEqual({ name: 'acme/a/web', tags: ['1'] })
})
