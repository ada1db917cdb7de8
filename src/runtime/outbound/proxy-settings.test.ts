import { expect, test } from 'vitest'
import { proxyFor } from './proxy-settings.js'

const hostFor = (url: string, env: Record<string, string>) => proxyFor(new URL(url), env)?.host

test('each protocol has its variable, and the lower-case one counts first unless it is empty', () => {
  const env = { HTTPS_PROXY: 'http://upper:1', HTTP_PROXY: 'plain:2' }
  expect(hostFor('https://a.example', env)).toBe('upper:1')
  expect(hostFor('http://a.example', env)).toBe('plain:2')
  expect(hostFor('https://a.example', { ...env, https_proxy: 'https://lower:3' })).toBe('lower:3')
  expect(hostFor('https://a.example', { ...env, https_proxy: '' })).toBe('upper:1')
  expect(hostFor('https://a.example', { HTTP_PROXY: 'plain:2' })).toBeUndefined()
})

test.each(['localhost', 'a.localhost', '127.0.0.1', '127.9.9.9:81', '[::1]'])('%s has no proxy', (host) => {
  expect(hostFor(`https://${host}`, { HTTPS_PROXY: 'proxy:1' })).toBeUndefined()
})

test.each([
  ['*', 'a.example', true],
  ['example.org', 'example.org', true],
  ['example.org', 'npm.example.org.', true],
  ['example.org', 'badexample.org', false],
  ['.example.org', 'example.org', true],
  ['*.example.org', 'npm.example.org', true],
  ['other, EXAMPLE.org', 'npm.example.org', true],
  ['example.org:443', 'example.org', true],
  ['example.org:443', 'example.org:8443', false],
  ['192.0.2.0/24', '192.0.2.7', true],
  ['192.0.2.0/24', '192.0.3.7', false],
  ['192.0.2.0/24', '[2001:db8::1]', false],
  ['2.7', '192.0.2.7', false],
  ['2001:db8::/32', '[2001:db8::1]', true],
  ['2001:db8:0::1', '[2001:db8::1]', true],
  ['[2001:db8::1]:443', '[2001:db8::1]', true],
  [',', 'a.example', false],
])('NO_PROXY=%s and %s: direct is %s', (NO_PROXY, host, isDirect) => {
  expect(hostFor(`https://${host}`, { HTTPS_PROXY: 'proxy:1', NO_PROXY }) === undefined).toBe(isDirect)
})

test.each(['socks5://ada:secret@proxy:1080', 'ada:sec/ret@proxy:1080'])(
  '%s is refused without its password',
  (HTTPS_PROXY) => {
    expect(() => hostFor('https://a.example', { HTTPS_PROXY })).toThrow(
      /^HTTPS_PROXY is "(socks5:\/\/)?\[redacted\]@proxy:1080"/,
    )
  },
)
