import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, test } from 'vitest'
import { inspectArchive } from './inspect.js'
import { packArchive, readPackageFolder } from './package-folder.js'

let folder: string
beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'ggen-foreign-'))
})
afterEach(() => rm(folder, { recursive: true, force: true }))

/** Knows files such as `acme/web 1.0.0`. */
const readForeign = async ({ name, text }: { name: string; text: string }) => {
  if (name !== 'PACKAGE') return undefined
  const [id, version] = text.trim().split(' ')
  const dependencies = [
    { namespace: 'acme', name: 'log', requirement: '^1.0.0' },
    { name: 'color', requirement: '*', kind: 'optional' },
  ]
  return { id: `${id}@${version}`, license: 'MIT', dependencies }
}

test('a folder with a plugin manifest becomes a package that every node can check', async () => {
  await writeFile(join(folder, 'PACKAGE'), 'acme/web 1.0.0\n')
  await writeFile(join(folder, 'A.bin'), Uint8Array.of(0, 255))
  const { manifest, files } = await readPackageFolder(folder, { readForeign })
  expect(manifest.metadata).toMatchObject({
    id: { namespace: 'acme', name: 'web', version: '1.0.0' },
    license: 'MIT',
    dependencies: [
      { namespace: 'acme', name: 'log', requirement: '^1.0.0', kind: 'normal' },
      { name: 'color', requirement: '*', kind: 'optional' },
    ],
  })
  await using archive = await packArchive(files)
  const inside = await inspectArchive(archive.read(), undefined)
  expect(inside.manifest.metadata).toEqual(manifest.metadata)
})

test('a folder with a manifest of its own does not need a plugin', async () => {
  await writeFile(join(folder, 'PACKAGE'), 'acme/web 1.0.0')
  await writeFile(join(folder, 'package.toml'), '[package]\nname = "own"\nversion = "2.0.0"\n')
  const { manifest } = await readPackageFolder(folder, { readForeign })
  expect(manifest.metadata.id).toEqual({ name: 'own', version: '2.0.0' })
})

test('a folder that no plugin knows is no package', async () => {
  await writeFile(join(folder, 'other'), 'text')
  await expect(readPackageFolder(folder, { readForeign })).rejects.toThrow('it contains none of package.toml')
})
