import { scryptSync } from 'node:crypto'
import { expect, test } from 'vitest'
import { SimClock } from '../../../../test/sim/sim-clock.js'
import { ScryptProcess } from './scrypt-process.js'

test('it gives the keys of scrypt: call after call, after a pause, and after its process has failed', async () => {
  const clock = new SimClock()
  const scrypt = new ScryptProcess(clock.forNode())
  const check = async (password: string) =>
    expect(await scrypt.derive(password, 'salt', 64, { N: 16 })).toEqual(
      scryptSync(password, 'salt', 64, { N: 16 }),
    )
  try {
    for (const password of ['one', 'two\nlines', 'é\u2028😀']) await check(password)
    clock.runNext()
    await check('after the pause')
    await expect(scrypt.derive('', '', 64, { N: 3 })).rejects.toMatchObject({ reason: 'OVERLOADED' })
    await check('after the failure')
  } finally {
    scrypt.stop()
  }
})
