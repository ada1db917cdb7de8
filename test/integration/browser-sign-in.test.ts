import { createHash } from 'node:crypto'
import { readFile } from 'node:fs/promises'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test, vi } from 'vitest'
import type { AccessChange } from '../../src/access/access-change.js'
import { MarketplaceBuilder } from '../../src/compose/marketplace-builder.js'
import type { Gateway } from '../../src/gateway/gateway.js'
import type { Signer } from '../../src/interface/crypto-verifier.js'
import { changes } from '../state/access.js'
import { LogLines, startGateway } from './gateway-fixture.js'
import { newSigner } from './package-fixture.js'
import { Browser, PeopleIssuer } from './people-issuer.js'
import { freePorts, TestCluster } from './test-cluster.js'

const CLIENT = { id: 'console', secret: 'a secret of the client' }
const ada = newSigner()
const log = new LogLines()
let cluster: TestCluster
let gateway: Gateway
let issuer: PeopleIssuer

const clientOf = (signer?: Signer) => {
  const builder = new MarketplaceBuilder().withCluster(cluster.endpoints)
  return (signer === undefined ? builder : builder.withIdentity(signer)).build()
}
const nonceOf = ({ publicKey }: Signer) => createHash('sha256').update(publicKey).digest('base64url')
const startOf = (nonce: string) =>
  `${gateway.publicUrl}/sign-in/start?${new URLSearchParams({ issuer: issuer.address, nonce })}`
const account = () => `${gateway.publicUrl}/account#`

beforeAll(async () => {
  cluster = await TestCluster.start(1)
  const clientSecrets = new Map([[CLIENT.id, CLIENT.secret]])
  gateway = await startGateway(
    cluster.endpoints,
    log,
    {},
    { clientSecrets, aliases: ['https://127.0.0.1/other'] },
  )
  issuer = await PeopleIssuer.start({ ...CLIENT, redirect: `${gateway.publicUrl}/sign-in/callback` }, '7')
  const secret = await readFile(join(cluster.node(0).config.dataFolder, 'claim-secret'), 'utf8')
  await using client = clientOf(ada)
  await client.access.change(ada, changes.claim('ada'), secret.trim())
  const listed = { issuer: issuer.address, title: 'Login', clientId: CLIENT.id, network: 'private' } as const
  const trusted = { use: 'person', issuer: issuer.address, claims: { sub: '7' }, scope: {} } as const
  const all: readonly AccessChange[] = [
    changes.add('bob'),
    changes.grant('bob', 'reader'),
    changes.mode('private'),
    { action: 'setIssuer', ...listed },
    { action: 'trustIdentity', name: 'bob' as never, ...trusted },
  ]
  for (const each of all) await client.access.change(ada, each)
})
afterAll(async () => {
  await gateway?.[Symbol.asyncDispose]()
  await issuer?.[Symbol.asyncDispose]()
  await cluster?.[Symbol.asyncDispose]()
})

test('a person signs in with a browser, and only the key that the page made can be used', async () => {
  const [key, other] = [newSigner(), newSigner()]
  const { hash } = await new Browser().follow(startOf(nonceOf(key)), account())
  const token = new URLSearchParams(hash.slice(1)).get('id_token') ?? ''
  await using stranger = clientOf()
  const [found] = await stranger.access.identitiesOf(token)
  if (found === undefined) throw new Error('the token proves an identity')
  expect(found).toMatchObject({ account: 'bob', use: 'person' })
  await expect(stranger.access.signIn(other, found, token)).rejects.toMatchObject({
    reason: 'CALLER_UNKNOWN',
    message: 'the identity token was made for another key',
  })
  // The page asks the gateway, in JSON.
  const asked = await fetch(`${gateway.publicUrl}/ggen.marketplace.v1.TrustService/FindIdentities`, {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify({ identityToken: token }),
  })
  expect(await asked.json()).toMatchObject({ identities: [{ account: 'bob', claims: { sub: '7' } }] })
  await stranger.access.signIn(key, found, token)
  await using bob = clientOf(key)
  expect(await bob.access.whoAmI()).toMatchObject({ account: 'bob', roles: [{ role: 'reader' }] })
  for (const text of [token, CLIENT.secret]) expect(log.lines.join('\n')).not.toContain(text)
})

test('the page learns why a sign-in failed', async () => {
  const errorOf = ({ hash }: URL) => new URLSearchParams(hash.slice(1)).get('error')
  const callback = `${gateway.publicUrl}/sign-in/callback`
  // Another browser, or another site, comes with an answer of the issuer.
  expect(errorOf(await new Browser().follow(`${callback}?code=x&state=y`, account()))).toContain(
    'not started',
  )
  const browser = new Browser()
  const { searchParams } = await browser.follow(startOf(nonceOf(newSigner())), issuer.address)
  expect(searchParams.get('code_challenge_method')).toBe('S256')
  const state = searchParams.get('state') ?? ''
  const refused = new URLSearchParams({ state, error: 'access_denied', iss: issuer.address })
  expect(errorOf(await browser.follow(`${callback}?${refused}`, account()))).toBe(
    'the issuer refused: access_denied',
  )
  await browser.follow(startOf(nonceOf(newSigner())), issuer.address)
  const forged = new URLSearchParams({ state: 'other', code: 'x', iss: issuer.address })
  expect(errorOf(await browser.follow(`${callback}?${forged}`, account()))).toBe(
    'the issuer did not confirm who you are',
  )
})

