import { mkdir, rm, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { signerOfToken } from '../../src/cli/command-context.js'
import { MarketplaceBuilder } from '../../src/compose/marketplace-builder.js'
import { CLUSTER_VERSION } from '../../src/model/command.js'
import { TokenIssuer } from '../registry/token-issuer.js'
import { type RunOptions, runCommand } from './command-line.js'
import { LogLines, startGateway } from './gateway-fixture.js'
import { newSigner } from './package-fixture.js'
import { eventually, TestCluster } from './test-cluster.js'

let cluster: TestCluster
const path = (name: string) => join(cluster.folder, name)

/** Runs a command as the admin. */
async function run(line: string, more: Partial<RunOptions> = {}) {
  return (await runCommand(line.split(' '), { endpoints: cluster.endpoints, work: path('ada'), ...more }))
    .json
}

async function must(line: string, more: Partial<RunOptions> = {}) {
  const json = await run(line, more)
  expect([line, json.error]).toEqual([line, undefined])
  return json
}

beforeAll(async () => {
  cluster = await TestCluster.start(1)
  await eventually(
    'the cluster version rises',
    async () => (await run('cluster status')).clusterVersion === CLUSTER_VERSION || undefined,
  )
  await must(`access claim ada --data ${cluster.node(0).config.dataFolder}`)
  await must('access mode private')
  await mkdir(path('pay'))
  await writeFile(path('pay/package.toml'), '[package]\nname = "payroll/pay"\nversion = "1.0.0"\n')
  await must(`publish ${path('pay')}`)
  await must('access restrict @payroll')
})
afterAll(() => cluster?.[Symbol.asyncDispose]())

async function backUp(more: Partial<RunOptions>, flags = '') {
  await rm(path('copy'), { recursive: true, force: true })
  const { blobs, error } = await run(`cluster backup ${path('copy')}${flags}`, {
    work: path('nobody'),
    ...more,
  })
  return blobs?.count ?? error.message
}

test('a token backs up only with the right, and then also restricted packages', async () => {
  const { token, keyId } = await must('token create nightly --service --backup')
  const env = { GGEN_MARKET_TOKEN: token }
  expect(await backUp({ env })).toBe(1)
  await must(`access backups deny nightly --token ${keyId}`)
  expect(await backUp({ env })).toBe(`token ${keyId} of nightly is not allowed to take backups`)
})

test('the claim secret of a node allows a backup, also through a gateway and after a restart', async () => {
  const own = ` --data ${cluster.node(0).config.dataFolder}`
  await cluster.stopNode(0)
  await cluster.startNode(0)
  await cluster.ready(0)
  await using gateway = await startGateway(cluster.endpoints, new LogLines())
  expect([await backUp({}, own), await backUp({ endpoints: [gateway.publicUrl] }, own)]).toEqual([1, 1])
  expect(await backUp({}, ` --data ${path('pay')}`)).toMatch(/^cannot read .*claim-secret: ENOENT/)
  await writeFile(path('pay/claim-secret'), 'of another node')
  expect(await backUp({}, ` --data ${path('pay')}`)).toMatch(/is not the secret of/)
})

test('`access restored --log` takes away again what was taken away after the backup, and nothing else', async () => {
  await using issuer = await TokenIssuer.start()
  const sso = `sso set ${issuer.address} --client-id registry --private-network`
  const invite = async (words: string) =>
    (await must(`invite ${words} --url http://localhost`)).invitations[0].link
  await must('team create web')
  const accept = async (name: string, link: string, endpoints = cluster.endpoints) => {
    const key = signerOfToken(link.slice(link.indexOf('ggm_')), 'link')
    await using client = new MarketplaceBuilder().withCluster(endpoints).withIdentity(key).build()
    await client.people.accept(key, name, newSigner())
  }
  for (const name of ['bob', 'cy']) await accept(name, await invite(`${name} --team web`))
  const link = await invite('dan')
  for (const line of [
    'team remove web cy',
    'team add web cy',
    'access backups allow bob',
    `${sso} --allow hd=a --allow hd=b`,
    'sso map staff web',
    'policy retention @legal old --keep-last 3 --yes',
    `cluster backup ${path('saved')}`,
    'team remove web bob',
    'access restrict @legal',
    'access backups deny bob',
    'sso unmap staff web',
    `${sso} --allow hd=b --allow hd=c`,
  ])
    await must(line)
  await accept('dan', link)
  const later = await must('token create nightly --service --backup')
  await must(`access backups deny nightly --token ${later.keyId}`)
  await writeFile(path('log.json'), JSON.stringify(await must('access log')))

  await using restored = await TestCluster.make(1)
  const { dataFolder, listen } = restored.node(0).config
  const member = [
    '--node-id',
    'node-1',
    '--data',
    dataFolder,
    '--member',
    `node-1=${listen.peer},${listen.client}`,
  ]
  await runCommand(['cluster', 'restore', path('saved'), ...member, '--cluster-token', 'integration tests'], {
    work: path('ada'),
  })
  await restored.startNode(0)
  await restored.ready(0)
  const there = { endpoints: restored.endpoints }
  await must('login', there)
  expect(await must(`access restored --log ${path('log.json')}`, there)).toMatchObject({
    repeated: 6,
    resumedAccess: expect.arrayContaining([
      expect.stringMatching(/^bob: /),
      `SSO at ${issuer.address}: hd=b`,
    ]),
    resumedRules: [expect.stringContaining('@legal, rule old')],
  })
  expect((await must('team list', there)).teams).toMatchObject([{ members: [{ name: 'cy' }] }])
  expect((await must('access backups', there)).holders).not.toContainEqual({ account: 'bob', why: 'allowed' })
  const { token } = await must('token create look', there)
  await using admin = new MarketplaceBuilder()
    .withCluster(restored.endpoints)
    .withIdentity(signerOfToken(token, 'token'))
    .build()
  expect(await admin.people.settings()).toMatchObject({
    restrictedScopes: ['legal/', 'payroll/'],
    ssoRules: [{ allow: ['hd=b'], teams: [] }],
  })
  await expect(accept('dan', link, restored.endpoints)).rejects.toMatchObject({
    message: expect.stringContaining('used or revoked'),
  })
})
