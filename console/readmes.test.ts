import { execFileSync } from 'node:child_process'
import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, it } from 'vitest'
import type { Listing } from './files/listing.js'
import { Readmes } from './readmes.js'
import { ThreadPool } from './thread-pool.js'

const folder = mkdtempSync(join(tmpdir(), 'ggen-readmes-'))
let program: Buffer
const readme = (text: string) => ({ sha256: text.slice(0, 9), repository: undefined, read: async () => text })

beforeAll(() => {
  execFileSync(process.execPath, [join(import.meta.dirname, 'build.mjs'), folder])
  program = readFileSync(join(folder, 'worker.cjs'))
}, 60_000)
afterAll(() => rmSync(folder, { recursive: true }))

it('shows a readme as it was written if it takes too long to format, and formats the next one', async () => {
  await using readmes = new Readmes(program, 2_000)
  // The time grows with the square of the length: this would take minutes.
  const slow = `<b>${'['.repeat(2 ** 20)}`
  expect((await readmes.html(readme(slow))).slice(0, 28)).toBe('<pre tabindex="0">&lt;b>[[[[')
  expect((await readmes.html(readme('# Use it'))).trim()).toBe('<h2 id="readme-use-it">Use it</h2>')
  expect(await readmes.html({ ...readme('# Use it'), read: () => Promise.reject() })).toContain('Use it')
}, 60_000)

it('shows a readme without pictures while its archive is being unpacked', async () => {
  await using readmes = new Readmes(program, 60_000, 1)
  const files = { sha256: 'a', page: '/a', list: () => new Promise<Listing>(() => {}) }
  const html = await readmes.html({ ...readme('![logo](a.png)'), files })
  expect(html.trim()).toBe('<p><span class="soft">[picture: logo]</span></p>')
}, 60_000)

it('ends a thread that takes too much memory, refuses tasks beyond its queue, and goes on', async () => {
  await using pool = new ThreadPool(program, { threadsMax: 1, waitingMax: 1, taskMs: 60_000, heapMibMax: 32 })
  const format = (text: string) =>
    pool.run('formatReadme', [text, undefined]).then(
      ({ html }) => html,
      (error: Error) => error.message,
    )
  expect(await Promise.all(['- a\n'.repeat(2 ** 20), 'next', 'one more'].map(format))).toEqual([
    'this cannot be shown: it takes too much memory',
    '<p>next</p>\n',
    'this gateway is busy with too many pages',
  ])
}, 60_000)
