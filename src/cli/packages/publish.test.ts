import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { run } from '../program.js'

let folder: string
beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'ggen-publish-'))
})
afterEach(() => rm(folder, { recursive: true, force: true }))

/** What a publish says, without what differs from run to run. */
async function publish(...args: string[]) {
  const out: string[] = []
  const code = await run(['publish', '--local', '--json', ...args], {
    env: { GGEN_MARKET_HOME: join(folder, 'home') },
    workFolder: folder,
    stdout: { write: (text: string) => out.push(text) },
    stderr: { write: () => true },
  })
  return { code, error: JSON.parse(out.join('')).error }
}

describe('publish --dry-run', () => {
  it.each([
    ['a kind in capitals', { ggen: { kind: 'Template' } }, 'metadata.kind'],
    ['a long keyword', { keywords: ['x'.repeat(2_000)] }, 'metadata.keywords[0]'],
    ['a long licence', { license: 'x'.repeat(2_000) }, 'metadata.license'],
    ['a zero character', { homepage: 'a\0b' }, 'metadata.homepage'],
    ['half a character', { description: 'a\ud800' }, undefined],
    ['a requirement on itself', { dependencies: { demo: '^1.0.0' } }, 'metadata.dependencies[0]'],
    ['a long requirement', { dependencies: { a: '^1.0.0 || '.repeat(60) } }, 'package.json: dependencies.a'],
    ['a name that is none', { name: 'a b' }, 'package.json: name'],
    ['a mark that keeps it private', { private: 'true' }, 'package.json'],
  ])('refuses %s in the words of the publish itself', async (_, fields, field) => {
    const manifest = JSON.stringify({ name: 'demo', version: '1.0.0', ...fields })
    await writeFile(join(folder, 'package.json'), manifest)
    const dry = await publish('--dry-run')
    expect(dry.code).not.toBe(0)
    expect(dry.error.field).toBe(field)
    expect(dry).toEqual(await publish())
  })

  it('refuses a key that is not there, and makes none', async () => {
    await writeFile(join(folder, 'package.json'), '{"name":"demo","version":"1.0.0"}')
    expect(await publish('--dry-run', '--key', 'none.pem')).toEqual(await publish('--key', 'none.pem'))
    expect((await publish('--dry-run')).code).toBe(0)
    await expect(rm(join(folder, 'home/keys'), { recursive: true })).rejects.toThrow('ENOENT')
  })
})
