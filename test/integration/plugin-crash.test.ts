import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeAll, beforeEach, expect, test } from 'vitest'
import { packArchive, readPackageFolder } from '../../src/archive/package-folder.js'
import { MarketplaceBuilder } from '../../src/compose/marketplace-builder.js'
import { collect } from '../../src/interface/whole-content.js'
import { parsePackageRef } from '../../src/model/package-id.js'
import { compileCommand } from './compiled-command.js'

/** Publishes a folder in a registry whose plugin says that it was asked, and never answers. */
const PROGRAM = `
  import { MarketplaceBuilder, packArchive, readPackageFolder } from '${new URL('../../dist/index.js', import.meta.url).href}'
  const [registry, folder] = process.argv.slice(2)
  const beforePublish = () => new Promise(() => process.stdout.write('asked'))
  const client = new MarketplaceBuilder().withLocalRegistry(registry).withPlugin({ name: 'slow', beforePublish }).build()
  const { manifest: { metadata }, files } = await readPackageFolder(folder)
  await client.publish({ metadata, signers: [client.crypto.generateKeypair()] }, await packArchive(files))`

let work: string
let folder: string
beforeAll(compileCommand)
beforeEach(async () => {
  work = await mkdtemp(join(tmpdir(), 'ggen-plugin-crash-'))
  await writeFile(join(work, 'program.mjs'), PROGRAM)
  folder = join(work, 'package')
  await mkdir(folder)
  await writeFile(join(folder, 'package.toml'), '[package]\nname = "half"\nversion = "1.0.0"\n')
})
afterEach(() => rm(work, { recursive: true, force: true, maxRetries: 10, retryDelay: 50 }))

test('a process that is killed while a plugin judges a publish leaves nothing of it', async () => {
  const registry = join(work, 'registry')
  const child = spawn(process.execPath, [join(work, 'program.mjs'), registry, folder], {
    stdio: ['ignore', 'pipe', 'inherit'],
  })
  await once(child.stdout, 'data')
  const dead = once(child, 'exit')
  child.kill('SIGKILL')
  await dead
  await using client = new MarketplaceBuilder().withLocalRegistry(registry).build()
  await expect(client.get(parsePackageRef('half'))).rejects.toMatchObject({ reason: 'PACKAGE_NOT_FOUND' })
  const { manifest, files } = await readPackageFolder(folder)
  await using archive = await packArchive(files)
  const stored = collect(client.download({ sha256: archive.sha256 }))
  await expect(stored).rejects.toMatchObject({ reason: 'BLOB_NOT_FOUND' })
  const signers = [client.crypto.generateKeypair()]
  expect((await client.publish({ metadata: manifest.metadata, signers }, archive)).created).toBe(true)
})
