import { describe, expect, test } from 'vitest'
import type { ClusterId, HistoryId, NodeId } from '../../model/node-id.js'
import type { Configuration } from '../../raft/configuration.js'
import { MemberList } from './member-list.js'

const id = (n: number) => `node-${n}` as NodeId
const member = (n: number) => ({ id: id(n), address: `host-${n}:7501` })

function configuration(voters: number[], outgoing: number[] = [], learners: number[] = []): Configuration {
  return {
    clusterId: 'c1'.repeat(16) as ClusterId,
    historyId: 'd2'.repeat(16) as HistoryId,
    voters: voters.map(member),
    outgoing: outgoing.map(member),
    learners: learners.map(member),
  }
}

describe('the list of members', () => {
  test('holds every member of a joint configuration once, whoever votes in a half as a voter', () => {
    const list = new MemberList(id(1))
    list.follow(configuration([1, 2, 4], [1, 2, 3], [5]), 9, true)
    expect(list.others.map((other) => [other.id, other.voter])).toEqual([
      [id(2), true],
      [id(4), true],
      [id(3), true],
      [id(5), false],
    ])
    expect([list.configurationIndex, list.leftOut]).toEqual([9, false])
  })

  test('goes by the own log once that names this node, and by what the cluster reports until then', () => {
    const list = new MemberList(id(4))
    list.introduce([{ ...member(1), voter: true }])
    list.follow(configuration([3]), 1, true)
    expect(list.others.map((other) => other.id)).toEqual([id(1)])
    list.follow(configuration([2], [], [4]), 3, true)
    list.introduce([{ ...member(1), voter: true }])
    expect(list.others.map((other) => other.id)).toEqual([id(2)])
  })

  test('a node is left out only by what is committed, after it was a member by what is committed', () => {
    const list = new MemberList(id(3))
    list.follow(configuration([1, 2, 3]), 4, true)
    list.follow(configuration([1, 2]), 7, false)
    expect(list.leftOut).toBe(false)
    list.follow(configuration([1, 2]), 7, true)
    expect(list.leftOut).toBe(true)
  })

  test('a node that joins is not left out by the log of the time before it was added', () => {
    const list = new MemberList(id(3))
    list.follow(configuration([1]), 1, true)
    list.follow(configuration([1], [], [3]), 3, false)
    list.follow(configuration([1, 2]), 3, true)
    expect(list.leftOut).toBe(false)
  })

  test('takes a later configuration from a member that it knows, until the own log has it', () => {
    const list = new MemberList(id(1))
    expect(list.hear(id(2), configuration([1, 2]), 9)).toBe(false)
    list.follow(configuration([1, 2, 3]), 5, true)
    expect(list.hear(id(4), configuration([1, 4]), 9)).toBe(false)
    expect(list.hear(id(2), configuration([1, 2]), 5)).toBe(false)
    expect(list.hear(id(2), configuration([1, 5]), 9)).toBe(false)
    expect(list.hear(id(2), configuration([2, 5]), 9)).toBe(false)
    expect(list.hear(id(2), configuration([1, 2, 4]), 9)).toBe(true)
    expect(list.hear(id(3), configuration([1, 3]), 8)).toBe(false)
    expect(list.hear(id(4), configuration([1, 4, 5]), 10)).toBe(false)
    expect(list.heard.map((other) => other.id)).toEqual([id(2), id(4)])
    expect(list.peers.map((other) => other.id)).toEqual([id(2), id(3), id(4)])
    expect(list.configurationIndex).toBe(5)
    list.follow(configuration([1, 2]), 11, true)
    expect(list.peers.map((other) => other.id)).toEqual([id(2)])
  })
})
