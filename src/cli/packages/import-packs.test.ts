import { execFileSync } from 'node:child_process'
import { mkdir, mkdtemp, readdir, readFile, rm, symlink, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { dirname, join, relative } from 'node:path'
import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { run } from '../program.js'

let folder: string
beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'ggen-packs-'))
})
afterEach(() => rm(folder, { recursive: true, force: true }))

async function cli(...args: string[]) {
  const [out, err] = [[] as string[], [] as string[]]
  const code = await run([...args, '--local', '--json'], {
    env: { GGEN_MARKET_HOME: join(folder, '.home') },
    workFolder: folder,
    stdout: { write: (text: string) => out.push(text) },
    stderr: { write: (text: string) => err.push(text) },
  })
  return { code, ...JSON.parse(out.join('')), notes: err.join('') }
}

async function put(below: string, files: Record<string, string>): Promise<void> {
  for (const [path, content] of Object.entries(files)) {
    await mkdir(dirname(join(folder, below, path)), { recursive: true })
    await writeFile(join(folder, below, path), content)
  }
}

async function installed(name: string): Promise<Record<string, string>> {
  const root = join(folder, '.ggen/packages', name)
  const files: Record<string, string> = {}
  for (const entry of await readdir(root, { recursive: true, withFileTypes: true })) {
    const path = join(entry.parentPath, entry.name)
    if (entry.isFile()) files[relative(root, path)] = await readFile(path, 'utf8')
  }
  return files
}

const pack = (name: string) => `[pack]\nname = "${name}"\nversion = "1.0.0"\ndescription = "a pack"\n`
const WITH_CRATES = '[package]\nname = "tool"\nversion = "1.0.0"\ntags = []\n[dependencies]\nkit = "1"\n'
const dryRun = async (path: string) => {
  const result = await cli('publish', path, '--dry-run')
  return { ...result, paths: result.files?.map((file: { path: string }) => file.path).sort() }
}

describe('import packs', () => {
  it('publishes every pack below a folder, and each installs with every file unchanged', async () => {
    const files = {
      'pack.toml': pack('kit'),
      'gpack.toml': '[gpack]\nid = "older"\nversion = "1.0.0"',
      'package.json': '{"name":"generated","version":"0.0.0"}',
      '.gitignore': '*.orig',
      '.ggen/state.json': '{}',
      'templates/a.orig': 'a',
      'templates/app/.gitignore': 'target',
      'templates/app/.ggenignore': '*',
      'templates/app/target/b': 'b',
      'templates/app/pack.toml': pack('inner'),
    }
    await put('packs/group/kit', files)
    await put('packs/broken', { 'pack.toml': '[pack]\nname = "broken"' })
    expect(await cli('import', 'packs', 'packs')).toMatchObject({
      code: 0,
      published: 1,
      refused: [{ folder: 'broken', message: 'pack.toml cannot be read: it has no version' }],
    })
    expect(await cli('add', 'kit')).toMatchObject({ code: 0 })
    expect(await installed('kit')).toEqual(files)
    expect(await cli('import', 'packs')).toMatchObject({ published: 0, unchanged: 1 })
  })

  it('never resolves a dependency to a package that happens to have its name', async () => {
    await put('packs', { 'kit/pack.toml': pack('kit'), 'tool/package.toml': WITH_CRATES })
    expect((await cli('import', 'packs')).refused).toMatchObject([
      { folder: 'packs/tool', help: expect.stringContaining('--ignore-dependencies') },
    ])
    const again = await cli('import', 'packs', '--ignore-dependencies')
    expect(again).toMatchObject({ published: 1, unchanged: 1, refused: [] })
    expect(again.notes).toContain('packs/tool: the dependencies in package.toml are ignored: kit (1)')
    await cli('add', 'tool')
    expect(await readdir(join(folder, '.ggen/packages'))).toEqual(['tool'])
  })

  it('takes a folder that is a pack itself', async () => {
    await put('kit', { 'pack.toml': pack('kit') })
    expect(await cli('import', 'packs', 'kit')).toMatchObject({
      published: 1,
      notes: expect.stringContaining('1 pack in '),
    })
  })

  it('fails if there is no pack', async () => {
    expect((await cli('import', 'packs')).error.message).toContain('no folder in it has one of pack.toml')
    expect((await cli('import', 'packs', 'none')).error.message).toContain('not a readable folder')
    expect((await cli('import', 'packs', '--namespace', 'acme')).error.field).toBe('--namespace')
  })
})

describe('publish', () => {
  it.each([
    ['pack.toml', pack('kit')],
    ['package.toml', `[package]\nname = "kit"\nversion = "1.0.0"\n[marketplace]`],
  ])('asks for --manifest if a folder has a %s of ggen and another manifest', async (name, text) => {
    await put('kit', { [name]: text, 'Cargo.toml': '[package]\nname = "crate"\nversion = "1.0.0"' })
    expect((await cli('publish', 'kit')).error.help).toContain(`--manifest ${name}`)
    expect((await cli('publish', 'kit', '--manifest', name)).id.name).toBe('kit')
    expect((await cli('publish', 'kit', '--manifest', 'Cargo.toml')).id.name).toBe('crate')
  })

  it('--keep-dependencies makes them packages, and --ignore-dependencies is only for ggen', async () => {
    await put('.', { 'kit/pack.toml': pack('kit'), 'tool/package.toml': WITH_CRATES })
    await cli('publish', 'kit')
    await cli('publish', 'tool', '--keep-dependencies')
    await cli('add', 'tool')
    expect((await readdir(join(folder, '.ggen/packages'))).sort()).toEqual(['kit', 'tool'])
    await put('own', { 'package.toml': WITH_CRATES.replace('tags', 'keywords') })
    expect((await cli('publish', 'own', '--ignore-dependencies')).error.field).toBe('--ignore-dependencies')
  })

  it('leaves out of a pack what a clone would lack and what .ggenignore names, and says so', async () => {
    await put('repository', { '.gitignore': '.env\ntarget\n*.log\ninstalled' })
    const files = { 'pack.toml': pack('kit'), '.ggenignore': 'draft', draft: '', '.env': '', 'a.log': '' }
    await put('repository/kit', { ...files, 'target/x': '', 'new/b': '', 'new/b.log': '' })
    await put('repository/installed/kit', files)
    execFileSync('git', ['-C', join(folder, 'repository'), 'init', '-q'])
    execFileSync('git', ['-C', join(folder, 'repository'), 'add', '-f', 'kit/a.log'])
    const { paths, notes } = await dryRun('repository/kit')
    expect(paths).toEqual(['.ggenignore', 'a.log', 'new/b', 'pack.toml'])
    expect(notes).toContain('ignores .env, draft, new/b.log, target/;')
    expect((await dryRun('repository/installed/kit')).paths).toEqual([
      '.env',
      '.ggenignore',
      'a.log',
      'pack.toml',
    ])
  })

  it('follows a link within a pack, and refuses every other', async () => {
    await put('.', {
      'kit/pack.toml': pack('kit'),
      'kit/a/file': 'a',
      'kit/.git/config': '',
      'other/file': '',
    })
    const link = join(folder, 'kit/link')
    await symlink('a', link)
    expect((await dryRun('kit')).paths).toEqual(['a/file', 'link/file', 'pack.toml'])
    for (const [target, why] of [
      ['../other', 'outside the pack'],
      ['../other/file', 'outside the pack'],
      ['.git/config', 'into .git'],
      ['missing', 'broken link'],
    ] as const) {
      await rm(link)
      await symlink(target, link)
      expect((await dryRun('kit')).error.message).toContain(why)
    }
  })
})
