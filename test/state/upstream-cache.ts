import { toNamePattern, toUpstreamName } from '../../src/access/upstream.js'
import type { Command, UpstreamCommand } from '../../src/model/command.js'
import type { NodeId } from '../../src/model/node-id.js'
import { access } from './access.js'
import { NOON_MS, requestId, sha256 } from './history.js'

export const npmVersion = (name: string, version = '1.0.0') => ({ protocol: 'npm', name, version }) as const

export const upstreamCommand = (parts: Omit<UpstreamCommand, 'type' | 'requestId'>): UpstreamCommand => ({
  type: 'upstream',
  requestId: requestId(0),
  ...parts,
})

/** Caches version 1.0.0 of a package, with 100 bytes. */
export const keepVersion = (name: string, content = name) =>
  upstreamCommand({
    kept: {
      ...npmVersion(name),
      sha256: sha256(content),
      sizeBytes: 100,
      manifest: JSON.stringify({ dist: { integrity: content } }),
      leaseEndMs: NOON_MS * 2,
      holders: ['node-1', 'node-2'] as NodeId[],
    },
  })

export const setNpmUpstream = (name = 'public', packages = '*') =>
  ({
    action: 'setUpstream',
    upstream: toUpstreamName(name),
    protocol: 'npm',
    url: `https://${name}.example.org`,
    packages: [toNamePattern(packages)],
    mayBePrivate: false,
  }) as const

const packages = toNamePattern('@types/*')
const signed = [
  setNpmUpstream(),
  { action: 'setUpstreamCacheLimit', sizeBytesMax: 50, unusedDaysMax: 90 },
  { action: 'pinUpstreamPackages', packages },
  { action: 'unpinUpstreamPackages', packages },
] as const

/** The limit of the upstream cache, from cluster version 4. Golden files hold their bytes. */
export const cacheCommands = (signedAtMs = NOON_MS): Readonly<Record<string, Command>> => ({
  ...Object.fromEntries(
    signed.map((each, at) => [each.action, access(each, 'anna', { request: 190 + at, signedAtMs })]),
  ),
  keep: keepVersion('old'),
  use: upstreamCommand({ used: [npmVersion('old')] }),
  evict: upstreamCommand({ evicted: { seenIndex: 1_000, ids: [npmVersion('old')] } }),
  pause: upstreamCommand({ paused: [{ upstream: 'public', failure: 'no answer' }] }),
})
