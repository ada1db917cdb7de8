import { MemoryBlobStore } from '../../src/blob/memory-blob-store.js'
import { memoryContext } from '../../src/embedded.js'
import type { RegistryContext } from '../../src/registry/context.js'
import type { DownloadCounter } from '../../src/registry/statistics/download-counter.js'
import { nodeClock } from '../../src/runtime/node-clock.js'
import type { StateMachineOptions } from '../../src/state/state-machine.js'
import { EmbeddedState } from './embedded-state.js'

/** A registry in memory, with handles for tests of its use cases. */
export interface TestRegistry extends AsyncDisposable {
  readonly context: RegistryContext
  readonly state: EmbeddedState
  readonly ownDisk: MemoryBlobStore
  readonly downloads: DownloadCounter
}

export async function openTestRegistry(options: StateMachineOptions = {}): Promise<TestRegistry> {
  const state = await EmbeddedState.make(nodeClock, options)
  const ownDisk = new MemoryBlobStore()
  const { context, close } = memoryContext(state, ownDisk)
  return { context, state, ownDisk, downloads: context.downloads, [Symbol.asyncDispose]: close }
}
