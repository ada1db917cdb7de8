import { describe, expect, it } from 'vitest'
import { realKey } from '../../../test/state/access.js'
import { change, ownerChange, raise, register } from '../../../test/state/history.js'
import { packageChange, packageStatement, removeTag, setTag } from '../../../test/state/package-change.js'
import { Replica } from '../../../test/state/replica.js'
import type { RegisterCommand } from '../../model/command.js'
import { parsePackageRef } from '../../model/package-id.js'
import type { PackageChange } from '../../trust/package-change.js'
import { decodeEvent } from '../../trust/transparency/registry-event.js'
import { changedIndexOf, type PackageRecord } from './packages.js'
import { tagsOf } from './tags.js'

/** A registry in which anna has published acme/web 1.0.0, 1.1.0 and 2.0.0-rc.1. */
async function published() {
  const replica = await Replica.open()
  await replica.apply(raise(3))
  let request = 0
  const publish = (id: string, parts: Pick<RegisterCommand, 'tagging'> = {}, by = 'anna') => {
    const next = ++request
    return replica.apply(register(id, { request: next, verifiedKeys: [realKey(by)], ...parts }))
  }
  for (const version of ['1.0.0', '1.1.0', '2.0.0-rc.1']) await publish(`acme/web@${version}`)
  const run = (what: PackageChange, by = 'anna') => replica.apply(packageChange(what, by))
  const record = async (): Promise<PackageRecord> => {
    await using view = replica.view()
    const found = view.package(parsePackageRef('acme/web'))
    if (found === undefined) throw new Error('acme/web is missing')
    return found
  }
  const tags = async () => tagsOf(await record()).map(({ name, version }) => `${name}=${version}`)
  return { replica, publish, run, record, tags }
}

const CHANGED = { type: 'packageChanged', changed: true }
const SAME = { type: 'packageChanged', changed: false }

describe('a tag', () => {
  it('is set, moved and removed, and doing it twice changes nothing', async () => {
    const { run, tags } = await published()
    expect(await tags()).toEqual(['latest=1.1.0'])
    expect(await run(setTag('next', 'acme/web@2.0.0-rc.1'))).toMatchObject(CHANGED)
    expect(await run(setTag('next', 'acme/web@2.0.0-rc.1+build'))).toMatchObject(SAME)
    expect(await run(setTag('beta', 'acme/Web@1.0.0'))).toMatchObject(CHANGED)
    expect(await tags()).toEqual(['latest=1.1.0', 'beta=1.0.0', 'next=2.0.0-rc.1'])
    expect(await run(setTag('next', 'acme/web@1.1.0'))).toMatchObject(CHANGED)
    expect(await run(removeTag('beta', 'acme/web'))).toMatchObject(CHANGED)
    expect(await run(removeTag('beta', 'acme/web'))).toMatchObject(SAME)
    expect(await tags()).toEqual(['latest=1.1.0', 'next=1.1.0'])
  })

  it('needs a version and an owner', async () => {
    const { run } = await published()
    expect(await run(setTag('next', 'acme/web@3.0.0'))).toMatchObject({ reason: 'VERSION_NOT_FOUND' })
    expect(await run(setTag('next', 'acme/kit@1.0.0'))).toMatchObject({ reason: 'PACKAGE_NOT_FOUND' })
    expect(await run(setTag('next', 'acme/web@1.0.0'), 'eve')).toMatchObject({ reason: 'NOT_OWNER' })
  })

  it('is refused if the text that was signed is another one', async () => {
    const { replica } = await published()
    const command = packageChange(setTag('next', 'acme/web@1.0.0'), 'anna')
    const text = command.statement.text.replace('1.0.0', '1.1.0')
    const forged = { ...command, statement: { ...command.statement, text } }
    expect(await replica.apply(forged)).toMatchObject({ reason: 'SIGNATURE_INVALID' })
  })

  it('`latest` is stored only while it is another version than the highest', async () => {
    const { replica, run, publish, record, tags } = await published()
    expect(await run(setTag('latest', 'acme/web@1.1.0'))).toMatchObject(SAME)
    expect(await record()).not.toHaveProperty('tags')
    expect(await run(setTag('latest', 'acme/web@1.0.0'))).toMatchObject(CHANGED)
    await publish('acme/web@1.2.0')
    expect(await tags()).toEqual(['latest=1.0.0'])
    const yank = change('yank', 'acme/web@1.0.0', { request: 90 })
    await replica.apply({ ...yank, verifiedKey: realKey('anna') })
    expect(await tags()).toEqual(['latest=1.2.0'])
    expect(await run(setTag('latest', 'acme/web@1.2.0'))).toMatchObject(CHANGED)
    expect(await record()).not.toHaveProperty('tags')
  })
})

