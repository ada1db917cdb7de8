// Asks an installed tool which registry it will use. No question reaches the network, or changes a file.
import { execFile } from 'node:child_process'
import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { devNull } from 'node:os'
import { CARGO_REGISTRY } from '../../formats/cargo/cli/cargo-files.js'
import { quietly } from '../../model/quietly.js'
import { plainAddress } from './other-settings.js'
import { setupOf, type Tool, type ToolPlace } from './tool-files.js'

const ANSWER_MS_MAX = 20_000
/** With which the shim of a version manager ends if the tool is missing. */
const NOT_FOUND_CODE = 127
const PYPI = 'https://pypi.org/simple'
const FAILURE_LENGTH_MAX = 300

/** These would download another version of themselves, or ask for news. */
const OFFLINE = {
  COREPACK_ENABLE_NETWORK: '0',
  COREPACK_ENABLE_AUTO_PIN: '0',
  RUSTUP_AUTO_INSTALL: '0',
  PDM_CHECK_UPDATE: '0',
  PIP_DISABLE_PIP_VERSION_CHECK: '1',
  YARN_ENABLE_TELEMETRY: '0',
  npm_config_update_notifier: 'false',
  NO_COLOR: '1',
  FORCE_COLOR: '0',
}

/** Every registry that the tool will ask, or why it does not say. */
export type ToolAnswer = { readonly registries: readonly string[] } | { readonly failure: string }

class NotInstalled extends Error {}
class NoAnswer extends Error {}

/** Runs a program in the project, and returns what it prints. */
type Run = (words: readonly string[], env?: ToolPlace['env']) => Promise<string>
export type Question = (run: Run, place: ToolPlace, registry: string) => Promise<string[]>

/** twine has no command that says it. */
const QUESTIONS: Readonly<Partial<Record<Tool, Question>>> = {
  // In a member of a workspace, npm reads only the settings of its root, and refuses `config`.
  npm: (run, { scope, project }) => askNpmConfig(run, ['npm', 'config', 'get', '--prefix', project], scope),
  pnpm: (run, { scope }) => askNpmConfig(run, ['pnpm', 'config', 'get'], scope),
  yarn: askYarn,
  yarn1: askYarn1,
  bun: askBun,
  cargo: askCargo,
  pip: askPip,
  uv: async (run) =>
    indexOptionsIn(
      await run(['uv', 'pip', 'compile', devNull, '--emit-index-url', '--offline', '--no-python-downloads']),
    ),
  poetry: askPoetry,
  pdm: async (run) => indexOptionsIn(await run(['pdm', 'export', '--pyproject'])),
}

/** Returns undefined if the tool is not installed, or cannot be asked. */
export async function askTool(
  tool: Tool,
  place: ToolPlace,
  registry: string,
): Promise<ToolAnswer | undefined> {
  try {
    const question = QUESTIONS[tool] ?? setupOf(tool).ask
    const found = await question?.((words, env) => runProgram(words, place, env), place, registry)
    return found && { registries: [...new Set(found.map(plainAddress))] }
  } catch (error) {
    if (error instanceof NotInstalled) return undefined
    if (error instanceof NoAnswer) return { failure: error.message }
    throw error
  }
}

function runProgram(
  [program = '', ...args]: readonly string[],
  place: ToolPlace,
  more = {},
): Promise<string> {
  const env = { PATH: '', ...place.env, HOME: place.home, ...OFFLINE, ...more }
  return new Promise((resolve, reject) => {
    const options = { cwd: place.workFolder, env, timeout: ANSWER_MS_MAX }
    const child = execFile(program, args, options, (error, stdout, stderr) => {
      if (error === null) return resolve(stdout)
      if (error.code === 'ENOENT' || error.code === NOT_FOUND_CODE) return reject(new NotInstalled())
      // A message about a settings file may quote an address with its password.
      const said = (stderr || stdout)
        .replace(/\/\/[^\s/]*@/g, '//')
        .replace(/\s+/g, ' ')
        .trim()
      const why = error.killed ? `no answer within ${ANSWER_MS_MAX / 1_000} s` : said
      reject(new NoAnswer(why.slice(0, FAILURE_LENGTH_MAX) || `exit code ${error.code}`))
    })
    child.stdin?.end()
  })
}

/** Returns the first of some settings that has a value. */
async function firstSetting(
  run: Run,
  command: readonly string[],
  keys: readonly string[],
): Promise<string[]> {
  for (const key of keys) {
    const value = (await run([...command, key])).trim().split('\n').at(-1) ?? ''
    if (value.includes('://')) return [value]
  }
  return []
}

function askNpmConfig(run: Run, command: readonly string[], scope: string | undefined): Promise<string[]> {
  return firstSetting(run, command, [...(scope === undefined ? [] : [`${scope}:registry`]), 'registry'])
}

async function isYarn1(run: Run): Promise<boolean> {
  return (await run(['yarn', '--version'])).startsWith('1.')
}

