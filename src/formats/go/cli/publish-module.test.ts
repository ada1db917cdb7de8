import { execFileSync } from 'node:child_process'
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { afterAll, beforeAll, describe, expect, onTestFinished, test, vi } from 'vitest'
import { run } from '../../../cli/program.js'
import { REMOTE_LIMITS } from './git-checkout.js'

const home = mkdtempSync(join(tmpdir(), 'go-publish-'))
const env = {
  PATH: process.env.PATH,
  HOME: home,
  GGEN_MARKET_HOME: join(home, 'ggen'),
  GIT_AUTHOR_DATE: '2020-01-01T00:00:00Z',
  GIT_COMMITTER_DATE: '2024-03-01T01:00:00+02:00',
}
/** The time of all commits, in UTC. */
const TIME = '20240229230000'
afterAll(() => rmSync(home, { recursive: true }))

class Repository {
  readonly folder = mkdtempSync(join(home, 'repository-'))

  static create(): Repository {
    const repository = new Repository()
    repository.git('init --quiet --initial-branch=main')
    repository.git('config uploadpack.allowFilter true')
    return repository
  }

  clone(options: string): Repository {
    const clone = new Repository()
    clone.git(`clone --quiet ${options} file://${this.folder} .`)
    return clone
  }

  git(line: string): string {
    const args = ['-c', 'user.name=test', '-c', 'user.email=test@example.org', ...line.split(' ')]
    return execFileSync('git', args, { cwd: this.folder, env, encoding: 'utf8' }).trim()
  }

  /** @returns the revision of the commit, as a pseudo-version has it */
  commit(files: Record<string, string>, ...tags: string[]): string {
    for (const [path, text] of Object.entries(files)) {
      mkdirSync(dirname(join(this.folder, path)), { recursive: true })
      writeFileSync(join(this.folder, path), text)
    }
    this.git('add --all')
    this.git('commit --quiet --allow-empty --message change')
    for (const tag of tags) this.git(`tag --annotate --message release ${tag}`)
    return this.git('rev-parse HEAD').slice(0, 12)
  }

  async dryRun(version?: string, path = '.'): Promise<string> {
    const printed: string[] = []
    const sink = { write: (text: string) => printed.push(text) }
    const args = ['publish', path, '--dry-run', ...(version === undefined ? [] : [`--version=${version}`])]
    await run(args, { env, workFolder: this.folder, stdout: sink, stderr: sink })
    return printed.join('')
  }
}

const WEB = { 'go.mod': 'module a.org/web\n' }

describe('a module that has changed its path', () => {
  let repository: Repository
  beforeAll(() => {
    repository = Repository.create()
    repository.commit({ 'go.mod': 'module a.org/old\n' }, 'v0.1.0')
    repository.commit(WEB, 'v1.0.0')
    repository.commit({ 'go.mod': 'module a.org/web/v2\n' }, 'v2.0.0')
  })

  test('the tag of an older major version is published under the path that it had', async () => {
    expect(await repository.dryRun('v1.0.0')).toContain('in go:a.org/web@v1.0.0')
  })

  test('a tag from before the module was renamed is refused, with both paths', async () => {
    expect(await repository.dryRun('v0.1.0')).toMatch(/^error: .*a\.org\/old.*a\.org\/web\/v2/m)
  })

  test('a version without a tag must fit the path in the checkout', async () => {
    expect(await repository.dryRun('v1.1.0')).toContain('begin with v2')
  })
})

test.each([
  ['a.org/web', [], 'v0.0.0-'],
  ['a.org/web', ['v1.2.9', 'v1.2.3', 'v1.3', 'v2.0.0', 'tools/v1.9.0'], 'v1.2.10-0.'],
  ['a.org/web', ['v1.2.0', 'v1.3.0-rc.1'], 'v1.3.0-rc.1.0.'],
  ['a.org/web', ['v1.2.0+build5'], 'v1.2.1-0.'],
  ['a.org/web/v2', ['v1.2.0'], 'v2.0.0-'],
  ['gopkg.in/web.v1', [], 'v1.0.0-'],
])('a commit of %s after the tags %j gets a version that begins with %s', async (module, tags, start) => {
  const repository = Repository.create()
  repository.commit({ 'go.mod': `module ${module}\n` }, ...tags)
  const version = `${start}${TIME}-${repository.commit({})}`
  expect(await repository.dryRun()).toContain(`in go:${module}@${version}`)
  expect(await repository.dryRun(version)).toContain(`in go:${module}@${version}`)
})

test('a version that a later one retracts is no base, and a version that retracts itself is published', async () => {
  const repository = Repository.create()
  repository.commit(WEB, 'v1.0.0')
  repository.commit({}, 'v1.1.0')
  const revision = repository.commit({})
  repository.commit(
    { 'go.mod': 'module a.org/web\nretract (\n\t[v1.1.0, v1.2.0] // not v1.0.0\n)\n' },
    'v1.2.0',
  )
  expect(await repository.dryRun(revision)).toContain(`@v1.0.1-0.${TIME}-${revision}`)
  expect(await repository.dryRun()).toContain('@v1.2.0')
})

