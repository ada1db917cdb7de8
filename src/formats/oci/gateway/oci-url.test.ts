import { expect, test } from 'vitest'
import { ociUrl } from './oci-url.js'

test.each([
  ['/v2', '/v2/'],
  ['/v2?a', '/v2/?a'],
  ['/v2/a/b/manifests/1?ns=x/y', '/v2/a%2Fb/manifests/1?ns=x/y'],
  ['/v2/a/blobs/uploads?from=b/blobs/c', '/v2/a/blobs/uploads/?from=b/blobs/c'],
  ['/v2/a/blobs/uploads/blobs/uploads/', '/v2/a%2Fblobs%2Fuploads/blobs/uploads/'],
  ['/v2/a/manifests/blobs/uploads/id', '/v2/a%2Fmanifests/blobs/uploads/id'],
  ['/v2/a/blobs/uploads/blobs/sha256:1', '/v2/a%2Fblobs%2Fuploads/blobs/sha256:1'],
  ['/v2/tags/list/manifests/tags', '/v2/tags%2Flist/manifests/tags'],
  ['/v2/manifests/referrers/tags/list', '/v2/manifests%2Freferrers/tags/list'],
])('%s is routed as %s', (url, routed) => {
  expect(ociUrl(url)).toBe(routed)
})

test.each(['/v2/token?scope=repository:a/manifests/b', '/v2/a/b', '/v20/a/tags/list', '/npm/v2/a/tags/list'])(
  '%s stays',
  (url) => {
    expect(ociUrl(url)).toBe(url)
  },
)
