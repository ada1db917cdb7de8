import { randomBytes } from 'node:crypto'
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { toAccountName } from '../../src/access/account-name.js'
import { EXIT } from '../../src/cli/exit-code.js'
import { MarketplaceBuilder } from '../../src/compose/marketplace-builder.js'
import { parsePackageId } from '../../src/model/package-id.js'
import { silentLogger } from '../../src/runtime/logger.js'
import { Ed25519Signer } from '../../src/trust/signer.js'
import { formatToken } from '../../src/trust/token-text.js'
import { changes } from '../state/access.js'
import { runCommand } from './command-line.js'
import { publishBody, startGateway } from './gateway-fixture.js'
import { packageFixture } from './package-fixture.js'
import { TestCluster } from './test-cluster.js'

const seeds = { ada: randomBytes(32), anna: randomBytes(32), bob: randomBytes(32) }
type Person = keyof typeof seeds
const signerOf = (who: Person) => Ed25519Signer.fromSeed(seeds[who])
let staging: TestCluster
let production: TestCluster

function cli(who: Person, at: TestCluster, ...args: readonly string[]) {
  const env = { GGEN_MARKET_TOKEN: formatToken(seeds[who]) }
  return runCommand(args, { work: join(at.folder, who), endpoints: at.endpoints, env })
}

function clientOf(who: Person, at: TestCluster) {
  return new MarketplaceBuilder().withCluster(at.endpoints).withIdentity(signerOf(who)).build()
}

async function publish(id: string, who: Person, at: TestCluster) {
  const { metadata, content } = await packageFixture(id, randomBytes(2_000_000))
  await using client = clientOf(who, at)
  return await client.publish({ metadata, signers: [signerOf(who)] }, content)
}

/** Both registries know the same people. */
async function claimed(): Promise<TestCluster> {
  const cluster = await TestCluster.start(1)
  const secret = await readFile(join(cluster.node(0).config.dataFolder, 'claim-secret'), 'utf8')
  await using client = clientOf('ada', cluster)
  const ada = signerOf('ada')
  await client.access.change(ada, changes.claim('ada'), secret.trim())
  for (const who of ['anna', 'bob'] as const) {
    const { publicKey } = signerOf(who)
    await client.access.change(ada, {
      action: 'addAccount',
      name: toAccountName(who),
      kind: 'person',
      publicKey,
    })
    await client.access.change(ada, changes.grant(who, 'publisher', 'acme/'))
  }
  return cluster
}

beforeAll(async () => {
  ;[staging, production] = await Promise.all([claimed(), claimed()])
  await using client = clientOf('ada', staging)
  await client.access.change(signerOf('ada'), changes.mode('private'))
})
afterAll(async () => {
  await staging?.[Symbol.asyncDispose]()
  await production?.[Symbol.asyncDispose]()
})

test('a version needs a second person, who takes it over from a private registry as it is', async () => {
  expect(await cli('ada', production, 'policy', 'set', 'acme', '--signers', '2')).toMatchObject({
    json: { changed: true, policy: { namespace: 'acme', purgePrereleasesDays: 0, signersMin: 2 } },
  })
  await expect(publish('acme/web@1.2.0', 'anna', production)).rejects.toMatchObject({
    reason: 'SECOND_SIGNATURE_MISSING',
    help: expect.stringContaining('ggen-market promote'),
  })
  const { contentHash } = await publish('acme/web@1.2.0', 'anna', staging)
  const promote = ['promote', 'acme/web@1.2.0', '--from', staging.endpoints.join(','), '--tag', 'next']
  expect(await cli('anna', production, ...promote)).toMatchObject({
    json: { error: { message: 'anna has signed acme/web@1.2.0 already' } },
  })
  const signers = [{ account: 'anna' }, { account: 'bob' }]
  expect((await cli('bob', production, ...promote)).json).toMatchObject({
    created: true,
    signers,
    contentHash,
  })
  expect((await cli('bob', production, ...promote)).json).toMatchObject({ created: false, signers })
  await using client = clientOf('bob', production)
  const id = parsePackageId('acme/web@1.2.0')
  expect((await client.getVerified(id)).keyIds).toEqual([signerOf('anna').keyId, signerOf('bob').keyId])
  expect((await client.getPackage(id)).tags).toContainEqual({ name: 'next', version: '1.2.0' })
})

