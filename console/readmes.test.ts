import { execFileSync } from 'node:child_process'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, it } from 'vitest'
import type { GatewayCaller } from '../src/gateway/callers.js'
import { newPool } from '../test/workers/new-pool.js'
import type { Listing } from './files/listing.js'
import { JOBS_MAX, PageJobs } from './page-jobs.js'
import { Readmes } from './readmes.js'

const folder = mkdtempSync(join(tmpdir(), 'ggen-readmes-'))
const pool = newPool()
const jobs = new PageJobs(
  { readContent: (_caller, reader, ...input) => pool.run('', reader, ...input) },
  folder,
)
const caller = {} as GatewayCaller
const readme = (text: string) => ({ sha256: text.slice(0, 9), repository: undefined, read: async () => text })

beforeAll(() => {
  execFileSync(process.execPath, [join(import.meta.dirname, 'build.mjs'), folder])
})
afterAll(() => pool[Symbol.asyncDispose]())
afterAll(() => rmSync(folder, { recursive: true }))

it('shows a readme as it was written if it exceeds its budget, and formats the next one', async () => {
  const readmes = new Readmes(jobs, 600_000)
  // A table fills up its short rows, so these have millions of cells.
  const tables = `${'|a'.repeat(200)}\n${'|-'.repeat(200)}\n${'b\n'.repeat(200)}\n`.repeat(100)
  const text = `<b>\n\n${tables}`
  await expect(jobs.run(caller, 'formatReadme', text, undefined)).rejects.toThrow(
    'this cannot be shown: reading this content takes more than',
  )
  expect((await readmes.html(caller, readme(text))).slice(0, 28)).toBe('<pre tabindex="0">&lt;b>\n\n|a')
  expect((await readmes.html(caller, readme('# Use it'))).trim()).toBe('<h2 id="readme-use-it">Use it</h2>')
  expect(await readmes.html(caller, { ...readme('# Use it'), read: () => Promise.reject() })).toContain(
    'Use it',
  )
})

it('shows a readme without pictures while its archive is being unpacked', async () => {
  const readmes = new Readmes(jobs, 60_000, 1)
  const files = { sha256: 'a', page: '/a', list: () => new Promise<Listing>(() => {}) }
  const html = await readmes.html(caller, { ...readme('![logo](a.png)'), files })
  expect(html.trim()).toBe('<p><span class="soft">[picture: logo]</span></p>')
})

it('shows a readme as it was written while it waits for a worker', async () => {
  const readmes = new Readmes({ run: () => new Promise<never>(() => {}) }, 1)
  expect(await readmes.html(caller, readme('# Use it'))).toBe('<pre tabindex="0"># Use it</pre>')
})

it('refuses jobs beyond its queue, and goes on', async () => {
  const run = () => jobs.run(caller, 'diffsOf', ['large'])
  const queued = Array.from({ length: JOBS_MAX.diffsOf }, run)
  await expect(run()).rejects.toThrow('this gateway is busy with too many pages')
  await Promise.all(queued)
  expect(await run()).toEqual(['large'])
})
