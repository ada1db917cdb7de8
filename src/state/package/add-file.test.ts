import { describe, expect, test } from 'vitest'
import { access, changes, realKey } from '../../../test/state/access.js'
import { NOON_MS, raise, register, requestId, sha256 } from '../../../test/state/history.js'
import { packageChange, unpublish } from '../../../test/state/package-change.js'
import { addFile, fileMetadataCommands } from '../../../test/state/release-file.js'
import { Replica } from '../../../test/state/replica.js'
import { downloadsOf, setRule } from '../../../test/state/retention.js'
import type { AccessChange } from '../../access/access-change.js'
import { clusterVersionOf, decodeCommand, encodeCommand } from '../../model/command-codec.js'
import { LIMITS } from '../../model/limit.js'
import type { NodeId } from '../../model/node-id.js'
import { type Namespace, parsePackageId } from '../../model/package-id.js'
import type { ReleaseFile } from '../../model/release-file.js'
import { withIndexMetadata } from '../../model/release-file.js'
import { keys } from '../key-layout.js'
import { DAY_MS } from '../statistics/download-days.js'
import { checkFile } from './files.js'
import { changedRows } from './package-rows.js'

const ID = 'pypi:acme-web@1.0'
const id = parsePackageId(ID)
const ALL = 'pypi:*' as Namespace

async function opened(clusterVersion = 4) {
  const replica = await Replica.open()
  await replica.apply(raise(clusterVersion))
  await replica.apply(access(changes.claim('anna'), 'anna'))
  return {
    replica,
    add: (name: string, parts?: Parameters<typeof addFile>[2], to = ID) =>
      replica.apply(addFile(to, name, parts)),
    byAdmin: (change: AccessChange) =>
      replica.apply(access(change, 'anna', { signedAtMs: replica.log.stampMs })),
    names: (of = id) =>
      replica
        .view()
        .files(of)
        .map(({ name }) => name),
    held: (...contents: string[]) => contents.map((each) => replica.view().blobs.isReferenced(sha256(each))),
  }
}

