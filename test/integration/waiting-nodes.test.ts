import { expect, test } from 'vitest'
import { PrivateRegistry } from './private-registry.js'
import { eventually } from './test-cluster.js'

test('a private registry offers a waiting node for `cluster scale` only while its join token is valid', async () => {
  await using registry = await PrivateRegistry.start(1)
  const [first, second] = [await registry.token('reader'), await registry.token('reader')]
  const join = (id: string, token: string) =>
    registry.cluster.join(id, undefined, undefined, { GGEN_MARKET_CLUSTER_JOIN_TOKEN: token })
  const waitingAre = (count: number) =>
    eventually(`${count} nodes wait`, async () => {
      const { waiting } = await registry.admin.clusterStatus()
      return waiting.length === count ? waiting.map(({ id }) => id) : undefined
    })
  await join('node-2', first.text)
  await join('node-3', second.text)
  expect(await waitingAre(2)).toEqual(['node-2', 'node-3'])
  await registry.revoke(first)
  expect(await waitingAre(1)).toEqual(['node-3'])
})
