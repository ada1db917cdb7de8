import { expect, test } from 'vitest'
import { SeededRandom } from '../../../test/sim/seeded-random.js'
import { access, changes, signerOf } from '../../../test/state/access.js'
import { raise, sha256 } from '../../../test/state/history.js'
import { imageCommands } from '../../../test/state/image-commands.js'
import { Replica } from '../../../test/state/replica.js'
import type { CleanupRule } from '../../access/image-rules.js'
import { UNKNOWN_DIGEST } from '../../model/blob-upload.js'
import type { Command } from '../../model/command.js'
import { listedRepository } from '../../model/image.js'
import type { Namespace } from '../../model/package-id.js'
import { CleanupCheck } from '../image/cleanup-rule.js'
import { ranges, TABLE } from '../key-layout.js'

const [web, api] = [imageCommands('acme/web'), imageCommands('acme/api')]
const takedown = (name: string, by = 'anna') =>
  access({ action: 'takedown', target: { ref: web.ref, digest: sha256(name) }, reason: 'secret' }, by)

async function opened() {
  const replica = await Replica.open()
  const run = async (...commands: Command[]) => {
    const refusals = []
    for (const command of commands) {
      const result = await replica.apply(command)
      if (result.type === 'refused') refusals.push(result.reason)
    }
    return refusals
  }
  await run(raise(4), access(changes.claim('anna'), 'anna'))
  const stored = (...names: string[]) =>
    names.filter((name) => replica.view().blobs.isReferenced(sha256(name)))
  return { replica, run, stored }
}

test('an image of an index stays if it has a tag, another index names it, or another repository has it', async () => {
  const { run, stored } = await opened()
  const children = ['own', 'tagged', 'shared', 'copied']
  const refusals = await run(
    ...children.map((name) => web.put(name, { tags: name === 'tagged' ? ['amd64'] : [] })),
    api.put('copied'),
    web.put('other', { manifests: ['shared'] }),
    web.put('inner', { manifests: ['own'] }),
    web.put('index', { manifests: ['inner', ...children] }),
    takedown('index'),
  )
  expect([refusals, stored('index', 'inner', ...children)]).toEqual([[], ['tagged', 'shared', 'copied']])
  expect(await run(web.put('copied'), web.put('own'), api.put('inner'))).toEqual(['PURGED', 'PURGED'])
})

test('an index that names a taken-down image stays and can be deleted, but no new one may name it', async () => {
  const { run, stored } = await opened()
  await run(
    web.put('bad'),
    web.put('good'),
    web.put('index', { manifests: ['bad', 'good'] }),
    takedown('bad'),
  )
  expect(stored('bad', 'good', 'index')).toEqual(['good', 'index'])
  expect(await run(web.put('new', { manifests: ['bad'] }), web.delete('index'), web.delete('bad'))).toEqual([
    'PURGED',
  ])
})

test('readers count no manifest or tag that was taken down, also after it is moved or deleted', async () => {
  const { replica, run } = await opened()
  const counts = async (...commands: Command[]) => {
    expect(await run(...commands)).toEqual([])
    await using view = replica.view()
    const row = listedRepository(view.images.in(web.ref).repository())
    return row && [row.manifests, row.tags]
  }
  expect(await counts(web.put('bad', { tags: ['1', '2', '3'] }), takedown('bad'))).toBeUndefined()
  expect(await counts(web.put('good', { tags: ['1'] }), takedown('bad'))).toEqual([1, 1])
  expect(await counts(web.untag('2'))).toEqual([1, 1])
  expect(await counts(web.delete('bad'))).toEqual([1, 1])
})

test('only an admin may, not for the empty blob, and a digest that is not here is refused from then on', async () => {
  const { run } = await opened()
  await run(access(changes.add('ben'), 'anna'), access(changes.grant('ben', 'owner'), 'anna'))
  expect(await run(takedown('later', 'ben'), takedown(''), takedown('later'), api.link('later'))).toEqual([
    'NOT_ALLOWED',
    'INVALID_ARGUMENT',
    'PURGED',
  ])
})

test('the digest that stands for an upload without one cannot be taken down', async () => {
  const { run } = await opened()
  const target = { ref: web.ref, digest: UNKNOWN_DIGEST }
  expect(await run(access({ action: 'takedown', target, reason: 'all' }, 'anna'))).toEqual([
    'INVALID_ARGUMENT',
  ])
})

test('a tag that cannot be pulled takes no place among the last ones of a cleanup rule', async () => {
  const { replica, run } = await opened()
  await run(access(changes.add('ben'), 'anna'), access(changes.grant('ben', 'publisher'), 'anna'))
  await run(web.put('good', { tags: ['1'] }), web.put('leaking', { tags: ['2'] }), takedown('leaking'))
  const revoke = { action: 'revokeKey', keyId: signerOf('ben').keyId, compromisedSinceMs: 1 } as const
  expect(
    await run(imageCommands('acme/web', 'ben').put('forged', { tags: ['3'] }), access(revoke, 'anna')),
  ).toEqual([])
  await using view = replica.view()
  const rule = { keepLast: 1, tags: [], untagged: false } as unknown as CleanupRule
  const check = new CleanupCheck(rule, view.images.in(web.ref), view.images.cleanupFacts(web.ref, 0))
  expect(check.keepLastOf(await view.images.tags(web.ref, undefined, 9))).toMatchObject([{ tag: '1' }])
})

test('after random pushes and takedowns, what is named has its bytes, and deleting all leaves nothing', async () => {
  const { replica, run } = await opened()
  const random = new SeededRandom(1)
  const repositories = [web, api, imageCommands('acme/docs')]
  for (let round = 0; round < 6; round++) {
    const names = ['top', 'index', 'one', 'two', 'a', 'b', 'base'].map((name) => `${name}${round}`)
    const [top = '', index = '', one = '', two = '', a = '', b = '', base = ''] = names
    for (const { link, put } of repositories) {
      const steps = [
        link(a),
        link(b),
        link(base),
        put(one, { blobs: [base, a] }),
        put(two, { blobs: [a, b] }),
      ]
      steps.push(put(index, { manifests: [one, two] }), put(top, { manifests: [index, one] }))
      await run(...steps.slice(0, 2 + random.below(6)))
    }
    expect(await run(takedown(names[round] as string))).toEqual([])
    await using view = replica.view()
    expect(view.blobs.isReferenced(sha256(names[round] as string))).toBe(false)
    for (const { ref } of repositories)
      for await (const { blobs, manifests } of view.images.allManifests(ref))
        for (const digest of [...blobs, ...manifests])
          expect(view.blobs.isReferenced(digest)).toBe(view.takedowns.archiveRefusal(digest) === undefined)
    for (const each of repositories) await run(...names.map(each.delete), ...[a, b, base].map(each.unlink))
  }
  await using view = replica.view()
  expect(await view.blobs.usage()).toMatchObject({ blobs: 0 })
  expect(view.quotas.use('acme' as Namespace)).toMatchObject({ bytes: 0, versions: 0 })
  await using snapshot = replica.store.snapshot()
  for await (const pairs of snapshot.iterate(ranges.table(TABLE.blobRepository))) expect(pairs).toEqual([])
})
