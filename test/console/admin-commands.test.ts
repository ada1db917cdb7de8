import { expect, it } from 'vitest'
import { MarketplaceBuilder } from '../../src/compose/marketplace-builder.js'
import { bytesToHex } from '../../src/model/codec.js'
import { newSigner } from '../integration/package-fixture.js'
import { changesOf } from './form-changes.js'
import { startCommandRegistry } from './same-command.js'

it('the command of each form for admins signs what the form signs', async () => {
  await using registry = await startCommandRegistry()
  const { expectSameAsCommand: same, run } = registry
  await run(['access', 'grant', 'bob', 'reader', '--key', bytesToHex(newSigner().publicKey)])
  await same('createTeam', { name: 'web' })
  await same('addTeamMember', { team: 'web', name: 'bob' })
  await same('removeTeamMember', { team: 'web', name: 'bob' })

  const service = { name: 'ci', role: 'publisher', scope: '@acme', days: '30' }
  const token = async () => (await run(['access', 'list', 'ci'])).accounts[0].keys[0].keyId
  await same('createServiceToken', service)
  await same('createServiceToken', { ...service, backup: 'on', replaces: await token() })
  await same('denyBackup', { name: 'ci', keyId: await token() })
  await same('allowBackup', { name: 'bob', keyId: '' })

  // Saving a rule tries its issuer, so this one is on this machine.
  const issuer = 'https://localhost:1'
  const listed = async () => JSON.stringify((await run(['access', 'issuer', 'list'])).issuers)
  const ci = { issuer, audience: 'https://packages.example.org/' }
  await same('addIssuer', ci)
  const rule = { issuer, clientId: 'packages', allow: 'groups=a b\nhd=example.org' }
  await same('setSso', {
    ...rule,
    listed: await listed(),
    oauthScopes: 'a b',
    admins: 'on',
    expiresDays: '7',
  })
  const secret = { clientSecret: 'a secret', secretFile: '-' }
  const changed = { ...rule, ...secret, listed: await listed(), hadScopes: 'a b', title: 'Us' }
  await same('setSso', changed, { input: secret.clientSecret })
  await same('addIssuer', { ...ci, audience: 'https://new.example.org', listed: await listed() })
  expect(JSON.parse(await listed())).toMatchObject([{ clientId: 'packages', title: 'Us' }])
  await same('mapGroup', { issuer, group: 'front end', team: 'web' })
  await same('unmapGroup', { issuer, group: 'front end', team: 'web' })
  await same('mapGroup', { issuer, group: '-ops', team: 'web' })
  await same('linkAccount', { issuer, name: 'bob', subject: '-42' })
  await same('removeSsoRule', { issuer })
  await same('removeIssuer', { issuer })
  await same('addIssuer', { ...ci, issuer: 'gitlab' })
  await same('setSso', { ...rule, issuer: 'http://localhost:1/realm', privateNetwork: 'on' })

  await same('restrictScope', { scope: 'payroll' })
  await same('unrestrictScope', { scope: 'payroll/' })
  await same('setQuota', { namespace: '@acme', bytes: '1.5 GiB', versions: '9' })
  await same('setQuota', { namespace: 'acme', bytes: '', versions: '0', limited: '' })
  await same('removeQuota', { namespace: 'acme' })
  const target = { id: '@types/node@1.0.0', package: '@types/node', version: '1.0.0', upstream: 'npm' }
  await same('takedown', { ...target, confirmed: target.id, reason: 'a  secret' })

  const audit = async (...flags: string[]) => (await run(['access', 'audit', ...flags])).writes
  expect(await audit('--scope', '@acme', '--action', 'quota', '--since', '2020-01-01')).toMatchObject([
    { details: [] },
    { details: ['versionsMax=0'] },
    { details: [] },
    { details: ['bytesMax=1610612736', 'versionsMax=9'] },
  ])
  expect([await audit('--refused'), await audit('--until', '2020-01-01')]).toEqual([[], []])

  // The checklist needs what a node knows about backups.
  await same('setAccessMode', { mode: 'guarded' })
  await using client = new MarketplaceBuilder().withCluster(registry.cluster.endpoints).build()
  const node = async () => (await client.clusterStatus()).nodes[0]
  expect(await node()).toMatchObject({ startedMs: expect.any(Number), backupMs: undefined })
  await run(['cluster', 'backup', 'backup'])
  expect(await node()).toMatchObject({ backupMs: expect.any(Number) })
})

// A new registry has nothing to confirm, so it would not keep the change.
it('the form that confirms backups signs that', async () => {
  expect(await changesOf('confirmBackups', {})).toEqual([{ action: 'confirmBackups' }])
})
