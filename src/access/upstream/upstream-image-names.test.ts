import { expect, test } from 'vitest'
import type { Upstream } from './upstream.js'
import { cachedImageName, DOCKER_HUB_URL, remoteName } from './upstream-image-names.js'
import { upstreamFor } from './upstream-names.js'

const upstreamOf = (upstream: string, url: string, ...packages: string[]) =>
  ({ upstream, url, packages, protocol: 'oci', mayBePrivate: false }) as unknown as Upstream
const ghcr = upstreamOf('ghcr', 'https://ghcr.io', 'oci:ghcr/*')
const SETUPS = {
  all: [ghcr, upstreamOf('hub', DOCKER_HUB_URL, '*')],
  prefixed: [ghcr, upstreamOf('hub', DOCKER_HUB_URL, 'oci:hub/*')],
  proxy: [ghcr, upstreamOf('hub', 'https://proxy.example.org', '*')],
}

test.each([
  ['all', 'nginx', undefined, 'hub library/nginx'],
  ['all', 'library/nginx', 'docker.io', 'hub library/nginx'],
  ['all', 'hub/nginx', undefined, 'hub hub/nginx'],
  ['all', 'ghcr/web', undefined, 'ghcr web'],
  ['all', 'acme/web', 'ghcr.io', 'ghcr acme/web'],
  ['all', 'acme/web', 'quay.io', undefined],
  ['all', 'ghcr/web', 'docker.io', undefined],
  ['prefixed', 'hub/nginx', undefined, 'hub library/nginx'],
  ['prefixed', 'library/nginx', 'docker.io', 'hub library/nginx'],
  ['prefixed', 'library/nginx', undefined, undefined],
  ['proxy', 'library/nginx', 'docker.io', 'hub library/nginx'],
  ['proxy', 'nginx', undefined, 'hub nginx'],
] as const)('with %s, %s at %s is asked for as %s', (setup, asked, host, expected) => {
  const name = cachedImageName(SETUPS[setup], asked, host)
  const upstream = name === undefined ? undefined : upstreamFor(SETUPS[setup], 'oci', name)
  expect(upstream && `${upstream.upstream} ${remoteName(upstream, name as string)}`).toBe(expected)
})