test('code from before the go.mod is published as incompatible', async () => {
  const repository = Repository.create()
  repository.commit({ 'old.go': '' }, 'v2.0.0')
  const revision = repository.commit({})
  repository.commit({ 'go.mod': 'module a.org/web/v3\n' })
  for (const version of ['v2.0.0', 'v2.0.0+incompatible'])
    expect(await repository.dryRun(version)).toContain('in go:a.org/web@v2.0.0+incompatible')
  expect(await repository.dryRun(revision)).toContain(`web@v2.0.1-0.${TIME}-${revision}+incompatible`)
})

test('a go.mod that is not committed is refused', async () => {
  const repository = Repository.create()
  repository.commit({ 'web.go': '' }, 'v1.0.0')
  writeFileSync(join(repository.folder, 'go.mod'), WEB['go.mod'])
  expect(await repository.dryRun()).toContain('commit the module first')
})

describe('a repository with a history', () => {
  let origin: Repository
  let [first, second, third] = ['', '', '']
  beforeAll(() => {
    origin = Repository.create()
    const tools = { 'tools/go.mod': 'module a.org/web/tools\n', 'tools/first.go': 'one' }
    const top = { ...WEB, '.gitattributes': '*.go text\n', LICENSE: 'first', 'first.go': 'first' }
    first = origin.commit({ ...top, ...tools }, 'v1.0.0', 'tools/v0.3.0')
    origin.git('rm --quiet first.go tools/first.go .gitattributes')
    second = origin.commit({ 'second.go': 'second', LICENSE: 'second' })
    origin.git('rm --quiet second.go')
    third = origin.commit({ 'third.go': 'third' })
  })

  test('a pseudo-version and a hash get the files of their commit', async () => {
    for (const version of [second.slice(0, 7), `v0.0.0-${TIME}-${second}`, `v1.0.1-0.${TIME}-${second}`])
      expect((await origin.dryRun(version)).match(/\w+\.go$/gm)).toEqual(['second.go'])
  })

  test('a tagged commit gets the version of its tag, and a subfolder has tags of its own', async () => {
    expect(await origin.dryRun(first)).toContain('web@v1.0.0')
    expect(await origin.dryRun('tools/v0.3.0', 'tools')).toContain('tools@v0.3.0')
    expect(await origin.dryRun('main', 'tools')).toContain(`tools@v0.3.1-0.${TIME}-${third}`)
  })

  test('a version that Go would not take from the repository is refused with the reason', async () => {
    for (const [version, reason] of [
      [`v0.0.0-${TIME}-123456abcdef`, 'this clone does not have'],
      [`v0.0.0-20240301010000-${second}`, `must end with ${TIME}-${second}`],
      [`v0.0.0-${TIME}-${second.slice(0, 8)}`, `must end with ${TIME}-${second}`],
      [`v1.0.0-${TIME}-${second}`, 'begins with v0.0.0'],
      [`v1.5.1-0.${TIME}-${second}`, 'is tagged as v1.5.0'],
      [`v1.0.1-0.${TIME}-${first}`, 'the commit itself is v1.0.0'],
      ['v1.2', 'is not valid'],
      ['--all', 'no commit or branch'],
      ['main~2..main', 'no commit or branch'],
    ] as const)
      expect(await origin.dryRun(version), version).toContain(reason)
  })

  test.each(['blob:none', 'tree:0'])('a clone with the filter %s packs an older tag', async (filter) => {
    const clone = origin.clone(`--filter=${filter}`)
    expect(await clone.dryRun('v0.3.0', 'tools')).toBe(await origin.dryRun('v0.3.0', 'tools'))
    expect(await clone.dryRun('v1.0.0')).toBe(await origin.dryRun('v1.0.0'))
  })

  test('a partial clone without its remote says what it lacks', async () => {
    const clone = origin.clone('--filter=blob:none')
    clone.git(`remote set-url origin ${join(home, 'gone')}`)
    expect(await clone.dryRun('v1.0.0')).toContain('this partial clone lacks files')
  })

  test('a shallow clone packs its own commit, and never in place of another', async () => {
    const clone = origin.clone('--depth=1')
    expect(await clone.dryRun()).toContain('--unshallow')
    expect(await clone.dryRun(`v0.0.0-${TIME}-${second}`)).toContain('--unshallow')
    expect(await clone.dryRun('v1.0.0')).toContain('lacks the tag v1.0.0')
    for (const version of ['v1.1.0', `v1.0.1-0.${TIME}-${third}`])
      expect(await clone.dryRun(version)).toContain(`in go:a.org/web@${version}`)
  })

  test('a clone without the tags works out no pseudo-version, and packs a tag that is at its commit', async () => {
    const clone = origin.clone('--no-tags')
    expect(await clone.dryRun()).toContain('git fetch --tags')
    clone.git(`checkout --quiet ${first}`)
    expect(await clone.dryRun('v1.0.0')).toContain('in go:a.org/web@v1.0.0')
  })

  test('a remote that never answers gives a warning', async () => {
    const limit = vi.spyOn(REMOTE_LIMITS, 'answerMsMax', 'get').mockReturnValue(1 as never)
    onTestFinished(() => limit.mockRestore())
    const clone = origin.clone('--no-tags')
    writeFileSync(join(home, 'silent'), '#!/bin/sh\nread line\n', { mode: 0o755 })
    clone.git(`config remote.origin.uploadpack ${join(home, 'silent')}`)
    expect(await clone.dryRun('v1.1.0')).toMatch(/did not list its tags.*would publish/s)
  })
})
