import { expect, test } from 'vitest'
import { changes, signedOwnerChange } from '../../../test/state/access.js'
import { NOON_MS } from '../../../test/state/history.js'
import { DAY_MS, PeopleReplica, people } from '../../../test/state/people.js'
import type { AccessChange } from '../access-change.js'
import { toAccountName } from '../account-name.js'

const { add, grant, key } = changes
const { join, service, team } = people
const END_MS = NOON_MS + 30 * DAY_MS
const REFUSED = /nobody extends their own role$/

/** lee owns pay/ through a team, tim for 30 days, and oli for ever. ann is an admin through a team, sam through a group, and tom for 30 days. */
async function company(clusterVersion: number): Promise<PeopleReplica> {
  const at = await PeopleReplica.open(clusterVersion)
  await at.all(...['lee', 'tim', 'oli', 'ann', 'tom'].map((name) => add(name)))
  await at.all(team('leads'), grant('leads', 'owner', 'pay/'), join('leads', 'lee'))
  await at.all(team('web'), grant('web', 'publisher', 'web/'), join('web', 'lee'), join('web', 'tim'))
  await at.all(team('temps'), grant('temps', 'owner', 'temp/', END_MS), join('temps', 'tim'))
  await at.all(team('ops'), grant('ops', 'admin'), join('ops', 'ann'))
  await at.all(
    grant('tim', 'owner', 'pay/', END_MS),
    grant('oli', 'owner', 'pay/'),
    grant('tom', 'admin', '*', END_MS),
  )
  await at.all(people.issuer(), people.rule({ admins: true }), people.map('it', 'ops'))
  await at.all([people.signIn('sam', ['it'], true), 'sam'])
  return at
}

test.each<[string, string, AccessChange]>([
  ['lee', 'copies the role of a team', grant('lee', 'owner', 'pay/')],
  ['lee', 'copies a part of it', grant('lee', 'reader', 'pay/slips')],
  ['lee', 'copies it to another own team', grant('web', 'owner', 'pay/')],
  ['tim', 'drops an expiry', grant('tim', 'owner', 'pay/')],
  ['tim', 'delays an expiry', grant('tim', 'reader', 'pay/', END_MS + 1)],
  ['tim', 'drops the expiry of an own team', grant('temps', 'owner', 'temp/')],
  ['tim', 'gives an own team a longer role', grant('web', 'publisher', 'pay/')],
  ['oli', 'takes a second role below the first', grant('oli', 'owner', 'pay/slips')],
  ['ann', 'copies the role admin', grant('ann', 'admin')],
  ['ann', 'joins owners', join('leads', 'ann')],
  ['sam', 'stays in a team without the group', join('ops', 'sam')],
  ['sam', 'maps an own group to owners', people.map('it', 'leads')],
  ['tom', 'joins a team', join('web', 'tom')],
  ['tom', 'keeps backups', { action: 'allowBackup', name: toAccountName('tom') }],
  ['tom', 'makes a longer service token', service('ci', 'ci')],
])('%s %s only before cluster version 5', async (by, _, change) => {
  expect(await (await company(4)).change(change, by)).toBe('changed')
  expect(await (await company(5)).change(change, by)).toMatch(REFUSED)
})

test.each<[string, string, AccessChange]>([
  ['lee', 'grants to a colleague', grant('tim', 'owner', 'pay/')],
  ['lee', 'lets an own team publish', grant('web', 'publisher', 'pay/')],
  ['tim', 'lets it publish until the role expires', grant('web', 'publisher', 'pay/', END_MS)],
  ['tim', 'shortens the own role', grant('tim', 'owner', 'pay/', END_MS - 1)],
  ['oli', 'lowers the own role', grant('oli', 'reader', 'pay/')],
  ['ann', 'joins publishers', join('web', 'ann')],
  ['sam', 'makes a service token', service('ci', 'ci')],
  ['tom', 'makes one that expires with the role', service('ci', 'ci', '*', { untilMs: END_MS })],
  ['ada', 'takes any role', grant('ada', 'owner', 'pay/')],
])('%s %s', async (by, _, change) => {
  expect(await (await company(5)).change(change, by)).toBe('changed')
})

test.each(['addOwner', 'transferOwnership'] as const)(
  '%s does not turn a role into ownership by key',
  async (type) => {
    const change = async ({ replica }: PeopleReplica, owner: string, by: string): Promise<string> => {
      const result = await replica.apply(signedOwnerChange(type, 'pay/', owner, by))
      return result.type === 'refused' ? result.message : 'changed'
    }
    expect(await change(await company(4), 'lee', 'lee')).toBe('changed')
    const at = await company(5)
    for (const by of ['lee', 'tim', 'oli', 'ann', 'tom']) expect(await change(at, by, by)).toMatch(REFUSED)
    for (const by of ['lee', 'tim']) expect(await change(at, 'no account', by)).toMatch(REFUSED)
    expect(await change(at, 'no account', 'oli')).toBe('changed')
    expect(await at.change(key('tom', 'no account'), 'tom')).toMatch(/^NOT_ALLOWED/)
    expect(await change(at, 'tim', 'lee')).toBe('changed')
    await at.all(key('tim', 'laptop'))
    expect(await change(at, 'laptop', 'tim')).toBe('changed')
  },
)
