import { expect, it } from 'vitest'
import { realKey } from '../../../test/state/access.js'
import { change, metadata, NOON_MS, raise, register, sha256 } from '../../../test/state/history.js'
import { packageChange, setTag, unpublish } from '../../../test/state/package-change.js'
import { Replica } from '../../../test/state/replica.js'
import { LIMITS } from '../../model/limit.js'
import type { PackageMetadata } from '../../model/metadata.js'
import { parsePackageId, parsePackageRef } from '../../model/package-id.js'
import { decodeEvent } from '../../trust/transparency/registry-event.js'
import { tagsOf } from './tags.js'

const anna = { verifiedKeys: [realKey('anna')] }

async function opened() {
  const replica = await Replica.open()
  await replica.apply(raise(3))
  const publish = (id: string, content: string, fields: Partial<PackageMetadata> = {}) =>
    replica.apply(register(id, { ...anna, content, metadata: fields }))
  const take = (id: string, signedAtMs = NOON_MS) =>
    replica.apply(packageChange(unpublish(id), 'anna', { signedAtMs }))
  return { replica, publish, take }
}

function dependsOn(name: string): Partial<PackageMetadata> {
  return { dependencies: [{ ...parsePackageRef(name), requirement: '*', kind: 'normal' }] }
}

it('an unpublished version keeps its record, and its bytes are garbage unless another version has them', async () => {
  const { replica, publish, take } = await opened()
  await publish('acme/web@1.0.0', 'shared')
  await publish('acme/web@1.1.0+linux', 'own', { readmeSha256: sha256('readme') })
  await replica.apply(packageChange(setTag('next', 'acme/web@1.1.0'), 'anna'))
  await publish('acme/web@1.2.0', 'shared')
  expect(await take('acme/web@1.1.0')).toMatchObject({ type: 'packageChanged', changed: true })
  expect(await take('acme/web@1.1.0')).toMatchObject({ type: 'packageChanged', changed: false })
  await take('acme/web@1.2.0')
  await using view = replica.view()
  const id = parsePackageId('acme/web@1.1.0+linux')
  const version = view.version(id)
  expect(version).toMatchObject({
    metadata: { ...metadata('acme/web@1.1.0+linux'), readmeSha256: undefined },
    yanked: true,
    unpublished: { atMs: NOON_MS, contentSha256: sha256('own'), readmeSha256: sha256('readme') },
  })
  expect(version?.content).toBeUndefined()
  expect(view.shownVersion(id)).toMatchObject({ yanked: true, content: undefined })
  expect(['own', 'readme', 'shared'].map((text) => view.blobs.isReferenced(sha256(text)))).toEqual([
    false,
    false,
    true,
  ])
  expect(view.quotas.use(id.namespace)).toMatchObject({ bytes: 'shared'.length, versions: 3 })
  const record = view.package(id)
  expect(record && tagsOf(record)).toEqual([{ name: 'latest', version: '1.0.0' }])
  const { tree } = view
  expect(decodeEvent(tree.leaf(tree.size - 2) as Uint8Array)).toMatchObject({ action: 'unpublish', id })
})

it('its number is never given again, and nothing brings it back', async () => {
  const { replica, publish, take } = await opened()
  await publish('acme/web@1.0.0', 'first')
  await take('acme/web@1.0.0')
  for (const content of ['first', 'other'])
    expect(
      await replica.apply(
        register('acme/web@1.0.0', { ...anna, request: content === 'first' ? 80 : 81, content }),
      ),
    ).toMatchObject({ reason: 'VERSION_EXISTS', message: expect.stringContaining('was unpublished') })
  const unyank = { ...change('unyank', 'acme/web@1.0.0', { request: 90 }), verifiedKey: realKey('anna') }
  expect(await replica.apply(unyank)).toMatchObject({ reason: 'PURGED' })
  expect(await replica.apply(packageChange(setTag('next', 'acme/web@1.0.0'), 'anna'))).toMatchObject({
    reason: 'VERSION_NOT_FOUND',
  })
  await using view = replica.view()
  const record = view.package(parsePackageRef('acme/web'))
  expect(record && tagsOf(record)).toEqual([])
})

it('is refused after 72 hours of log time, with what to do', async () => {
  const { replica, publish, take } = await opened()
  await publish('acme/web@1.0.0', 'a')
  await publish('acme/web@1.1.0', 'b')
  const endMs = NOON_MS + LIMITS.unpublishMs
  replica.log.stampMs = endMs
  expect(await take('acme/web@1.0.0', endMs)).toMatchObject({ changed: true })
  replica.log.stampMs = endMs + 1
  expect(await take('acme/web@1.1.0', endMs)).toMatchObject({
    reason: 'UNPUBLISH_REFUSED',
    message: 'acme/web@1.1.0 was published more than 72 hours ago',
    help: 'yank it instead, so that nobody installs it any more: ggen-market yank acme/web@1.1.0',
  })
})

it('is refused while another package depends on it, until that one is unpublished too', async () => {
  const { publish, take } = await opened()
  await publish('acme/core@1.0.0', 'core')
  await publish('acme/app@1.0.0', 'app', dependsOn('acme/core'))
  expect(await take('acme/core@1.0.0')).toMatchObject({
    reason: 'UNPUBLISH_REFUSED',
    details: { dependent: 'acme/app' },
  })
  await take('acme/app@1.0.0')
  expect(await take('acme/core@1.0.0')).toMatchObject({ changed: true })
})

it('is refused for ever once many packages depend on it', async () => {
  const { publish, take } = await opened()
  await publish('core@1.0.0', 'core')
  for (let i = 0; i < 9; i++) {
    await publish(`app-${i}@1.0.0`, `app ${i}`, dependsOn('core'))
    await take(`app-${i}@1.0.0`)
  }
  expect(await take('core@1.0.0')).toMatchObject({ reason: 'UNPUBLISH_REFUSED' })
})

it('takes nothing from the use of a namespace before the cluster counts use', async () => {
  const replica = await Replica.open()
  await replica.apply(register('acme/web@1.0.0', { ...anna, content: 'a' }))
  await replica.apply(register('acme/web@1.1.0', { ...anna, content: 'both' }))
  expect(await replica.apply(packageChange(unpublish('acme/web@1.0.0'), 'anna'))).toMatchObject({
    changed: true,
  })
  await replica.apply(raise(3))
  await using view = replica.view()
  expect(view.quotas.use(parsePackageRef('acme/web').namespace)).toMatchObject({ bytes: 4, versions: 2 })
})
