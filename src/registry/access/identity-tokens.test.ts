import { generateKeyPair, type JWTPayload, SignJWT, UnsecuredJWT } from 'jose'
import { afterEach, beforeEach, describe, expect, test } from 'vitest'
import { GITHUB_CLAIMS, TokenIssuer } from '../../../test/registry/token-issuer.js'
import type { Issuer } from '../../access/issuer.js'
import type { Clock } from '../../runtime/clock.js'
import { NodeOutbound } from '../../runtime/outbound/node-outbound.js'
import { IdentityTokens } from './identity-tokens.js'
import { IssuerKeys } from './issuer-keys.js'

const AUDIENCE = 'https://packages.example.org'
let server: TokenIssuer
let outbound: NodeOutbound
let tokens: IdentityTokens
let listed: Issuer
let laterMs: number

beforeEach(async () => {
  server = await TokenIssuer.start()
  outbound = new NodeOutbound()
  laterMs = 0
  const nowMs = () => Date.now() + laterMs
  const clock = { wallMs: nowMs, monotonicMs: nowMs } as Clock
  listed = {
    issuer: server.address,
    title: 'Test',
    audience: AUDIENCE,
    clientId: 'console',
    network: 'private',
  }
  const keys = new IssuerKeys({ outbound, clock })
  tokens = new IdentityTokens({ keys, clock, issuers: () => [listed] })
})
afterEach(async () => {
  outbound.close()
  await server[Symbol.asyncDispose]()
})

/** What a refusal says, which never repeats the token or a claim. */
async function refusalOf(token: string): Promise<string> {
  const error = await tokens.verify(token).then(
    () => undefined,
    (thrown: unknown) => thrown,
  )
  expect(error).toMatchObject({ reason: 'CALLER_UNKNOWN', field: 'identity_token' })
  const { message, cause } = error as Error
  expect(cause).toBeUndefined()
  expect(message).not.toContain('acme')
  return message.replace('the identity token does not count here: ', '')
}

describe('a token', () => {
  test.each([AUDIENCE, 'packages.example.org/cargo', 'npm:packages.example.org'])(
    'for the audience %s is one of a build',
    async (audience) => {
      const { issuer, use, claims } = await tokens.verify(await server.token(audience))
      expect({ issuer, use }).toEqual({ issuer: server.address, use: 'build' })
      expect(claims.get('repository_id')).toBe(GITHUB_CLAIMS.repository_id)
    },
  )

  test('for the client is one of a person, unless another client asked for it', async () => {
    expect(await tokens.verify(await server.token('console', { sub: '7' }))).toMatchObject({ use: 'person' })
    expect(await refusalOf(await server.token('console', { sub: '7', azp: 'other' }))).toBe(
      'it is for another client',
    )
  })

  test.each<[string, string, JWTPayload]>([
    ['another audience', 'https://other.example.org', {}],
    ['a time to come', AUDIENCE, { nbf: Math.floor(Date.now() / 1_000) + 3_600 }],
  ])('for %s is refused', async (_, audience, claims) => {
    expect(await refusalOf(await server.token(audience, claims))).toMatch(/^it is for another audience, or/)
  })

  test('may last a day by a clock that is ahead', async () => {
    const exp = Math.floor(Date.now() / 1_000) + 24 * 3_600 + 50
    expect(await tokens.verify(await server.token(AUDIENCE, { exp }))).toMatchObject({ use: 'build' })
  })

  test('is refused after its end, and if it has none soon', async () => {
    expect(await refusalOf(await server.token(AUDIENCE, {}, { nowMs: Date.now() - 3_600_000 }))).toBe(
      'it has expired',
    )
    const exp = Math.floor(Date.now() / 1_000) + 25 * 3_600
    expect(await refusalOf(await server.token(AUDIENCE, { exp }))).toBe('it can be used for more than a day')
  })

  test('is refused without a signature by a published key', async () => {
    const payload = { iss: server.address, aud: AUDIENCE, iat: 1, exp: 9_999_999_999 }
    const unsigned = new UnsecuredJWT(payload).encode()
    expect(await refusalOf(unsigned)).toBe('its algorithm is not allowed here')
    // A library that lets the token choose the algorithm would take the public key for a shared secret.
    const secret = new TextEncoder().encode(JSON.stringify(server.publicJwk))
    const shared = await new SignJWT(payload).setProtectedHeader({ alg: 'HS256' }).sign(secret)
    expect(await refusalOf(shared)).toBe('its algorithm is not allowed here')
    const { privateKey } = await generateKeyPair('RS256')
    const { kid } = server.publicJwk as { kid: string }
    const foreign = await new SignJWT(payload).setProtectedHeader({ alg: 'RS256', kid }).sign(privateKey)
    expect(await refusalOf(foreign)).toBe('its signature is not valid')
    const token = await server.token(AUDIENCE)
    expect(await refusalOf(`${token.slice(0, token.lastIndexOf('.'))}.AAAA`)).toBe(
      'its signature is not valid',
    )
    for (const text of ['', 'x', 'a.b.c']) expect(await refusalOf(text)).toBe('it is no JSON Web Token')
  })

  test('is refused if no admin has listed its issuer', async () => {
    const token = await server.token(AUDIENCE)
    listed = { ...listed, issuer: 'https://other.example.org' }
    expect(await refusalOf(token)).toBe('no admin has listed its issuer')
  })

  test('has the same mark however it is signed, and another one than the next token', async () => {
    const mark = async (claims: JWTPayload) =>
      Buffer.from((await tokens.verify(await server.token(AUDIENCE, claims))).used.sha256).toString('hex')
    expect(await mark({ jti: '1' })).toBe(await mark({ jti: '1', extra: 'x' }))
    expect(await mark({ jti: '1' })).not.toBe(await mark({ jti: '2' }))
    expect(await mark({ jti: '' })).not.toBe(await mark({ jti: '', extra: 'x' }))
  })
})

