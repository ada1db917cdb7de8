// Builds the WebAssembly plugins into examples/plugins/out: `node examples/plugins/build.mjs`. It needs Go 1.24 or newer.
import { execFileSync } from 'node:child_process'
import { mkdirSync } from 'node:fs'
import { fileURLToPath } from 'node:url'

const root = fileURLToPath(new URL('../..', import.meta.url))
const out = `${root}examples/plugins/out`

const run = (program, args, cwd, env = {}) =>
  execFileSync(program, args, { cwd, env: { ...process.env, ...env }, stdio: 'inherit' })

mkdirSync(out, { recursive: true })
run(
  'go',
  ['build', '-buildmode=c-shared', '-ldflags=-s -w', '-trimpath', '-o', `${out}/license-rule.wasm`, '.'],
  `${root}examples/plugins/license-rule`,
  { GOOS: 'wasip1', GOARCH: 'wasm' },
)
const asc = fileURLToPath(import.meta.resolve('assemblyscript/asc')).replace(/dist.*/, 'bin/asc.js')
const folder = 'examples/plugins/quality-score/assembly'
run(
  process.execPath,
  [
    asc,
    `${folder}/score.ts`,
    '--outFile',
    `${out}/quality-score.wasm`,
    '--optimize',
    '--runtime',
    'stub',
    '--use',
    `abort=${folder}/kit/abort`,
    '--transform',
    'json-as/transform',
  ],
  root,
)
