import { expect, test } from 'vitest'
import { toNodeId } from '../../model/node-id.js'
import { AUTOPILOT_VOTERS_MAX, Autopilot, autopilotStep } from './autopilot.js'
import { changesFor } from './membership-request.js'

const members = (ids: string) => [...ids].map((id) => ({ id: toNodeId(id), address: `${id}:1` }))

/** Each letter is a node. Returns the changes of the next step. */
function step({ voters = 'a', learners = '', invited = '', down = '', outgoing = '' }): string {
  const configuration = { voters: members(voters), learners: members(learners), outgoing: members(outgoing) }
  const approved = members([...new Set(voters + learners + invited)].join('')).map((member) => ({
    ...member,
    voter: true,
    publicKey: invited.includes(member.id) ? new Uint8Array(32) : undefined,
  }))
  const peers = approved.map(({ id }) => ({ id, recentActive: !down.includes(id) }))
  const request = autopilotStep(approved, { configuration, peers } as never)
  const changes = request === undefined ? [] : changesFor(request, configuration)
  return changes.map((each) => `${each.type} ${'id' in each ? each.id : each.member.id}`).join(', ')
}

const most = 'abcdefghi'.slice(0, AUTOPILOT_VOTERS_MAX)

test.each([
  ['an invited node becomes a learner', { invited: 'x' }, 'add-learner x'],
  ['one learner waits for a second', { learners: 'x', invited: 'x' }, ''],
  ['two become voters in one step', { learners: 'xy', invited: 'xy' }, 'promote x, promote y'],
  ['a learner that is down does not count', { learners: 'xy', invited: 'xy', down: 'x' }, ''],
  ['nor does it hold up the others', { learners: 'xyz', invited: 'xyz', down: 'x' }, 'promote y, promote z'],
  ['a learner that an admin added is left alone', { learners: 'xy', invited: 'y' }, ''],
  ['one replaces a removed voter', { voters: 'ab', learners: 'xy', invited: 'xy' }, 'promote x'],
  ['beyond the limit they stay spares', { voters: most, learners: 'xy', invited: 'xy' }, ''],
  ['a joint configuration comes first', { voters: 'abc', outgoing: 'a', invited: 'x' }, ''],
])('%s', (_, cluster, changes) => {
  expect(step(cluster)).toBe(changes)
})

test('it sleeps until an entry lands, and stays awake while an invited node waits', async () => {
  const timers: (() => unknown)[] = []
  const approved: object[] = []
  const configuration = { voters: members('a'), learners: members('x'), outgoing: [] }
  let land = () => {}
  const node = {
    applied: { access: { members: approved } },
    status: () => ({ role: 'leader', raft: { configuration, peers: [] } }),
    onLanded(listener: () => void) {
      land = listener
    },
  }
  const clock = { after: (_: number, fire: () => unknown) => timers.push(fire) }
  const fire = async () => timers.pop()?.()
  new Autopilot({ node, clock } as never).start()
  await fire()
  expect(timers).toHaveLength(0)
  approved.push({ id: 'x', publicKey: new Uint8Array(32) })
  land()
  land()
  expect(timers).toHaveLength(1)
  await fire()
  expect(timers).toHaveLength(1)
})
