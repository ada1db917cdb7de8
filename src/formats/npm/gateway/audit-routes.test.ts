import Fastify from 'fastify'
import { expect, test } from 'vitest'
import type { GatewayParts } from '../../../gateway/gateway.js'
import { auditRoutes } from './audit-routes.js'

test('an advisory has a number for each of its packages, the same in both reports and in every release', async () => {
  const advisories = [{ id: 'GHSA-1', aliases: [], versions: ['1.0.0'] }]
  const find = async () => ({ packages: ['one', 'two'].map((name) => ({ name, advisories })) })
  const app = Fastify()
  auditRoutes(app, { callerOf: () => ({ client: { advisories: { find } } }) } as unknown as GatewayParts)
  const ask = async (path: string, body: object) =>
    (await app.inject({ method: 'POST', url: `/-/npm/v1/security/${path}`, body })).json()
  // The first 12 hex digits of `printf 'GHSA-1 one' | sha256sum`.
  const [one, two] = [0x8f0b73b01f78, 0x23b2dfb9a9d1]
  expect(await ask('advisories/bulk', {})).toMatchObject({ one: [{ id: one }], two: [{ id: two }] })
  expect((await ask('audits', { dependencies: {} })).advisories).toMatchObject({
    [one]: { id: one, github_advisory_id: 'GHSA-1' },
    [two]: { id: two },
  })
})
