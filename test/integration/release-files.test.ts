import { randomBytes } from 'node:crypto'
import { writeFile } from 'node:fs/promises'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { json } from 'node:stream/consumers'
import { afterAll, beforeAll, expect, test } from 'vitest'
import type { MarketplaceClient } from '../../src/client/marketplace-client.js'
import { verifyVersion } from '../../src/client/verify-version.js'
import { MarketplaceBuilder } from '../../src/compose/marketplace-builder.js'
import { parsePackageId } from '../../src/model/package-id.js'
import { OpensslVerifier } from '../../src/trust/openssl-verifier.js'
import { fileForm, signedFormSha256 } from '../../src/trust/signed-form.js'
import { collect, contentOf, newSigner } from './package-fixture.js'
import { countIn, TakedownSite, untilIn } from './takedown-site.js'
import { eventually, TestCluster } from './test-cluster.js'
import { addDistribution, type DistributionOptions, sdistOf, wheelOf } from './wheel-fixture.js'

const anna = newSigner()
let site: TakedownSite
let client: MarketplaceClient

beforeAll(async () => {
  site = await TakedownSite.start(await TestCluster.start(1))
  client = site.admin()
  await eventually('the members sign the log', () => client.log.follow().catch(() => undefined))
})

afterAll(async () => {
  await client?.[Symbol.asyncDispose]()
  await site?.[Symbol.asyncDispose]()
})

/** Publishes a wheel and a source archive. */
async function release(name: string, version = '1.0', options: Partial<DistributionOptions> = {}) {
  const files = [wheelOf({ name, version, ...options }), sdistOf({ name, version, ...options })]
  for (const file of files) await addDistribution(client, anna, file)
  const id = parsePackageId(`pypi:${name}@${version}`)
  return { id, names: files.map((file) => file.name), bytes: files.map((file) => Buffer.from(file.bytes)) }
}

test('each file is verified, proven to be in the log, audited, counted and told to webhooks', async () => {
  const events: unknown[] = []
  await using receiver = createServer(async (request, response) => {
    events.push(await json(request))
    response.writeHead(200, { connection: 'close' }).end()
  })
  await new Promise<void>((resolve) => receiver.listen(0, '127.0.0.1', resolve))
  const url = `http://127.0.0.1:${(receiver.address() as AddressInfo).port}`
  await site.must(`webhook add hook ${url} --private --events version.published,file.added`)
  const { id, names, bytes } = await release('seen')
  await eventually('both events', async () => events.length === 2 || undefined)
  await site.must('webhook remove hook')
  expect(events).toMatchObject([
    { type: 'version.published', data: { package: 'pypi:seen', version: '1.0', file: names[0] } },
    { type: 'file.added', data: { file: names[1] } },
  ])

  const { version, publicKeys, files = [] } = await client.getVerified(id)
  const forged = files.map((file, at) =>
    at === 0 ? file : { ...file, sha256: contentOf(randomBytes(1)).sha256 },
  )
  expect(() => verifyVersion(version, publicKeys, new OpensslVerifier(), undefined, forged)).toThrow(
    'not what its author signed',
  )
  const proofOf = (file: (typeof files)[number]) => ({
    id,
    fileName: file.name,
    signedFormSha256: signedFormSha256(fileForm(id, file)),
  })
  await client.log.prove([{ id, signedFormSha256: version.signedFormSha256 }, ...files.map(proofOf)])
  await expect(client.log.prove(forged.map(proofOf))).rejects.toThrow(
    `${names[1]} is not in the transparency log`,
  )
  for (const line of ['log verify', 'cluster verify']) await site.must(line)

  expect(JSON.stringify(await site.must('access audit --action addFile'))).toContain(`file=${names[1]}`)
  const { formats } = await site.must('cluster usage')
  expect(formats).toMatchObject([{ name: 'pypi', versions: 1, bytes: Buffer.concat(bytes).length }])
})

test('updates follow PEP 440, and resolving is left to pip and uv', async () => {
  const { id } = await release('moving')
  for (const version of ['1.10', '2.0', '3.0rc1']) await release('moving', version)
  const { updates } = await client.registry.checkUpdates([
    { id, requirement: '<2' },
    { id, requirement: '' },
  ])
  expect(updates.map(({ wanted }) => wanted?.id.version)).toEqual(['1.10', '2.0'])
  await expect(client.registry.resolveVersion(id, '*')).rejects.toThrow('does not resolve')
  await expect(
    client.registry.resolveDependencies({ roots: [{ ref: id, requirement: '*' }] }),
  ).rejects.toThrow('does not resolve')
})

test('a retention preview keeps what a specifier admits, and adds up the files', async () => {
  const { bytes } = await release('old-lib', '1.0')
  for (const version of ['1.1', '1.2']) await release('old-lib', version)
  await release('app', '1.0', { requires: ['old_lib>=1.1; extra == "a"'] })
  const preview = await site.must('policy preview pypi:old-* --keep-last 1 --releases')
  expect(preview).toMatchObject({ versionCount: 1, sizeBytes: Buffer.concat(bytes).length })
  expect(JSON.stringify(await site.must('policy preview / --keep-last 1 --releases'))).not.toContain('pypi:')
})

