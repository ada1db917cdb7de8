// The command line and the gateway of bffbdbab, in a registry with long prefixes and tokens with several scopes.

import { mkdir, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from 'vitest'
import type * as builders from '../../src/compose/marketplace-builder.js'
import type * as gateways from '../../src/gateway/gateway.js'
import { silentLogger } from '../../src/runtime/logger.js'
import { nodeClock } from '../../src/runtime/node-clock.js'
import { AdminSite } from '../integration/admin-site.js'
import { runCommand } from '../integration/command-line.js'
import { released, runReleased } from './released-build.js'

const RELEASE = 'bffbdba'
const LONG = 'cargo:a-b-c-d-*'
let site: AdminSite

beforeAll(async () => {
  site = await AdminSite.start()
})
afterAll(() => site?.[Symbol.asyncDispose]())

async function placeOf(account: string, scopes: string) {
  const { token } = await site.command(`token create ${account} --service --role publisher ${scopes}`)
  return {
    endpoints: site.cluster.endpoints,
    work: join(site.cluster.folder, account),
    env: { GGEN_MARKET_TOKEN: token },
  }
}

async function publish(name: string, place: Awaited<ReturnType<typeof placeOf>>): Promise<void> {
  const folder = join(site.cluster.folder, 'packages', name)
  const [namespace, own] = name.split('/')
  await mkdir(folder, { recursive: true })
  await writeFile(
    join(folder, 'package.toml'),
    `[package]\nnamespace = "${namespace}"\nname = "${own}"\nversion = "1.0.0"\n`,
  )
  expect((await runCommand(['publish', folder], place)).json).toMatchObject({ created: true })
}

test.each([
  ['a long prefix', 'crates/a-b-c-d-one', `--scope ${LONG}`],
  ['a token with two scopes', 'acme/two', '--scope @other --scope @acme'],
])(
  'it says that it is too old for a chain of trust with %s, which this build verifies',
  async (_, name, scopes) => {
    const place = await placeOf(name.slice(-3), scopes)
    await publish(name, place)
    expect((await runReleased(['add', name], place, RELEASE)).json.error.message).toContain('too old')
    expect((await runCommand(['add', name], place)).code).toBe(0)
  },
)

test('it verifies a chain that can do without the long prefix, and lists what it can read', async () => {
  const place = await placeOf('both', '--scope cargo:a-*')
  await site.command(`access grant both publisher ${LONG}`)
  await site.command(`policy set ${LONG} --purge-prereleases 90d`)
  await site.command(`cluster quota ${LONG} --versions 9`)
  await publish('crates/a-b-c-d-both', place)
  for (const line of ['add crates/a-b-c-d-both', 'whoami', 'policy list', 'cluster quota', 'access list'])
    expect((await runReleased(line.split(' '), place, RELEASE)).json.error, line).toBeUndefined()
})

test('its gateway does not give a restricted long prefix from its cache to a reader of the prefix around it', async () => {
  const { MarketplaceBuilder } = released<typeof builders>('compose/marketplace-builder', RELEASE)
  await using gateway = await released<typeof gateways>('gateway/gateway', RELEASE).Gateway.start({
    listen: '127.0.0.1:0',
    connect: (signer) => {
      const builder = new MarketplaceBuilder().withCluster(site.cluster.endpoints)
      return (signer === undefined ? builder : builder.withIdentity(signer)).build()
    },
    clock: nodeClock,
    logger: silentLogger,
  })
  const inner = await placeOf('inner', '--scope file:hr/ --scope file:hr/a/b/c/')
  const outer = await placeOf('outer', '--scope file:hr/')
  for (const scope of ['file:hr/', 'file:hr/a/b/c/']) await site.command(`access restrict ${scope}`)
  const statusFor = async ({ env }: typeof inner, path: string, init: RequestInit = {}) => {
    const headers = { authorization: `Bearer ${env.GGEN_MARKET_TOKEN}` }
    const answer = await fetch(`${gateway.publicUrl}/files/${path}`, { ...init, headers })
    await answer.arrayBuffer()
    return answer.status
  }
  for (const path of ['hr/a/b/c/pay.csv', 'hr/rules.txt'])
    expect(await statusFor(inner, path, { method: 'PUT', body: path })).toBe(201)

  expect(await statusFor(outer, 'hr/rules.txt')).toBe(200)
  expect(await statusFor(inner, 'hr/a/b/c/pay.csv')).toBe(200)
  expect(await statusFor(outer, 'hr/a/b/c/pay.csv')).toBe(404)
})
