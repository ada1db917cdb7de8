// Tests run the TypeScript source, which a worker cannot load. So vitest bundles the workers first.
import { fileURLToPath } from 'node:url'
import { WORKERS, writeWorkers } from '../../src/workers/build.mjs'

export async function setup() {
  const folder = fileURLToPath(new URL('../../.build/workers', import.meta.url))
  await writeWorkers(folder, [...WORKERS, 'test/workers/faulty-worker.ts', 'test/workers/faulty-module.ts'])
}
