import { readdirSync, readFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { beforeAll, expect, test } from 'vitest'
import { COMMAND, compileCommand } from './compiled-command.js'

const read = (file: string) => readFileSync(join(dirname(COMMAND), file), 'utf8')
/** The source files in each chunk. */
const sourcesOf = new Map<string, readonly string[]>()

beforeAll(async () => {
  await compileCommand()
  for (const file of readdirSync(dirname(COMMAND)).filter((name) => name.endsWith('.js.map')))
    sourcesOf.set(file.replace(/\.map$/, ''), JSON.parse(read(file)).sources)
})

/** Returns the source files that are loaded together with this one. */
function loadedWith(source: string): string[] {
  const [first] = [...sourcesOf].find(([, sources]) => sources.includes(`../../${source}`)) ?? []
  if (first === undefined) throw new Error(`${source} is not in the bundle`)
  const chunks = new Set([first])
  for (const chunk of chunks)
    for (const [, imported = ''] of read(chunk).matchAll(/^import (?:.* from )?"\.\/(.+)";$/gm))
      chunks.add(imported)
  return [...chunks].flatMap((chunk) => sourcesOf.get(chunk) ?? [])
}

const NODE = 'src/raft/'
const GATEWAY = '/fastify/'
const GRPC = '/grpc-js/'

// A server loads GraphQL and reflection at its start: after an upgrade on disk, their files are gone.
test.each([
  ['src/gateway/gateway.ts', [GATEWAY, GRPC, 'node_modules/graphql/'], [NODE, '/ajv/', '/minimatch/']],
  ['src/server.ts', [NODE, GRPC, 'protobufjs/ext/descriptor'], [GATEWAY, '/minimatch/']],
  ['src/cli/packages/publish.ts', [GRPC], [NODE, GATEWAY]],
  ['src/cli/install/add.ts', [GRPC], [NODE, GATEWAY]],
  ['src/cli/access/login.ts', [GRPC], [NODE, GATEWAY]],
  ['src/cli/config.ts', ['/commander/'], [NODE, GATEWAY, GRPC]],
])('%s loads %j, but not %j', (source, needed, needless) => {
  const loaded = loadedWith(source)
  expect([...needed, ...needless].filter((part) => loaded.some((path) => path.includes(part)))).toEqual(
    needed,
  )
})
