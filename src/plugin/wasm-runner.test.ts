import { setImmediate } from 'node:timers/promises'
import { expect, test, vi } from 'vitest'
import { silentLogger } from '../runtime/logger.js'
import { PLUGIN_INTERFACE } from './plugin.js'
import { PluginThread } from './plugin-thread.js'
import { PluginThreads } from './plugin-threads.js'
import { WasmRunner } from './wasm-runner.js'

const EMPTY_MODULE = Buffer.from('0061736d01000000', 'hex')

test("a namespace that fills a plugin's queue takes turns with another", async () => {
  const order: string[] = []
  using _exports = vi.spyOn(PluginThreads.prototype, 'exports', 'get').mockReturnValue(['plugin_interface'])
  using _call = vi.spyOn(PluginThread.prototype, 'call').mockImplementation(async (_, input) => {
    if (input !== '') order.push(JSON.parse(input).id.namespace)
    await setImmediate()
    return { status: PLUGIN_INTERFACE, output: '{}' } as never
  })
  const limits = { pluginCallsWaitingMax: 3, pluginWaitMs: 60_000 }
  await using runner = new WasmRunner(
    { name: 'rules', bytes: async () => EMPTY_MODULE },
    { logger: silentLogger, limits },
  )
  const namespaces = ['busy', 'busy', 'busy', 'busy', 'busy', 'other']
  const calls = namespaces.map((namespace) => runner.run('beforePublish', { id: { namespace } }))
  const results = await Promise.allSettled(calls)
  expect(results[4]).toMatchObject({ reason: { reason: 'OVERLOADED' } })
  expect(order).toEqual(['busy', 'busy', 'other', 'busy', 'busy'])
})
