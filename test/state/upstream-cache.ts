import type { AccessChange } from '../../src/access/access-change.js'
import { toNamePattern, toUpstreamName } from '../../src/access/upstream/upstream.js'
import type { AccessCommand, Command, UpstreamCommand } from '../../src/model/command.js'
import { toImageTag } from '../../src/model/image-name.js'
import type { NodeId } from '../../src/model/node-id.js'
import { toNamespace } from '../../src/model/package-id.js'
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

export const setGroup = (group: string, members: readonly string[], merged: readonly string[] = []) =>
  ({
    action: 'setUpstreamGroup',
    group: toUpstreamName(group),
    members: members.map((each) => toUpstreamName(each)),
    merged: merged.map((each) => toNamePattern(each)),
  }) as const

export const mapHost = (host: string) =>
  ({ action: 'mapImageHost', host, namespace: toNamespace('copies') }) as const

/** Pins lines such as `npm left 1.0.0`. */
export function pinLock(
  lock: string,
  lines: string,
  by: string,
  parts?: Parameters<typeof access>[2],
): AccessCommand {
  const change = { action: 'pinUpstreamLock', lock, versionsSha256: sha256(lines) } as const
  return { ...access(change, by, parts), attachment: new TextEncoder().encode(lines) }
}

/** Groups, mapped hosts, pins of lock files, sources, fallbacks and quarantines, from cluster version 5. Golden files hold their bytes. */
export function groupCommands(signedAtMs = NOON_MS): Readonly<Record<string, Command>> {
  let request = 0x6500
  const parts = () => ({ request: ++request, signedAtMs })
  const signed = (change: AccessChange) => access(change, 'anna', parts())
  return {
    'set-first': signed(setNpmUpstream('first')),
    'set-second': signed(setNpmUpstream('second')),
    'set-group': signed(setGroup('js', ['second', 'first'], ['merged-*'])),
    'remove-group': signed({ action: 'removeUpstreamGroup', group: toUpstreamName('other') }),
    'map-host': signed(mapHost('images.example.org:5000')),
    'unmap-host': signed({ action: 'unmapImageHost', host: 'other.example.org' }),
    'pin-lock': pinLock('web/uv.lock', 'npm sourced 1.0.0\npypi demo 1.0\n', 'anna', parts()),
    'unpin-lock': signed({ action: 'unpinUpstreamLock', lock: 'other' }),
    'keep-with-source': { ...keepVersion('sourced'), source: 'second' },
    'tag-with-fallback': upstreamCommand({
      tagged: { name: 'library/web', tag: toImageTag('1'), digest: sha256('new') },
      fallback: sha256('old'),
    }),
    quarantine: upstreamCommand({
      quarantine: { protocol: 'pypi', name: 'demo', url: 'https://first.example.org', isQuarantined: true },
    }),
  }
}