describe('adding a file', () => {
  test('the first one creates the release, and a later one leaves its metadata', async () => {
    const { replica, add, held } = await opened()
    await add('a.whl', { metadata: { description: 'first', readmeSha256: sha256('readme') } })
    const later = addFile(ID, 'b.whl', { metadata: { description: 'later', readmeSha256: sha256('other') } })
    expect(await replica.apply(later, NOON_MS + 5)).toMatchObject({
      created: true,
      index: 5,
      publishedAtMs: NOON_MS + 5,
    })
    await using view = replica.view()
    expect(view.version(id)).toMatchObject({ metadata: { description: 'first' }, publishedIndex: 4 })
    expect(view.files(id)).toMatchObject([
      { name: 'a.whl' },
      { ...later.file, addedIndex: 5, addedAtMs: NOON_MS + 5 },
    ])
    expect(held('a.whl', 'b.whl', 'readme', 'other')).toEqual([true, true, true, false])
    expect(view.stats).toMatchObject({ packages: 1, versions: 1 })
    expect(view.quotas.use(ALL)).toMatchObject({ versions: 1, bytes: 10 })
    expect((await view.changes.after(0, 9))?.flatMap(({ records }) => records)).toEqual([
      { kind: 'published', id },
      { kind: 'fileAdded', id },
    ])
  })

  test('the same file again changes nothing, and other bytes are refused under every spelling of its name', async () => {
    const { replica, add, names } = await opened()
    await add('a.whl')
    const { size } = replica.view().tree
    expect(await add('a.whl', { request: 1, holders: [] })).toMatchObject({ created: false, index: 4 })
    for (const name of ['a.whl', 'A.whl'])
      expect(await add(name, { content: 'other' })).toMatchObject({
        reason: 'VERSION_EXISTS',
        details: { storedSha256: sha256('a.whl'), offeredSha256: sha256('other') },
      })
    expect([names(), replica.view().tree.size]).toEqual([['a.whl'], size])
  })

  test('a retry gets the first answer, and its request id is refused for another file', async () => {
    const { add, names } = await opened()
    await add('a.whl')
    const first = await add('b.whl', { request: 1 })
    expect(await add('b.whl', { request: 1 })).toEqual(first)
    expect(await add('c.whl', { request: 1 })).toMatchObject({ reason: 'REQUEST_ID_REUSED' })
    expect(names()).toEqual(['a.whl', 'b.whl'])
  })

  test('1.0.0 is 1.0, and 1.0+cpu is another release', async () => {
    const { add, names } = await opened()
    await add('a.whl')
    expect(await add('b.whl', {}, `${ID}.0`)).toMatchObject({ created: true, id })
    await add('c.whl', {}, `${ID}+cpu`)
    expect([names(), names(parsePackageId(`${ID}+cpu`))]).toEqual([['a.whl', 'b.whl'], ['c.whl']])
    const unusual = { metadata: { id: { ...id, version: '1.0-RC1' as never } } }
    expect(await add('d.whl', unusual)).toMatchObject({ reason: 'INVALID_ARGUMENT', field: 'id.version' })
  })

  test.each([
    ['NOT_OWNER', { by: 'bob' }],
    ['BLOB_MISSING', { holders: ['node-1' as NodeId] }],
    ['LEASE_EXPIRED', { leaseEndMs: 0 }],
    ['QUOTA_EXCEEDED', { content: 'longer' }],
  ])('a later file is refused with %s as a new version is', async (reason, parts) => {
    const { add, byAdmin, names } = await opened()
    await byAdmin(changes.add('bob'))
    await byAdmin({ action: 'setQuota', namespace: ALL, quota: { versionsMax: 1, bytesMax: 10 } })
    await add('a.whl')
    expect(await add('b.whl', parts)).toMatchObject({ reason })
    expect(await add('c.whl')).toMatchObject({ created: true })
    expect(names()).toEqual(['a.whl', 'c.whl'])
  })

  test('a release takes filesPerVersionMax files, and then only those that it has', () => {
    const fileOf = (name: string) =>
      ({ ...addFile(ID, name).file, addedIndex: 1, addedAtMs: 1 }) as ReleaseFile
    const files = Array.from({ length: LIMITS.filesPerVersionMax }, (_, at) => fileOf(`${at}.whl`))
    expect(checkFile(id, files.slice(1), fileOf('new.whl'))).toBeUndefined()
    expect(checkFile(id, files, fileOf('new.whl'))).toMatchObject({ reason: 'LIMIT_EXCEEDED' })
    expect(checkFile(id, files, fileOf('0.whl'))).toBeUndefined()
  })

  test('a file is for formats with files, and an archive for the others', async () => {
    const { replica, add } = await opened()
    expect(await add('a.whl', {}, 'web@1.0.0')).toMatchObject({ reason: 'INVALID_ARGUMENT', field: 'file' })
    const archive = register(ID, { verifiedKeys: [realKey('anna')] })
    expect(await replica.apply(archive)).toMatchObject({ reason: 'INVALID_ARGUMENT', field: 'file' })
  })

  test('the command survives its codec, and needs cluster version 4', async () => {
    for (const command of [addFile(ID, 'a.whl'), addFile(ID, 'a.tar.gz')]) {
      expect(decodeCommand(encodeCommand(command))).toEqual(command)
      expect(clusterVersionOf(encodeCommand(command))).toBe(4)
    }
    expect(await (await opened(3)).replica.apply(register(ID))).toMatchObject({ reason: 'INVALID_NAME' })
  })
})

