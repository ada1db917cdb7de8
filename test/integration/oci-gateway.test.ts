import { randomBytes } from 'node:crypto'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { parseAccessScope } from '../../src/access/access-scope.js'
import { toAccountName } from '../../src/access/account-name.js'
import { MANIFEST_TYPES } from '../../src/formats/oci/archive/image-manifest.js'
import { THROTTLE_LIMITS } from '../../src/gateway/edge/throttle.js'
import type { Gateway } from '../../src/gateway/gateway.js'
import { LIMITS } from '../../src/model/limit.js'
import type { Clock } from '../../src/runtime/clock.js'
import { nodeClock } from '../../src/runtime/node-clock.js'
import { changes } from '../state/access.js'
import { LogLines, newToken, startGateway } from './gateway-fixture.js'
import { type Artifact, blobOf, descriptorOf, imageOf, indexOf, pushOverHttp } from './image-fixture.js'
import { PrivateRegistry, type TestToken } from './private-registry.js'

let registry: PrivateRegistry
/** The first takes the pushes. The second has only what the change feed tells it. */
let gateways: [Gateway, Gateway]
let publisher: TestToken
let reader: TestToken
const log = new LogLines()
const web = imageOf(['0123456789', ''])
const [, layer, empty] = web.blobs as [Artifact, Artifact, Artifact]

interface Asked {
  /** The header. Default: the publisher's token. Empty: none. */
  readonly as?: string
  readonly headers?: Record<string, string>
  readonly body?: Uint8Array | string
  readonly at?: Gateway
}

/** @param request such as `GET acme/web/tags/list` */
async function ask(request: string, { as = bearer(publisher), headers, body, at = gateways[1] }: Asked = {}) {
  const [method = '', path = ''] = request.split(' ')
  const answer = await fetch(new URL(path, `${at.publicUrl}/v2/`), {
    method,
    body: body === undefined ? null : (Buffer.from(body) as BodyInit),
    headers: { ...(as && { authorization: as }), ...headers },
  })
  const text = await answer.text()
  const { status } = answer
  const json = () => JSON.parse(text)
  /** The status, with the code of a refusal. */
  const outcome = status >= 400 && text ? `${status} ${json().errors[0].code}` : `${status}`
  return { outcome, text, json, headers: Object.fromEntries(answer.headers) }
}

const outcomeOf = async (request: string, asked?: Asked) => (await ask(request, asked)).outcome
const bearer = ({ text }: { readonly text: string }) => `Bearer ${text}`
const basic = (password: string) => `Basic ${btoa(`any:${password}`)}`
const push = (repository: string, image: Artifact, tag?: string) =>
  pushOverHttp(gateways[0].publicUrl, publisher.text, repository, image, tag)

/** Follows `Link`, and returns each page. */
async function pagesOf(path: string | undefined, field: string): Promise<unknown[]> {
  if (path === undefined) return []
  const { json, headers } = await ask(`GET ${path}`)
  return [json()[field], ...(await pagesOf(/^<(\/.*)>; rel="next"$/.exec(headers.link ?? '')?.[1], field))]
}

beforeAll(async () => {
  registry = await PrivateRegistry.start(1)
  const { endpoints } = registry.cluster
  gateways = [await startGateway(endpoints, log), await startGateway(endpoints, log)]
  ;[publisher, reader] = [await registry.token('publisher'), await registry.token('reader')]
  await push('acme/web', web, '1')
})
afterAll(async () => {
  for (const gateway of gateways) await gateway[Symbol.asyncDispose]()
  await registry[Symbol.asyncDispose]()
})

