import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import {
  buildClientSchema,
  type GraphQLObjectType,
  type GraphQLSchema,
  getIntrospectionQuery,
  getNamedType,
  type IntrospectionQuery,
  isObjectType,
} from 'graphql'
import { serverAudits } from 'graphql-http'
import { afterAll, beforeAll, expect, test } from 'vitest'
import type { AccessChange } from '../../src/access/access-change.js'
import { packTarGz } from '../../src/archive/tar-writer.js'
import { MarketplaceBuilder } from '../../src/compose/marketplace-builder.js'
import type { Gateway } from '../../src/gateway/gateway.js'
import { GRAPHQL_LIMITS } from '../../src/gateway/graphql/query-limits.js'
import { parsePackageId, parsePackageRef } from '../../src/model/package-id.js'
import { parseVersion } from '../../src/model/version.js'
import { Ed25519Signer } from '../../src/trust/signer.js'
import { parseToken } from '../../src/trust/token-text.js'
import { changes } from '../state/access.js'
import { LogLines, newToken, startGateway } from './gateway-fixture.js'
import { imageOf, pushImage } from './image-fixture.js'
import { collect } from './package-fixture.js'
import { eventually, TestCluster } from './test-cluster.js'

const log = new LogLines()
const token = newToken()
const ada = Ed25519Signer.fromSeed(parseToken(token, 'token'))
/** Of a build, which may do less. */
const buildToken = newToken()
const known = { authorization: `Bearer ${token}` }
let cluster: TestCluster
let gateway: Gateway

/** What a manifest can say. */
const RICH = {
  description: 'shines for a test',
  author: 'Ada <ada@example.org>',
  keywords: ['light'],
  homepage: 'https://example.org',
  repository: 'https://example.org/beacon.git',
  bin: { beacon: 'beacon.js' },
  engines: { node: '>=20' },
  os: ['linux'],
  cpu: ['x64'],
  dependencies: { web: '1.x', '@acme/base': '*', lost: '*' },
}

beforeAll(async () => {
  cluster = await TestCluster.start(1)
  gateway = await startGateway(cluster.endpoints, log)
  await using client = new MarketplaceBuilder().withCluster(cluster.endpoints).withIdentity(ada).build()
  const secret = await readFile(join(cluster.node(0).config.dataFolder, 'claim-secret'), 'utf8')
  await client.access.change(ada, changes.claim('ada'), secret.trim())
  const untilMs = Date.now() + 3_600_000
  const { publicKey } = Ed25519Signer.fromSeed(parseToken(buildToken, 'token'))
  await client.access.change(ada, {
    ...changes.token('ada', 'build', '*', untilMs),
    publicKey,
  } as AccessChange)
  await client.access.change(ada, changes.grant('ada', 'publisher', 'acme/', untilMs))
  const annotations = { 'org.opencontainers.image.description': 'an image' }
  await pushImage(client, ada, 'acme/harbour', imageOf([], { annotations }), '1.0')
  await publish('web', '1.0.0')
  await publish('web', '2.0.0')
  await publish('@acme/base', '1.0.0')
  await publish('app', '1.0.0', { dependencies: { web: '^1.0.0', '@acme/base': '*' } })
  await publish('@acme/beacon', '0.9.0', RICH)
  await publish('@acme/beacon', '1.0.0', RICH)
  const times = ['0.9.0', '1.0.0'].map((version) => ({
    version: parseVersion(version),
    firstPublishedAtMs: Date.parse('2020-01-01'),
  }))
  await client.changePackage({ action: 'recordOrigin', ref: parsePackageRef('acme/beacon'), times }, ada)
  await client.deprecate(parsePackageId('acme/beacon@1.0.0'), 'use web', ada)
  await client.deprecate(parsePackageId('acme/beacon@0.9.0'), 'use 1.0.0', ada)
  await client.yank(parsePackageId('acme/beacon@0.9.0'), 'it leaks', ada)
  for (const path of ['acme/beacon/1.0.0', '_/web/1.0.0'])
    expect((await fetch(`${gateway.publicUrl}/api/v1/packages/${path}/download`)).status).toBe(200)
  await eventually('both downloads count', async () => (await client.trending()).entries[1])
})

