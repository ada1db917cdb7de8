import { createHash, randomBytes } from 'node:crypto'
import { mkdir, readFile, writeFile } from 'node:fs/promises'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { EXIT } from '../../src/cli/exit-code.js'
import { MarketplaceBuilder } from '../../src/compose/marketplace-builder.js'
import { silentLogger } from '../../src/runtime/logger.js'
import { Ed25519Signer } from '../../src/trust/signer.js'
import { formatToken } from '../../src/trust/token-text.js'
import { buildFaultyPlugin } from '../plugins/faulty-plugin.js'
import { changes } from '../state/access.js'
import { runCommand } from './command-line.js'
import { bodyOf, crateOf } from './crate-fixture.js'
import { publishBody, startGateway } from './gateway-fixture.js'
import { OddUpstream } from './odd-upstream.js'
import { TestCluster } from './test-cluster.js'

const seed = randomBytes(32)
let cluster: TestCluster
let work: string

const cli = (...args: readonly string[]) =>
  runCommand(args, { work, endpoints: cluster.endpoints, env: { GGEN_MARKET_TOKEN: formatToken(seed) } })

async function folderOf(name: string, fields = '', files: Readonly<Record<string, Uint8Array>> = {}) {
  const folder = join(work, name)
  await mkdir(folder, { recursive: true })
  const manifest = `[package]\nnamespace = "acme"\nname = "${name}"\nversion = "1.0.0"\n${fields}`
  for (const [file, bytes] of Object.entries({ 'package.toml': manifest, ...files }))
    await writeFile(join(folder, file), bytes)
  return folder
}

beforeAll(async () => {
  cluster = await TestCluster.start(1)
  work = join(cluster.folder, 'ada')
  await mkdir(work)
  const signer = Ed25519Signer.fromSeed(seed)
  const secret = await readFile(join(cluster.node(0).config.dataFolder, 'claim-secret'), 'utf8')
  await using client = new MarketplaceBuilder().withCluster(cluster.endpoints).withIdentity(signer).build()
  await client.access.change(signer, changes.claim('ada'), secret.trim())
})
afterAll(() => cluster?.[Symbol.asyncDispose]())

test('a rule stops packages of the command line and of npm, and a test says so before', async () => {
  const set = [
    'policy',
    'set',
    'acme',
    '--licenses',
    'MIT,Apache-2.0',
    '--names',
    'w*',
    '--require',
    'license',
  ]
  expect((await cli(...set)).json).toMatchObject({
    policy: { licenses: ['Apache-2.0', 'MIT'], names: ['w*'], required: ['license'] },
  })
  expect((await cli('policy', 'list')).json.policies).toHaveLength(1)
  const [bad, good] = [
    await folderOf('web', 'license = "GPL-3.0"\n'),
    await folderOf('wiki', 'license = "MIT"\n'),
  ]
  for (const command of [
    ['policy', 'test', bad],
    ['publish', bad],
  ])
    expect(await cli(...command)).toMatchObject({
      code: EXIT.conflict,
      json: { error: { reason: 'PUBLISH_REFUSED', message: expect.stringContaining('"GPL-3.0"') } },
    })
  expect((await cli('policy', 'test', good)).json).toMatchObject({ allowed: true })
  expect((await cli('publish', good)).json).toMatchObject({ created: true })
  expect((await cli('policy', 'test', 'acme/wiki')).json).toMatchObject({ allowed: true })
  await using gateway = await startGateway(cluster.endpoints, silentLogger)
  const { body } = await publishBody('@acme/kit', '1.0.0')
  const answer = await fetch(`${gateway.publicUrl}/npm/@acme%2fkit`, {
    method: 'PUT',
    headers: { authorization: `Bearer ${formatToken(seed)}`, 'content-type': 'application/json' },
    body: JSON.stringify(body),
  })
  expect(await answer.json()).toMatchObject({
    reason: 'PUBLISH_REFUSED',
    error: expect.stringContaining('its name "kit" does not fit w*'),
  })
  expect((await cli('policy', 'remove', 'acme')).json).toMatchObject({ changed: true, policy: { names: [] } })
})

test.each([
  [['--licenses', 'GPLv3'], '"GPLv3" is not the identifier of a license'],
  [['--names', '@acme/web'], 'has a namespace'],
  [['--require', 'stars'], '"stars" is nothing that a rule can require'],
  [['--min-dependency-age', 'soon'], '"soon" is not a number of days from 1 to 3650'],
  [[], 'no rule is named'],
])('the rule %j is refused before it is sent', async (options, message) => {
  expect(await cli('policy', 'set', 'acme', ...options)).toMatchObject({
    code: EXIT.usage,
    json: { error: { message: expect.stringContaining(message) } },
  })
})

