// Runs the tests of test/browser/page.ts in headless Chromium: `node test/browser/main.mjs [BROWSER]`.
// The page comes from 127.0.0.1, and the browser can reach nothing else.
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtemp, rm } from 'node:fs/promises'
import { createServer } from 'node:http'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { rolldown } from 'rolldown'

const WAIT_MS = 300_000
const [browser = process.env.CHROMIUM ?? 'chromium'] = process.argv.slice(2)
const here = (name) => fileURLToPath(new URL(name, import.meta.url))

/** Returns the code of the page. Fails if it would need a module of Node. */
async function bundle() {
  const build = await rolldown({
    input: here('page.ts'),
    platform: 'browser',
    tsconfig: here('../../tsconfig.json'),
    resolve: { alias: { vitest: here('small-vitest.ts') } },
    onLog: (level, log) => {
      if (level === 'warn') throw new Error(`${log.code}: ${log.message}`)
    },
  })
  const { output } = await build.generate({ format: 'es' })
  await build.close()
  return output[0].code
}

const code = await bundle()
const answers = {
  '/': ['text/html', '<script type="module" src="/page.js"></script>'],
  '/page.js': ['text/javascript', code],
}
let resolve, reject
const results = new Promise((...both) => {
  ;[resolve, reject] = both
})
const server = createServer(async (request, response) => {
  const answer = answers[request.url]
  if (request.method === 'POST' && request.url === '/results') {
    resolve(JSON.parse((await request.toArray()).join('')))
    response.end()
  } else if (answer === undefined) response.writeHead(404).end()
  else response.writeHead(200, { 'content-type': `${answer[0]}; charset=utf-8` }).end(answer[1])
})
server.listen(0, '127.0.0.1')
await once(server, 'listening')

const profile = await mkdtemp(join(tmpdir(), 'ggen-browser-'))
const page = spawn(
  browser,
  [
    '--headless',
    // Its sandbox does not start as root, as in containers. The page is ours.
    ...(process.getuid?.() === 0 ? ['--no-sandbox'] : []),
    '--disable-gpu',
    '--disable-dev-shm-usage',
    '--disable-background-networking',
    '--disable-component-update',
    '--no-first-run',
    '--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1',
    '--enable-logging=stderr',
    `--user-data-dir=${profile}`,
    `http://127.0.0.1:${server.address().port}/`,
  ],
  { stdio: ['ignore', 'ignore', 'pipe'], detached: true },
)
let said = ''
page.stderr.on('data', (bytes) => {
  said = `${said}${bytes}`.slice(-4_000)
})
page.on('error', reject)
page.on('exit', (status) => reject(new Error(`${browser} ended with ${status}\n${said}`)))
const timer = setTimeout(() => reject(new Error(`no results after ${WAIT_MS / 1_000} s\n${said}`)), WAIT_MS)

try {
  const all = await results
  for (const { name, error } of all) console.log(error === undefined ? `✓ ${name}` : `✗ ${name}\n  ${error}`)
  process.exitCode = all.length > 0 && all.every(({ error }) => error === undefined) ? 0 : 1
} finally {
  clearTimeout(timer)
  server.close()
  server.closeAllConnections()
  if (page.pid !== undefined && page.exitCode === null) {
    const ended = once(page, 'exit')
    // The browser has processes of its own.
    process.kill(-page.pid, 'SIGKILL')
    await ended
  }
  await rm(profile, { recursive: true, force: true, maxRetries: 5 })
}
