import { execFileSync } from 'node:child_process'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { run } from '../../../cli/program.js'

const folder = mkdtempSync(join(tmpdir(), 'go-publish-'))
const env = { PATH: process.env.PATH, HOME: folder, GGEN_MARKET_HOME: join(folder, 'ggen') }
afterAll(() => rmSync(folder, { recursive: true }))

function git(...args: string[]): void {
  execFileSync('git', ['-c', 'user.name=test', '-c', 'user.email=test@example.org', ...args], {
    cwd: folder,
    env,
  })
}

beforeAll(() => {
  git('init', '--quiet', '--initial-branch=main')
  for (const [module, tag] of [
    ['a.org/old', 'v0.1.0'],
    ['a.org/web', 'v1.0.0'],
    ['a.org/web/v2', 'v2.0.0'],
  ] as const) {
    writeFileSync(join(folder, 'go.mod'), `module ${module}\n`)
    git('add', 'go.mod')
    git('commit', '--quiet', '--message', tag)
    git('tag', tag)
  }
})

async function dryRun(version: string): Promise<string> {
  const printed: string[] = []
  const sink = { write: (text: string) => printed.push(text) }
  await run(['publish', '--dry-run', '--version', version], {
    env,
    workFolder: folder,
    stdout: sink,
    stderr: sink,
  })
  return printed.join('')
}

test('the tag of an older major version is published under the path that it had', async () => {
  expect(await dryRun('v1.0.0')).toContain('in go:a.org/web@v1.0.0')
})

test('a tag from before the module was renamed is refused, with both paths', async () => {
  expect(await dryRun('v0.1.0')).toMatch(/^error: .*a\.org\/old.*a\.org\/web\/v2/m)
})

test('a version without a tag must fit the path in the checkout', async () => {
  expect(await dryRun('v1.1.0')).toContain('begin with v2')
})
