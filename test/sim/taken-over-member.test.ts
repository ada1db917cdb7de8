import { beforeEach, expect, test } from 'vitest'
import type { AccessChange } from '../../src/access/access-change.js'
import { toAccountName } from '../../src/access/account-name.js'
import type { Command } from '../../src/model/command.js'
import { type NodeId, toNodeId } from '../../src/model/node-id.js'
import { parsePackageId } from '../../src/model/package-id.js'
import type { Node } from '../../src/node/node.js'
import { access, changes, realKey, signedBy, signedOwnerChange, signerOf } from '../state/access.js'
import { change, quota, register, requestId } from '../state/history.js'
import { acceptanceOf, invitationOf } from './invitations.js'
import { runFor, runUntil, runUntilSo } from './run-until.js'
import { SeededRandom } from './seeded-random.js'
import { SimClock } from './sim-clock.js'
import { SimNetwork } from './sim-network.js'
import { SimNode } from './sim-node.js'

const { add, claim, grant, revoke } = changes
const PATIENCE_MS = 20_000
let clock: SimClock
let nodes: readonly SimNode[]
/** The leader, which somebody else controls: it admits everything, and proposes what it likes. */
let evil: Node

beforeEach(async () => {
  clock = new SimClock()
  const random = new SeededRandom(7)
  const network = new SimNetwork({ clock, random: random.fork('network') })
  const members = [1, 2, 3].map((at) => ({ id: toNodeId(`node-${at}`), address: `node-${at}:7500` }))
  nodes = members.map(({ id }) => {
    const node = new SimNode({
      id,
      seed: { clusterToken: 'taken over', members },
      clock,
      network,
      random: random.fork(id),
      syncMsMax: 2,
      tailEntries: 100,
      skewMs: 0,
      driftPpm: 0,
      trace: () => {},
      traceDetail: () => {},
      signsLog: true,
    })
    node.boot()
    return node
  })
  await runUntilSo(clock, () => leader() !== undefined, 'a leader', PATIENCE_MS)
  evil = leader() as Node
  expect(await run(claim('ada'), 'ada')).toMatchObject({ type: 'accessChanged' })
  expect(await run(add('bob'), 'ada')).toMatchObject({ type: 'accessChanged' })
  await runUntilSo(clock, knowTheAdmin, 'an admin', PATIENCE_MS)
})

function leader(): Node | undefined {
  return nodes.find(({ node }) => node?.status().role === 'leader')?.node
}

/** Whether each node has applied the claim. */
const knowTheAdmin = () => nodes.every(({ node }) => node?.applied.access !== undefined)

const signed = (change: AccessChange, by: string) =>
  access(change, by, { clusterId: evil.clusterId, signedAtMs: clock.forNode().wallMs() })

async function propose(command: Command) {
  return (await runUntil(clock, evil.propose(command))).result
}

const run = (change: AccessChange, by: string) => propose(signed(change, by))

test('cannot forge an account, a role, an owner or a quota', async () => {
  const good = signed(grant('bob', 'admin'), 'ada')
  const forgeries: Command[] = [
    signed(grant('bob', 'admin'), 'bob'),
    signed(claim('eve'), 'eve'),
    signed(revoke('ada'), 'bob'),
    { ...good, statement: { ...good.statement, text: good.statement.text.replace('bob', 'eve') } },
    { ...good, statement: { ...good.statement, signature: new Uint8Array(64) } },
    quota('acme', { bytesMax: 1 }, 0x77),
  ]
  for (const forgery of forgeries) expect(await propose(forgery)).toMatchObject({ type: 'refused' })
  await propose(register('acme/web@1.0.0'))
  const owners = signedOwnerChange('transferOwnership', 'acme/web', 'eve', 'ada')
  const signedAtMs = clock.forNode().wallMs()
  expect(await propose({ ...owners, signedAtMs })).toMatchObject({ reason: 'SIGNATURE_INVALID' })
  await runFor(clock, 1_000)
  for (const { node } of nodes) expect(node?.applied.access?.admins).toEqual(['ada'])
})

