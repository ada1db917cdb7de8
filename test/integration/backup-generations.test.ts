import { readdir, rm } from 'node:fs/promises'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { toAccountName } from '../../src/access/account-name.js'
import { MarketplaceBuilder } from '../../src/compose/marketplace-builder.js'
import { restore } from '../../src/disaster/restore.js'
import { drawHistoryId } from '../../src/disaster/survivor.js'
import { parsePackageId } from '../../src/model/package-id.js'
import { changes } from '../state/access.js'
import { runCommand } from './command-line.js'
import { newSigner, packageFixture } from './package-fixture.js'
import { countIn, TakedownSite } from './takedown-site.js'
import { TestCluster } from './test-cluster.js'

const signer = newSigner()
const folderOf = (cluster: TestCluster) => join(cluster.folder, 'backup')
const backUp = (cluster: TestCluster, ...flags: string[]) =>
  runCommand(['cluster', 'backup', folderOf(cluster), ...flags], {
    work: join(cluster.folder, 'work'),
    endpoints: cluster.endpoints,
  })

async function publish(cluster: TestCluster, id: string): Promise<void> {
  await using client = cluster.client()
  const { metadata, content } = await packageFixture(id)
  await client.publish({ metadata, signers: [signer] }, content)
}

/** The only node loses its disk, and starts with the same settings: empty, or from a generation. */
async function loseDisk(cluster: TestCluster, generation?: string) {
  const { nodeId, dataFolder, clusterToken, listen } = cluster.node(0).config
  await cluster.stopNode(0)
  await rm(dataFolder, { recursive: true })
  const seed = { clusterToken, members: [{ id: nodeId, address: listen.peer }] }
  const target = { nodeId, dataFolder, seed, historyId: drawHistoryId() }
  const restored =
    generation === undefined ? undefined : await restore(join(folderOf(cluster), generation), target)
  await cluster.startNode(0)
  await cluster.ready(0)
  return restored
}

async function lastBackupMs(cluster: TestCluster) {
  await using client = cluster.client()
  return (await client.clusterStatus()).nodes[0]?.backupMs
}

test('a registry that was founded again replaces no backup, even with more entries; after a restore, backups go on', async () => {
  await using cluster = await TestCluster.start(1)
  await publish(cluster, 'acme/precious@1.0.0')
  const [good] = (await backUp(cluster)).json.generations
  await loseDisk(cluster)
  expect((await backUp(cluster)).json.error.reason).toBe('CLUSTER_MISMATCH')
  for (let minor = 0; minor < 8; minor++) await publish(cluster, `acme/other@1.${minor}.0`)
  expect((await backUp(cluster)).json.error.reason).toBe('CLUSTER_MISMATCH')
  expect(await lastBackupMs(cluster)).toBeUndefined()

  const tight = ['--keep', '1', '--keep-weekly', '0']
  await backUp(cluster, '--yes', ...tight)
  const { generations, diverged } = (await backUp(cluster, ...tight)).json
  expect([generations.length, diverged]).toEqual([2, [good]])

  expect((await loseDisk(cluster, good))?.blobs.count).toBe(1)
  expect((await backUp(cluster)).json.diverged).toEqual([generations[1]])
  await rm(join(folderOf(cluster), `${generations[1]}.manifest`))
  await backUp(cluster)
  const files = await readdir(join(folderOf(cluster), 'blobs'), { recursive: true, withFileTypes: true })
  expect(files.filter((entry) => entry.isFile())).toHaveLength(1)
})

test('two runs at once leave an intact folder, and the time of the backup outlasts a restart', async () => {
  await using cluster = await TestCluster.start(1)
  await publish(cluster, 'acme/web@1.0.0')
  for (const { json } of await Promise.all([backUp(cluster), backUp(cluster)]))
    expect([undefined, 'FOLDER_LOCKED']).toContain(json.error?.reason)
  expect((await backUp(cluster, '--check')).json.ok).toBe(true)
  const atMs = await lastBackupMs(cluster)
  expect(atMs).toBeGreaterThan(0)
  await cluster.stopNode(0)
  await cluster.startNode(0)
  expect(await lastBackupMs(cluster)).toBe(atMs)
})

