import { expect, test } from 'vitest'
import { originOf } from './oci-challenge.js'

test.each([
  ['a proxy that drops port and scheme', 'Registry.example', undefined, 'https://registry.example:8443'],
  ['a proxy that drops the scheme', 'registry.example:8443', undefined, 'https://registry.example:8443'],
  ['another port of a proxy', 'registry.example:5000', 'https', 'https://registry.example:5000'],
  ['an address', '192.0.2.1:4873', undefined, 'http://192.0.2.1:4873'],
  ['a tunnel', '[::1]:5000', undefined, 'http://[::1]:5000'],
  ['a port that is none', 'localhost:"', undefined, 'https://registry.example:8443'],
])('the realm for a client that came through %s', (_, host, forwarded, origin) => {
  const request = { protocol: 'http', host, headers: { 'x-forwarded-proto': forwarded } } as const
  expect(originOf(request, new URL('https://registry.example:8443'))).toBe(origin)
})
