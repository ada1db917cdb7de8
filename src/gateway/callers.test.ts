import { expect, test, vi } from 'vitest'
import type { MarketplaceClient } from '../client/marketplace-client.js'
import { parsePackageId } from '../model/package-id.js'
import type { Clock } from '../runtime/clock.js'
import { GatewayCaller, LAST_REPORTS_MS } from './callers.js'

test('a caller closes although no node takes its last downloads', async () => {
  const timers = new Map<number, () => void>()
  const clock = {
    after(ms: number, fire: () => void) {
      timers.set(ms, fire)
      return { cancel: () => timers.delete(ms) }
    },
  }
  const client = { registry: { recordDownload: () => new Promise(() => {}) }, close: vi.fn() }
  const caller = new GatewayCaller(
    client as unknown as MarketplaceClient,
    undefined,
    clock as unknown as Clock,
    '',
  )
  // The first goes at once, and the second waits for the flush.
  for (const id of ['acme/web@1.0.0', 'acme/api@1.0.0']) caller.downloads.add(parsePackageId(id))
  const closed = caller.close()
  expect(client.close).not.toHaveBeenCalled()
  timers.get(LAST_REPORTS_MS)?.()
  await closed
  expect(client.close).toHaveBeenCalledOnce()
})
