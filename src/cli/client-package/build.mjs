// Makes dist/cli.tgz, the command line without the server, which gateways hand out: `node src/cli/client-package/build.mjs [FILE]`.
// It needs the output of `tsc`. Its bytes depend only on the sources and the lock file, so anybody can compare it with that of a release.
import assert from 'node:assert'
import { readFileSync, renameSync, writeFileSync } from 'node:fs'
import { basename, join, relative, sep } from 'node:path'
import { fileURLToPath } from 'node:url'
import { build } from 'rolldown'
import { bundleWorker } from '../../workers/build.mjs'
import { BUNDLE, BUNDLE_OUTPUT } from '../bundle-options.mjs'
import { licensesOf } from '../licenses.mjs'
import { LICENSE_FILES, tarballOf } from './tarball.mjs'

const root = BUNDLE.cwd
const target = process.argv[2] ?? join(root, 'dist/cli.tgz')
const read = (path) => readFileSync(join(root, path))
const pathOf = (id) => relative(root, id).replaceAll(sep, '/')

const LEFT_OUT = JSON.stringify(fileURLToPath(new URL('left-out.ts', import.meta.url)))
/** How commands.ts imports the commands that run a server. */
const SERVER_COMMAND = /^\.\/(serve|gateway|start\/\w+-command)\.js$/
/** How the builder of clients imports the registries that run in this process. */
const LOCAL_REGISTRY = /\/(embedded|backend-registry)\.js$/
/** How the entry imports the web UI. */
const WEB_UI = /\/console\/routes\.js$/
const EXTISM = "resolve('@extism/extism')"

/** Returns the code that takes the place of an import, if it leads to native code. One that throws makes `import()` fail with that error. */
function replacementOf(source, importer) {
  if (source === 'classic-level')
    return "throw leftOut('work on the data folder of a registry'); export class ClassicLevel {}"
  if (importer === 'src/compose/marketplace-builder.ts') return 'throw noLocalRegistry()'
  if (WEB_UI.test(source)) return "throw leftOut('the web UI'); export function consolePages() {}"
  if (importer !== 'src/cli/commands.ts') return undefined
  const name = basename(source, '.js').replace('-command', '')
  return `export const ${name}Command = leftOutCommand('${name}')`
}

const replacements = new Map()
const withoutServer = {
  name: 'without-server',
  resolveId: {
    filter: { id: [SERVER_COMMAND, LOCAL_REGISTRY, WEB_UI, /^classic-level$/] },
    handler(source, importer) {
      const code = replacementOf(source, pathOf(importer))
      if (code === undefined) return null
      const id = `\0left-out/${basename(source)}`
      replacements.set(id, `import { leftOut, leftOutCommand, noLocalRegistry } from ${LEFT_OUT}; ${code}`)
      return id
    },
  },
  load: { filter: { id: /left-out\// }, handler: (id) => replacements.get(id) },
  // The thread of a plugin loads its runtime from a file.
  transform: {
    filter: { id: /plugin-thread\.ts$/ },
    handler(code) {
      assert(code.includes(EXTISM), `plugin-thread.ts no longer has ${EXTISM}`)
      return code.replace(EXTISM, "resolve('./extism.cjs')")
    },
  },
}

const [command, extism] = await build([
  { ...BUNDLE, write: false, plugins: [withoutServer], output: BUNDLE_OUTPUT },
  {
    ...BUNDLE,
    write: false,
    input: 'node_modules/@extism/extism/dist/cjs/index.js',
    output: { ...BUNDLE_OUTPUT, format: 'cjs', entryFileNames: 'extism.cjs' },
  },
])
const chunks = [...command.output, ...extism.output, await bundleWorker('src/workers/plugin-worker.ts')]
const { name, version, license, type, engines, bin } = JSON.parse(read('package.json'))
const description = `The command line of ${name}, without the server`
const tarball = await tarballOf(
  { name: `${name}-cli`, version, description, license, type, engines, bin },
  Object.fromEntries([
    ...chunks.map(({ fileName, code }) => [`dist/cli/${fileName}`, code]),
    ['dist/cli/LICENSES.txt', licensesOf(chunks)],
    ...['proto/schema.json', ...LICENSE_FILES].map((path) => [path, read(path)]),
  ]),
)
// A gateway of this checkout may read it at this moment.
writeFileSync(`${target}.new`, tarball)
renameSync(`${target}.new`, target)
