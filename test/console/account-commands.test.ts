import { it } from 'vitest'
import { bytesToHex } from '../../src/model/codec.js'
import { newSigner } from '../integration/package-fixture.js'
import { startCommandRegistry } from './same-command.js'

it('the command of each form about accounts signs what the form signs', async () => {
  await using registry = await startCommandRegistry()
  const { expectSameAsCommand: same, run } = registry
  const [first, second] = [newSigner(), newSigner()]
  const role = { name: 'bob', role: 'publisher', scope: '@acme', days: '30' }
  await same('addAccount', { ...role, kind: 'person', publicKey: bytesToHex(first.publicKey) })
  await same('grantRole', { name: 'bob', role: 'reader', scope: '', days: '' })
  await same('withdrawRole', { name: 'bob', scope: '*' })
  await same('addKey', { name: 'bob', publicKey: bytesToHex(second.publicKey), days: '5' })
  await same('revokeKey', { keyId: second.keyId })
  await same('createToken', { ...role, name: 'ada', label: "ada's CI" })
  await same('createToken', { ...role, name: 'ada', label: '--service' })
  await same('invite', { name: 'bob', existing: '', role: 'reader', days: '7' })
  await same('endAccount', { name: 'bob' })
  await run(['team', 'create', 'web'])
  await same('invite', { ...role, name: 'carol', team: 'web' })
  const { invitations } = await run(['invite', '--list'])
  const { keyId } = invitations.find(({ name }: { name: string }) => name === 'carol')
  await same('revokeKey', { keyId })
})
