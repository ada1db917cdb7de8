import { join } from 'node:path'

/** Takes the place of `src/workers/worker-file.ts` in tests, and finds what `setup.mjs` has bundled. */
export function workerFile(name: string): string {
  return join(import.meta.dirname, '../../.build/workers', `${name}.js`)
}