afterAll(async () => {
  await gateway?.[Symbol.asyncDispose]()
  await cluster?.[Symbol.asyncDispose]()
})

async function publish(name: string, version: string, more: object = {}): Promise<void> {
  const texts = {
    'package.json': JSON.stringify({ name, version, license: 'MIT', ...more }),
    'Cargo.toml': `[package]\nname = "${name.replace(/^@.*\//, '')}"\nversion = "${version}"\nrust-version = "1.88"\nlinks = "z"\n[features]\nloud = []\n`,
    'README.md': `# ${name}`,
  }
  const files = Object.entries(texts).map(([path, text]) => ({
    path: `package/${path}`,
    sizeBytes: Buffer.byteLength(text),
    executable: false,
    async *read() {
      yield Buffer.from(text)
    },
  }))
  const path = name.startsWith('@') ? name.slice(1) : `_/${name}`
  const answer = await fetch(`${gateway.publicUrl}/api/v1/packages/${path}/${version}`, {
    method: 'PUT',
    headers: known,
    body: Buffer.from(await collect(packTarGz(files))),
  })
  expect([answer.status, await answer.text()]).toMatchObject([201, expect.any(String)])
}

// biome-ignore lint/suspicious/noExplicitAny: whatever the gateway answered
async function ask(query: string, headers: Record<string, string> = {}, variables?: object): Promise<any> {
  const answer = await fetch(`${gateway.publicUrl}/graphql`, {
    method: 'POST',
    headers: { 'content-type': 'application/json', ...headers },
    body: JSON.stringify({ query, variables }),
  })
  return { status: answer.status, headers: answer.headers, ...((await answer.json()) as object) }
}

/** Arguments of the fields that need some. */
const ARGUMENTS: Readonly<Record<string, string>> = {
  'Query.package': '(namespace: "acme", name: "beacon")',
  'Query.version': '(namespace: "acme", name: "beacon", version: "0.9.0")',
  'Query.search': '(q: "becon", facets: [kinds, licenses], highlight: true)',
  'Query.resolve': '(package: ["app"])',
}

/** Returns a query for all fields of each type, at the first place where the type is found. */
function queriesOfAll(schema: GraphQLSchema): ReadonlyMap<string, string> {
  const queries = new Map<string, string>()
  const found: [GraphQLObjectType, (inside: string) => string][] = [
    [schema.getQueryType() as GraphQLObjectType, (inside) => `{ ${inside} }`],
  ]
  // The list grows while it is read.
  for (const [type, at] of found) {
    if (queries.has(type.name)) continue
    const fields = Object.values(type.getFields()).map((field) => {
      const head = `${field.name}${ARGUMENTS[`${type.name}.${field.name}`] ?? ''}`
      const inner = getNamedType(field.type)
      if (!isObjectType(inner)) return head
      // Other ways show also versions that are yanked.
      if (field.name !== 'latest') found.push([inner, (inside) => at(`${head} { ${inside} }`)])
      return `${head} { __typename }`
    })
    queries.set(type.name, at(`__typename ${fields.join(' ')}`))
  }
  return queries
}

