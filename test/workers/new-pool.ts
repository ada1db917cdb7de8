import { WorkerPool } from '../../src/runtime/content/worker-pool.js'
import { nodeClock } from '../../src/runtime/node-clock.js'
import { workerFile } from '../../src/workers/worker-file.js'

/** Returns a pool as nodes and gateways have it. */
export function newPool(): WorkerPool {
  return new WorkerPool({ workerFile: workerFile('content-worker'), clock: nodeClock })
}