describe('manifests', () => {
  test('GET and HEAD have the type, the length and the digest, by tag and by digest', async () => {
    const headers = {
      'content-type': web.mediaType,
      'content-length': String(web.bytes.length),
      'docker-content-digest': web.digest,
      'docker-distribution-api-version': 'registry/2.0',
      'content-security-policy': 'sandbox',
      etag: `"${web.digest}"`,
    }
    for (const reference of ['1', web.digest, encodeURIComponent(web.digest)]) {
      const path = `acme/web/manifests/${reference}`
      expect(await ask(`GET ${path}`)).toMatchObject({ outcome: '200', headers, text: `${web.bytes}` })
      expect(await ask(`HEAD ${path}`)).toMatchObject({ outcome: '200', headers })
      expect(await outcomeOf(`GET ${path}`, { headers: { 'if-none-match': headers.etag } })).toBe('304')
    }
  })

  test.each([
    [undefined, MANIFEST_TYPES.image],
    ['application/x-www-form-urlencoded', MANIFEST_TYPES.image],
    [`${MANIFEST_TYPES.dockerImage}; charset=utf-8`, MANIFEST_TYPES.dockerImage],
  ])('one that states no type and is pushed as %s keeps its bytes, and is a %s', async (type, served) => {
    const fields = { ...JSON.parse(`${web.bytes}`), mediaType: undefined, annotations: { type, é: '😀' } }
    const body = `${JSON.stringify(fields, undefined, '\t')}\r\n`
    const put = await ask('PUT acme/web/manifests/typed', {
      body,
      headers: type ? { 'content-type': type } : {},
    })
    const { digest } = blobOf(body)
    expect(put).toMatchObject({
      outcome: '201',
      headers: { location: `/v2/acme/web/manifests/${digest}`, 'docker-content-digest': digest },
    })
    expect(await ask(`GET ${put.headers.location}`)).toMatchObject({
      text: body,
      headers: { 'content-type': served },
    })
  })

  test('one of 4 MiB passes, and one byte more gets 413', async () => {
    const body = `${web.bytes}`.padEnd(LIMITS.manifestBytesMax)
    expect(await outcomeOf('PUT acme/web/manifests/large', { body })).toBe('201')
    expect((await ask('GET acme/web/manifests/large')).text === body).toBe(true)
    expect(await outcomeOf('PUT acme/web/manifests/large', { body: `${body} ` })).toBe('413 MANIFEST_INVALID')
  })

  test('a cached tag moves and goes at once when another gateway changes it', async () => {
    const pulled = async (reference: string) => {
      const { outcome, headers } = await ask(`GET acme/moving/manifests/${reference}`)
      return headers['docker-content-digest'] ?? outcome
    }
    const remove = (path: string) => outcomeOf(`DELETE acme/moving/${path}`, { at: gateways[0] })
    const next = imageOf(['next'])
    for (const image of [web, next]) {
      await push('acme/moving', image, 'latest')
      expect(await pulled('latest')).toBe(image.digest)
    }
    expect(await remove('manifests/latest')).toBe('202')
    expect([await pulled('latest'), await pulled(web.digest)]).toEqual(['404 MANIFEST_UNKNOWN', web.digest])
    expect(await remove(`manifests/${web.digest}`)).toBe('202')
    expect(await pulled(web.digest)).toBe('404 MANIFEST_UNKNOWN')
    expect(await outcomeOf(`HEAD acme/moving/blobs/${layer.digest}`)).toBe('200')
    expect(await remove(`blobs/${layer.digest}`)).toBe('202')
    expect(await outcomeOf(`GET acme/moving/blobs/${layer.digest}`)).toBe('404 BLOB_UNKNOWN')
  })

  test('parts of a repository may have the names of routes', async () => {
    for (const name of ['token', 'tags/list', 'a/blobs/uploads/manifests', 'manifests/blobs']) {
      await push(name, indexOf([]), 'list')
      expect((await ask(`GET ${name}/tags/list`)).json()).toEqual({ name, tags: ['list'] })
    }
  })
})

