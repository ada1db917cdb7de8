import { describe, expect, onTestFinished, test, vi } from 'vitest'
import { SeededRandom } from '../../../test/sim/seeded-random.js'
import { access, changes } from '../../../test/state/access.js'
import { raise, register, sha256 } from '../../../test/state/history.js'
import { imageCommands } from '../../../test/state/image-commands.js'
import { Replica } from '../../../test/state/replica.js'
import type { AccessChange } from '../../access/access-change.js'
import { parseAccessScope } from '../../access/access-scope.js'
import { toUpstreamName, toUpstreamPattern } from '../../access/upstream/upstream.js'
import type { Command } from '../../model/command.js'
import { clusterVersionOf, decodeCommand, encodeCommand } from '../../model/command-codec.js'
import type { ImageTag } from '../../model/image-name.js'
import { LIMITS } from '../../model/limit.js'
import type { Namespace } from '../../model/package-id.js'
import { ranges, TABLE } from '../key-layout.js'

const ACME = 'acme' as Namespace
const web = imageCommands('acme/web')

async function opened({ isClaimed = true } = {}) {
  const replica = await Replica.open()
  await replica.apply(raise(4))
  if (isClaimed) await replica.apply(access(changes.claim('anna'), 'anna'))
  /** Returns the reason of each refusal, or `ok`. */
  const run = async (...commands: Command[]) => {
    const outcomes = []
    for (const command of commands) {
      const result = await replica.apply(command)
      outcomes.push(result.type === 'refused' ? result.reason : 'ok')
    }
    return outcomes.join(' ')
  }
  return {
    replica,
    run,
    byAdmin: async (...all: AccessChange[]) =>
      expect(await run(...all.map((each) => access(each, 'anna')))).toBe(all.map(() => 'ok').join(' ')),
    rows: (of = web) => replica.view().images.in(of.ref),
    tags: async () => (await replica.view().images.tags(web.ref, undefined, 99)).map(({ tag }) => tag),
  }
}

describe('a push', () => {
  test('needs its blobs in its own repository', async () => {
    const { run, rows } = await opened()
    const other = imageCommands('acme/other')
    const put = () => web.put('image', { blobs: ['layer'], tags: ['v1'] })
    expect(await run(other.link('layer'), put())).toBe('ok BLOB_MISSING')
    expect(rows().repository()).toBeUndefined()
    expect(await run(web.mount('layer', 'acme/other'), put())).toBe('ok ok')
    expect(rows().manifest(sha256('image'))).toMatchObject({ totalBytes: 10, tagCount: 1 })
    expect(await run(web.put('index', { manifests: ['layer'] }))).toBe('BLOB_MISSING')
  })

  test('is refused unless a majority holds the blob, and is then tried again under the same request id', async () => {
    const { run } = await opened()
    for (const command of [web.link('layer'), web.put('image')])
      expect(await run({ ...command, holders: command.holders.slice(1) }, command)).toBe('BLOB_MISSING ok')
  })

  test('has one leaf and one change for each tag, and a repeated one has none', async () => {
    const { replica, run } = await opened()
    const { size } = replica.view().tree
    const push = () => [web.link('layer'), web.put('image', { blobs: ['layer'], tags: ['v1', 'latest'] })]
    expect(await run(...push(), ...push())).toBe('ok ok ok ok')
    await using view = replica.view()
    expect(view.tree.size).toBe(size + 1)
    expect((await view.changes.after(0, 9))?.flatMap(({ records }) => records)).toEqual([
      { kind: 'blobLinked', scope: web.ref, digest: sha256('layer') },
      { kind: 'manifestPushed', scope: web.ref, digest: sha256('image'), tag: 'v1' },
      { kind: 'manifestPushed', scope: web.ref, digest: sha256('image'), tag: 'latest' },
    ])
  })

  test('of the empty blob needs no holder and refers to nothing', async () => {
    const { replica, run } = await opened()
    expect(await run({ ...web.link(''), holders: [] }, web.put('image', { blobs: [''] }))).toBe('ok ok')
    expect(replica.view().blobs.isReferenced(sha256(''))).toBe(false)
  })

  test('of indexes is refused one level below the limit', async () => {
    const { run } = await opened()
    await run(web.put('0'))
    const nested = (level: number) => web.put(`${level}`, { manifests: [`${level - 1}`] })
    for (let level = 1; level <= LIMITS.manifestDepthMax; level++) expect(await run(nested(level))).toBe('ok')
    expect(await run(nested(LIMITS.manifestDepthMax + 1))).toBe('LIMIT_EXCEEDED')
  })

  test('of an index is refused if its manifests name too much together', async () => {
    const { run } = await opened()
    vi.spyOn(LIMITS, 'indexReferencesMax', 'get').mockReturnValue(3 as never)
    onTestFinished(() => void vi.restoreAllMocks())
    await run(web.link('a'), web.link('b'), web.put('one', { blobs: ['a'] }))
    await run(web.put('two', { blobs: ['a', 'b'] }), web.put('inner', { manifests: ['one'] }))
    const index = (...manifests: string[]) => web.put(manifests.join(), { manifests })
    expect(await run(index('one', 'two'), index('one', 'two', 'inner'))).toBe('ok LIMIT_EXCEEDED')
  })

  test('sets a limited number of tags', async () => {
    const { run } = await opened()
    const tags = Array.from({ length: LIMITS.pushedTagsMax + 1 }, (_, at) => `t${at}`)
    expect(await run(web.put('a', { tags }), web.put('a', { tags: tags.slice(1) }))).toBe(
      'INVALID_ARGUMENT ok',
    )
  })

  test('needs cluster version 4, and its command is decoded as it was', () => {
    const command = web.put('image', { blobs: ['a'], manifests: ['b'], subject: 'c' })
    expect([clusterVersionOf(encodeCommand(command)), decodeCommand(encodeCommand(command))]).toEqual([
      4,
      command,
    ])
  })
})

