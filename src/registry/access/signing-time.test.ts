import { expect, test } from 'vitest'
import { refused } from '../../state/command-result.js'
import { changeRefusal } from './signing-time.js'

const NOON_MS = Date.UTC(2026, 0, 2, 12)

/** The refusal as the state stores it. */
const stale = refused({
  reason: 'SIGNATURE_STALE',
  field: 'signed_at',
  message: 'two numbers',
  help: 'sign again',
  details: { logTimeMs: String(NOON_MS) },
})

test.each([
  [-15 * 60_000 - 400, '15 minutes behind the registry', '2026-01-02 11:44:59 UTC'],
  [3 * 3_600_000, '3 hours ahead of the registry', '2026-01-02 15:00:00 UTC'],
])(
  'a signature %d ms from log time: the error says which clock is wrong, and by how much',
  (distanceMs, words, signed) => {
    const { reason, message, help, details } = changeRefusal(stale, NOON_MS + distanceMs)
    expect([reason, details]).toEqual(['SIGNATURE_STALE', stale.details])
    expect(message).toContain(words)
    expect(help).toContain(`showed ${signed}, that of the registry 2026-01-02 12:00:00 UTC`)
  },
)

test('if the clock of the registry was ahead, the help says from when it accepts changes again', () => {
  expect(changeRefusal(stale, NOON_MS - 3_600_000).help).toContain('again from 2026-01-02 11:55:00 UTC')
})

test('any other refusal keeps its stored text', () => {
  const other = refused({ reason: 'NOT_OWNER', message: 'not yours', help: 'ask an owner' })
  expect(changeRefusal(other, NOON_MS)).toMatchObject({ reason: 'NOT_OWNER', message: 'not yours' })
})