describe('blobs', () => {
  test.each([
    ['small', layer],
    ['large', blobOf(randomBytes(600_000).toString('hex'))],
  ])('a %s one is sent whole and in ranges, and only through its repository', async (_, blob) => {
    await push('acme/blobs', imageOf([blob.bytes]))
    const [path, size] = [`acme/blobs/blobs/${blob.digest}`, blob.bytes.length]
    const headers = { 'content-length': String(size), 'docker-content-digest': blob.digest }
    expect(await ask(`HEAD ${path}`)).toMatchObject({ outcome: '200', headers })
    expect(blobOf((await ask(`GET ${path}`)).text).digest).toBe(blob.digest)
    expect(await ask(`GET ${path}`, { headers: { range: 'bytes=2-4' } })).toMatchObject({
      outcome: '206',
      text: `${blob.bytes.subarray(2, 5)}`,
      headers: { 'content-range': `bytes 2-4/${size}` },
    })
    for (const range of [`bytes=${size}-`, 'bytes=3-2'])
      expect(await outcomeOf(`GET ${path}`, { headers: { range } })).toBe('416 SIZE_INVALID')
    expect(await outcomeOf(`GET acme/other/blobs/${blob.digest}`)).toBe('404 BLOB_UNKNOWN')
  })

  test.each(['GET', 'HEAD'])('%s of the empty one has the length 0', async (method) => {
    expect(await ask(`${method} acme/web/blobs/${empty.digest}`)).toMatchObject({
      outcome: '200',
      headers: { 'content-length': '0' },
    })
  })
})

describe('listings', () => {
  test('one push sets several tags, and they come sorted, whole or in pages', async () => {
    const query = 'tag=b&tag=c&tag=A&tag=b&tag=a'
    const index = indexOf([])
    const put = await ask(`PUT acme/tags/manifests/${index.digest}?${query}`, { body: index.bytes })
    expect(put.headers['oci-tag']).toBe('b, c, A, a')
    const pages = (query: string) => pagesOf(`acme/tags/tags/list?${query}`, 'tags')
    expect(await pages('')).toEqual([['A', 'a', 'b', 'c']])
    expect(await pages('n=2')).toEqual([
      ['A', 'a'],
      ['b', 'c'],
    ])
    expect(await pages('n=1&last=aa')).toEqual([['b'], ['c']])
    expect([await pages('n=0'), await pages('last=c')]).toEqual([[[]], [[]]])
  })

  test('referrers have their types and annotations, and a filter holds on every page', async () => {
    const subject = descriptorOf(web)
    const referrers = []
    for (const [at, artifactType] of ['a/sbom+json', 'a/sbom+json', 'a/signature'].entries()) {
      const fields = { artifactType, annotations: { at: `${at}` } }
      const each = indexOf([], { subject, ...fields })
      const put = await ask(`PUT acme/web/manifests/${each.digest}`, { body: each.bytes })
      expect(put.headers['oci-subject']).toBe(web.digest)
      referrers.push({ ...descriptorOf(each), ...fields })
    }
    referrers.sort((a, b) => (a.digest < b.digest ? -1 : 1))
    const path = `acme/web/referrers/${web.digest}`
    expect(await pagesOf(path, 'manifests')).toEqual([referrers])
    expect(await pagesOf(`${path}?n=1&artifactType=a/sbom+json`, 'manifests')).toEqual(
      referrers.flatMap((each) => (each.artifactType === 'a/signature' ? [] : [[each]])),
    )
    expect(await ask(`GET acme/none/referrers/${web.digest}?artifactType=a/b`)).toMatchObject({
      text: `${indexOf([]).bytes}`,
      headers: { 'content-type': MANIFEST_TYPES.index, 'oci-filters-applied': 'artifactType' },
    })
  })

  test('the pages of the catalog add up to the whole', async () => {
    for (const name of ['first', 'zoo/last']) await push(name, indexOf([]))
    const [all] = await pagesOf('_catalog', 'repositories')
    expect(all).toEqual(expect.arrayContaining(['acme/web', 'first', 'zoo/last']))
    expect((await pagesOf('_catalog?n=2', 'repositories')).flat()).toEqual(all)
  })
})

const PUT = 'PUT acme/web/manifests/refused'
const TOO_MANY_TAGS = Array.from({ length: LIMITS.pushedTagsMax }, (_, at) => `tag=${at}`).join('&')