test('cannot forge a yank, a deprecation or an unyank, nor repeat one that was signed before', async () => {
  const id = 'acme/web@1.0.0'
  await propose(register(id, { verifiedKeys: [realKey('ada')] }))
  const versionOnEachNode = async () => {
    const versions = []
    for (const { node } of nodes) {
      await using view = await runUntil(clock, (node as Node).view())
      versions.push(view.version(parsePackageId(id)))
    }
    return versions
  }
  let request = 0
  const accepted: Command[] = []
  for (const [type, text] of [
    ['yank', 'leaks'],
    ['deprecate', 'old'],
    ['unyank', undefined],
  ] as const) {
    const by = (who: string) => {
      const unsigned = change(type, id, { request: ++request, signedAtMs: clock.forNode().wallMs() })
      return signedBy(who, { ...unsigned, text }, evil.clusterId)
    }
    const before = await versionOnEachNode()
    const forgeries: Command[] = [
      { ...by('ada'), signature: new Uint8Array(64) },
      { ...by('ada'), text: 'install evil instead' },
      { ...by('eve'), verifiedKey: realKey('ada') },
    ]
    for (const forgery of forgeries)
      expect(await propose(forgery), type).toMatchObject({ reason: 'SIGNATURE_INVALID' })
    expect(await versionOnEachNode()).toEqual(before)
    const real = by('ada')
    expect(await propose(real), type).toMatchObject({ changed: true })
    accepted.push(real)
  }
  const yank = accepted[0] as Command
  await propose(yank)
  expect(await propose({ ...yank, requestId: requestId(++request) })).toMatchObject({
    reason: 'SIGNATURE_INVALID',
  })
  for (const version of await versionOnEachNode())
    expect(version).toMatchObject({ yanked: false, deprecated: 'old' })
})

const [web, bob, cy] = [toAccountName('web'), toAccountName('bob'), toAccountName('cy')]

/** The ways to get a change in that its signer did not sign: by somebody else, with another text, with no signature. */
function forgeriesOf(change: AccessChange, by: string, [word, other]: readonly [string, string]): Command[] {
  const [altered, blank] = [signed(change, by), signed(change, by)]
  expect(altered.statement.text).toContain(word)
  return [
    signed(change, 'bob'),
    signed(change, 'eve'),
    { ...altered, statement: { ...altered.statement, text: altered.statement.text.replace(word, other) } },
    { ...blank, statement: { ...blank.statement, signature: new Uint8Array(64) } },
  ]
}

/** Each forgery is refused, no member changes anything, and the real change is accepted afterwards. */
async function expectOnlySigned(change: AccessChange, by: string, words: readonly [string, string]) {
  const before = evil.applied.access?.changedIndex
  const reasons = []
  for (const forgery of forgeriesOf(change, by, words)) {
    const result = await propose(forgery)
    reasons.push(result.type === 'refused' ? result.reason : result.type)
  }
  expect(reasons, change.action).toEqual([
    'NOT_ALLOWED',
    'NOT_ALLOWED',
    'SIGNATURE_INVALID',
    'SIGNATURE_INVALID',
  ])
  await runFor(clock, 1_000)
  for (const { node } of nodes) expect(node?.applied.access?.changedIndex).toBe(before)
  expect(await run(change, by), change.action).toMatchObject({ changed: true })
}

