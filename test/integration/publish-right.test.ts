// All content here is invalid. So the reason of a refusal tells whether it was inspected.

import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { MarketplaceBuilder } from '../../src/compose/marketplace-builder.js'
import type { Gateway } from '../../src/gateway/gateway.js'
import { GATEWAY_LIMITS } from '../../src/gateway/gateway-limits.js'
import { toRepository } from '../../src/model/image-name.js'
import { parsePackageRef } from '../../src/model/package-id.js'
import { changes } from '../state/access.js'
import { people } from '../state/people.js'
import { bodyOf } from './crate-fixture.js'
import { LogLines, startGateway } from './gateway-fixture.js'
import { PrivateRegistry, type TestToken } from './private-registry.js'

const MANIFEST_TYPE = 'application/vnd.oci.image.manifest.v1+json'
let registry: PrivateRegistry
let gateway: Gateway
let publisher: TestToken
/** It may publish, but only in another namespace. */
let outsider: TestToken

beforeAll(async () => {
  registry = await PrivateRegistry.start(1)
  gateway = await startGateway(registry.cluster.endpoints, new LogLines())
  publisher = await registry.token('publisher')
  outsider = await registry.token('reader', { tokenRole: 'publisher' })
  await registry.change(changes.grant(outsider.account, 'publisher', 'other/'))
})
afterAll(async () => {
  await gateway?.[Symbol.asyncDispose]()
  await registry?.[Symbol.asyncDispose]()
})

function clientOf(token?: TestToken) {
  const builder = new MarketplaceBuilder().withCluster(registry.cluster.endpoints)
  return (token === undefined ? builder : builder.withIdentity(token.signer)).build()
}

function npmBody(content: Buffer): string {
  return JSON.stringify({
    name: '@acme/web',
    versions: { '1.0.0': { name: '@acme/web', version: '1.0.0' } },
    _attachments: { '@acme/web-1.0.0.tgz': { data: content.toString('base64') } },
  })
}

function pypiForm(content: Buffer): FormData {
  const form = new FormData()
  form.append('content', new Blob([content as BlobPart]), 'web-1.0-py3-none-any.whl')
  return form
}

describe.each([100, GATEWAY_LIMITS.heldArchiveBytesMax + 100])('content of %i bytes', (sizeBytes) => {
  const content = Buffer.alloc(sizeBytes, 'x')
  test.each([
    ['PUT', '/npm/@acme%2fweb', 'application/json', npmBody(content)],
    ['PUT', '/cargo/api/v1/crates/new', undefined, bodyOf({ name: 'web', vers: '1.0.0' }, content)],
    ['PUT', '/api/v1/packages/acme/web/1.0.0', 'application/gzip', content],
    ['POST', '/pypi/', undefined, pypiForm(content)],
    ['PUT', '/v2/acme/web/manifests/1', MANIFEST_TYPE, content],
  ])('is inspected by %s %s only for a publisher of the package', async (method, path, type, body) => {
    const send = async ({ text }: TestToken): Promise<string> => {
      const headers = { authorization: `Bearer ${text}`, ...(type && { 'content-type': type }) }
      const answer = await fetch(gateway.publicUrl + path, { method, headers, body: body as BodyInit })
      return `${answer.status} ${await answer.text()}`
    }
    expect(await send(outsider)).toMatch(/^403 .*publisher/)
    expect(await send(publisher)).toMatch(/^4\d\d .*not (a valid g?zip|JSON)/)
  })
})

test('a node parses a manifest only for a publisher of the repository', async () => {
  const push = async (token: TestToken): Promise<void> => {
    await using client = clientOf(token)
    await client.images.putManifest(token.signer, toRepository('acme/web'), Buffer.from('x'), {
      mediaType: MANIFEST_TYPE,
    })
  }
  await expect(push(outsider)).rejects.toMatchObject({ reason: 'NOT_ALLOWED' })
  await expect(push(publisher)).rejects.toMatchObject({ reason: 'ARCHIVE_INVALID' })
})

test('only a key itself learns whether it may publish in a restricted scope, also in an open registry', async () => {
  const ask = async (token?: TestToken): Promise<void> => {
    await using client = clientOf(token)
    await client.access.checkPublisher(publisher.signer, parsePackageRef('secret/web'))
  }
  await registry.change(changes.grant(publisher.account, 'publisher', 'secret/'))
  await registry.change(people.restrict('secret/'))
  await expect(ask(outsider)).rejects.toThrow('only key')
  await registry.change(changes.mode('open'))
  await expect(ask(outsider)).rejects.toThrow('only key')
  await expect(ask()).rejects.toThrow('only key')
  await ask(publisher)
})
