import { beforeEach, expect, it } from 'vitest'
import { type Members, members, ShownLog } from '../../../test/state/shown-log.js'
import { OpensslVerifier } from '../openssl-verifier.js'
import { judgeCheckpoint, type KnownLog, needsSigners } from './known-log.js'

const verifier = new OpensslVerifier()
const [one, two, three, four] = members as [Members[0], Members[0], Members[0], Members[0]]

let log: ShownLog
let known: KnownLog

beforeEach(() => {
  log = new ShownLog().names([one, two, three]).publish('1.0.0', '1.1.0')
  const verdict = judgeCheckpoint(
    undefined,
    log.offer(undefined, [one, two]),
    [log.set(0, [one, two])],
    verifier,
  )
  if (!verdict.accepted) throw new Error(verdict.fault)
  known = verdict.log
})

it('a log that grew is accepted, without a question for its signers', () => {
  log.publish('1.2.0', '1.3.0')
  const offer = log.offer(known, [two, three])
  expect(needsSigners(known, offer.note, verifier)).toBe(false)
  expect(judgeCheckpoint(known, offer, [], verifier)).toMatchObject({ accepted: true, log: { sets: 1 } })
})

it('members that the known ones named can sign from then on, and strangers cannot', () => {
  log.names([one, three, four]).publish('2.0.0')
  const offer = log.offer(known, [three, four])
  expect(needsSigners(known, offer.note, verifier)).toBe(true)
  expect(judgeCheckpoint(known, offer, [log.set(3, [one, two])], verifier)).toMatchObject({
    accepted: true,
    log: { sets: 2, signers: [{ id: 'node-1' }, { id: 'node-3' }, { id: 'node-4' }] },
  })
  // Nobody hands over to himself, and a leaf that is not in the signed tree names nobody.
  const other = new ShownLog().publish('1.0.0', '1.1.0', '1.2.0').names([three, four])
  for (const sets of [
    [],
    [log.set(3, [three, four])],
    [{ ...log.set(3, [one, two]), leaf: other.leaves[3] as Uint8Array }],
  ])
    expect(judgeCheckpoint(known, offer, sets, verifier)).toEqual({ accepted: false, fault: 'signers' })
})

it('a log that was rewound, forked or replaced is refused, although all members signed it', () => {
  const forked = new ShownLog().names([one, two, three]).publish('1.0.0', '6.6.6', '1.2.0')
  const rewound = new ShownLog().names([one, two, three]).publish('1.0.0')
  const other = new ShownLog('c2'.repeat(16)).names([one, two, three]).publish('1.0.0', '1.1.0')
  for (const [shown, fault] of [
    [forked, 'forked'],
    [rewound, 'rewound'],
    [other, 'otherLog'],
  ] as const)
    expect(judgeCheckpoint(known, shown.offer(known, members), [], verifier)).toEqual({
      accepted: false,
      fault,
    })
  const offer = { ...log.offer(known, [one]), note: 'hello' }
  expect(judgeCheckpoint(known, offer, [], verifier)).toEqual({ accepted: false, fault: 'unreadable' })
})

it('signers that were named after a checkpoint do not have to sign it', () => {
  log.names([one, three, four])
  const offer = log.offer(known, [three, four])
  // The members change again between the calls for the checkpoint and for the signers.
  log.names([two])
  const later = [log.set(3, [one, two]), log.set(4, [three, four])]
  const accepted = {
    accepted: true,
    log: { sets: 2, signers: [{ id: 'node-1' }, { id: 'node-3' }, { id: 'node-4' }] },
  }
  expect(judgeCheckpoint(known, offer, later, verifier)).toMatchObject(accepted)
  const all = [log.set(0, [one, two]), ...later]
  expect(judgeCheckpoint(undefined, offer, all, verifier)).toMatchObject(accepted)
})
