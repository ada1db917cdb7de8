import { expect, it } from 'vitest'
import { access, changes, realKey } from '../../../test/state/access.js'
import { NOON_MS, raise, register } from '../../../test/state/history.js'
import { Replica } from '../../../test/state/replica.js'
import type { AccessChange } from '../../access/access-change.js'
import { defined } from '../../model/assert.js'

it('only admins set plugins, and those that a stolen key set are removed', async () => {
  const replica = await Replica.open()
  await replica.apply(raise(3))
  for (const change of [changes.claim('ada'), changes.add('eve'), changes.add('bob')])
    await replica.apply(access(change, 'ada'))
  await replica.apply(access(changes.grant('eve', 'admin', '*'), 'ada'))
  const command = register('acme/rule@1.0.0', {
    verifiedKeys: [realKey('ada')],
    metadata: { kind: 'plugin' },
  })
  expect(await replica.apply(command)).toMatchObject({ created: true })
  const { sha256 } = defined(command.content, 'content')
  const plugin: AccessChange = {
    action: 'setPlugin',
    plugin: 'rule',
    package: command.metadata.id,
    packageSha256: sha256,
    wasmSha256: sha256,
    hooks: ['score'],
    settings: {},
    namespaces: [],
    onFailure: 'refuse',
  }
  expect(await replica.apply(access(plugin, 'bob'))).toMatchObject({ reason: 'NOT_ALLOWED' })
  expect(await replica.apply(access(plugin, 'eve'))).toMatchObject({ changed: true })
  const { rulesIndex } = replica.machine
  const stolen = { action: 'revokeKey', keyId: realKey('eve').keyId, compromisedSinceMs: NOON_MS } as const
  expect(await replica.apply(access(stolen, 'ada'))).toMatchObject({ changed: true })
  await using view = replica.view()
  expect(view.policies.plugins).toEqual([])
  expect(view.blobs.reference(sha256)).toMatchObject({ references: 1 })
  expect(replica.machine.rulesIndex).toBeGreaterThan(rulesIndex)
})
