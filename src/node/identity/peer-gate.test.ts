import { describe, expect, test } from 'vitest'
import { simKeys } from '../../../test/sim/sim-trust.js'
import { MarketplaceError } from '../../model/error.js'
import type { ClusterId, HistoryId, Incarnation, NodeId } from '../../model/node-id.js'
import type { Configuration } from '../../raft/configuration.js'
import { MemberList } from './member-list.js'
import { issueProof, PROOF_LINKS_MAX } from './membership-proof.js'
import { type ConnectedPeer, PeerGate } from './peer-gate.js'

const scope = { clusterId: 'c1'.repeat(16) as ClusterId, historyId: 'd2'.repeat(16) as HistoryId }
const id = (n: number) => `node-${n}` as NodeId
const key = (n: number) => simKeys(id(n)).publicKey
const member = (n: number) => ({ id: id(n), address: `host-${n}:7501` })
const older = (...voters: number[]): Configuration => ({
  ...scope,
  voters: voters.map(member),
  outgoing: [],
  learners: [],
})
const keyed = (...voters: number[]): Configuration => ({
  ...older(),
  voters: voters.map((n) => ({ ...member(n), publicKey: key(n) })),
})
const proof = (issuer: number, n: number, index: number, before?: Uint8Array, of = scope) =>
  issueProof(simKeys(id(issuer)), before, of, { id: id(n), publicKey: key(n), index })

/** The peer port of node-1, whose log has this configuration at index 7. */
function port(configuration?: Configuration) {
  const keys = simKeys(id(1))
  const list = new MemberList(id(1), undefined, keys)
  const gate = new PeerGate(list, keys, { knownPeer: () => undefined })
  if (configuration !== undefined) list.follow(configuration, 7, true)
  const verdict = (n: number, shown: Partial<ConnectedPeer> = {}) => {
    const folder = { incarnation: 'ab'.repeat(16) as Incarnation, startMarks: [] }
    try {
      gate.admit({ ...folder, nodeId: id(n), publicKey: key(n), configurationIndex: 99, ...shown })
      return 'admitted'
    } catch (error) {
      if (error instanceof MarketplaceError) return error.reason
      throw error
    }
  }
  return { list, gate, verdict }
}

describe('admission', () => {
  test('waits until the log is read', () => {
    expect(port().verdict(2)).toBe('UNREACHABLE')
  })

  test('goes by the key, and a claimed index only chooses the refusal', () => {
    const { verdict } = port(keyed(1, 2))
    expect(verdict(2)).toBe('admitted')
    expect(verdict(2, { publicKey: key(9) })).toBe('IDENTITY_LOST')
    expect(verdict(2, { publicKey: key(9), isDialed: true })).toBe('IDENTITY_LOST')
    const refusals = [0, 6, 7, 8].map((configurationIndex) => verdict(9, { configurationIndex }))
    expect(refusals).toEqual(['NOT_A_MEMBER', 'MEMBER_REMOVED', 'MEMBER_REMOVED', 'NOT_A_MEMBER'])
  })

  test('of a leaving member lasts until its removal is committed, and lets nobody else in', () => {
    const { list, gate, verdict } = port(keyed(1, 2, 3))
    list.follow(keyed(1, 2), 9, false)
    expect([verdict(3), verdict(4)]).toEqual(['admitted', 'NOT_A_MEMBER'])
    list.follow(keyed(1, 2), 9, true)
    expect(verdict(3, { configurationIndex: 9 })).toBe('MEMBER_REMOVED')
    expect(gate.maySend(id(3), 'raft')).toBe(false)
  })

  test('takes the first key of a member from its address, never from a caller', () => {
    const { verdict } = port(older(1, 2))
    expect(verdict(2, { publicKey: key(9) })).toBe('UNREACHABLE')
    expect([verdict(2, { isDialed: true }), verdict(2)]).toEqual(['admitted', 'admitted'])
    expect(verdict(2, { publicKey: key(9) })).toBe('IDENTITY_LOST')
  })

  test('pins no key from a data folder of another history', () => {
    const { gate, verdict } = port(older(1, 2))
    gate.onRefusedBy(
      id(2),
      key(9),
      new MarketplaceError({ reason: 'HISTORY_MISMATCH', message: 'no', help: 'no' }),
    )
    expect(verdict(2, { isDialed: true })).toBe('admitted')
  })

  test('demands the key of its invitation from an invited node, even the first time', () => {
    const { list, verdict } = port(older(1, 2))
    list.followState({ commitIndex: () => 7, invitedKey: () => key(2) })
    expect([verdict(2, { publicKey: key(9), isDialed: true }), verdict(2)]).toEqual([
      'IDENTITY_LOST',
      'admitted',
    ])
  })

  test('in plain text needs an address that answers in plain text, and ends once the log has keys', () => {
    const { list, verdict } = port(older(1, 2))
    const plain = { publicKey: undefined }
    expect(verdict(2, plain)).toBe('UNREACHABLE')
    expect([verdict(2, { ...plain, isDialed: true }), verdict(2, plain)]).toEqual(['admitted', 'admitted'])
    expect([verdict(2, { isDialed: true }), verdict(2, plain)]).toEqual(['admitted', 'UNREACHABLE'])
    list.follow(keyed(1, 2), 9, false)
    expect(verdict(2, { ...plain, isDialed: true })).toBe('NOT_A_MEMBER')
  })

  test('at a joining node ignores the members from before it was added', () => {
    const { list, verdict } = port()
    list.introduce([{ ...member(2), voter: true }])
    list.follow(keyed(3), 1, true)
    expect([verdict(2, { isDialed: true }), verdict(3)]).toEqual(['admitted', 'NOT_A_MEMBER'])
  })
})

