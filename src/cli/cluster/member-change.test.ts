import { expect, test } from 'vitest'
import { afterSteps, refused } from './member-change.js'

test('an error says that nothing was changed only if no step was made', () => {
  const error = refused('node-4 lacks 7 packages', 'nothing was changed; try again')
  const command = 'cluster replace node-2 node-4'
  expect(afterSteps(error, [], command)).toBe(error)
  expect(afterSteps(error, ['added node-4'], command)).toMatchObject({
    reason: 'MEMBERSHIP_REFUSED',
    message: 'added node-4; but the next step is not done: node-4 lacks 7 packages',
    help: `that step was not made; try again; to continue, run: ggen-market ${command}`,
  })
})
