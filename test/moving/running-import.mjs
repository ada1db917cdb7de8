import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { text } from 'node:stream/consumers'
import { fileURLToPath } from 'node:url'

const PROGRAM = fileURLToPath(new URL('../../dist/cli/main.js', import.meta.url))

/** Starts an import as the admin of a registry. @returns its `child`, and its `result`: its JSON, or undefined if it was killed */
export function startImport({ env, gateways }, product, url, credentials, more = {}) {
  const args = [PROGRAM, 'import', product, url, '--yes', '--json', '--url', gateways.at(-1)]
  const options = {
    env: { ...env, ...more, GGEN_MARKET_SOURCE_TOKEN: credentials },
    stdio: ['ignore', 'pipe', 'inherit'],
  }
  const child = spawn(process.execPath, args, options)
  const result = Promise.all([text(child.stdout), once(child, 'exit')]).then(([printed, [, signal]]) =>
    signal === null ? JSON.parse(printed) : undefined,
  )
  return { child, result }
}

/** Returns what an import says is wrong. */
export function problemsOf(result) {
  if (result.error !== undefined) return [JSON.stringify(result.error)]
  return [...result.missing.map((each) => JSON.stringify(each)), ...result.warnings]
}
