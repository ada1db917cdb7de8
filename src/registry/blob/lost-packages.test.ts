import { expect, test } from 'vitest'
import { register, sha256 } from '../../../test/state/history.js'
import { Replica } from '../../../test/state/replica.js'
import { silentLogger } from '../../runtime/logger.js'
import type { RegistryContext } from '../context.js'
import { LostPackages } from './lost-packages.js'

test('no view is open while another one opens, because a snapshot would wait for the first and block the second', async () => {
  const replica = await Replica.open()
  await replica.apply(register('acme/web@1.0.0', { content: 'lost' }))
  let open = 0
  let openMax = 0
  const view = async () => {
    openMax = Math.max(openMax, ++open)
    const opened = replica.view()
    const close = opened[Symbol.asyncDispose].bind(opened)
    opened[Symbol.asyncDispose] = () => {
      open--
      return close()
    }
    return opened
  }
  const clock = { wallMs: () => 0, monotonicMs: () => 0, after: () => ({ cancel() {} }) }
  const lost = new LostPackages({
    state: { view },
    clock,
    logger: silentLogger,
  } as unknown as RegistryContext)
  expect(await lost.names([sha256('lost')], undefined)).toEqual(['acme/web@1.0.0'])
  expect({ open, openMax }).toEqual({ open: 0, openMax: 1 })
})