describe('a later member', () => {
  test('is admitted with a chain of signatures from a known member, but gets no data and proposes nothing', () => {
    const { gate, verdict } = port(keyed(1, 2))
    expect(verdict(5, { membershipProof: proof(4, 5, 20, proof(2, 4, 10)) })).toBe('admitted')
    expect(verdict(5, { publicKey: key(9) })).toBe('IDENTITY_LOST')
    expect([gate.maySend(id(5), 'raft'), gate.maySend(id(5), 'forward')]).toEqual([true, false])
    gate.checkCall(id(5), 'snapshot.part')
    expect(() => gate.checkCall(id(5), 'snapshot.pull')).toThrow('may not call')
  })

  test.each([
    ['an unknown issuer', proof(4, 5, 20)],
    ['a gap in the chain', proof(6, 5, 20, proof(2, 4, 10))],
    ['the proof of another node', proof(2, 4, 10)],
    ['an entry that the log has', proof(2, 5, 7)],
    ['an issuer that was removed', proof(4, 5, 20, proof(2, 4, 3))],
    ['another history', proof(2, 5, 10, undefined, { ...scope, historyId: 'ee'.repeat(16) as HistoryId })],
    ['a wrong signature', proof(2, 5, 10).fill(0, -8)],
    ['a truncated proof', proof(2, 5, 10).slice(0, -1)],
  ])('is refused with %s', (_, membershipProof) => {
    expect(port(keyed(1, 2)).verdict(5, { membershipProof })).toBe('NOT_A_MEMBER')
  })

  test('is refused after more generations of leaders than a proof has links', () => {
    const verdictWith = (links: number) => {
      let membershipProof: Uint8Array | undefined
      for (let n = 2; n < 2 + links; n++) membershipProof = proof(n, n + 1, 10 * n, membershipProof)
      return port(keyed(1, 2)).verdict(2 + links, { membershipProof })
    }
    expect([verdictWith(PROOF_LINKS_MAX), verdictWith(PROOF_LINKS_MAX + 1)]).toEqual([
      'admitted',
      'NOT_A_MEMBER',
    ])
  })

  test.each([
    ['its issuer is removed', (list: MemberList) => list.follow(keyed(1, 3), 8, true)],
    [
      'the log passes its entry',
      (list: MemberList) => list.followState({ commitIndex: () => 10, invitedKey: () => undefined }),
    ],
  ])('loses its proof or introduction once %s', (_, change) => {
    const { list, gate, verdict } = port(keyed(1, 2, 3))
    list.hear(id(2), keyed(1, 2, 6), 10)
    expect([verdict(5, { membershipProof: proof(2, 5, 10) }), verdict(6)]).toEqual(['admitted', 'admitted'])
    change(list)
    expect([gate.maySend(id(5), 'raft'), gate.maySend(id(6), 'raft')]).toEqual([false, false])
  })
})

test('a procedure without a row in the access table is refused, also to members', () => {
  expect(() => port(keyed(1, 2)).gate.checkCall(id(2), 'new.procedure')).toThrow('may not call')
})
