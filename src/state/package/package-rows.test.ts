import fc from 'fast-check'
import { expect, test } from 'vitest'
import { access, changes, realKey, signerOf } from '../../../test/state/access.js'
import { NOON_MS, raise, register } from '../../../test/state/history.js'
import { packageChange, recordOrigin } from '../../../test/state/package-change.js'
import { commands } from '../../../test/state/random-history.js'
import { Replica } from '../../../test/state/replica.js'
import { changedRows, ROW_RANGES, type RowChange } from './package-rows.js'

const nameOf = (change: RowChange) =>
  change.table === 'versions' ? `${change.package}@${change.version}` : change.package

/** All rows of the state, made anew. */
async function rowsOf(replica: Replica) {
  await using snapshot = replica.store.snapshot()
  const keys = []
  for (const range of ROW_RANGES)
    for await (const batch of snapshot.iterate(range)) keys.push(...batch.map(([key]) => key))
  const rows = changedRows(snapshot, keys)
  if (rows === 'all') throw new Error('no key was stolen in this write')
  return new Map(rows.flatMap((each) => (each.row === undefined ? [] : [[nameOf(each), each.row]])))
}

const signedBy = (who: string) => ({
  verifiedKeys: [realKey(who)],
  signatures: [{ keyId: signerOf(who).keyId, algorithm: 'ed25519' as const, value: new Uint8Array(64) }],
})

test('a package shows its latest version, and a version when it was first published', async () => {
  const replica = await Replica.open()
  await replica.apply(raise(3))
  for (const version of ['1.0.0', '1.1.0+linux']) {
    const metadata = { license: 'MIT', description: `the ${version}` }
    await replica.apply(register(`acme/We_b@${version}`, { metadata, ...signedBy('anna') }))
  }
  await replica.apply(packageChange(recordOrigin('acme/we-b', { '1.0.0': 5 }), 'anna'))
  const rows = await rowsOf(replica)
  expect([...rows.keys()].sort()).toEqual(['acme/we-b', 'acme/we-b@1.0.0', 'acme/we-b@1.1.0'])
  expect(rows.get('acme/we-b')).toMatchObject({
    namespace: 'acme',
    name: 'We_b',
    latest: '1.1.0+linux',
    description: 'the 1.1.0+linux',
    publishedAtMs: NOON_MS,
    versions: 2,
  })
  expect(rows.get('acme/we-b@1.0.0')).toMatchObject({ version: '1.0.0', license: 'MIT', publishedAtMs: 5 })
})

test('versions that only a stolen key signed are not shown, and every row is made anew', async () => {
  const replica = await Replica.open()
  await replica.apply(raise(3), NOON_MS)
  await replica.apply(access(changes.claim('ada'), 'ada'))
  await replica.apply(access(changes.add('bob'), 'ada'))
  await replica.apply(register('acme/web@1.0.0', signedBy('bob')))
  await replica.apply(register('evil@1.0.0', signedBy('bob')), NOON_MS + 1_000)
  expect((await rowsOf(replica)).size).toBe(4)
  const written: Uint8Array[] = []
  const write = replica.store.write.bind(replica.store)
  replica.store.write = (operations) => {
    written.push(...operations.map(({ key }) => key))
    return write(operations)
  }
  await replica.apply(access(changes.revoke('bob', NOON_MS + 500), 'ada'), NOON_MS + 2_000)
  expect(changedRows(replica.store, written)).toBe('all')
  expect([...(await rowsOf(replica)).keys()]).toEqual(['acme/web', 'acme/web@1.0.0'])
})

test('rows that follow each write are those of the state, whatever the commands', async () => {
  await fc.assert(
    fc.asyncProperty(fc.array(commands, { maxLength: 40 }), async (history) => {
      const replica = await Replica.open()
      const followed = new Map<string, unknown>()
      const write = replica.store.write.bind(replica.store)
      replica.store.write = async (operations) => {
        await write(operations)
        const rows = changedRows(
          replica.store,
          operations.map(({ key }) => key),
        )
        if (rows === 'all') throw new Error('no command revokes a stolen key')
        for (const each of rows)
          if (each.row === undefined) followed.delete(nameOf(each))
          else followed.set(nameOf(each), each.row)
      }
      for (const command of history) await replica.apply(command)
      expect(new Map([...followed].sort())).toEqual(new Map([...(await rowsOf(replica))].sort()))
    }),
    { numRuns: 60 },
  )
})