describe('a publish with a tag', () => {
  const tagging = (tag: string, id: string, request: number, by = 'anna', expectedIndex?: number) => ({
    tagging: packageStatement(setTag(tag, id, expectedIndex), by, request),
  })

  it('sets it in the same entry, with a leaf of its own', async () => {
    const { replica, publish, tags } = await published()
    const result = await publish('acme/web@2.0.0-rc.2', tagging('next', 'acme/web@2.0.0-rc.2', 4))
    expect(result).toMatchObject({ created: true })
    expect(await tags()).toEqual(['latest=1.1.0', 'next=2.0.0-rc.2'])
    await using view = replica.view()
    const { tree } = view
    const newest = [tree.size - 2, tree.size - 1].map((at) => decodeEvent(tree.leaf(at) as Uint8Array))
    expect(newest.map(({ action, index }) => [action, index])).toEqual([
      ['publish', view.appliedIndex],
      ['setTag', view.appliedIndex],
    ])
    const [changes] = (await view.changes.after(view.appliedIndex - 1, 1)) ?? []
    expect(changes?.records.map(({ kind }) => kind)).toEqual(['published', 'tagsChanged'])
  })

  it('as `latest` stores nothing if the version is the highest, also the first one of a package', async () => {
    const { replica, publish, record } = await published()
    await publish('acme/web@1.2.0', tagging('latest', 'acme/web@1.2.0', 4))
    expect(await record()).not.toHaveProperty('tags')
    await publish('acme/kit@1.0.0-rc.1', tagging('latest', 'acme/kit@1.0.0-rc.1', 5))
    await using view = replica.view()
    expect(view.package(parsePackageRef('acme/kit'))).not.toHaveProperty('tags')
  })

  it('other than `latest` leaves `latest` where it was, until a publish moves it', async () => {
    const { publish, record, tags } = await published()
    await publish('acme/web@1.2.0', tagging('beta', 'acme/web@1.2.0', 4))
    expect(await tags()).toEqual(['beta=1.2.0', 'latest=1.1.0'])
    await publish('acme/web@1.3.0', tagging('beta', 'acme/web@1.3.0', 5))
    expect(await tags()).toEqual(['beta=1.3.0', 'latest=1.1.0'])
    await publish('acme/web@1.4.0', tagging('latest', 'acme/web@1.4.0', 6))
    expect(await tags()).toEqual(['latest=1.4.0', 'beta=1.3.0'])
    expect((await record())?.tags).toHaveLength(1)
  })

  it('other than `latest` makes the first version of a package the latest too', async () => {
    const { replica, publish } = await published()
    await publish('acme/kit@1.0.0', tagging('beta', 'acme/kit@1.0.0', 4))
    await using view = replica.view()
    const kit = view.package(parsePackageRef('acme/kit'))
    expect(kit && tagsOf(kit).map(({ name }) => name)).toEqual(['latest', 'beta'])
  })

  it('is refused as a whole if the tag is', async () => {
    const { publish, record } = await published()
    const before = await record()
    const id = 'acme/web@1.2.0'
    for (const [request, wrong, reason] of [
      [4, tagging('next', 'acme/web@1.0.0', 4), 'SIGNATURE_INVALID'],
      [5, tagging('next', id, 5, 'eve'), 'SIGNATURE_INVALID'],
      [6, tagging('next', id, 7), 'SIGNATURE_INVALID'],
      [7, tagging('next', id, 7, 'anna', 1), 'PACKAGE_CHANGED'],
    ] as const)
      expect([request, await publish(id, wrong)]).toMatchObject([request, { reason }])
    expect(await record()).toEqual(before)
  })
})

describe('the index of the last change', () => {
  it('moves with everything that changes the package, and a change can insist on it', async () => {
    const { replica, run, publish, record } = await published()
    const last = async () => changedIndexOf(await record())
    expect(await last()).toBe(replica.machine.appliedIndex)
    const signed = { verifiedKey: realKey('anna') }
    for (const step of [
      () => replica.apply({ ...change('yank', 'acme/web@1.0.0', { request: 90 }), ...signed }),
      () => replica.apply({ ...ownerChange('addOwner', 'acme/web', 'bert', { request: 91 }), ...signed }),
      () => run(setTag('next', 'acme/web@1.1.0')),
      () => publish('acme/web@1.3.0'),
    ]) {
      await step()
      expect(await last()).toBe(replica.machine.appliedIndex)
    }
    const known = await last()
    expect(await run(setTag('next', 'acme/web@1.3.0', known))).toMatchObject(CHANGED)
    expect(await run(removeTag('next', 'acme/web', known))).toMatchObject({
      reason: 'PACKAGE_CHANGED',
      details: { changedIndex: String(known + 1) },
    })
  })
})
