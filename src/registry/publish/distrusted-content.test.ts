import { expect, test } from 'vitest'
import { access, changes, realKey, signerOf } from '../../../test/state/access.js'
import { NOON_MS, raise, register, sha256 } from '../../../test/state/history.js'
import { Replica } from '../../../test/state/replica.js'
import { DistrustedContent } from './distrusted-content.js'

test('content is refused by its hash if only distrusted versions have it', async () => {
  const replica = await Replica.open()
  await replica.apply(raise(3), NOON_MS)
  let request = 0
  const publish = async (id: string, by: string, content: string) => {
    const signatures = [
      { keyId: signerOf(by).keyId, algorithm: 'ed25519' as const, value: new Uint8Array(64) },
    ]
    const command = register(id, { request: ++request, verifiedKeys: [realKey(by)], signatures, content })
    expect(await replica.apply(command)).toMatchObject({ created: true })
  }
  await publish('evil@1.0.0', 'bob', 'evil')
  await publish('copy@1.0.0', 'bob', 'good')
  await publish('good@1.0.0', 'zoe', 'good')
  const found = new DistrustedContent()
  const refusalOf = async (content: string) => (await found.refusal(replica.view(), sha256(content)))?.reason
  expect(await refusalOf('evil')).toBeUndefined()
  expect(await replica.apply(access(changes.revoke('bob', NOON_MS), 'bob'))).toMatchObject({ changed: true })
  expect(await Promise.all(['evil', 'good', 'other'].map(refusalOf))).toEqual([
    'VERSION_DISTRUSTED',
    undefined,
    undefined,
  ])
})