test('a file of a stolen key disappears from an older release', async () => {
  const [stolen, id] = [newSigner(), parsePackageId('pypi:robbed@1.0')]
  const [good, evil] = [
    sdistOf({ name: 'robbed', version: '1.0' }),
    wheelOf({ name: 'robbed', version: '1.0' }),
  ]
  await addDistribution(client, stolen, good)
  const sinceMs = (await client.get(id)).version.publishedAtMs + 1
  await eventually('a later time', async () => Date.now() > sinceMs || undefined)
  await addDistribution(client, stolen, evil)
  const statusOf = async ({ name }: typeof good) =>
    (await site.get(`/pypi/files/robbed/${name}`, { method: 'HEAD' })).status
  const page = async () => (await site.get('/pypi/simple/robbed/')).text()
  expect(await page()).toContain(evil.name)
  await (await site.get(`/pypi/files/robbed/${evil.name}`)).arrayBuffer()

  const since = new Date(sinceMs).toISOString()
  const { distrusted } = await site.must(`keys revoke ${stolen.keyId} --compromised-since ${since} --yes`)
  expect(distrusted).toMatchObject({ versions: [], files: [{ id: 'pypi:robbed@1.0', name: evil.name }] })
  expect((await client.get(id)).files).toMatchObject([{ name: good.name }])
  expect((await client.getPackage(id)).versions).toMatchObject([{ files: [{ name: good.name }] }])
  for (const named of [{ id }, {}])
    await expect(
      collect(client.download({ sha256: contentOf(evil.bytes).sha256, ...named })),
    ).rejects.toMatchObject({ reason: 'VERSION_DISTRUSTED' })
  await eventually('a page without it', async () => !(await page()).includes(evil.name) || undefined)
  expect([await statusOf(good), await statusOf(evil)]).toEqual([200, 404])
})

test('a promotion takes each file along, with one more signature', async () => {
  const { id, bytes } = await release('promoted', '1.0', { readme: '# Read me' })
  await using local = new MarketplaceBuilder().withMemoryStorage().build()
  const signer = newSigner()
  expect(await local.promote({ from: client, id, signer })).toMatchObject({ created: true })
  expect(await local.promote({ from: client, id, signer })).toMatchObject({ created: false })
  const signatures = [{ keyId: anna.keyId }, { keyId: signer.keyId }]
  expect((await local.getVerified(id)).files).toMatchObject([{ signatures }, { signatures }])
  for (const each of bytes) expect(Buffer.from(await collect(local.download(contentOf(each))))).toEqual(each)

  const other = newSigner()
  await client.addOwner({ name: id.name }, other.publicKey, anna)
  await addDistribution(client, other, wheelOf({ name: 'promoted', version: '1.0', tag: 'cp312-none-any' }))
  await expect(local.promote({ from: client, id, signer })).rejects.toThrow('signed by other keys')
  await expect(client.getVerified(id, { pinned: [anna.keyId] })).rejects.toThrow(`signed by ${other.keyId}`)
})

test('a takedown removes all files from disks and backups, and is repeated after a restore', async () => {
  const { id, names, bytes } = await release('leaky', '1.0+cpu')
  const kept = await release('leaky', '1.0')
  await release('user', '1.0', { requires: ['leaky==1.0'] })
  const { folder } = site.cluster
  for (const name of ['old', 'nightly']) await site.must(`cluster backup ${folder}/${name}`)
  expect(await countIn(join(folder, 'nightly'), bytes)).toBe(2)
  expect((await site.takeDown('pypi:Leaky@1.0.0+CPU')).versions).toMatchObject([
    {
      id: 'pypi:leaky@1.0+cpu',
      files: names.map((name) => ({ name })),
      dependents: [{ version: 'pypi:user@1.0', requirement: '==1.0' }],
    },
  ])
  await untilIn(site.cluster.node(0).config.dataFolder, bytes, 0)
  for (const each of bytes)
    for (const named of [{ id }, {}])
      await expect(
        collect(client.download({ sha256: contentOf(each).sha256, ...named })),
      ).rejects.toMatchObject({ reason: 'PURGED' })
  const answer = await site.get(`/pypi/files/leaky/${names[0]}`)
  expect([answer.status, await answer.text()]).toEqual([410, expect.stringContaining('leaked')])
  await site.must(`cluster backup ${folder}/nightly`)
  expect([
    await countIn(join(folder, 'nightly'), bytes),
    await countIn(join(folder, 'nightly'), kept.bytes),
  ]).toEqual([0, 2])

  await writeFile(join(folder, 'log.json'), JSON.stringify(await site.must('access log')))
  await using restored = await TestCluster.make(1)
  const { dataFolder, listen, clusterToken } = restored.node(0).config
  const member = `--node-id node-1 --data ${dataFolder} --member node-1=${listen.peer},${listen.client}`
  await site.must([
    ...`cluster restore ${folder}/old ${member} --cluster-token`.split(' '),
    String(clusterToken),
  ])
  await restored.startNode(0)
  await restored.ready(0)
  expect(await countIn(dataFolder, bytes)).toBe(2)
  await site.must('login', restored.endpoints)
  await site.must(`access restored --log ${folder}/log.json`, restored.endpoints)
  await untilIn(dataFolder, bytes, 0)
  expect(await countIn(dataFolder, kept.bytes)).toBe(2)
})