describe('deleting', () => {
  test('goes from the index down, and a manifest takes its tags along', async () => {
    const { run, tags } = await opened()
    await run(web.link('layer'), web.put('image', { blobs: ['layer'], tags: ['b', 'a'] }))
    await run(web.put('index', { manifests: ['image'], tags: ['c'] }))
    expect(await run(web.unlink('layer'), web.delete('image'))).toBe('BLOB_REFERENCED BLOB_REFERENCED')
    expect([await run(web.delete('index')), await tags()]).toEqual(['ok', ['a', 'b']])
    expect(await run(web.delete('image'), web.unlink('layer'))).toBe('ok ok')
    expect(await run(web.delete('image'), web.untag('a'), web.unlink('layer'))).toBe(
      'VERSION_NOT_FOUND VERSION_NOT_FOUND BLOB_NOT_FOUND',
    )
  })

  test('a tag that has moved stays with its new manifest', async () => {
    const { run, rows, tags } = await opened()
    await run(
      web.put('old', { tags: ['a', 'latest', 'z'] }),
      web.put('new', { tags: ['latest'] }),
      web.delete('old'),
    )
    expect([await tags(), rows().tag('latest' as ImageTag)?.digest]).toEqual([['latest'], sha256('new')])
  })

  test('a subject leaves its referrers', async () => {
    const { replica, run } = await opened()
    const referrers = () => replica.view().images.referrers(web.ref, sha256('image'), undefined, 9)
    await run(web.put('signature', { subject: 'image' }), web.put('image'), web.delete('image'))
    expect(await referrers()).toEqual([sha256('signature')])
    await run(web.delete('signature'))
    expect(await referrers()).toEqual([])
  })
})

describe('who may push', () => {
  test('in an open registry, the first manifest claims the namespace, for packages too', async () => {
    const { run } = await opened({ isClaimed: false })
    const bens = imageCommands('acme/api', 'ben')
    expect(await run(bens.link('a'), web.put('image'), bens.put('image'), register('acme/lib@1.0.0'))).toBe(
      'ok ok NOT_OWNER NOT_OWNER',
    )
  })

  test('somebody without a role is told the command that grants it', async () => {
    const { replica, run, byAdmin } = await opened()
    await byAdmin(changes.add('ben'))
    await run(web.put('image'))
    expect(await replica.apply(imageCommands('acme/web', 'ben').put('other'))).toMatchObject({
      reason: 'NOT_OWNER',
      help: expect.stringContaining('ggen-market access grant NAME publisher acme/oci:web'),
    })
  })

  test('a role for a-b does not cover a_b, nor a repository below it', async () => {
    const { run, byAdmin } = await opened()
    await byAdmin(
      changes.mode('guarded'),
      changes.add('ben'),
      changes.grant('ben', 'publisher', 'oci:acme/a-b'),
    )
    const pushes = ['acme/a-b', 'acme/a_b', 'acme/a-b/c'].map((name) =>
      imageCommands(name, 'ben').put('image'),
    )
    expect(await run(...pushes)).toBe('ok NOT_ALLOWED NOT_ALLOWED')
  })

  test('an upstream for library/* keeps the short names of its images too', async () => {
    const { run, byAdmin } = await opened()
    await byAdmin({
      action: 'setUpstream',
      upstream: toUpstreamName('hub'),
      protocol: 'oci',
      url: 'https://docker.io',
      packages: [toUpstreamPattern('oci:library/*', 'packages')],
      mayBePrivate: false,
    })
    expect(await run(imageCommands('nginx').put('image'), web.put('image'))).toBe('NAME_NOT_RESERVED ok')
  })

  test('a mount from a hidden repository is refused like one of a missing blob', async () => {
    const { replica, run, byAdmin } = await opened()
    await byAdmin(changes.add('ben'), { action: 'restrictScope', scope: parseAccessScope('acme/') })
    const mount = () => replica.apply(imageCommands('ben/web', 'ben').mount('layer', 'acme/web'))
    const missing = await mount()
    expect([missing, await run(web.link('layer'))]).toMatchObject([{ reason: 'BLOB_NOT_FOUND' }, 'ok'])
    expect(await mount()).toEqual(missing)
  })
})