test.each<[string, string, Asked?]>([
  ['404 MANIFEST_UNKNOWN', 'GET acme/web/manifests/none'],
  ['404 MANIFEST_UNKNOWN', 'GET acme/web/manifests/.invalid'],
  ['404 MANIFEST_UNKNOWN', 'DELETE acme/web/manifests/none'],
  ['404 NAME_UNKNOWN', 'GET acme/none/tags/list?n=0'],
  ['400 NAME_INVALID', 'GET Acme/web/manifests/1'],
  ['400 DIGEST_INVALID', 'GET acme/web/manifests/sha256:1'],
  ['400 DIGEST_INVALID', `GET acme/web/blobs/sha512:${'0'.repeat(128)}`],
  ['400 DIGEST_INVALID', 'GET acme/web/referrers/1'],
  ['400 DIGEST_INVALID', `PUT acme/web/manifests/${layer.digest}`, { body: web.bytes }],
  ['400 MANIFEST_INVALID', 'PUT acme/web/manifests/-', { body: web.bytes }],
  ['400 MANIFEST_INVALID', PUT],
  ['400 MANIFEST_INVALID', PUT, { body: '{', headers: { 'content-type': web.mediaType } }],
  ['400 MANIFEST_INVALID', PUT, { body: web.bytes, headers: { 'content-type': MANIFEST_TYPES.index } }],
  ['414 MANIFEST_INVALID', `${PUT}?${TOO_MANY_TAGS}`, { body: web.bytes }],
  ['400 MANIFEST_BLOB_UNKNOWN', PUT, { body: imageOf(['missing']).bytes }],
  ['400 MANIFEST_BLOB_UNKNOWN', PUT, { body: indexOf([imageOf(['missing'])]).bytes }],
  ['400 SIZE_INVALID', PUT, { body: `${web.bytes}`.replace('"size":10', '"size":11') }],
  ['416 SIZE_INVALID', `GET acme/web/blobs/${layer.digest}`, { headers: { range: 'bytes=5-0' } }],
  ['405 DENIED', `DELETE acme/web/blobs/${layer.digest}`],
  ['400 UNSUPPORTED', 'GET acme/web/tags/list?n=-1'],
  ['400 UNSUPPORTED', 'GET acme/%zz/tags/list'],
  ['404 UNSUPPORTED', 'GET acme/web'],
  ['404 UNSUPPORTED', 'POST token', { as: '', body: 'grant_type=password' }],
])('%s for %s (%#)', async (outcome, request, asked) => {
  expect(await outcomeOf(request, asked)).toBe(outcome)
})