test('a browser keeps the sign-in also if the gateway is below a folder of another site', async () => {
  const [port] = await freePorts(1)
  const publicUrl = `http://localhost:${port}/registry`
  await using below = await startGateway(
    cluster.endpoints,
    log,
    {},
    { listen: `127.0.0.1:${port}`, publicUrl },
  )
  expect(below.publicUrl).toBe(publicUrl)
  // The proxy in front of it leaves out the folder.
  const asked = startOf(nonceOf(newSigner())).replace(gateway.publicUrl, `http://localhost:${port}`)
  const { headers } = await fetch(asked, { redirect: 'manual' })
  expect(headers.get('set-cookie')).toContain('Path=/registry/sign-in;')
})

test('the page learns that an issuer does not work', async () => {
  const broken = createServer((_, response) => response.end('<html>Login is closed</html>'))
  await new Promise<void>((resolve) => broken.listen(0, '127.0.0.1', resolve))
  const address = `http://127.0.0.1:${(broken.address() as AddressInfo).port}`
  await using client = clientOf(ada)
  const listed = { issuer: address, title: 'Closed', clientId: CLIENT.id, network: 'private' } as const
  await client.access.change(ada, { action: 'setIssuer', ...listed })
  const query = new URLSearchParams({ issuer: address, nonce: nonceOf(newSigner()) })
  const start = `${gateway.publicUrl}/sign-in/start?${query}`
  const errorOf = async () =>
    new URLSearchParams((await new Browser().follow(start, account())).hash.slice(1)).get('error')
  expect(await errorOf()).toContain('the issuer does not answer as it should')
  await new Promise((resolve) => broken.close(resolve))
  expect(await errorOf()).toContain('the issuer does not answer as it should')
})

test('the page learns the address by which an issuer calls itself', async () => {
  await using client = clientOf(ada)
  const address = issuer.address.replace('127.0.0.1', 'localhost')
  const listed = { issuer: address, title: 'Alias', clientId: CLIENT.id, network: 'private' } as const
  await client.access.change(ada, { action: 'setIssuer', ...listed })
  const query = new URLSearchParams({ issuer: address, nonce: nonceOf(newSigner()) })
  const { hash } = await new Browser().follow(`${gateway.publicUrl}/sign-in/start?${query}`, account())
  expect(new URLSearchParams(hash.slice(1)).get('error')).toContain(`calls itself ${issuer.address}.`)
})

test('no header of the last answer has a token, and the page learns why a code was refused', async () => {
  const callback = `${gateway.publicUrl}/sign-in/callback`
  const browser = new Browser()
  const back = await browser.follow(startOf(nonceOf(newSigner())), callback)
  using fetches = vi.spyOn(globalThis, 'fetch')
  expect((await browser.follow(back.href, account())).hash).toContain('id_token=ey')
  const headers = fetches.mock.settledResults.flatMap(({ value }) => [...value.headers]).join()
  expect(headers).toMatch(/^(?!.*id_token).*no-store/)
  const again = await browser.follow(startOf(nonceOf(newSigner())), callback)
  again.searchParams.set('code', 'made-up')
  expect((await browser.follow(again.href, account())).hash).toContain('the+issuer+refused%3A+invalid_grant')
})

test('a sign-in needs the hash of a key, and an issuer that an admin has listed', async () => {
  expect((await fetch(startOf('short'))).status).toBe(400)
  const other = new URLSearchParams({ issuer: 'https://other.example', nonce: nonceOf(newSigner()) })
  expect((await fetch(`${gateway.publicUrl}/sign-in/start?${other}`)).status).toBe(404)
})

test('a sign-in that begins at an alias comes back to it', async () => {
  const atAlias = (url: string) => fetch(url.replace('localhost', '127.0.0.1'), { redirect: 'manual' })
  const { headers } = await atAlias(startOf(nonceOf(ada)))
  const { searchParams } = new URL(headers.get('location') ?? '')
  expect(searchParams.get('redirect_uri')).toBe('https://127.0.0.1/other/sign-in/callback')
  expect(headers.get('set-cookie')).toMatch(/Path=\/other\/sign-in;.*Secure/)
  const back = await atAlias(`${gateway.publicUrl}/sign-in/callback`)
  expect(back.headers.get('location')).toContain('https://127.0.0.1/other/account#')
})
