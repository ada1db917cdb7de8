import { describe, expect, test } from 'vitest'
import { access, changes, realKey, signedBy, signedOwnerChange } from '../../../test/state/access.js'
import { change, NOON_MS, raise, register, requestId } from '../../../test/state/history.js'
import { Replica } from '../../../test/state/replica.js'
import type { ChangeCommand, Command, OwnerCommand } from '../../model/command.js'
import type { ClusterId } from '../../model/node-id.js'
import { parsePackageId } from '../../model/package-id.js'

const WEB = 'acme/web@1.0.0'
const OTHER = 'acme/web@2.0.0'
const SIGNED: readonly (ChangeCommand | OwnerCommand)[] = [
  signedBy('anna', change('yank', WEB, { request: 1, text: 'für später' })),
  signedBy('anna', change('unyank', WEB, { request: 1 })),
  signedBy('anna', change('deprecate', WEB, { request: 1, text: '' })),
  signedOwnerChange('addOwner', 'acme/web', 'bob', 'anna'),
  signedOwnerChange('removeOwner', 'acme/web', 'bob', 'anna'),
  signedOwnerChange('transferOwnership', 'acme/web', 'bob', 'anna'),
]

/** Returns a signed command with each of its parts altered in turn, by the name of the part. */
function forgeriesOf(command: ChangeCommand | OwnerCommand): Record<string, Command> {
  const shared = {
    signature: { ...command, signature: new Uint8Array(64) },
    signatureLength: { ...command, signature: new Uint8Array() },
    key: { ...signedBy('eve', command), verifiedKey: realKey('anna') },
    keyId: { ...signedBy('eve', command), verifiedKey: { ...realKey('eve'), keyId: realKey('anna').keyId } },
    cluster: signedBy('anna', command, 'ee'.repeat(16) as ClusterId),
    request: { ...command, requestId: requestId(2) },
    time: { ...command, signedAtMs: NOON_MS + 1 },
  }
  if ('scope' in command)
    return { ...shared, ownerKeyId: { ...command, owner: { ...command.owner, keyId: realKey('eve').keyId } } }
  return {
    ...shared,
    action: { ...command, type: command.type === 'yank' ? 'deprecate' : 'yank' },
    version: { ...command, id: parsePackageId(OTHER) },
    text: { ...command, text: 'install evil instead' },
  }
}

describe.each([
  ['a claimed', true],
  ['an unclaimed', false],
])('in %s registry', (_, isClaimed) => {
  async function outcomeAt(clusterVersion: number, command: Command): Promise<string> {
    const replica = await Replica.open()
    await replica.apply(raise(clusterVersion))
    for (const id of [WEB, OTHER]) await replica.apply(register(id, { verifiedKeys: [realKey('anna')] }))
    if (isClaimed) await replica.apply(access(changes.claim('anna'), 'anna'))
    const result = await replica.apply(command)
    return result.type === 'refused' ? result.reason : 'ok'
  }

  test.each(SIGNED)('cluster version 5 applies $type only as it was signed', async (command) => {
    expect(await outcomeAt(5, command)).toBe('ok')
    for (const [part, forgery] of Object.entries(forgeriesOf(command)))
      expect(await outcomeAt(5, forgery), part).toBe('SIGNATURE_INVALID')
  })

  test.each(SIGNED)('cluster version 4 replays an unsigned $type as its release does', async (command) => {
    const expected = isClaimed && 'scope' in command ? 'SIGNATURE_INVALID' : 'ok'
    expect(await outcomeAt(4, { ...command, signature: new Uint8Array(64) })).toBe(expected)
  })
})
