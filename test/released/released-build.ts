import { execFile } from 'node:child_process'
import { mkdir } from 'node:fs/promises'
import { createRequire } from 'node:module'
import { join } from 'node:path'
import { RELEASES } from '../../proto/releases.mjs'
import { releaseFolder, releaseOf } from '../chaos/builds.mjs'
import type { Ran, RunOptions } from '../integration/command-line.js'

/** The oldest release whose client must work with every later node. It is the first with cluster version 3. */
export const RELEASE = 'c377fdf'

/** That release and all later ones. */
export const CLIENT_RELEASES: readonly string[] = RELEASES.slice(RELEASES.indexOf(RELEASE))

/**
 * Loads a file of the release, such as `model/limit`. Node loads it, so no alias of the tests leads it to the present source.
 * The caller names the present type, which may differ.
 */
export function released<Module>(path: string, commit = RELEASE): Module {
  return createRequire(import.meta.url)(join(releaseFolder(commit), 'dist', `${path}.js`))
}

/** Returns the newest cluster version that a release supports. */
export function clusterVersionOfRelease(commit: string): number {
  return released<{ CLUSTER_VERSION: number }>('model/command', commit).CLUSTER_VERSION
}

/** Runs the command line of the release with `--json`. */
export async function runReleased(
  args: readonly string[],
  { endpoints = [], work, workFolder = work, env: more }: RunOptions,
  commit = RELEASE,
): Promise<Ran> {
  await mkdir(workFolder, { recursive: true })
  const env = { GGEN_MARKET_HOME: work, GGEN_MARKET_ENDPOINTS: endpoints.join(','), ...more }
  return new Promise((resolve) => {
    execFile(
      process.execPath,
      [releaseOf(commit), ...args, '--json'],
      { cwd: workFolder, env },
      (error, out, err) => {
        const last = out.trim().split('\n').at(-1)
        resolve({
          code: Number(error?.code ?? (error ? -1 : 0)),
          out,
          err,
          json: last ? JSON.parse(last) : undefined,
        })
      },
    )
  })
}
