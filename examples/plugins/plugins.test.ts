import { execFileSync } from 'node:child_process'
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import {
  MarketplaceBuilder,
  type MarketplaceClient,
  type PackageMetadata,
  parsePackageId,
  parsePackageRef,
  type Signer,
} from 'ggen-marketplace'
import { afterAll, beforeAll, expect, test } from 'vitest'

const here = fileURLToPath(new URL('.', import.meta.url))
let folder: string
let client: MarketplaceClient
let signer: Signer

beforeAll(async () => {
  execFileSync(process.execPath, [join(here, 'build.mjs')], { stdio: 'inherit' })
  folder = await mkdtemp(join(tmpdir(), 'ggen-plugins-'))
  const { default: nameRule } = await import(join(here, 'name-rule.mjs'))
  client = new MarketplaceBuilder()
    .withLocalRegistry(folder)
    .withPlugin(nameRule)
    .withPlugin({
      name: 'license-rule',
      wasm: join(here, 'out/license-rule.wasm'),
      settings: { allowed: 'MIT,Apache-2.0' },
    })
    .withPlugin({ name: 'quality-score', wasm: join(here, 'out/quality-score.wasm') })
    .build()
  signer = client.crypto.generateKeypair()
}, 300_000)

afterAll(async () => {
  await client?.close()
  await rm(folder, { recursive: true, force: true })
})

const publish = (id: string, fields: Partial<PackageMetadata> = {}, to = client) =>
  to.register({
    metadata: {
      id: parsePackageId(id),
      kind: 'library',
      authors: [],
      keywords: [],
      categories: [],
      capabilities: [],
      dependencies: [],
      ...fields,
    },
    signers: [signer],
  })

test('the license rule, in Go, lets in what its setting allows', async () => {
  await publish('acme/web@1.0.0', { license: 'MIT' })
  await publish('acme/web@1.0.1', { license: '(GPL-3.0-only OR Apache-2.0)' })
  await expect(publish('acme/web@1.0.2', { license: 'GPL-3.0-only' })).rejects.toMatchObject({
    reason: 'PUBLISH_REFUSED',
    message: 'plugin license-rule refuses acme/web@1.0.2: the license GPL-3.0-only is not allowed here',
    help: 'use one of MIT, Apache-2.0',
  })
  await expect(publish('acme/web@1.0.2')).rejects.toThrow('it names no license')
})

test('without its setting, the license rule asks for it', async () => {
  await using unset = new MarketplaceBuilder()
    .withLocalRegistry(join(folder, 'unset'))
    .withPlugin({ name: 'license-rule', wasm: join(here, 'out/license-rule.wasm') })
    .build()
  await expect(publish('acme/web@1.0.0', { license: 'MIT' }, unset)).rejects.toMatchObject({
    help: 'ask an admin to give this plugin the setting allowed',
  })
})

test('the name rule, in JavaScript, wants names that say something', async () => {
  await expect(publish('acme/test-2@1.0.0', { license: 'MIT' })).rejects.toThrow(
    'plugin name-rule refuses acme/test-2@1.0.0: test-2 does not say what it is for',
  )
  await expect(publish('web@1.0.0', { license: 'MIT' })).rejects.toMatchObject({ help: 'name it TEAM/web' })
})

test('the score, in AssemblyScript, is a part of the quality', async () => {
  const scored = async (id: string) =>
    (await client.quality(parsePackageRef(id))).parts.find(({ name }) => name === 'quality-score')
  await publish('acme/bare@1.0.0', { license: 'MIT' })
  await publish('acme/full@1.0.0', {
    license: 'MIT',
    authors: ['Ada'],
    repository: 'https://git.example/acme/full',
  })
  expect(await scored('acme/bare')).toMatchObject({ score: 0, advice: 'name the authors' })
  expect(await scored('acme/full')).toMatchObject({ score: 1 })
})