async function askYarn(run: Run, place: ToolPlace): Promise<string[]> {
  if (await isYarn1(run)) throw new NoAnswer('yarn 1 is installed, which needs `ggen-market setup yarn1`')
  const ofScope = place.scope === undefined ? [] : [`npmScopes["${place.scope.slice(1)}"].npmRegistryServer`]
  return firstSetting(run, ['yarn', 'config', 'get'], [...ofScope, 'npmRegistryServer'])
}

/** `yarn config get registry` leaves out `.npmrc`, which wins at an install. */
async function askYarn1(run: Run, { scope }: ToolPlace): Promise<string[]> {
  if (!(await isYarn1(run))) throw new NotInstalled()
  const lines = (await run(['yarn', 'config', 'list', '--json', '--offline'])).split('\n')
  const [ofYarn, ofNpm] = lines
    .map((line) => quietly(() => JSON.parse(line)))
    .filter((each) => each?.type === 'inspect')
    .map(({ data }) => data)
  const keys = [...(scope === undefined ? [] : [`${scope}:registry`]), 'registry']
  return keys.flatMap((key) => ofNpm?.[key] ?? ofYarn?.[key] ?? []).slice(0, 1)
}

/** bun has no command for its settings. So it looks up a package through a proxy on this machine, which notes the address and refuses. */
async function askBun(run: Run, { scope }: ToolPlace, registry: string): Promise<string[]> {
  const name = 'ggen-market-check'
  const asked: string[] = []
  const proxy = createServer((request, response) => {
    asked.push(String(request.url).replace(new RegExp(`(@[^/]+)?${name}$`), ''))
    response.writeHead(404).end()
  })
  // Of an address with TLS, a proxy learns only host and port.
  proxy.on('connect', (request, socket) => {
    const { origin } = new URL(`https://${request.url}`)
    asked.push(registry.startsWith(`${origin}/`) ? registry : origin)
    socket.on('error', () => {}).end('HTTP/1.1 403 Forbidden\r\n\r\n')
  })
  await once(proxy.listen(0, '127.0.0.1'), 'listening')
  const url = `http://127.0.0.1:${(proxy.address() as AddressInfo).port}`
  const env = {
    http_proxy: url,
    https_proxy: url,
    HTTP_PROXY: url,
    HTTPS_PROXY: url,
    no_proxy: '',
    NO_PROXY: '',
  }
  try {
    await run(['bun', 'info', scope === undefined ? name : `${scope}/${name}`], env)
  } catch (error) {
    // Before version 1.2.15 it has no such command, and without a manifest it asks nobody.
    const cannotAsk = error instanceof NoAnswer && /not found|package\.json/i.test(error.message)
    if (asked.length === 0) throw cannotAsk ? new NotInstalled() : error
  } finally {
    proxy.close().closeAllConnections()
  }
  return asked
}

async function askCargo(run: Run): Promise<string[]> {
  const key = `registries.${CARGO_REGISTRY}.index`
  // `cargo config` is unstable, and the variable lets a stable cargo run it.
  const words = ['cargo', '-Zunstable-options', 'config', 'get', '--format=json-value', key]
  const text = await run(words, { RUSTC_BOOTSTRAP: '1' }).catch((error: unknown) => {
    if (error instanceof NoAnswer && /is not set/.test(error.message)) return '[]'
    // rustup is installed, but not the toolchain.
    throw error instanceof NoAnswer && /rustup/.test(error.message) ? new NotInstalled() : error
  })
  return [quietly(() => JSON.parse(text)) ?? []].flat()
}

async function askPip(run: Run): Promise<string[]> {
  const env = { PIP_QUIET: '0', PIP_REQUIRE_VIRTUALENV: '0', PIP_BREAK_SYSTEM_PACKAGES: '1' }
  const ask = (program: string) => run([program, 'install', '--dry-run', '--requirement', devNull], env)
  const text = await ask('pip').catch((error: unknown) => {
    if (error instanceof NotInstalled) return ask('pip3')
    throw error
  })
  // pip is silent about its default.
  return /^Looking in indexes: (.*)$/m.exec(text)?.[1]?.split(', ') ?? [PYPI]
}

async function askPoetry(run: Run): Promise<string[]> {
  const text = await run(['poetry', 'source', 'show', '--no-plugins', '--no-ansi'])
  // The source PyPI has no address.
  const sources = [...text.matchAll(/name\s*:.*\s+(?:url\s*: (\S+)\s+)?priority\s*: (\w+)/g)]
  const asked = sources.filter(([, , priority]) => priority !== 'explicit').map(([, url = PYPI]) => url)
  return asked.length === 0 ? [PYPI] : asked
}

/** Reads the head of a requirements file. */
function indexOptionsIn(text: string): string[] {
  const found = [...text.matchAll(/^--(?:extra-)?index-url (\S+)/gm)].map(([, url = '']) => url)
  return /^--index-url/m.test(text) ? found : [PYPI, ...found]
}
