import { expect, test, vi } from 'vitest'
import { principalOf } from '../../test/registry/principal.js'
import { silentLogger } from '../runtime/logger.js'
import { MemoryMetrics } from '../runtime/memory-metrics.js'
import { nodeClock } from '../runtime/node-clock.js'
import { clientStream, serverStream } from './call.js'
import { streamLimits } from './call-limit.js'

const endless = () => new Promise<never>(() => {})
const done = async () => 'done'
const OVERLOADED = { reason: 'OVERLOADED' }

test.each([
  ['uploads', 32],
  ['downloads', 512],
  ['watches', 1_000],
  ['checks', 2],
] as const)('an account that has all %s (%i) does not keep another out', async (kind, callsMax) => {
  const limit = streamLimits()[kind]
  for (let count = 1; count < callsMax; count++) void limit.hold(endless, principalOf('ci'))
  expect(await limit.hold(done, principalOf('ci'))).toBe('done')
  void limit.hold(endless, principalOf('ci'))
  await expect(limit.hold(done, principalOf('ci', '10.0.0.2:1'))).rejects.toMatchObject(OVERLOADED)
  expect(await limit.hold(done, principalOf('ada'))).toBe('done')
})

test('callers without an account have one share for each machine, whatever their port', async () => {
  const { checks } = streamLimits()
  void checks.hold(endless, { address: '10.0.0.1:1' })
  void checks.hold(endless, { address: '10.0.0.1:2' })
  await expect(checks.hold(done, { address: '10.0.0.1:3' })).rejects.toMatchObject(OVERLOADED)
  expect(await checks.hold(done, { address: '10.0.0.2:1' })).toBe('done')
})

test('a second admin cannot start a second restore', async () => {
  const { restores } = streamLimits()
  void restores.hold(endless, principalOf('ada'))
  await expect(restores.hold(done, principalOf('ben'))).rejects.toMatchObject(OVERLOADED)
})

test('streams in both directions count for their caller', async () => {
  const api = { clock: nodeClock, logger: silentLogger, metrics: new MemoryMetrics() }
  const { uploads: limit } = streamLimits()
  const hold = vi.spyOn(limit, 'hold').mockImplementation(endless)
  const callFrom = (address: string) => ({ getPeer: () => address, once() {} }) as never
  clientStream(api, 'Upload', endless, limit)(callFrom('10.0.0.1:1'), vi.fn())
  serverStream(api, 'Download', vi.fn(), vi.fn(), limit)(callFrom('10.0.0.2:1'))
  expect(hold.mock.calls.map(([, caller]) => caller?.address)).toEqual(['10.0.0.1:1', '10.0.0.2:1'])
})
