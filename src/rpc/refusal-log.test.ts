import { expect, test, vi } from 'vitest'
import { runFor } from '../../test/sim/run-until.js'
import { SimClock } from '../../test/sim/sim-clock.js'
import { silentLogger } from '../runtime/logger.js'
import { silentMetrics } from '../runtime/metrics.js'
import { plainTextRefused } from './peer-failure.js'
import { REFUSAL_LINES_PER_MINUTE_MAX, RefusalLog } from './refusal-log.js'

test('every refusal is counted, but a repeated one and a flood of names are not logged', async () => {
  const clock = new SimClock()
  const [warn, counter] = [vi.fn(), vi.fn()]
  const log = new RefusalLog({
    clock: clock.forNode(),
    logger: { ...silentLogger, warn },
    metrics: { ...silentMetrics, counter },
  })
  log.add('one', plainTextRefused())
  log.add('one', plainTextRefused())
  expect(warn).toHaveBeenCalledTimes(1)
  for (let at = 0; at < 100; at++) log.add(`name-${at}`, plainTextRefused())
  expect(warn).toHaveBeenCalledTimes(REFUSAL_LINES_PER_MINUTE_MAX)
  expect(counter).toHaveBeenCalledTimes(102)
  await runFor(clock, 60_001)
  log.add('name-99', plainTextRefused())
  expect(warn).toHaveBeenCalledTimes(REFUSAL_LINES_PER_MINUTE_MAX + 1)
})