test('with a lost file the rest is backed up and restored, the package is named, and the backup does not count', async () => {
  await using cluster = await TestCluster.start(1)
  for (const name of ['unlucky', 'needed']) await publish(cluster, `acme/${name}@1.0.0`)
  await using client = cluster.client()
  const digest = (await client.get(parsePackageId('acme/unlucky@1.0.0'))).version.content?.sha256 ?? ''
  await rm(join(cluster.node(0).config.dataFolder, 'blobs', digest.slice(0, 2), digest.slice(2)))
  const { code, json } = await backUp(cluster)
  expect([code, json.lost]).toEqual([6, ['acme/unlucky@1.0.0']])
  expect(await lastBackupMs(cluster)).toBeUndefined()
  expect(await loseDisk(cluster, 'latest')).toMatchObject({ blobs: { count: 1 }, lost: json.lost })
})

test('an earlier generation restores with later takedowns, revocations and lowered roles, and with nothing that was given', async () => {
  await using site = await TakedownSite.start(await TestCluster.start(1))
  const { cluster } = site
  const secret = await site.publish('@acme/web@1.0.0')
  await site.publish('@acme/web@1.0.1')
  const keys = { bob: newSigner(), eve: newSigner(), tom: newSigner() }
  for (const [name, { publicKey }] of Object.entries(keys)) {
    await site.change({ action: 'addAccount', name: toAccountName(name), kind: 'person', publicKey })
    await site.change(changes.grant(name, name === 'tom' ? 'reader' : 'admin'))
  }
  const [first] = (await backUp(cluster)).json.generations
  await site.takeDown('acme/web@1.0.0')
  await site.change(changes.grant('bob', 'reader'))
  await site.change(changes.grant('tom', 'admin'))
  await site.change({ action: 'revokeKey', keyId: keys.eve.keyId })
  await site.change(changes.mode('private'))
  expect((await backUp(cluster)).json.generations).toContain(first)
  expect(await countIn(folderOf(cluster), secret)).toBe(0)
  await site.must(`cluster backup --check ${join(folderOf(cluster), first)}`)

  expect(await loseDisk(cluster, first)).toMatchObject({ repeated: 4, notRepeated: [], lost: [] })
  await using admin = site.admin()
  for (const name of ['bob', 'tom'])
    expect((await admin.access.account(name)).roles).toMatchObject([{ role: 'reader' }])
  expect((await admin.access.whoAmI()).mode).toBe('private')
  await expect(admin.get(parsePackageId('acme/web@1.0.0'))).rejects.toMatchObject({ reason: 'PURGED' })
  await using eve = new MarketplaceBuilder().withCluster(cluster.endpoints).withIdentity(keys.eve).build()
  await expect(eve.get(parsePackageId('acme/web@1.0.1'))).rejects.toMatchObject({ reason: 'KEY_REVOKED' })
  await site.must('cluster verify')

  // What an admin gives back after a restore stays in the next one.
  await site.change(changes.grant('bob', 'admin'))
  expect((await backUp(cluster)).code).toBe(0)
  expect(await loseDisk(cluster, 'latest')).toMatchObject({ repeated: 0 })
})

test('a missing access log fails the check, a restore names it, and the next backup writes it again', async () => {
  await using cluster = await TestCluster.start(1)
  await publish(cluster, 'acme/web@1.0.0')
  await backUp(cluster)
  const [file = ''] = (await readdir(folderOf(cluster))).filter((name) => name.startsWith('access-log-'))
  await rm(join(folderOf(cluster), file))

  const { code, json } = await backUp(cluster, '--check')
  expect([code, json.damaged]).toEqual([6, [{ file, what: 'it is missing' }]])
  expect((await loseDisk(cluster, 'latest'))?.notRepeated).toEqual([expect.stringContaining(file)])
  await backUp(cluster)
  expect((await backUp(cluster, '--check')).json.ok).toBe(true)
})

test('a job warns before its token expires, and after a restore the refusal names the cure', async () => {
  await using site = await TakedownSite.start(await TestCluster.start(1))
  const { cluster } = site
  const jobFor = async (days: number) => {
    const { token } = await site.must(`token create job${days} --service --backup --until ${days}`)
    const options = {
      work: join(cluster.folder, 'job'),
      endpoints: cluster.endpoints,
      env: { GGEN_MARKET_TOKEN: token },
      json: false,
    }
    return () => runCommand(['cluster', 'backup', folderOf(cluster)], options)
  }
  const [soon, late] = [await jobFor(13), await jobFor(15)]
  expect(await soon()).toMatchObject({ code: 0, err: expect.stringContaining('expires at') })
  expect(await late()).toMatchObject({ code: 0, err: expect.not.stringContaining('expires at') })
  await loseDisk(cluster, 'latest')
  expect((await late()).err).toContain('ggen-market access restored')
})
