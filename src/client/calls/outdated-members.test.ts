import { expect, test } from 'vitest'
import { MarketplaceError } from '../../model/error.js'
import type { RpcClient } from '../transport/rpc-client.js'
import { explainedByVersion } from './outdated-members.js'

test.each([
  [3, 'arguments.events', 'needs cluster version 4'],
  [3, 'action', 'needs cluster version 4'],
  [4, 'arguments.events', 'it is unknown'],
  [4, 'action', 'all members must be upgraded first'],
])('at cluster version %i, a refusal of %s says: %s', async (clusterVersion, field, message) => {
  const status = { clusterVersion, nodes: [{ id: 'node-1', clusterVersionMax: clusterVersion }] }
  const caller = { read: async () => status } as unknown as RpcClient
  const refusal = new MarketplaceError({
    reason: 'INVALID_ARGUMENT',
    field,
    message: 'it is unknown',
    help: 'use another',
  })
  expect(String(await explainedByVersion(caller, refusal))).toContain(message)
})
