import { mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest'
import { packArchive, readPackageFolder } from '../archive/package-folder.js'
import type { MarketplaceClient } from '../client/marketplace-client.js'
import { MarketplaceBuilder } from '../compose/marketplace-builder.js'
import { foldedKey } from '../model/package-id.js'
import { install } from './install.js'
import { type Installation, projectOf } from './installation.js'
import { parseWanted } from './wanted-package.js'

const OTHER_OS = process.platform === 'linux' ? 'win32' : 'linux'

let work: string
let client: MarketplaceClient
let signer: ReturnType<MarketplaceClient['crypto']['generateKeypair']>
let place: Installation

async function publish(manifest: object): Promise<void> {
  const folder = await mkdtemp(join(work, 'source-'))
  await writeFile(join(folder, 'package.json'), JSON.stringify({ version: '1.0.0', ...manifest }))
  const { manifest: read, files } = await readPackageFolder(folder)
  await using archive = await packArchive(files)
  await client.publish({ metadata: read.metadata, signers: [signer] }, archive)
}

beforeAll(async () => {
  work = await mkdtemp(join(tmpdir(), 'ggen-install-test-'))
  client = new MarketplaceBuilder().withMemoryStorage().build()
  signer = client.crypto.generateKeypair()
  for (const version of ['1.0.0', '1.1.0']) await publish({ name: 'log', version })
  await publish({ name: 'web', dependencies: { log: '^1.0.0' } })
  await publish({ name: 'only-there' })
  await publish({ name: 'there', os: [OTHER_OS], dependencies: { 'only-there': '*' } })
  await publish({ name: 'needs-there', dependencies: { there: '*' } })
  const optional = { there: '*', 'needs-there': '*', log: '*' }
  await publish({ name: 'app', optionalDependencies: optional })
})

afterAll(async () => {
  await client.close()
  await rm(work, { recursive: true, force: true })
})

beforeEach(async () => {
  place = projectOf(await mkdtemp(join(work, 'project-')))
})

async function add(...names: string[]): Promise<string[]> {
  const wanted = names.map(parseWanted)
  const optional = new Set(wanted.map(({ ref }) => foldedKey(ref)))
  const { installed } = await install(client, place, { wanted, ...(names.length > 0 && { optional }) })
  return installed.map(({ locked }) => locked.id.name)
}

const lockPath = () => join(place.folder, 'ggen-market.lock')
const lockText = () => readFile(lockPath(), 'utf8')
const present = async () => (await readdir(place.packagesFolder)).sort()

test('optional packages for other platforms, and what only they need, are in the lock and not in the installation', async () => {
  expect((await add('app')).sort()).toEqual(['app', 'log'])
  expect(await present()).toEqual(['app', 'log'])
  const lock = await lockText()
  const { packages } = JSON.parse(lock) as { packages: { id: { name: string }; os?: string[] }[] }
  expect(packages.map(({ id, os }) => [id.name, os])).toEqual([
    ['app', undefined],
    ['log', undefined],
    ['needs-there', undefined],
    ['only-there', undefined],
    ['there', [OTHER_OS]],
  ])
  await rm(place.packagesFolder, { recursive: true })
  expect(await add()).toEqual(['app', 'log'])
  expect(await present()).toEqual(['app', 'log'])
  expect(await lockText()).toBe(lock)
})

test('what only an optional package for other platforms needs is installed once something else needs it', async () => {
  await add('app')
  expect(await add('only-there')).toEqual(['only-there'])
  expect(await present()).toEqual(['app', 'log', 'only-there'])
})

test.each(['there', 'needs-there'])(
  '%s, which does not run here, is refused if it is asked for itself',
  async (name) => {
    await expect(add(name)).rejects.toMatchObject({
      reason: 'UNSUPPORTED',
      message: expect.stringContaining(`supports only os ${OTHER_OS}`),
    })
    expect(await readdir(place.folder)).toEqual([])
  },
)

test('a lock that lacks a package and has one too many is completed; the versions that it names stay', async () => {
  await add('log@=1.0.0', 'web', 'only-there')
  const lock = JSON.parse(await lockText())
  const without = (name: string) => (each: { name?: string; id?: { name: string } }) =>
    (each.id ?? each).name !== name
  lock.requirements = lock.requirements.filter(without('only-there')).filter(without('log'))
  lock.packages = lock.packages.filter(without('web'))
  await writeFile(lockPath(), JSON.stringify(lock))
  expect((await add()).sort()).toEqual(['log', 'web'])
  const { packages } = JSON.parse(await lockText())
  expect(packages.map(({ id }: { id: object }) => id)).toEqual([
    { name: 'log', version: '1.0.0' },
    { name: 'web', version: '1.0.0' },
  ])
})