describe('a release with files', () => {
  test('has a row with the sum of their sizes, under its version as it is spelled', async () => {
    const { replica, add } = await opened()
    for (const name of ['a.whl', 'b.whl']) await add(name)
    await using snapshot = replica.store.snapshot()
    expect(changedRows(snapshot, [keys.files(id, id.version)])).toMatchObject([
      { table: 'packages' },
      { version: '1.0', row: { version: '1.0', sizeBytes: 10, sha256: undefined } },
    ])
  })

  test('loses all of them when it is unpublished, and gains none afterwards', async () => {
    const { replica, add, held } = await opened()
    for (const name of ['a.whl', 'b.whl']) await add(name)
    await replica.apply(packageChange(unpublish(`${ID}.0`), 'anna'))
    expect(held('a.whl', 'b.whl')).toEqual([false, false])
    expect(replica.view().quotas.use(ALL).bytes).toBe(0)
    for (const name of ['a.whl', 'c.whl'])
      expect(await add(name, { request: name.charCodeAt(0) })).toMatchObject({
        message: expect.stringContaining('was unpublished'),
      })
  })

  test.each([false, true])(
    'has all their hashes blocked by a takedown (unpublished before: %s)',
    async (isGone) => {
      const { replica, add, byAdmin, held } = await opened()
      for (const name of ['a.whl', 'b.whl']) await add(name)
      await add('cpu.whl', {}, `${ID}+cpu`)
      if (isGone) await replica.apply(packageChange(unpublish(ID), 'anna'))
      await byAdmin({ action: 'takedown', target: id, reason: 'leak' })
      expect(held('a.whl', 'b.whl', 'cpu.whl')).toEqual([false, false, true])
      expect(await replica.view().takedowns.blobs()).toEqual([sha256('a.whl'), sha256('b.whl')].sort())
      expect(await add('c.whl')).toMatchObject({ message: expect.stringContaining('was taken down') })
      for (const to of [`${ID}+cpu`, 'pypi:other@1'])
        expect(await add('b.whl', {}, to)).toMatchObject({ reason: 'PURGED' })
    },
  )

  test('hides those that only a stolen key signed, and does not pretend to take them again', async () => {
    const { replica, add, byAdmin, names } = await opened()
    await byAdmin(changes.add('bob'))
    await byAdmin(changes.grant('bob', 'publisher', 'pypi:*'))
    await add('early.whl', { by: 'bob' })
    await replica.apply(addFile(ID, 'evil.whl', { by: 'bob' }), NOON_MS + 10)
    await add('good.whl')
    await add('new.whl', { by: 'bob' }, 'pypi:acme-web@2')
    await byAdmin(changes.revoke('bob', NOON_MS + 5))
    expect(names()).toEqual(['early.whl', 'good.whl'])
    const stolen = { message: expect.stringContaining('stolen key') }
    expect(await add('evil.whl')).toMatchObject(stolen)
    expect(await add('more.whl', {}, 'pypi:acme-web@2')).toMatchObject(stolen)
  })

  test.each([
    ['pypi:acme-*', { olderThanDays: 10 }, ['1', '3']],
    ['pypi:*', { notDownloadedDays: 10 }, ['1']],
    ['pypi:*', { packages: ['acme_*'], versions: ['2.0.dev*'] }, ['2']],
    ['pypi:other-*', { olderThanDays: 10 }, []],
    [undefined, { olderThanDays: 10 }, []],
  ])(
    'is purged by a rule of %s with %j, by its newest file and any download',
    async (scope, conditions, purged) => {
      const { replica, add, byAdmin, held } = await opened()
      const idOf = (major: string) => `pypi:acme-web@${major}.0.dev1`
      const majors = ['1', '2', '3', '4']
      for (const major of majors) for (const tag of 'ab') await add(`${major}${tag}`, {}, idOf(major))
      await byAdmin({ ...setRule('old', conditions), namespace: scope as Namespace })
      await replica.apply(addFile(idOf('2'), '2c'), NOON_MS + 20 * DAY_MS)
      await replica.apply({ ...downloadsOf(1, []), digests: [sha256('3b')] })
      const ids = majors.map((major) => parsePackageId(idOf(major)))
      await replica.apply({ type: 'purge', requestId: requestId(0), seenIndex: 1, ids })
      expect(majors.filter((major) => held(`${major}a`, `${major}b`).every((is) => !is))).toEqual(purged)
    },
  )
})

describe('index metadata', () => {
  test('a takedown removes that of its version', async () => {
    const { replica } = await opened(6)
    const stored = () =>
      ['1.0.0', '2.0.0'].map((version) =>
        replica.view().fileMetadata(parsePackageId(`nuget:demo@${version}`), 'nupkg'),
      )
    const counts = []
    for (const command of Object.values(fileMetadataCommands())) {
      await replica.apply(command)
      counts.push(stored().filter(Boolean).length)
    }
    expect(counts).toEqual([1, 2, 1])
    expect(stored()).toEqual(['{"tags":["é"]}', undefined])
  })

  test.each([5, 6])('a node proposes only what cluster version %i can store', (clusterVersion) => {
    const command = addFile('nuget:demo@1.0.0', 'demo.1.0.0.nupkg')
    const fields = withIndexMetadata(command.metadata.id, command.file as ReleaseFile, {}, clusterVersion)
    expect(clusterVersionOf(encodeCommand({ ...command, ...fields }))).toBeLessThanOrEqual(clusterVersion)
    expect(fields.fileMetadata).toBe(clusterVersion === 6 ? '{}' : undefined)
  })
})