describe('credentials', () => {
  test('a challenge names the realm and the scope', async () => {
    const challenge = async (request: string, as = '') =>
      (await ask(request, { as })).headers['www-authenticate']
    const start = `Bearer realm="${gateways[1].publicUrl}/v2/token",service="ggen-market"`
    expect(await challenge('GET /v2')).toBe(start)
    expect(await challenge('HEAD a/b/c/manifests/1')).toBe(`${start},scope="repository:a/b/c:pull"`)
    expect(await challenge('GET _catalog', 'Bearer x')).toBe(
      `${start},scope="registry:catalog:*",error="invalid_token"`,
    )
    expect(await challenge('POST a/blobs/uploads/', 'Bearer anonymous')).toBe(
      `${start},scope="repository:a:pull,push",error="insufficient_scope"`,
    )
  })

  test('the token of one gateway works at another, as Basic does, and is neither cached nor logged', async () => {
    const { json, headers } = await ask('GET token?scope=a&scope=b', {
      as: basic(reader.text),
      at: gateways[0],
    })
    expect([json().access_token, headers['cache-control']]).toEqual([json().token, 'no-store'])
    for (const as of [`Bearer ${json().token}`, basic(reader.text)]) {
      expect(await outcomeOf('GET acme/web/manifests/1', { as })).toBe('200')
      expect(await outcomeOf(PUT, { as, body: web.bytes })).toBe('403 DENIED')
    }
    expect(log.lines.join()).not.toContain(reader.text)
  })

  test('the token route does not give away the cookie of a browser', async () => {
    const headers = { cookie: `ggen_market_token=${reader.text}` }
    expect((await ask('GET token', { as: '', headers })).json().token).toBe('anonymous')
  })

  test('the 401 that begins each pull does not slow down an address with a good token', async () => {
    const delays: number[] = []
    const clock: Clock = {
      ...nodeClock,
      monotonicMs: () => 0,
      after(delayMs, callback) {
        if (delayMs === THROTTLE_LIMITS.gapMs) delays.push(delayMs)
        return nodeClock.after(delayMs, callback)
      },
    }
    await using at = await startGateway(registry.cluster.endpoints, log, {}, { clock })
    for (let pulls = 0; pulls < THROTTLE_LIMITS.burst + 5; pulls++) {
      await ask('GET /v2/', { as: '', at })
      await ask('GET token', { as: basic(reader.text), at })
    }
    expect(delays).toEqual([])
  })

  test.each(['private', 'guarded', 'open'] as const)('logins and strangers in the mode %s', async (mode) => {
    const revoked = await registry.token('publisher')
    await registry.revoke(revoked)
    await registry.change(changes.mode(mode))
    const login = (password: string) => outcomeOf('GET token', { as: basic(password) })
    const REFUSED = '401 UNAUTHORIZED'
    expect(await Promise.all([reader.text, 'wrong', revoked.text, newToken()].map(login))).toEqual([
      '200',
      REFUSED,
      REFUSED,
      mode === 'open' ? '200' : REFUSED,
    ])
    expect(await outcomeOf('GET /v2/', { as: '' })).toBe(REFUSED)
    expect(await outcomeOf('GET /v2/', { as: bearer(revoked) })).toBe(REFUSED)
    const as = 'Bearer anonymous'
    const read = mode === 'private' ? REFUSED : '200'
    expect(await outcomeOf('GET token', { as: '' })).toBe(read)
    for (const path of ['/v2/', 'acme/web/manifests/1', `acme/web/blobs/${layer.digest}`, '_catalog'])
      expect(await outcomeOf(`GET ${path}`, { as })).toBe(read)
    expect(await outcomeOf('GET acme/web/manifests/1', { as: '' })).toBe(read)
    expect(await outcomeOf(PUT, { as, body: web.bytes })).toBe(REFUSED)
  })

  test('a restricted repository looks like a missing one, and a client that has shown nothing is challenged', async () => {
    await registry.change(changes.mode('guarded'))
    const [name, scope] = [toAccountName(publisher.account), parseAccessScope('payroll/')]
    await registry.change({ action: 'grantRole', name, role: 'publisher', scope })
    await registry.change({ action: 'confirmBackups' })
    await registry.change({ action: 'restrictScope', scope })
    const paths = ['manifests/1', `blobs/${layer.digest}`, 'tags/list', `referrers/${web.digest}`]
    const outcomes = (as: string) =>
      Promise.all(paths.map((path) => outcomeOf(`GET payroll/web/${path}`, { as })))
    await push('payroll/web', web, '1')
    expect(await outcomes(bearer(publisher))).toEqual(paths.map(() => '200'))
    for (const as of [bearer(reader), 'Bearer anonymous'])
      expect(await outcomes(as)).toEqual([
        '404 MANIFEST_UNKNOWN',
        '404 BLOB_UNKNOWN',
        '404 NAME_UNKNOWN',
        '200',
      ])
    expect(await outcomes('')).toEqual(paths.map(() => '401 UNAUTHORIZED'))
    // The changes that the reader is told of leave this one out.
    await ask('DELETE payroll/web/manifests/1', { at: gateways[0] })
    await outcomes(bearer(reader))
    expect(await outcomeOf('GET payroll/web/manifests/1')).toBe('404 MANIFEST_UNKNOWN')
  })
})
