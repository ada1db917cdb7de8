import { expect, test } from 'vitest'
import { findWrongDecision } from './decisions.js'
import { formatFailure } from './failure.js'

const HISTORIES = 60

test('a node decides as the model does, for every caller and name after every change', async () => {
  for (let seed = 1; seed <= HISTORIES; seed++) {
    const failure = await findWrongDecision(seed)
    if (failure !== undefined) expect.fail(formatFailure(seed, failure))
  }
})