test('a quota counts a layer once in a repository, from its upload until its last manifest is gone', async () => {
  const { replica, run, byAdmin } = await opened()
  await byAdmin({ action: 'setQuota', namespace: ACME, quota: { bytesMax: 12 } })
  const image = (name: string) => web.put(name, { blobs: ['0123456789'] })
  expect(await run(web.link('0123456789'), image('a'), image('b'), image('c'), web.link('x'))).toBe(
    'ok ok ok QUOTA_EXCEEDED QUOTA_EXCEEDED',
  )
  await run(web.delete('a'), web.delete('b'))
  expect(replica.view().quotas.use(ACME)).toMatchObject({ bytes: 0, versions: 0 })
  expect(await run(web.link('xyz'), image('a'))).toBe('ok QUOTA_EXCEEDED')
  await byAdmin({ action: 'setQuota', namespace: ACME, quota: { bytesMax: 1 } })
  expect(await replica.apply(web.link(''))).toMatchObject({
    message: 'this push exceeds the quota of namespace acme: 3 of 1 bytes are in use',
  })
})

test.each([1, 2, 3])(
  'after random changes all counts are right, and deleting all leaves no row (seed %i)',
  async (seed) => {
    const { replica, run, rows } = await opened()
    const random = new SeededRandom(seed)
    const one = (kind: string) => `${kind}${random.below(5)}`
    const put = (at: number) =>
      web.put(`m${at}`, {
        tags: [one('t')],
        ...(at < 3 ? { blobs: [`b${at}`, 'b4'] } : { manifests: [`m${at - 1}`], subject: 'm0' }),
      })
    const acts = [
      () => web.link(one('b')),
      () => web.link(one('b')),
      () => web.unlink(one('b')),
      () => put(random.below(5)),
      () => put(random.below(5)),
      () => web.delete(one('m')),
      () => web.untag(one('t')),
    ]
    let tagsSeen = 0
    for (let step = 0; step < 100; step++) {
      await run(acts[random.below(acts.length)]?.() as Command)
      await using view = replica.view()
      const [manifests, links, tags] = [
        await view.images.manifests(web.ref, undefined, 99),
        await view.images.links(web.ref, undefined, 99),
        await view.images.tags(web.ref, undefined, 99),
      ]
      tagsSeen += tags.length
      for (const each of manifests) {
        const own = tags.filter(({ digest }) => digest === each.digest).map(({ tag }) => tag)
        const parents = manifests.filter((parent) => parent.manifests.includes(each.digest))
        expect([rows().tagsOf(each).sort(), each.parents]).toEqual([own, parents.length])
      }
      for (const link of links)
        expect(link.manifests).toBe(manifests.filter(({ blobs }) => blobs.includes(link.digest)).length)
      const bytes = 2 * (manifests.length + links.filter(({ isCounted }) => isCounted).length)
      expect(view.quotas.use(ACME)).toMatchObject({ bytes, versions: manifests.length })
      expect([rows().repository()?.tags ?? 0, (await view.blobs.usage()).references]).toEqual([
        tags.length,
        manifests.length + links.length,
      ])
    }
    expect(tagsSeen).toBeGreaterThan(20)
    await run(
      ...[4, 3, 2, 1, 0].map((at) => web.delete(`m${at}`)),
      ...[4, 3, 2, 1, 0].map((at) => web.unlink(`b${at}`)),
    )
    await using snapshot = replica.store.snapshot()
    const left = []
    for await (const pairs of snapshot.iterate({
      from: ranges.table(TABLE.repository).from,
      to: ranges.table(TABLE.blobNamespaces).to,
    }))
      left.push(...pairs)
    expect(left).toEqual([])
  },
)
