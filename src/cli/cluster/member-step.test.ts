import { expect, test } from 'vitest'
import type { ClusterStatus } from '../../client/cluster/cluster-status.js'
import { lostMember, stepToCount, stepToReplace, successorOf } from './member-step.js'

const at = (id: string) => `${id.replace(/-[a-z]{5}$/, '')}:7501`
/** A `+` marks a learner. */
const status = (nodes: string, waiting = '') =>
  ({
    nodes: nodes
      .split(' ')
      .filter(Boolean)
      .map((id) => ({
        id: id.replace('+', ''),
        peerAddress: at(id),
        voter: !id.includes('+'),
        leaving: false,
      })),
    waiting: waiting
      .split(' ')
      .filter(Boolean)
      .map((id) => ({ id, peerAddress: at(id) })),
  }) as unknown as ClusterStatus

test.each([
  ['pod-0 pod-1 pod-2', '', 3, 'done'],
  ['pod-0 pod-1 pod-2', '', 5, 'wait'],
  [
    'pod-0 pod-1 pod-2',
    'pod-10 pod-4-bcdfg',
    5,
    { type: 'add', id: 'pod-4-bcdfg', peerAddress: 'pod-4:7501' },
  ],
  ['pod-0 pod-1 pod-2 pod-4+ pod-3+', '', 5, { type: 'promote', id: 'pod-3' }],
  ['pod-0 pod-10 pod-2-zzzzz pod-9', '', 3, { type: 'remove', id: 'pod-10' }],
])('%s, waiting: "%s", to %i voters: %j', (nodes, waiting, count, expected) => {
  expect(stepToCount(status(nodes, waiting), count)).toEqual(expected)
})

test('a lost member goes first if the new one has its address, and in one step with the promotion otherwise', () => {
  const next = (nodes: string, waiting = '', newcomer = 'pod-1-bcdfg') =>
    stepToReplace(status(nodes, waiting), 'pod-1', newcomer)
  expect(next('pod-0 pod-1 pod-2', 'pod-1-bcdfg')).toEqual({ type: 'remove', id: 'pod-1' })
  expect(next('pod-0 pod-2', 'pod-1-bcdfg')).toMatchObject({ type: 'add', id: 'pod-1-bcdfg' })
  expect(next('pod-0 pod-2 pod-1-bcdfg+')).toEqual({ type: 'promote', id: 'pod-1-bcdfg' })
  expect(next('pod-0 pod-2 pod-1-bcdfg')).toBe('done')
  expect(next('pod-0 pod-1 pod-2', 'pod-7', 'pod-7')).toMatchObject({ type: 'add', id: 'pod-7' })
  expect(next('pod-0 pod-1 pod-2 pod-7+', '', 'pod-7')).toEqual({
    type: 'promote',
    id: 'pod-7',
    replacing: 'pod-1',
  })
  expect(next('pod-0 pod-1 pod-2', '')).toBe('wait')
})

test('the successor of a lost member has its name, or is the only one that waits', () => {
  const of = (nodes: string, waiting: string) => successorOf(status(nodes, waiting), 'pod-1')
  expect(of('pod-0 pod-1 pod-2', 'pod-3 pod-1-bcdfg')).toBe('pod-1-bcdfg')
  expect(of('pod-0 pod-2 pod-1-bcdfg', 'pod-3')).toBe('pod-1-bcdfg')
  expect(of('pod-0 pod-1 pod-2', 'other')).toBe('other')
  expect(of('pod-0 pod-1 pod-2', 'pod-3 pod-4')).toBeUndefined()
  expect(of('pod-0 pod-2 pod-3', 'other')).toBeUndefined()
})

test('a lost member is found by its name, also if it was a successor itself', () => {
  const lost = (nodes: string) => lostMember(status(nodes), 'pod-1')
  expect(lost('pod-0 pod-1 pod-2')).toBe('pod-1')
  expect(lost('pod-0 pod-1-bcdfg pod-2')).toBe('pod-1-bcdfg')
  expect(lost('pod-0 pod-2')).toBe('pod-1')
  // It has just been added in the place of the lost one.
  expect(lost('pod-0 pod-1-bcdfg+ pod-2')).toBe('pod-1')
})
