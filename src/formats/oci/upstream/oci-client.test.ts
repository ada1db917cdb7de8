import { expect, test } from 'vitest'
import { imageOf } from '../../../../test/integration/image-fixture.js'
import { EMPTY_DIGEST } from '../../../model/image-name.js'
import { once } from '../../../runtime/streams.js'
import type { UpstreamClient } from '../../../upstream/upstream-client.js'
import { OCI_TOKEN_LIMITS } from './oci-authentication.js'
import { OCI_CLIENT_LIMITS, OciClient, type OciRegistry } from './oci-client.js'

type Answer = readonly [status: number, headers?: Record<string, string>, body?: string]

const challenge = (text: string): Answer => [401, { 'www-authenticate': text }]

function scripted(answer: (url: string, authorization: string | undefined) => Answer, more: object = {}) {
  const registry = {
    upstream: 'hub',
    protocol: 'oci',
    url: 'https://images.example.org',
    ...more,
  } as OciRegistry
  const seen = { asked: [] as string[], nowMs: 0 }
  const get: UpstreamClient['get'] = ({ token }, { url }, read) => {
    seen.asked.push(`${decodeURIComponent(url)} ${token}`)
    const [status, headers = {}, body = ''] = answer(url, token)
    const stream = { status, headers, body: once(Buffer.from(body)), close() {} }
    return read({ ...stream, url, detach: () => stream })
  }
  const client = new OciClient(
    { get, retrying: () => (error) => Promise.reject(error) },
    { monotonicMs: () => seen.nowMs },
  )
  return {
    seen,
    tags: (name = 'web') => client.tags(registry, name),
    manifest: () => client.manifest(registry, 'web', { digest: EMPTY_DIGEST }),
    referrers: () => client.referrers(registry, 'web', EMPTY_DIGEST),
  }
}

test('requests share a token until shortly before it expires, and a path of the address begins their names', async () => {
  const { seen, tags } = scripted(
    (url, token) => {
      if (url.includes('//auth')) return [200, {}, '{"access_token":"t","expires_in":100}']
      return token
        ? [200, {}, '{"tags":null}']
        : challenge('Bearer service=hub,realm="https://auth.example.org/t"')
    },
    { url: 'https://images.example.org/v2/team' },
  )
  const tokens = () => seen.asked.filter((each) => each.includes('//auth'))
  expect(await Promise.all([tags(), tags()])).toEqual([[], []])
  seen.nowMs = 89_000
  await tags()
  expect(tokens()).toEqual([
    'https://auth.example.org/t?service=hub&scope=repository:team/web:pull undefined',
  ])
  expect(seen.asked.at(-1)).toBe('https://images.example.org/v2/team/web/tags/list Bearer t')
  seen.nowMs = 91_000
  await tags()
  expect(tokens()).toHaveLength(2)
})

test.each([
  ['Basic realm="x"', 'ann:secret', `Basic ${btoa('ann:secret')}`],
  ['Bearer realm="https://auth.example.org"', 'Bearer own', 'Bearer own'],
])('the challenge %s gets %s directly', async (text, token, header) => {
  const { tags } = scripted(
    (_, sent) => (sent === header ? [200, {}, '{"tags":["b","a","../x"]}'] : challenge(text)),
    { token },
  )
  expect(await tags()).toEqual(['a', 'b'])
})

test.each<[string, Answer]>([
  ['does not encrypt', challenge('Bearer realm="http://auth.example.org"')],
  ['does not say from where', challenge('Bearer service="x"')],
  [`more than ${OCI_CLIENT_LIMITS.listPagesMax} pages`, [200, { link: '<?again>; rel="next"' }, '{}']],
  [
    `more than ${OCI_CLIENT_LIMITS.listBytesMax} bytes`,
    [200, { link: '<?again>; rel="next"' }, '{}'.padEnd(1e6)],
  ],
  ['more than 524288 values', [200, {}, `{"tags":[${'{},'.repeat(300_000)}1]}`]],
  ['has no tags', [200, {}, '<html>']],
])('a registry fails with "%s"', async (why, answer) => {
  await expect(scripted(() => answer, { token: 'secret' }).tags()).rejects.toThrow(why)
})

/** Its token service answers with so many bytes. */
function withTokens(sizeBytes = 0) {
  return scripted((url, token) => {
    if (url.includes('//auth')) return [200, {}, '{"token":"t"}'.padEnd(sizeBytes)]
    return token ? [200, {}, '{}'] : challenge('Bearer realm="https://auth.example.org"')
  })
}

test('the token that was unused longest is forgotten beyond the limit', async () => {
  const { seen, tags } = withTokens()
  for (let at = 0; at <= OCI_TOKEN_LIMITS.tokensMax; at++) await tags(`web${at}`)
  seen.asked.length = 0
  for (const name of ['web1', 'web0']) await tags(name)
  expect(seen.asked.filter((each) => each.includes('//auth'))).toEqual([expect.stringContaining(':web0:')])
})

test.each([
  ['tokenBytesMax', (sizeBytes: number) => withTokens(sizeBytes).tags()],
  ['referrersBytesMax', (sizeBytes: number) => scripted(() => [200, {}, '{}'.padEnd(sizeBytes)]).referrers()],
] as const)('an answer may have %s, and no byte more', async (limit, ask) => {
  const bytesMax = { ...OCI_CLIENT_LIMITS, ...OCI_TOKEN_LIMITS }[limit]
  expect(await ask(bytesMax)).toEqual([])
  await expect(ask(bytesMax + 1)).rejects.toThrow(`more than ${bytesMax} bytes`)
})

test('a manifest with another digest than the requested one is refused', async () => {
  const other = imageOf(['layer'])
  const { manifest } = scripted(() => [200, {}, String(other.bytes)])
  await expect(manifest()).rejects.toThrow(`it gives bytes with ${other.digest}`)
})