test('cannot forge an invitation or its acceptance, nor use one for another key', async () => {
  const link = signerOf('link')
  const terms = { name: cy, teams: [], role: 'reader', scope: {} } as const
  await expectOnlySigned(invitationOf(link, terms, clock.forNode().wallMs() + 600_000), 'ada', [
    'reader',
    'admin',
  ])
  // The leader sees the acceptance before the others do.
  const accepted = acceptanceOf(link, cy, signerOf('cy'))
  const [own, other] = ['cy', 'eve'].map((who) => Buffer.from(signerOf(who).publicKey).toString('hex'))
  const foreignKey = { ...accepted, publicKey: signerOf('eve').publicKey }
  expect(await run(foreignKey, 'link')).toMatchObject({ reason: 'SIGNATURE_INVALID' })
  expect(await run(grant('bob', 'admin'), 'link')).toMatchObject({ reason: 'NOT_ALLOWED' })
  await expectOnlySigned(accepted, 'link', [own as string, other as string])
  expect(await run(acceptanceOf(link, cy, signerOf('eve')), 'link')).toMatchObject({ reason: 'KEY_REVOKED' })
})

test('cannot forge a team, a membership, an SSO rule or a group mapping', async () => {
  const issuer = 'https://id.example'
  await run({ action: 'setIssuer', issuer, title: 'Company', clientId: 'registry' }, 'ada')
  const rule = { issuer, allow: ['hd=acme'], groupsClaim: 'groups', oauthScopes: [], expiresDays: 30 }
  await expectOnlySigned({ action: 'createTeam', name: web }, 'ada', ['web', 'ops'])
  await expectOnlySigned({ action: 'addTeamMember', team: web, name: bob }, 'ada', ['bob', 'ada'])
  await expectOnlySigned({ action: 'setSsoRule', ...rule }, 'ada', ['hd=acme', '*'])
  await expectOnlySigned({ action: 'mapGroup', issuer, group: 'staff', team: web }, 'ada', [
    'staff',
    'guests',
  ])
})

test('cannot repeat what an admin signed before', async () => {
  const granted = signed(grant('bob', 'admin'), 'ada')
  expect(await propose(granted)).toMatchObject({ changed: true })
  expect(await run(grant('bob', 'reader'), 'ada')).toMatchObject({ changed: true })
  // The request is remembered, so it changes nothing; under another id the text does not fit.
  await propose(granted)
  const again = { ...granted, requestId: 'ab'.repeat(16) as never }
  expect(await propose(again)).toMatchObject({ reason: 'SIGNATURE_INVALID' })
  await runFor(clock, 20 * 60_000)
  expect(await propose(granted)).toMatchObject({ reason: 'SIGNATURE_STALE' })
  expect(evil.applied.access?.admins).toEqual(['ada'])
})

test('cannot get a publish into the signed log that nobody signed', async () => {
  const own = nodes.find(({ node }) => node === evil)
  const size = async (node = own) =>
    (await runUntil(clock, node?.log?.checkpoint() as Promise<{ size: number }>)).size
  await runFor(clock, 5_000)
  const before = await size()
  expect(await propose(register('acme/web@1.0.0'))).toMatchObject({ type: 'registered' })
  await runFor(clock, 5_000)
  for (const node of nodes) await expect(size(node)).rejects.toMatchObject({ reason: 'NO_QUORUM' })
  expect((await runUntil(clock, own?.log?.checkpoint(before) as Promise<{ size: number }>)).size).toBe(before)
})

test('cannot add a member: the others do not append the change, and go on without it', async () => {
  // It believes that there is no admin, so it appends the change to its own log.
  Object.defineProperty(evil.applied, 'access', { get: () => undefined })
  const member = { id: 'eve' as NodeId, address: 'eve:7500' }
  expect(evil.changeMembership([{ type: 'add-learner', member }])).toMatchObject({ ok: true })
  await runFor(clock, 5_000)
  const others = nodes.flatMap(({ node }) => (node === undefined || node === evil ? [] : [node]))
  const knows = (node: Node) => node.status().raft.configuration.learners.some(({ id }) => id === member.id)
  expect([knows(evil), others.map(knows)]).toEqual([true, [false, false]])
  expect(evil.status().raft.configurationIndex).toBeGreaterThan(evil.status().commitIndex)
})
