// Bundles the modules that threads and processes start with. Each becomes one file, so it starts quickly and loads nothing else.
import { mkdirSync, renameSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { build } from 'rolldown'
import { BUNDLE, BUNDLE_OUTPUT } from '../cli/bundle-options.mjs'

export const WORKERS = ['content', 'plugin', 'watchdog'].map((name) => `src/workers/${name}-worker.ts`)

/**
 * @param {string} input path of a module, from the root of the project
 * @returns {Promise<import('rolldown').OutputChunk>}
 */
export async function bundleWorker(input) {
  const { output } = await build({
    ...BUNDLE,
    input,
    write: false,
    output: { ...BUNDLE_OUTPUT, codeSplitting: false },
  })
  return output[0]
}

/**
 * Writes their bundles into a folder. Each file is replaced at once, because a running program may be about to load it.
 * @param {string} folder
 * @param {readonly string[]} inputs
 */
export async function writeWorkers(folder, inputs = WORKERS) {
  mkdirSync(folder, { recursive: true })
  for (const { fileName, code } of await Promise.all(inputs.map(bundleWorker))) {
    const path = join(folder, fileName)
    writeFileSync(`${path}.${process.pid}`, code)
    renameSync(`${path}.${process.pid}`, path)
  }
}
