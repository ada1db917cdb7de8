import { mkdtemp, rm } from 'node:fs/promises'
import { join } from 'node:path'
import { setTimeout as wait } from 'node:timers/promises'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { MarketplaceBuilder } from '../../src/compose/marketplace-builder.js'
import { parsePackageRef } from '../../src/model/package-id.js'
import { runCommand } from './command-line.js'
import { newSigner, packageFixture } from './package-fixture.js'
import { eventually, TestCluster } from './test-cluster.js'

const bob = newSigner()
let cluster: TestCluster
/** Between the two versions of acme/web. */
let theft: string
/** Has version 1.1.0 of acme/web in its lock. */
let project: string

/** A command of the admin ada. */
const cli = (args: readonly string[], json = true, workFolder = cluster.folder) =>
  runCommand(args, { endpoints: cluster.endpoints, work: join(cluster.folder, 'ada'), workFolder, json })
const newProject = () => mkdtemp(join(cluster.folder, 'project-'))
const clientOf = (endpoints = cluster.endpoints) => new MarketplaceBuilder().withCluster(endpoints).build()

async function publish(id: string): Promise<void> {
  await using client = clientOf()
  const { metadata, content } = await packageFixture(id)
  await client.publish({ metadata, signers: [bob] }, content)
}

beforeAll(async () => {
  cluster = await TestCluster.start(3)
  // Only the last node accepts this secret.
  const { dataFolder } = cluster.node(2).config
  const claimed = await runCommand(['access', 'claim', 'ada', '--data', dataFolder], {
    endpoints: cluster.endpoints,
    work: join(cluster.folder, 'ada'),
  })
  expect(claimed).toMatchObject({ code: 0 })
  await publish('acme/web@1.0.0')
  await wait(20)
  theft = new Date().toISOString()
  await wait(20)
  await publish('acme/web@1.1.0')
  await publish('acme/evil@1.0.0')
})
afterAll(() => cluster?.[Symbol.asyncDispose]())

test('a stolen key is revoked after a look at what ends with it; then no door serves what it signed since the theft', async () => {
  project = await newProject()
  const added = await cli(['add', 'acme/web'], true, project)
  expect(added.json.installed).toMatchObject([{ id: { version: '1.1.0' } }])

  const revoke = ['keys', 'revoke', bob.keyId, '--compromised-since', theft]
  expect(await cli(revoke, false)).toMatchObject({
    code: expect.not.toSatisfy((code: number) => code === 0),
    err: expect.stringMatching(
      /version npm:@acme\/evil@1\.0\.0\n.*version npm:@acme\/web@1\.1\.0\n[\s\S]*was not revoked/,
    ),
  })
  expect((await cli([...revoke, '--yes'])).json).toMatchObject({
    changed: true,
    distrusted: { versions: ['acme/evil@1.0.0', 'acme/web@1.1.0'], versionCount: 2 },
  })

  for (const endpoint of cluster.endpoints) {
    await using client = clientOf([endpoint])
    const web = parsePackageRef('acme/web')
    const latest = await client.get(web, { consistency: 'linearizable' })
    expect(latest.version.metadata.id.version).toBe('1.0.0')
    await expect(client.get({ ...web, version: '1.1.0' as never })).rejects.toMatchObject({
      reason: 'VERSION_DISTRUSTED',
      details: { keyId: bob.keyId, since: theft },
    })
    await expect(client.get(parsePackageRef('acme/evil'))).rejects.toMatchObject({
      reason: 'VERSION_DISTRUSTED',
    })
    const { versions } = await client.listVersions(web)
    expect(versions.map(({ id }) => id.version)).toEqual(['1.0.0'])
    await eventually('the search index has only the trusted version', async () => {
      const { total, hits } = await client.search({ query: 'acme' })
      return (total === 1 && hits.length === 1) || undefined
    })
  }
})

test('an installation names the reason, also from a lock that has the version', async () => {
  const why = /acme\/web@1\.1\.0 is distrusted: .*\n?.*use another version/
  const other = await newProject()
  expect((await cli(['add', 'acme/web@=1.1.0'], false, other)).err).toMatch(why)
  const added = await cli(['add', 'acme/web'], true, other)
  expect(added.json.installed).toMatchObject([{ id: { version: '1.0.0' } }])

  expect((await cli(['outdated'], false, project)).out).toMatch(why)
  await rm(join(project, '.ggen'), { recursive: true })
  expect((await cli(['add'], false, project)).err).toMatch(why)
  const replaced = await cli(['add', 'acme/web@1'], true, project)
  expect(replaced.json.installed).toMatchObject([{ id: { version: '1.0.0' } }])
})

test('a backup is complete, also with distrusted versions', async () => {
  const folder = join(cluster.folder, 'backup')
  expect(await cli(['cluster', 'backup', folder])).toMatchObject({ code: 0, json: { blobs: { count: 3 } } })
  expect((await cli(['cluster', 'backup', '--check', folder])).json).toMatchObject({ ok: true })
})

test('an account that does not exist is named before any question', async () => {
  for (const more of [[], ['--yes'], ['acme/']])
    expect(await cli(['access', 'revoke', 'nobody', ...more])).toMatchObject({
      code: 3,
      json: {
        error: { message: 'there is no account "nobody"', help: expect.stringContaining('access list') },
      },
    })
})

test('a wrong id, an unknown key and a wrong time are refused before anything is signed', async () => {
  for (const [args, message] of [
    [['bob'], 'is not the id of a key'],
    [['0123456789abcdef'], 'does not know key'],
    [[bob.keyId, '--compromised-since', 'yesterday'], 'is not a time'],
    [[bob.keyId, '--compromised-since', '2026-02-30'], 'is not a time'],
    [[bob.keyId, '--compromised-since', '2999-01-01'], 'is still to come'],
  ] as const)
    expect(await cli(['keys', 'revoke', ...args, '--yes'], false)).toMatchObject({
      err: expect.stringContaining(message),
    })
})