test('every field of the schema can be read', async () => {
  const { data, headers } = await ask(getIntrospectionQuery())
  expect(headers.get('content-encoding')).toBe('gzip')
  const schema = buildClientSchema(data as IntrospectionQuery)
  const answered = new Set<string>()
  const note = (value: unknown): void => {
    if (Array.isArray(value)) return value.forEach(note)
    if (typeof value !== 'object' || value === null) return
    const { __typename: type, ...fields } = value as Readonly<Record<string, unknown>>
    for (const [name, inside] of Object.entries(fields)) {
      if (inside !== null) answered.add(`${type}.${name}`)
      note(inside)
    }
  }
  const fresh = { authorization: `Bearer ${buildToken}`, 'registry-consistency': 'linearizable' }
  const pages = ['packages', 'recent', 'trending', 'search'].map(
    (list) => `{ ${list}(limit: 1) { __typename nextCursor } }`,
  )
  const stats =
    '{ package(name: "web") { stats { __typename versionDownloads { __typename version downloads } } } }'
  for (const query of [...queriesOfAll(schema).values(), ...pages, stats]) {
    const { data, errors } = await ask(query, fresh)
    expect([query, errors]).toEqual([query, undefined])
    note(data)
  }
  const types = Object.values(schema.getTypeMap()).filter((type) => !type.name.startsWith('__'))
  for (const type of types)
    expect([type.name, type.description]).toEqual([type.name, expect.stringMatching(/\.$/)])
  const all = types.filter(isObjectType).flatMap((type) => {
    const fields = Object.values(type.getFields())
    for (const { name, description } of fields)
      expect([type.name, name, description]).toEqual([type.name, name, expect.stringMatching(/\.$/)])
    return fields.map(({ name }) => `${type.name}.${name}`)
  })
  // They need a node that failed, and a popular package with almost the same name.
  const rare = ['PackageRef.namespace', 'PackageRef.name', 'PackageRef.package', 'Member.fault']
  // test/console/python.test.ts reads the files of a Python package.
  const isOfFiles = (field: string) => /^ReleaseFile\.|\.files$/.test(field)
  expect(all.filter((field) => !answered.has(field) && !isOfFiles(field))).toEqual(rare)
})

test('it speaks GraphQL over HTTP as the specification says', async () => {
  const faults: unknown[] = []
  for (const { name, fn } of serverAudits({ url: `${gateway.publicUrl}/graphql` })) {
    const { status, ...more } = await fn()
    if (status !== 'ok') faults.push([name, status, 'reason' in more && more.reason])
  }
  expect(faults).toEqual([])
})

test('a list goes on with its cursor, which REST takes too', async () => {
  const names: string[] = []
  let cursor: string | undefined
  do {
    const query =
      'query ($cursor: String) { packages(limit: 2, cursor: $cursor) { nextCursor entries { id { name } } } }'
    const { data } = await ask(query, {}, { cursor })
    names.push(...data.packages.entries.map(({ id }: { id: { name: string } }) => id.name))
    cursor = data.packages.nextCursor ?? undefined
    if (names.length > 2) continue
    const rest = await fetch(`${gateway.publicUrl}/api/v1/packages?limit=2&cursor=${cursor}`)
    expect(await rest.json()).toMatchObject({
      entries: [{ id: { name: 'base' } }, { id: { name: 'beacon' } }],
    })
  } while (cursor !== undefined)
  expect(names).toEqual(['app', 'web', 'base', 'beacon'])
})

test('a field that fails leaves the others alone, and says why as REST does', async () => {
  const { status, data, errors } = await ask(`{
    stats { packages }
    lost: package(name: "lost") { name }
    packages(cursor: "nonsense") { nextCursor }
    recent(limit: 0) { nextCursor }
    web: package(name: "web") { latest { id { version } } }
  }`)
  expect(status).toBe(200)
  expect(data).toEqual({
    stats: { packages: 4 },
    lost: null,
    packages: null,
    recent: null,
    web: { latest: { id: { version: '2.0.0' } } },
  })
  const reasons = errors.map(({ path, extensions: { reason, field, help } }: never) => [
    path,
    reason,
    field,
    typeof help,
  ])
  expect(reasons.sort()).toEqual([
    [['lost'], 'PACKAGE_NOT_FOUND', 'name', 'string'],
    [['packages'], 'PAGE_TOKEN_INVALID', 'cursor', 'string'],
    [['recent'], 'INVALID_ARGUMENT', 'limit', 'string'],
  ])
})

test('a dependency leads to its package, or to nothing if the registry lacks it', async () => {
  const { data, errors } = await ask(
    '{ version(namespace: "acme", name: "beacon") { dependencies { name package { latest { id { version } } } } } }',
  )
  expect(errors).toBeUndefined()
  expect(data.version.dependencies).toEqual([
    { name: 'base', package: { latest: { id: { version: '1.0.0' } } } },
    { name: 'lost', package: null },
    { name: 'web', package: { latest: { id: { version: '2.0.0' } } } },
  ])
})