describe('the keys of an issuer', () => {
  test('are fetched once, and again for an unknown key, but not for every one', async () => {
    for (let count = 0; count < 3; count++) await tokens.verify(await server.token(AUDIENCE))
    expect(server.keyRequests).toBe(1)
    await server.rotate()
    laterMs = 31_000
    await tokens.verify(await server.token(AUDIENCE))
    for (const kid of ['a', 'b', 'c'])
      expect(await refusalOf(await server.token(AUDIENCE, {}, { kid }))).toBe(
        'its issuer does not publish the key that signed it',
      )
    expect(server.keyRequests).toBe(2)
  })

  test('count for a day while the issuer is down', async () => {
    const nowMs = () => Date.now() + laterMs
    server.isUp = false
    await expect(tokens.verify(await server.token(AUDIENCE))).rejects.toMatchObject({
      reason: 'UPSTREAM_FAILED',
    })
    server.isUp = true
    laterMs = 31_000
    await tokens.verify(await server.token(AUDIENCE))
    server.isUp = false
    laterMs = 12 * 3_600_000
    await tokens.verify(await server.token(AUDIENCE, {}, { nowMs: nowMs() }))
    laterMs = 25 * 3_600_000
    await expect(tokens.verify(await server.token(AUDIENCE, {}, { nowMs: nowMs() }))).rejects.toMatchObject({
      reason: 'UPSTREAM_FAILED',
    })
  })

  test('that refuses connections fail with its name, not as a node that is down', async () => {
    const token = await server.token(AUDIENCE)
    await server[Symbol.asyncDispose]()
    const error = await tokens.verify(token).catch((thrown: unknown) => thrown)
    expect(error).toMatchObject({
      reason: 'UPSTREAM_FAILED',
      message: expect.stringContaining(`the issuer ${listed.issuer} does not answer`),
    })
    expect((error as Error).cause).toBeUndefined()
  })

  test('come from no private address unless an admin allows it', async () => {
    listed = { ...listed, network: undefined }
    await expect(tokens.verify(await server.token(AUDIENCE))).rejects.toMatchObject({ reason: 'NOT_ALLOWED' })
    expect(server.keyRequests).toBe(0)
  })
})
