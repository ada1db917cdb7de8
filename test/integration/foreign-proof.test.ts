import { readFileSync } from 'node:fs'
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { CertificateFolder } from '../../src/cli/cluster/certificate-folder.js'
import { toMachines } from '../../src/cli/cluster/machine-names.js'
import { MarketplaceBuilder } from '../../src/compose/marketplace-builder.js'
import type { Gateway } from '../../src/gateway/gateway.js'
import type { RequestId } from '../../src/model/command.js'
import type { ClusterId } from '../../src/model/node-id.js'
import { authorizationText } from '../../src/trust/authorization.js'
import { signStatement } from '../../src/trust/statement.js'
import { changes } from '../state/access.js'
import { LogLines, startGateway } from './gateway-fixture.js'
import { newSigner } from './package-fixture.js'
import { TestCluster } from './test-cluster.js'

const [ada, stranger] = [newSigner(), newSigner()]
let folder: string
let cluster: TestCluster
let gateway: Gateway
let clusterId: ClusterId

beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'foreign-proof-'))
  const certificates = new CertificateFolder(folder)
  const wish = { days: 90, renew: false, nowMs: Date.now() }
  const { servers } = await certificates.issue(toMachines(['127.0.0.1']), wish)
  const file = servers[0]?.machine.fileName ?? ''
  cluster = await TestCluster.start(
    1,
    {},
    {
      GGEN_MARKET_TLS_MODE: 'require',
      GGEN_MARKET_TLS_CERTIFICATE: certificates.certificatePath(file),
      GGEN_MARKET_TLS_KEY: certificates.keyPath(file),
    },
  )
  const authority = readFileSync(join(folder, 'ca.pem'))
  await using client = new MarketplaceBuilder()
    .withCluster(cluster.endpoints)
    .withTls(authority)
    .withIdentity(ada)
    .build()
  const secret = readFileSync(join(cluster.node(0).config.dataFolder, 'claim-secret'), 'utf8')
  await client.access.change(ada, changes.claim('ada'), secret.trim())
  clusterId = (await client.access.whoAmI()).clusterId
  gateway = await startGateway(cluster.endpoints, new LogLines(), {}, { authority })
})
afterAll(async () => {
  await gateway?.[Symbol.asyncDispose]()
  await cluster?.[Symbol.asyncDispose]()
  await rm(folder, { recursive: true, force: true })
})

/** Sends a call with a signature that the gateway could not make. */
async function send(method: string, authorization: string, message: object = {}) {
  const answer = await fetch(`${gateway.publicUrl}/ggen.marketplace.v1.TrustService/${method}`, {
    method: 'POST',
    headers: { authorization, 'content-type': 'application/json' },
    body: JSON.stringify(message),
  })
  // biome-ignore lint/suspicious/noExplicitAny: whatever the gateway answered
  return { status: answer.status, json: (await answer.json()) as any }
}

function proof(certificate: string | undefined, signer = ada): string {
  const fields = { action: 'identify', clusterId, certificate, signedAtMs: Date.now() }
  return authorizationText({ kind: 'proof', statement: signStatement(signer, 'proof', fields) })
}

/** The certificate that the gateway sees. Its refusal names it. */
async function certificateOfNode(): Promise<string> {
  const { status, json } = await send('WhoAmI', proof(undefined))
  expect(status).toBe(401)
  return json.details[0].debug.metadata.certificate
}

test('the gateway passes on who signed a call, once the signature names the certificate of its node', async () => {
  const certificate = await certificateOfNode()
  expect(certificate).toMatch(/^[0-9a-f]{64}$/)
  expect((await send('WhoAmI', proof(certificate))).json).toMatchObject({ account: 'ada', keyId: ada.keyId })
  expect((await send('WhoAmI', proof(certificate, stranger))).json).not.toHaveProperty('account')
})

test('an admin signs a call itself, with its arguments', async () => {
  const certificate = await certificateOfNode()
  const call = (signer = ada) => {
    const requestId = '07'.repeat(16) as RequestId
    const fields = { action: 'ListWrites', arguments: { pageSize: 1 }, clusterId, certificate, requestId }
    const statement = signStatement(signer, 'call', { ...fields, signedAtMs: Date.now() })
    return authorizationText({ kind: 'call', statement })
  }
  const { json } = await send('ListWrites', call(), { pageSize: 1 })
  expect(json.writes).toMatchObject([{ action: 'claimRegistry', account: 'ada' }])
  expect((await send('ListWrites', call(), { pageSize: 2 })).status).toBe(401)
  expect((await send('ListWrites', call(stranger), { pageSize: 1 })).status).toBe(403)
  expect((await send('ListWrites', proof(certificate), { pageSize: 1 })).status).toBe(401)
})

test('wrong signatures of one person do not keep out others', async () => {
  const certificate = await certificateOfNode()
  const right = proof(certificate)
  const wrong = `${right.slice(0, 60)}${right[60] === 'A' ? 'B' : 'A'}${right.slice(61)}`
  for (let count = 0; count < 30; count++) expect((await send('WhoAmI', wrong)).status).toBe(401)
  expect((await send('WhoAmI', right)).json).toMatchObject({ account: 'ada' })
})