test('a rule stops crates of cargo', async () => {
  await cli('policy', 'set', 'crates', '--licenses', 'Apache-2.0')
  await using gateway = await startGateway(cluster.endpoints, silentLogger)
  const publish = async () =>
    fetch(`${gateway.publicUrl}/cargo/api/v1/crates/new`, {
      method: 'PUT',
      headers: { authorization: formatToken(seed) },
      body: new Uint8Array(
        bodyOf({ name: 'small', vers: '1.0.0', deps: [] }, await crateOf('small', '1.0.0')),
      ),
    })
  const refused = await publish()
  expect([refused.status, await refused.json()]).toMatchObject([
    409,
    { errors: [{ detail: expect.stringContaining('"MIT"') }] },
  ])
  await cli('policy', 'remove', 'crates')
  expect((await publish()).status).toBe(200)
})

test('an import from another registry names what a rule stops, and brings the rest', async () => {
  const licenses = { '1.0.0': 'MIT', '1.1.0': 'GPL-3.0' }
  const archives = new Map<string, Uint8Array>()
  for (const [version, license] of Object.entries(licenses))
    archives.set(version, (await publishBody('@moved/web', version, { manifest: { license } })).archive)
  const source = createServer(({ url = '', headers }, answer) => {
    const archive = archives.get(url.slice(1))
    if (archive !== undefined) return answer.end(archive)
    const versions = [...archives].map(([version, bytes]) => {
      const integrity = `sha512-${createHash('sha512').update(bytes).digest('base64')}`
      const dist = { tarball: `http://${headers.host}/${version}`, integrity }
      return [version, { name: '@moved/web', version, dist }]
    })
    return answer.end(JSON.stringify({ name: '@moved/web', versions: Object.fromEntries(versions) }))
  })
  await new Promise<void>((resolve) => source.listen(0, '127.0.0.1', resolve))
  try {
    await cli('policy', 'set', 'moved', '--licenses', 'MIT')
    const { port } = source.address() as AddressInfo
    expect((await cli('import', 'registry', `http://127.0.0.1:${port}`, '@moved/web')).json).toMatchObject({
      published: 1,
      refused: [{ package: '@moved/web', version: '1.1.0', reason: 'PUBLISH_REFUSED' }],
    })
  } finally {
    source.close()
  }
})

test('all nodes run a plugin that an admin adds', async () => {
  const wasm = await buildFaultyPlugin()
  await cli('publish', await folderOf('rule', 'kind = "plugin"\n', { 'plugin.wasm': wasm }))
  await cli('publish', await folderOf('seen'))
  const plugin = 'acme/rule@1.0.0'
  expect(await cli('plugin', 'test', plugin, 'acme/seen@1.0.0', '--set', 'does=repeat')).toMatchObject({
    code: EXIT.conflict,
    json: { refusal: { message: expect.stringContaining('plugin rule refuses acme/seen@1.0.0: got') } },
  })
  expect((await cli('plugin', 'add', plugin, '--set', 'does=repeat')).json).toMatchObject({
    changed: true,
    plugin: { name: 'rule', package: plugin },
  })
  expect((await cli('plugin', 'list')).json.plugins).toMatchObject([{ settings: { does: 'repeat' } }])
  const refused = await folderOf('refused')
  expect(await cli('publish', refused)).toMatchObject({
    code: EXIT.conflict,
    json: { error: { message: expect.stringContaining('plugin rule refuses acme/refused@1.0.0') } },
  })
  expect((await cli('plugin', 'remove', plugin)).json.error.help).toContain('probably rule;')
  expect((await cli('plugin', 'remove', 'rule')).json).toMatchObject({ changed: true })
  expect((await cli('publish', refused)).json).toMatchObject({ created: true })
})

test('an upstream for some names warns only of scopes among them', async () => {
  await using upstream = await OddUpstream.start()
  const add = (names: string) =>
    cli('upstream', 'add', 'other', upstream.url, '--private-network', '--packages', names)
  await cli('publish', await folderOf('ours'))
  expect((await add('@payments/*')).json).toMatchObject({ unreservedNamespaces: [] })
  expect((await add('@acme/w*')).json).toMatchObject({ unreservedNamespaces: ['@acme/*'] })
  await cli('upstream', 'remove', 'other')
})