test('an answer names its state, and a request can demand one', async () => {
  const { headers } = await ask('{ stats { packages } packages { nextCursor } }')
  const index = headers.get('registry-index') ?? ''
  const history = headers.get('registry-history') ?? ''
  const demand = { 'registry-min-index': index, 'registry-history': history, 'registry-consistency': 'stale' }
  const next = await ask('{ stats { packages } }', demand)
  expect(next).toMatchObject({ status: 200, data: { stats: { packages: 4 } } })
  expect(Number(next.headers.get('registry-index'))).toBeGreaterThanOrEqual(Number(index))
  const elsewhere = await ask('{ stats { packages } recent { nextCursor } }', {
    ...demand,
    'registry-history': 'other',
  })
  const mismatch = { extensions: { reason: 'HISTORY_MISMATCH', field: 'Registry-History' } }
  expect(elsewhere).toMatchObject({ data: { stats: null, recent: null }, errors: [mismatch, mismatch] })
  expect(await ask('{ stats { packages } }', { 'registry-min-index': '-1' })).toMatchObject({
    status: 400,
    errors: [{ extensions: { reason: 'INVALID_ARGUMENT', field: 'Registry-Min-Index' } }],
  })
})

test('a request that is no query is refused with what to send', async () => {
  const url = `${gateway.publicUrl}/graphql`
  const post = (body: string, type = 'application/json') =>
    fetch(url, { method: 'POST', body, headers: { 'content-type': type } })
  const { bodyBytesMax } = GRAPHQL_LIMITS
  const long = JSON.stringify({ query: `{ stats { packages } } #${'a'.repeat(bodyBytesMax)}` })
  const mutation = '?query=mutation%7Bpublish%7D'
  for (const [answer, status, reason, words] of [
    [await fetch(url), 400, 'INVALID_ARGUMENT', 'POST'],
    [await post('{'), 400, 'INVALID_ARGUMENT', 'POST'],
    [await post('{ stats { packages } }', 'text/plain'), 415, 'INVALID_ARGUMENT', 'application/json'],
    [await post(long), 413, 'LIMIT_EXCEEDED', `${long.length} bytes, the limit is ${bodyBytesMax}`],
    [await fetch(url, { method: 'DELETE' }), 405, 'INVALID_ARGUMENT', 'POST'],
    [await fetch(`${url}${mutation}`), 405, 'UNSUPPORTED', '/api/v1/packages'],
    [await fetch(url, { headers: { authorization: 'Bearer nonsense' } }), 401, 'CALLER_UNKNOWN', 'token'],
  ] as const) {
    const text = await answer.text()
    expect([answer.status, JSON.parse(text)]).toMatchObject([
      status,
      { errors: [{ extensions: { reason } }] },
    ])
    expect(text).toContain(words)
  }
  expect((await fetch(url, { method: 'OPTIONS' })).headers.get('allow')).toBe('GET, POST, OPTIONS')
  expect(log.lines.filter((line) => line.includes('unexpected'))).toEqual([])
})

test('a private registry refuses anonymous callers in every field, and says only who they are', async () => {
  await using client = new MarketplaceBuilder().withCluster(cluster.endpoints).withIdentity(ada).build()
  await client.access.change(ada, changes.mode('private'))
  const query =
    '{ stats { packages } package(name: "web") { name } search(q: "web") { total } cluster { id } caller { mode } }'
  const refused = { stats: null, package: null, search: null, cluster: null, caller: { mode: 'private' } }
  const reasonsOf = ({ errors }: { errors: { extensions: { reason: string } }[] }) =>
    errors.map(({ extensions }) => extensions.reason)
  const stranger = await ask(query)
  expect(stranger.data).toEqual(refused)
  expect(reasonsOf(stranger)).toEqual(Array(4).fill('CALLER_UNKNOWN'))
  const unknown = await ask(query, { authorization: `Bearer ${newToken()}` })
  expect(unknown.data).toEqual(refused)
  expect(reasonsOf(unknown)).toEqual(Array(4).fill('NOT_ALLOWED'))
  expect(await ask(query, known)).toMatchObject({ data: { stats: { packages: 4 } } })
})
