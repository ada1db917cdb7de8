import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { gunzipSync } from 'node:zlib'
import { expect, test } from 'vitest'
import { toNamePattern, toUpstreamName } from '../access/upstream.js'
import { silentLogger } from '../runtime/logger.js'
import { silentMetrics } from '../runtime/metrics.js'
import { nodeClock } from '../runtime/node-clock.js'
import { NodeOutbound } from '../runtime/node-outbound.js'
import { SideThread } from '../runtime/side-thread.js'
import { DOCUMENT_FUNCTIONS, UpstreamDocuments } from './upstream-documents.js'

test('a document is read on the side thread, and asked for once', async () => {
  const versions = {
    '1.0.0': { name: 'x', version: '1.0.0', scripts: { install: 'make' }, dist: { tarball: 'http://a/x' } },
  }
  let asked = 0
  const server = createServer((_, response) => {
    asked++
    response.end(JSON.stringify({ name: 'x', versions }))
  })
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
  const outbound = new NodeOutbound()
  await using thread = new SideThread(DOCUMENT_FUNCTIONS)
  const documents = new UpstreamDocuments({
    outbound,
    clock: nodeClock,
    thread,
    logger: silentLogger,
    metrics: silentMetrics,
  })
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`
  const upstream = {
    upstream: toUpstreamName('u'),
    protocol: 'npm',
    url,
    packages: [toNamePattern('*')],
    mayBePrivate: true,
  } as const
  const heard = await Promise.all([documents.find(upstream, 'x'), documents.find(upstream, 'x')])
  outbound.close()
  server.close()
  expect(heard[0]).toBe(heard[1])
  expect(heard[0]).toMatchObject({ kind: 'document', versions: [{ version: '1.0.0' }] })
  const { document } = heard[0] as { document: Uint8Array }
  expect(JSON.parse(gunzipSync(document).toString()).versions['1.0.0']).toMatchObject({
    hasInstallScript: true,
  })
  // Its length is what counts towards the limit of memory.
  expect(document.buffer.byteLength).toBe(document.length)
  expect(asked).toBe(1)
})