test('npm is told why a second person is needed', async () => {
  await using gateway = await startGateway(production.endpoints, silentLogger)
  const { body } = await publishBody('@acme/kit', '1.0.0')
  const answer = await fetch(`${gateway.publicUrl}/npm/@acme%2fkit`, {
    method: 'PUT',
    headers: { authorization: `Bearer ${formatToken(seeds.anna)}`, 'content-type': 'application/json' },
    body: JSON.stringify(body),
  })
  expect(await answer.json()).toMatchObject({
    reason: 'SECOND_SIGNATURE_MISSING',
    error: expect.stringMatching(/only anna signed.*ggen-market promote/),
  })
})

test('npm reads the same about a version after its promotion', async () => {
  await using there = await startGateway(staging.endpoints, silentLogger)
  await using here = await startGateway(production.endpoints, silentLogger)
  const headers = { authorization: `Bearer ${formatToken(seeds.anna)}`, 'content-type': 'application/json' }
  const { body } = await publishBody('@acme/lamp', '1.0.0')
  const fields = { gitHead: 'c0ffee', _nodeVersion: '20.1.0' }
  await fetch(`${there.publicUrl}/npm/@acme%2flamp`, {
    method: 'PUT',
    headers,
    body: JSON.stringify({ ...body, versions: { '1.0.0': fields } }),
  })
  await using client = clientOf('anna', staging)
  await client.deprecate(parsePackageId('acme/lamp@1.0.0'), 'too dim', signerOf('anna'))
  const promote = ['promote', 'acme/lamp@1.0.0', '--from', staging.endpoints.join(',')]
  expect(await cli('bob', production, ...promote)).toMatchObject({ code: 0 })
  const answer = await fetch(`${here.publicUrl}/npm/@acme%2flamp/1.0.0`, { headers })
  expect(await answer.json()).toMatchObject({ ...fields, deprecated: 'too dim' })
})

test('a promotion that was cut off works when it is repeated', async () => {
  await publish('acme/web@1.3.0', 'anna', staging)
  await using from = clientOf('bob', staging)
  await using client = clientOf('bob', production)
  const request = { id: parsePackageId('acme/web@1.3.0'), signer: signerOf('bob') }
  const cut = {
    getVerified: from.getVerified.bind(from),
    async *download(wanted: Parameters<typeof from.download>[0]) {
      for await (const chunk of from.download(wanted)) {
        yield chunk
        throw new Error('the cable was pulled')
      }
    },
  }
  await expect(client.promote({ ...request, from: cut })).rejects.toThrow()
  await expect(client.get(request.id)).rejects.toMatchObject({ reason: 'VERSION_NOT_FOUND' })
  expect(await client.promote({ ...request, from })).toMatchObject({ created: true })
})

test('a version that breaks a rule of the target is not promoted', async () => {
  await publish('acme/web@1.3.5', 'anna', staging)
  const rule = ['policy', 'set', 'acme', '--signers', '2', '--licenses']
  await cli('ada', production, ...rule, 'Apache-2.0')
  const promote = ['promote', 'acme/web@1.3.5', '--from', staging.endpoints.join(',')]
  expect(await cli('bob', production, ...promote)).toMatchObject({
    code: EXIT.conflict,
    json: { error: { reason: 'PUBLISH_REFUSED', message: expect.stringContaining('"MIT"') } },
  })
  await cli('ada', production, ...rule, 'Apache-2.0,MIT')
  expect((await cli('bob', production, ...promote)).json).toMatchObject({ created: true })
})

test('rules are listed and removed, and a preview says what would go', async () => {
  expect(
    (await cli('ada', production, 'policy', 'set', 'acme', '--purge-prereleases', '90d')).json,
  ).toMatchObject({ policy: { purgePrereleasesDays: 90, signersMin: 2 } })
  expect((await cli('anna', production, 'policy', 'list')).json.policies).toHaveLength(1)
  expect((await cli('anna', production, 'policy', 'preview', 'acme')).json).toMatchObject({ versionCount: 0 })
  expect((await cli('anna', production, 'policy', 'remove', 'acme')).code).toBe(EXIT.denied)
  expect((await cli('ada', production, 'policy', 'remove', 'acme')).json).toMatchObject({ changed: true })
  expect((await cli('ada', production, 'policy', 'list')).json.policies).toEqual([])
  expect(await publish('acme/web@1.4.0', 'anna', production)).toMatchObject({ created: true })
})
