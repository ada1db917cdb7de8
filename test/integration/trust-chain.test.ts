import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from 'vitest'
import type { AccessChange } from '../../src/access/access-change.js'
import { toAccountName } from '../../src/access/account-name.js'
import { MarketplaceBuilder } from '../../src/compose/marketplace-builder.js'
import { install } from '../../src/install/install.js'
import { projectOf } from '../../src/install/installation.js'
import { parseWanted } from '../../src/install/wanted-package.js'
import type { Signer } from '../../src/interface/crypto-verifier.js'
import { changes } from '../state/access.js'
import { runCommand } from './command-line.js'
import { newSigner, packageFixture } from './package-fixture.js'
import { TestCluster } from './test-cluster.js'

const { claim, grant } = changes
const [ada, bob, carl, dora] = [newSigner(), newSigner(), newSigner(), newSigner()]
let cluster: TestCluster

async function change(made: AccessChange, secret?: string): Promise<void> {
  await using client = new MarketplaceBuilder().withCluster(cluster.endpoints).withIdentity(ada).build()
  await client.access.change(ada, made, secret)
}

async function publish(id: string, signer: Signer): Promise<void> {
  await using client = new MarketplaceBuilder().withCluster(cluster.endpoints).withIdentity(signer).build()
  const { metadata, content } = await packageFixture(id)
  await client.publish({ metadata, signers: [signer] }, content)
}

const newProject = () => mkdtemp(join(cluster.folder, 'project-'))
const lockOf = (project: string) => join(project, 'ggen-market.lock')
const cli = (project: string, args: readonly string[], json = true) =>
  runCommand(args, { endpoints: cluster.endpoints, work: cluster.folder, workFolder: project, json })

beforeAll(async () => {
  cluster = await TestCluster.start(3)
  await publish('old/kit@1.0.0', dora)
  const secret = await readFile(join(cluster.node(0).config.dataFolder, 'claim-secret'), 'utf8')
  await using first = new MarketplaceBuilder()
    .withCluster(cluster.endpoints.slice(0, 1))
    .withIdentity(ada)
    .build()
  await first.access.change(ada, claim('ada'), secret.trim())
  for (const [name, { publicKey }] of Object.entries({ bob, carl })) {
    await change({ action: 'addAccount', name: toAccountName(name), kind: 'person', publicKey })
    await change(grant(name, 'publisher', 'acme/'))
  }
  await publish('acme/web@1.0.0', bob)
  await publish('acme/web@1.1.0', carl)
})
afterAll(() => cluster?.[Symbol.asyncDispose]())

test('add shows who allowed the signer, and the lock pins the first admin: another signer below it is no obstacle', async () => {
  const project = await newProject()
  const added = await cli(project, ['add', 'acme/web@=1.0.0'], false)
  expect(added).toMatchObject({
    code: 0,
    out: expect.stringContaining('allowed: ada (admin) > bob (publisher of acme/)\n'),
  })
  const lock = JSON.parse(await readFile(lockOf(project), 'utf8'))
  expect(lock.packages[0]).toMatchObject({ keyIds: [bob.keyId], root: { keyId: ada.keyId } })
  expect((await cli(project, ['add', 'acme/web@=1.1.0'])).json.installed[0].allowedBy).toEqual([
    { name: 'ada', role: 'admin', scope: '*' },
    { name: 'carl', role: 'publisher', scope: 'acme/' },
  ])
  await rm(join(project, '.ggen'), { recursive: true })
  expect((await cli(project, ['add'])).code).toBe(0)
})

test('a lock that pins another root is refused, with what to do', async () => {
  const project = await newProject()
  await cli(project, ['add', 'acme/web@^1.0.0'])
  const text = await readFile(lockOf(project), 'utf8')
  await writeFile(lockOf(project), text.replaceAll(ada.keyId, dora.keyId))
  for (const command of [['add'], ['add', 'acme/web@=1.0.0'], ['add', 'acme/web']])
    expect(await cli(project, command, false)).toMatchObject({
      code: 6,
      err: expect.stringContaining(`run \`ggen-market keys trust ${ada.keyId}\``),
    })
  expect((await cli(project, ['keys', 'trust', ada.keyId])).json).toMatchObject({ changed: true })
  expect((await cli(project, ['keys', 'list'])).json.trusted).toEqual([ada.keyId])
  expect((await cli(project, ['add', 'acme/web'])).code).toBe(0)
  expect(await readFile(lockOf(project), 'utf8')).toContain(ada.keyId)
  expect((await cli(project, ['keys', 'trust', ada.keyId, '--remove'])).json).toMatchObject({ changed: true })
})

test('a package from before the claim, and its lock, pin the key of its owner', async () => {
  const project = await newProject()
  expect((await cli(project, ['add', 'old/kit'])).code).toBe(0)
  const before = JSON.parse(await readFile(lockOf(project), 'utf8'))
  expect(before.packages[0].keyIds).toEqual([dora.keyId])
  expect(before.packages[0]).not.toHaveProperty('root')
  await change(grant('carl', 'publisher', 'old/kit'))
  await publish('old/kit@1.1.0', dora)
  expect((await cli(project, ['update'])).json.updated).toHaveLength(1)
  await publish('old/kit@1.2.0', carl)
  expect(await cli(project, ['update'], false)).toMatchObject({
    code: 6,
    err: expect.stringContaining('so far accepted only'),
  })
})

test('a key that the registry revoked publishes nothing more; a program can also refuse what it signed before', async () => {
  await change({ action: 'revokeKey', keyId: bob.keyId })
  await expect(publish('acme/web@1.2.0', bob)).rejects.toMatchObject({ reason: 'KEY_REVOKED' })
  expect((await cli(await newProject(), ['add', 'acme/web@=1.0.0'])).code).toBe(0)
  await using client = new MarketplaceBuilder().withCluster(cluster.endpoints).build()
  client.crypto.revokeKey?.(bob.keyId)
  const add = async (name: string) =>
    install(client, projectOf(await newProject()), { wanted: [parseWanted(name)] })
  await expect(add('acme/web@=1.0.0')).rejects.toMatchObject({
    reason: 'VERIFICATION_FAILED',
    details: { trust: 'revoked' },
  })
  expect((await add('acme/web@=1.1.0')).installed).toHaveLength(1)
})
