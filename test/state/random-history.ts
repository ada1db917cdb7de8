import fc from 'fast-check'
import {
  type ChangeCommand,
  CLUSTER_VERSION,
  type Command,
  type OwnerCommand,
} from '../../src/model/command.js'
import { clusterVersionOf, decodeCommand, encodeCommand } from '../../src/model/command-codec.js'
import { encodeIndexMetadata, NO_INDEX_METADATA } from '../../src/model/index-metadata.js'
import type { NodeId } from '../../src/model/node-id.js'
import { parsePackageId } from '../../src/model/package-id.js'
import { encodeConfiguration } from '../../src/raft/configuration.js'
import type { Entry } from '../../src/raft/entry.js'
import type { PackageChange } from '../../src/trust/package-change.js'
import { realKey, signedBy } from './access.js'
import {
  change,
  configuration,
  Log,
  NOON_MS,
  ownerChange,
  quota,
  raise,
  register,
  requestId,
  sha256,
} from './history.js'
import { packageChange, removeTag, setTag, unpublish } from './package-change.js'
import { addFile } from './release-file.js'

const names = fc.constantFrom(
  'acme/web',
  'acme/Web',
  'acme/we_b',
  'zeta/web',
  'crates/web',
  'lonely',
  'Lonely',
  'constructor',
)
const versions = fc.constantFrom('1.0.0', '1.0.0+b', '1.1.0', '2.0.0-rc.1', '2.0.0', '0.1.0')
const ids = fc.tuple(names, versions).map(([name, version]) => `${name}@${version}`)
const who = fc.constantFrom('anna' as const, 'anna' as const, 'bert' as const)
/** Real keys, since the state verifies what they sign about tags. */
const KEY = { anna: realKey('anna'), bert: realKey('bert') }
const request = fc.nat(40)

/** Publishes with these have the newest form of the command. */
const FACTS = encodeIndexMetadata({
  ...NO_INDEX_METADATA,
  cargo: {
    dependencies: [],
    features: [{ name: 'std', enables: ['alloc'] }],
    links: undefined,
    rustVersion: '1.80',
  },
})

const NPM_SIGNATURE = { publicKey: new Uint8Array(91).fill(3), signature: new Uint8Array(70).fill(4) }

const registers = fc
  .record({
    id: ids,
    by: who,
    request,
    content: fc.constantFrom('a', 'b', undefined),
    authors: fc.subarray(['Anna Doe <anna@example.org>', 'BERT', 'Zoë\u0000x']),
    dependsOn: fc.subarray(['acme/web', 'lonely', 'zeta/other']),
    readme: fc.boolean(),
    lease: fc.constantFrom(0, NOON_MS + 3_600_000, NOON_MS + 3_600_000),
    holders: fc.subarray(['node-1', 'node-2', 'node-3', 'node-9']),
    hasFacts: fc.nat(6).map((number) => number === 0),
    isNpm: fc.nat(6).map((number) => number === 0),
  })
  .map(
    ({ id, by, request, content, authors, dependsOn, readme, lease, holders, hasFacts, isNpm }): Command =>
      register(id, {
        verifiedKeys: [KEY[by]],
        request,
        content,
        leaseEndMs: lease,
        holders: holders as NodeId[],
        ...(hasFacts ? { facts: FACTS, npmSignature: NPM_SIGNATURE } : {}),
        ...(isNpm ? { door: 'npm' as const } : {}),
        metadata: {
          authors,
          dependencies: dependsOn.map((ref) => ({
            ...parsePackageId(`${ref}@1.0.0`),
            version: undefined,
            requirement: '*',
            kind: 'normal',
          })),
          ...(readme ? { readmeSha256: sha256(`readme ${id}`) } : {}),
        },
      }),
  )
const files = fc
  .record({
    id: fc.constantFrom('pypi:a-web@1.0', 'pypi:a-web@1.0.0', 'pypi:a-web@1.0+cpu', 'pypi:a-web@2rc1'),
    name: fc.constantFrom('a.whl', 'A.whl', 'a.tar.gz'),
    content: fc.constantFrom('a', 'a', 'file'),
    by: who,
    request: fc.integer({ min: 100, max: 140 }),
  })
  .map(({ id, name, ...parts }): Command => addFile(id, name, parts))

/** Signs a change, but for a few request ids: those keep a signature that nobody made. */
function signedOrForged(by: keyof typeof KEY, command: ChangeCommand | OwnerCommand): Command {
  return command.requestId.endsWith('7') ? { ...command, verifiedKey: KEY[by] } : signedBy(by, command)
}

const changes = fc
  .record({
    type: fc.constantFrom('yank' as const, 'unyank' as const, 'deprecate' as const),
    id: ids,
    by: who,
    request,
    text: fc.constantFrom('why', ''),
    age: fc.constantFrom(0, 200_000, 900_000),
  })
  .map(
    ({ type, id, by, age, ...parts }): Command =>
      signedOrForged(by, change(type, id, { ...parts, signedAtMs: NOON_MS + 60_000 - age })),
  )
const ownerChanges = fc
  .record({
    type: fc.constantFrom('addOwner' as const, 'removeOwner' as const, 'transferOwnership' as const),
    scope: fc.constantFrom('acme/', 'acme/web', 'lonely', 'Lonely'),
    owner: who,
    by: who,
    request,
  })
  .map(
    ({ type, scope, owner, by, request }): Command =>
      signedOrForged(by, {
        ...ownerChange(type, scope, owner, { request, signedAtMs: NOON_MS + 60_000 }),
        owner: type === 'removeOwner' ? { keyId: KEY[owner].keyId } : KEY[owner],
      }),
  )
