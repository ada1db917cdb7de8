import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { crc32 } from 'node:zlib'
import Database from 'better-sqlite3'
import { MarketplaceBuilder, packArchive, parsePackageRef, readPackageFolder } from 'ggen-marketplace'
import { afterEach, beforeEach, expect, test } from 'vitest'
import { addPythonRelease, expectPythonRelease, PYTHON_FILES } from '../../test/python-release.js'
import { withSqlite } from './index.js'

let folder = ''
beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'ggen-sqlite-'))
})
afterEach(() => rm(folder, { recursive: true }))

const open = () => new MarketplaceBuilder().withBackend(withSqlite(join(folder, 'registry.db'))).build()

async function publish(client, version, signer) {
  const source = join(folder, version)
  await mkdir(source)
  const manifest = `[package]\nnamespace = "tour"\nname = "hello"\nversion = "${version}"\nlicense = "MIT"\n`
  await writeFile(join(source, 'package.toml'), manifest)
  const { manifest: read, files } = await readPackageFolder(source)
  await using archive = await packArchive(files)
  return client.publish({ metadata: read.metadata, signers: [signer] }, archive)
}

/** Asks as another program does. */
function ask(query) {
  const database = new Database(join(folder, 'registry.db'), { readonly: true })
  try {
    return database.prepare(query).all()
  } finally {
    database.close()
  }
}

test('other programs read packages and versions, while the registry runs and afterwards', async () => {
  const latest = () => ask('SELECT package, latest, versions, license FROM packages')
  {
    await using client = open()
    const signer = client.crypto.generateKeypair()
    await publish(client, '1.0.0', signer)
    const { id } = await publish(client, '1.1.0+linux', signer)
    expect(latest()).toEqual([{ package: 'tour/hello', latest: '1.1.0+linux', versions: 2, license: 'MIT' }])
    await client.yank(id, 'too quiet', signer)
    expect(latest()).toMatchObject([{ latest: '1.0.0', versions: 2 }])
  }
  const versions = `SELECT version, yanked, yank_reason AS why, sha256 IN (SELECT sha256 FROM registry_files) AS isHere,
    abs(julianday(published_at) - julianday('now')) < 1 AS isNew FROM versions ORDER BY version`
  expect(ask(versions)).toEqual([
    { version: '1.0.0', yanked: 0, why: null, isHere: 1, isNew: 1 },
    { version: '1.1.0+linux', yanked: 1, why: 'too quiet', isHere: 1, isNew: 1 },
  ])
  await using again = open()
  expect((await again.getVerified(parsePackageRef('tour/hello'))).version.yanked).toBe(false)
})

test('a Python release is one row, and has all its files after a restart', async () => {
  {
    await using client = open()
    await addPythonRelease(client)
  }
  const size = PYTHON_FILES.reduce((sum, { bytes }) => sum + bytes.length, 0)
  expect(ask('SELECT package, version, size_bytes AS size FROM versions')).toEqual([
    { package: 'pypi:demo', version: '1.0+cpu', size },
  ])
  await using again = open()
  await expectPythonRelease(again)
})

test('tables that were not finished are made anew at the next start', async () => {
  {
    await using client = open()
    await publish(client, '1.0.0', client.crypto.generateKeypair())
  }
  const database = new Database(join(folder, 'registry.db'))
  database.exec("DELETE FROM packages; DELETE FROM versions; INSERT INTO registry_renewal VALUES (x'')")
  database.close()
  const store = await withSqlite(join(folder, 'registry.db')).openState({ logger: {} })
  expect(ask('SELECT package, version FROM versions')).toEqual([{ package: 'tour/hello', version: '1.0.0' }])
  expect(ask('SELECT package FROM packages')).toHaveLength(1)
  expect(ask('SELECT * FROM registry_renewal')).toEqual([])
  await store[Symbol.asyncDispose]()
})

test('once a key was stolen, all rows are made anew while the registry runs', async () => {
  {
    await using client = open()
    await publish(client, '1.0.0', client.crypto.generateKeypair())
  }
  const store = await withSqlite(join(folder, 'registry.db')).openState({ logger: {} })
  const database = new Database(join(folder, 'registry.db'))
  database.exec('DELETE FROM versions')
  database.close()
  // The record that says when stolen keys were in use: three numbers, and the checksum of its key and itself.
  const key = Buffer.of(0x21, 8)
  const value = Buffer.alloc(7)
  value.writeUInt32LE(crc32(value.subarray(0, 3), crc32(key)), 3)
  await store.write([{ type: 'put', key, value }], { sync: true })
  await expect.poll(() => ask('SELECT version FROM versions')).toEqual([{ version: '1.0.0' }])
  await expect.poll(() => ask('SELECT * FROM registry_renewal')).toEqual([])
  await store[Symbol.asyncDispose]()
})
