import { fileURLToPath } from 'node:url'

/** The modules of this folder that threads and processes start with. `build.mjs` bundles them. */
export type WorkerName = `${'content' | 'plugin' | 'watchdog'}-worker`

/** Returns the path of such a module. It is beside this one, both in the output of `tsc` and in each bundle. */
export function workerFile(name: WorkerName): string {
  return fileURLToPath(new URL(`./${name}.js`, import.meta.url))
}
