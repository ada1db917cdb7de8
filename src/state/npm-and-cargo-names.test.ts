import { describe, expect, it } from 'vitest'
import { ownerChange, raise, register, verifiedKey } from '../../test/state/history.js'
import { Replica } from '../../test/state/replica.js'
import type { Command } from '../model/command.js'
import { type PackageName, parsePackageRef } from '../model/package-id.js'

/** Publishes a name that only the state checks. */
function published(namespace: string | undefined, name: string): Command {
  const { metadata, ...command } = register(namespace === undefined ? 'x@1.0.0' : `${namespace}/x@1.0.0`)
  return { ...command, metadata: { ...metadata, id: { ...metadata.id, name: name as PackageName } } }
}

describe('a name that begins with - or _', () => {
  it.each([
    [undefined, '-', true],
    [undefined, '-.-', true],
    [undefined, '--json', false],
    ['acme', '-web', true],
    ['acme', '_web', true],
    [undefined, '_web', false],
    ['acme', '.web', false],
  ])('%s/%s is taken as npm takes it: %s', async (namespace, name, isTaken) => {
    const replica = await Replica.open()
    const refused = { reason: 'INVALID_NAME', message: `package name "${name}" is not valid` }
    expect(await replica.apply(published(namespace, name))).toMatchObject(refused)
    const raised = await Replica.open()
    await raised.apply(raise(3))
    expect(await raised.apply(published(namespace, name))).toMatchObject(
      isTaken ? { created: true } : refused,
    )
    const written = namespace === undefined ? name : `@${namespace}/${name}`
    if (isTaken) expect(parsePackageRef(written)).toMatchObject({ name })
    else expect(() => parsePackageRef(written)).toThrow(refused.message)
  })
})

describe('the namespace crates', () => {
  it('is owned name by name', async () => {
    const replica = await Replica.open()
    await replica.apply(raise(3))
    await replica.apply(register('crates/serde@1.0.0', { by: 'anna' }))
    expect(await replica.apply(register('crates/rand@1.0.0', { by: 'bert' }))).toMatchObject({
      created: true,
    })
    expect(await replica.apply(register('crates/rand@1.1.0', { by: 'anna' }))).toMatchObject({
      reason: 'NOT_OWNER',
    })
    expect(
      await replica.apply(ownerChange('addOwner', 'crates/', 'eve', { by: 'anna', request: 90 })),
    ).toMatchObject({
      reason: 'INVALID_ARGUMENT',
      message: 'the packages in namespace crates are owned one by one',
    })
    expect(
      await replica.apply(ownerChange('addOwner', 'crates/serde', 'bert', { by: 'anna', request: 91 })),
    ).toMatchObject({
      changed: true,
    })
  })

  it('leaves its former owner the packages that were there, and no other', async () => {
    const replica = await Replica.open()
    await replica.apply(register('crates/serde@1.0.0', { by: 'anna' }))
    await replica.apply(register('crates/rand@1.0.0', { by: 'anna' }))
    await replica.apply(raise(2))
    await replica.apply(ownerChange('transferOwnership', 'crates/rand', 'bert', { by: 'anna', request: 90 }))
    expect(await replica.apply(register('crates/syn@1.0.0', { by: 'carl' }))).toMatchObject({
      reason: 'NOT_OWNER',
    })
    await replica.apply(raise(3))
    await using view = replica.view()
    const ownersOf = (name: string) => view.owners.of(parsePackageRef(name))?.keyIds
    expect(ownersOf('crates/serde')).toEqual([verifiedKey('anna').keyId])
    expect(ownersOf('crates/rand')).toEqual([verifiedKey('bert').keyId])
    expect(ownersOf('crates/syn')).toBeUndefined()
    const free = register('crates/syn@1.0.0', { by: 'carl', request: 91 })
    expect(await replica.apply(free)).toMatchObject({ created: true })
  })
})
