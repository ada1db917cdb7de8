import { expect, test } from 'vitest'
import { npmUrl } from './npm-routes.js'

test.each([
  ['/npm/@acme/ui', '/npm/@acme%2fui'],
  ['/npm/%40acme/ui/', '/npm/%40acme%2fui'],
  ['/npm/ui/?write=true', '/npm/ui?write=true'],
  ['/npm/@acme/ui/-/ui-1.0.0.tgz', '/npm/@acme%2fui/-/ui-1.0.0.tgz'],
  ['/npm/@acme/ui/-/@acme/ui-1.0.0.tgz', '/npm/@acme%2fui/-/ui-1.0.0.tgz'],
  ['/npm/repository/npm-hosted/ui/-/ui-1.0.0.tgz?a=/b', '/npm/ui/-/ui-1.0.0.tgz?a=/b'],
  ['/npm/api/npm/local/@acme/ui/-/@acme/ui-1.0.0.tgz', '/npm/@acme%2fui/-/ui-1.0.0.tgz'],
  ['/npm/old/@acme%2Fui/-/ui-1.0.0.tgz', '/npm/@acme%2Fui/-/ui-1.0.0.tgz'],
  ['/npm/@acme/ui/-/@acme/ui-1.0.0.tgz/-rev/3', '/npm/@acme%2fui/-/ui-1.0.0.tgz/-rev/3'],
  ['/-/v1/search?text=a/', '/npm/-/v1/search?text=a/'],
  ['/npm/', '/npm/'],
  ['/cargo/a/-/a.tgz', '/cargo/a/-/a.tgz'],
])('%s is routed as %s', (given, routed) => {
  expect(npmUrl(given)).toBe(routed)
})