/** Signing is slow, so these are made once. */
const packageChanges = fc.constantFrom(
  ...['acme/web', 'lonely', 'zeta/web'].flatMap((name, at): Command[] => {
    const signed = (what: PackageChange, request: number) =>
      packageChange(what, 'anna', { request: 50 + 10 * at + request, signedAtMs: NOON_MS + 60_000 })
    return [
      signed(setTag('next', `${name}@2.0.0-rc.1`), 0),
      signed(setTag('next', `${name}@1.0.0`), 1),
      signed(setTag('latest', `${name}@0.1.0`), 2),
      signed(setTag('latest', `${name}@1.1.0`), 3),
      signed(removeTag('next', name), 4),
      signed(unpublish(`${name}@1.0.0`), 5),
      signed(unpublish(`${name}@2.0.0-rc.1`), 6),
    ]
  }),
  packageChange(unpublish('pypi:a-web@1.0'), 'anna', { request: 90, signedAtMs: NOON_MS + 60_000 }),
)
const downloads = fc
  .record({
    node: fc.constantFrom('node-1', 'node-2'),
    epoch: fc.nat(4),
    counts: fc.array(ids, { maxLength: 3 }),
  })
  .map(
    ({ node, epoch, counts }): Command => ({
      type: epoch % 2 === 0 ? 'downloads' : 'dailyDownloads',
      requestId: requestId(epoch),
      nodeId: node as NodeId,
      epoch,
      counts: counts.map((id, at) => ({ id: parsePackageId(id), count: at })),
    }),
  )
const quotas = fc
  .record({
    namespace: fc.constantFrom('/', 'acme', 'zeta'),
    bytesMax: fc.option(fc.nat(4), { nil: undefined }),
    versionsMax: fc.option(fc.nat(4), { nil: undefined }),
    request,
  })
  .map(
    ({ namespace, bytesMax, versionsMax, request }): Command =>
      quota(namespace, { bytesMax, versionsMax }, request),
  )
const raises = fc.constant(raise(CLUSTER_VERSION))
/** Histories are shorter than a portion, so only the first one changes anything. */
const backfills = fc
  .constantFrom(1, 1, 1_001)
  .map((fromIndex): Command => ({ type: 'backfillTree', requestId: requestId(0), fromIndex }))
const keyUses = fc.constant<Command>({
  type: 'keyUses',
  requestId: requestId(78),
  uses: [{ keyId: KEY.anna.keyId, door: 'cargo' }],
})
const tick = fc.constant<Command>({ type: 'tick', requestId: requestId(77) })
/** Commands of every type, often about the same few packages. */
export const commands = fc.oneof(
  { weight: 12, arbitrary: registers },
  { weight: 4, arbitrary: files },
  { weight: 8, arbitrary: changes },
  { weight: 4, arbitrary: ownerChanges },
  { weight: 2, arbitrary: downloads },
  { weight: 2, arbitrary: tick },
  { weight: 3, arbitrary: packageChanges },
  { weight: 1, arbitrary: quotas },
  { weight: 2, arbitrary: raises },
  { weight: 2, arbitrary: backfills },
  { weight: 1, arbitrary: keyUses },
)
const EMPTY = { type: 'empty' as const, payload: new Uint8Array() }
const payloads = fc.oneof(
  {
    weight: 20,
    arbitrary: commands.map((command) => ({ type: 'command' as const, payload: encodeCommand(command) })),
  },
  { weight: 1, arbitrary: fc.constant(EMPTY) },
  {
    weight: 1,
    arbitrary: fc
      .constantFrom(
        configuration(),
        configuration(['node-1', 'node-2', 'node-9'], ['node-1', 'node-2', 'node-3']),
      )
      .map((each) => ({ type: 'configuration' as const, payload: encodeConfiguration(each) })),
  },
)

const steps = fc.array(
  fc.record({ what: payloads, stepMs: fc.integer({ min: -30_000, max: 40_000 }), newTerm: fc.nat(9) }),
  { minLength: 1, maxLength: 60, size: 'max' },
)

/**
 * Random logs. Their time stamps go forwards and backwards, and their terms rise. A third of them has the newest cluster version from the
 * start, and others come to it later.
 */
export const histories = fc.tuple(fc.nat(2), steps).map(([age, steps]) => {
  const isNew = age === 0
  const log = new Log().configuration()
  if (isNew) log.command(raise(CLUSTER_VERSION))
  const entries: Entry[] = [...log.entries]
  let stampMs = NOON_MS
  let term = 1
  let isRaised = isNew
  for (const { what, stepMs, newTerm } of steps) {
    stampMs += stepMs
    if (newTerm === 0) term++
    // No leader proposes a command of cluster version 4 or later before it has raised the cluster.
    const since = what.type === 'command' ? clusterVersionOf(what.payload) : 0
    const held = since < 4 || isRaised ? what : EMPTY
    isRaised ||= what.type === 'command' && decodeCommand(what.payload).type === 'raiseVersion'
    entries.push({ ...held, index: entries.length + 1, term, stampMs })
  }
  return entries
})
