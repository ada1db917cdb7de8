// Bundles the command line into dist/cli, and its client into dist/cli.tgz: `node src/cli/build.mjs`, after `tsc`.
//
// Node takes a millisecond or more for each file that it loads, and a node of a cluster consists of 700, half of them from other packages.
// A command loads ten to fifty files instead. Programs that import the package get the files of `tsc`, and share its dependencies.
import { chmodSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { build } from 'rolldown'
import { writeWorkers } from '../workers/build.mjs'
import { BUNDLE, BUNDLE_OUTPUT } from './bundle-options.mjs'
import { chunkPlan } from './chunk-plan.mjs'
import { licensesOf } from './licenses.mjs'

const outFolder = join(BUNDLE.cwd, 'dist/cli')

/** Fastify loads these only for JSON schemas of routes and for `inject()`, and grpc-js only to serve channelz and ORCA. */
const UNUSED = [
  '@grpc/proto-loader',
  '@fastify/ajv-compiler',
  '@fastify/fast-json-stringify-compiler',
  'light-my-request',
]

const plan = chunkPlan()
const { output } = await build({
  ...BUNDLE,
  plugins: [plan.plugin],
  preserveEntrySignatures: 'allow-extension',
  // classic-level loads a compiled file from its own folder.
  external: ['classic-level', ...UNUSED],
  output: {
    ...BUNDLE_OUTPUT,
    dir: outFolder,
    cleanDir: true,
    // `node --enable-source-maps` shows the files and lines of src/ in stack traces.
    sourcemap: true,
    sourcemapExcludeSources: true,
    codeSplitting: {
      groups: [{ name: plan.name, debugName: 'parts' }],
      includeDependenciesRecursively: false,
    },
  },
})
await writeWorkers(outFolder)
// `npx ggen-market` in a checkout runs the file itself.
chmodSync(join(outFolder, 'main.js'), 0o755)
writeFileSync(join(outFolder, 'LICENSES.txt'), licensesOf(output))
await import('./client-package/build.mjs')
