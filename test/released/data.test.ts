// This build opens what the releases have written: golden/README.md lists it.

import { createHash } from 'node:crypto'
import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { afterEach, beforeEach, describe, expect, onTestFinished, test, vi } from 'vitest'
import { RELEASES } from '../../proto/releases.mjs'
import { CLUSTER_VERSION } from '../../src/model/command.js'
import { MarketplaceError } from '../../src/model/error.js'
import { nodeClock } from '../../src/runtime/node-clock.js'
import { NodeFileSystem } from '../../src/runtime/node-file-system.js'
import { nodeRandom } from '../../src/runtime/node-random.js'
import { NodeOutbound } from '../../src/runtime/outbound/node-outbound.js'
import { decodeSnapshotHeader, writeSnapshot } from '../../src/state/snapshot/snapshot.js'
import { StateMachine } from '../../src/state/state-machine.js'
import { Wal } from '../../src/storage/wal/wal.js'
import { LogDuties } from '../../src/transparency/log-duties.js'
import { TransparencyLog } from '../../src/transparency/transparency-log.js'
import { sha256Hex } from '../../src/trust/sha256.js'
import { type Ran, runCommand } from '../integration/command-line.js'
import { LogLines, startGateway } from '../integration/gateway-fixture.js'
import { eventually, TestCluster } from '../integration/test-cluster.js'
import { MemoryKeyValueStore } from '../state/memory-key-value-store.js'
import { GoldenData } from './golden-data.js'
import { GoldenFormats } from './golden-formats.js'

/** Soon after the newest data was written, and after its tokens have expired. */
const [SOON_MS, LATER_MS] = [Date.UTC(2026, 11, 31), Date.UTC(2027, 3, 1)]
let data: GoldenData

beforeEach(() => {
  vi.useFakeTimers({ toFake: ['Date'], now: SOON_MS, shouldAdvanceTime: true })
  // The data names a webhook and an upstream, at ports that are not those of this test.
  const gone = new MarketplaceError({ reason: 'UNREACHABLE', message: 'it is gone', help: 'do without it' })
  for (const method of ['send', 'open'] as const)
    vi.spyOn(NodeOutbound.prototype, method).mockRejectedValue(gone)
})
afterEach(() => {
  vi.useRealTimers()
})

function unpack(commit: string, subfolder?: string): void {
  const own = new GoldenData(commit, subfolder)
  data = own
  onTestFinished(() => own[Symbol.dispose]())
}

/** Runs a command that must succeed, with the key in a home of the data. Without endpoints, it uses the registry of that home. */
async function market(
  args: readonly string[],
  endpoints: readonly string[] = [],
  { home = 'ggenhome', project = 'new' } = {},
): Promise<Ran['json']> {
  const { code, json, err } = await runCommand(args, {
    endpoints,
    work: data.path(home),
    workFolder: data.path(project),
  })
  expect({ code, error: json.error, err }).toMatchObject({ code: 0, error: undefined })
  return json
}

/** Starts one node on the data folder of the member. The others had fixed ports, so it goes on without them. */
async function startMember(): Promise<TestCluster> {
  const folder = data.path('cluster/node-1/data')
  await market(['cluster', 'recover', '--data', folder, '--i-lost-the-others', '--yes'])
  const cluster = await TestCluster.make(1, { '--data': folder })
  // Its folder knows its cluster.
  cluster.node(0).config = { ...cluster.node(0).config, members: [] }
  return started(cluster)
}

async function started(cluster: TestCluster): Promise<TestCluster> {
  await cluster.startNode(0)
  await cluster.ready(0)
  if (data.isPrivate) await market(['login'], cluster.endpoints)
  await eventually('the cluster version rises', async () => {
    return (
      (await market(['cluster', 'status'], cluster.endpoints)).clusterVersion === CLUSTER_VERSION || undefined
    )
  })
  return cluster
}

async function startRestored(): Promise<TestCluster> {
  const cluster = await TestCluster.make(1)
  const { dataFolder, listen } = cluster.node(0).config
  const settings = ['--node-id', 'node-1', '--data', dataFolder, '--cluster-token', 'integration tests']
  await market([
    'cluster',
    'restore',
    data.path('backup'),
    ...settings,
    '--member',
    `node-1=${listen.peer},${listen.client}`,
  ])
  return started(cluster)
}

/** Old versions install with their signatures, and the old key publishes and yanks a new version. */
async function expectServes(endpoints: readonly string[]): Promise<void> {
  const { installed } = await market(['add', 'acme/app'], endpoints)
  expect(installed).toHaveLength(2)
  expect(data.text('new/.ggen/packages/acme/web-framework/package.toml')).toContain('1.3.0')
  expect(JSON.stringify(await market(['search', 'framework'], endpoints))).toContain('web-framework')
  expect(await market(['search', '--format', 'pypi', 'framework'], endpoints)).toMatchObject({ total: 0 })
  mkdirSync(data.path('next'))
  writeFileSync(
    data.path('next/package.toml'),
    '[package]\nname = "acme/web-framework"\nversion = "1.4.0"\nlicense = "MIT"\n',
  )
  expect(await market(['publish', data.path('next')], endpoints)).toMatchObject({ created: true })
  expect(await market(['yank', 'acme/web-framework@1.4.0'], endpoints)).toMatchObject({ changed: true })
}

/** A project gets back the packages of its lock file, which stays as it is. */
async function expectLockHolds(project: string, endpoints: readonly string[]): Promise<void> {
  const locked = () => JSON.parse(data.text(`${project}/ggen-market.lock`)).packages
  const manifest = () => data.text(`${project}/.ggen/packages/acme/web-framework/package.toml`)
  const before = { locked: locked(), manifest: manifest() }
  rmSync(data.path(`${project}/.ggen`), { recursive: true })
  await market(['add'], endpoints, { project })
  expect({ locked: locked(), manifest: manifest() }).toMatchObject(before)
}

async function expectLogGivesBackup(): Promise<void> {
  const fileSystem = new NodeFileSystem(data.path('cluster/node-1/data'))
  await using log = await Wal.open({ fileSystem, clock: nodeClock, random: nodeRandom, bootId: 'another' })
  const [name] = readdirSync(data.path('backup')).filter((each) => each.endsWith('.snapshot'))
  const saved = readFileSync(data.path(`backup/${name}`))
  const index = Number(/^index (\d+)$/m.exec(data.text('backup/manifest'))?.[1])
  const store = new MemoryKeyValueStore()
  const machine = await StateMachine.open(store)
  await machine.land(machine.apply(log.recovered.entries.filter((entry) => entry.index <= index)))
  await using snapshot = store.snapshot()
  const chunks: Uint8Array[] = []
  for await (const chunk of writeSnapshot(snapshot)) chunks.push(chunk)
  expect(decodeSnapshotHeader(chunks[0] as Uint8Array).index).toBe(index)
  expect(Buffer.concat(chunks).toString('hex')).toBe(saved.toString('hex'))
}

describe.each(RELEASES)('of release %s', (commit) => {
  beforeEach(() => unpack(commit))

  test(
    'the Raft log, applied by this build, gives the state in the backup byte for byte',
    expectLogGivesBackup,
  )

  test('the embedded registry serves its lock file, and takes a publish', async () => {
    await expectLockHolds('proj', [])
    await expectServes([])
    expect(await market(['info', 'acme/web-framework@1.2.0'])).toMatchObject({ yanked: true })
  })

  test('the data folder of a member serves, and has no damage', async () => {
    await using cluster = await startMember()
    await expectServes(cluster.endpoints)
    await market(['cluster', 'verify'], cluster.endpoints)
  })

  test('the backup is sound, and a restored node serves', async () => {
    await market(['cluster', 'backup', '--check', data.path('backup')])
    await using cluster = await startRestored()
    await expectServes(cluster.endpoints)
  })
})

describe.each(RELEASES.slice(1))('the private registry of release %s', (commit) => {
  beforeEach(() => unpack(commit))

  test('answers commands as it did, keeps its roles, and proves its lock file and transparency log', async () => {
    await using cluster = await startMember()
    const { endpoints } = cluster
    await market(['access', 'restored'], endpoints)
    for (const [file, ...args] of [
      ['info-acme-hello', 'info', 'acme/hello', '--versions'],
      ['info-crates-hello-crate', 'info', 'crates/hello-crate'],
      ['policy-list', 'policy', 'list'],
      ['upstream-list', 'upstream', 'list'],
      ['webhook-list', 'webhook', 'list'],
      ['access-list', 'access', 'list'],
    ]) {
      // These move on with the log, or with use.
      const moving = ['index', 'handledIndex', 'lastUsedMs']
      const said = JSON.parse(data.text(`said-${file}.json`), (key, value) =>
        moving.includes(key) ? undefined : value,
      )
      expect(await market(args, endpoints), file).toMatchObject(said)
    }
    await market(['login'], endpoints, { home: 'reader' })
    await market(['info', 'acme/app'], endpoints, { home: 'reader' })
    const refusal = async (home: string, ...args: string[]) =>
      (await runCommand(args, { endpoints, work: data.path(home) })).json.error?.reason
    expect(await refusal('reader', 'yank', 'acme/app@2.0.0')).toBe('NOT_OWNER')
    expect(await refusal('nobody', 'info', 'acme/app')).toBe('CALLER_UNKNOWN')
    await expectLockHolds('proj2', endpoints)
    await market(['log', 'verify'], endpoints, { project: 'proj2' })
  })

  test('a client that comes right after a recovery gets no checkpoint of the lost members', async () => {
    const startDuties = vi.spyOn(LogDuties.prototype, 'start').mockImplementationOnce(() => {})
    const checkpoint = vi.spyOn(TransparencyLog.prototype, 'checkpoint')
    onTestFinished(() => {
      startDuties.mockRestore()
      checkpoint.mockRestore()
    })
    await using cluster = await startMember()
    await market(['access', 'restored'], cluster.endpoints)
    const nameSignersLate = async (): Promise<void> => {
      await eventually('the client has its first answer', async () =>
        checkpoint.mock.settledResults.find(({ type }) => type !== 'incomplete'),
      )
      const duties = startDuties.mock.contexts[0] as LogDuties
      duties.start()
    }
    await Promise.all([expectLockHolds('proj2', cluster.endpoints), nameSignersLate()])
    const offered = checkpoint.mock.settledResults.flatMap((each) =>
      each.type === 'fulfilled' ? each.value.note : [],
    )
    expect(new Set(offered.join().match(/node-\d/g))).toEqual(new Set(['node-1']))
  })

  test('serves the lock file of npm and the crate to its tokens, until they expire', async () => {
    await using cluster = await startMember()
    await market(['access', 'restored'], cluster.endpoints)
    await using gateway = await startGateway(cluster.endpoints, new LogLines())
    const [npm, cargo] = ['home/.npmrc', 'home/.cargo/credentials.toml'].map(
      (file) => /ggm_\w+/.exec(data.text(file))?.[0] ?? '',
    )
    const get = (path: string, authorization = `Bearer ${npm}`) =>
      fetch(`${gateway.publicUrl}${path}`, { headers: { authorization } })
    const hashOf = async (answer: Response, algorithm: string, encoding: 'hex' | 'base64') =>
      createHash(algorithm)
        .update(Buffer.from(await answer.arrayBuffer()))
        .digest(encoding)

    const { packages } = JSON.parse(data.text('npmapp/package-lock.json'))
    for (const name of ['@acme/hello', 'outside']) {
      const { resolved, integrity } = packages[`node_modules/${name}`]
      expect(`sha512-${await hashOf(await get(new URL(resolved).pathname), 'sha512', 'base64')}`, name).toBe(
        integrity,
      )
    }
    const { contentHash } = JSON.parse(data.text('said-info-crates-hello-crate.json'))
    expect(await (await get('/cargo/index/he/ll/hello-crate', cargo)).json()).toMatchObject({
      vers: '0.1.0',
      cksum: contentHash.digest,
    })

    vi.setSystemTime(LATER_MS)
    const env = { GGEN_MARKET_TOKEN: npm as string }
    const { json } = await runCommand(['info', 'acme/hello'], {
      endpoints: cluster.endpoints,
      work: data.path('nobody'),
      env,
    })
    expect(json.error).toMatchObject({ reason: 'KEY_REVOKED' })
  })
})

describe('a registry from before the right to back up', () => {
  beforeEach(() => unpack('c377fdf'))

  test('lets its accounts and tokens back up until an admin has chosen, and restricts no scope before', async () => {
    await using cluster = await startMember()
    const { endpoints } = cluster
    await market(['access', 'restored'], endpoints)
    await market(['login'], endpoints, { home: 'reader' })
    const run = async (args: string[], home = 'ggenhome', token = '') =>
      (await runCommand(args, { endpoints, work: data.path(home), env: { GGEN_MARKET_TOKEN: token } })).json
    const [npm, cargo] = ['home/.npmrc', 'home/.cargo/credentials.toml'].map(
      (file) => /ggm_\w+/.exec(data.text(file))?.[0],
    )
    const fresh = await market(['token', 'create', 'new'], endpoints, { home: 'reader' })
    const backup = ['cluster', 'backup', data.path('nightly')]
    const refusals = async () => {
      const found = []
      for (const token of ['', npm, cargo, fresh.token])
        found.push(
          (await run(backup, 'reader', token)).error?.help.replace(/.*ggen-market access backups /, ''),
        )
      return found
    }
    const [npmId, cargoId] = ['dae4c3e8aeac021b', 'aa4736a7129680bf']
    const allowFresh = `allow reader --token ${fresh.keyId}`
    expect(await refusals()).toEqual([undefined, undefined, undefined, allowFresh])

    const warnings = async () =>
      (await run(['doctor'])).findings.filter(
        ({ check, level }: { check: string; level: string }) => check === 'backups' && level !== 'ok',
      )
    expect(await warnings()).toMatchObject([
      {
        message: expect.stringContaining(
          `token ${npmId} of admin, token ${cargoId} of admin, reader inherited`,
        ),
      },
    ])
    const restrict = ['access', 'restrict', '@acme']
    expect((await run(restrict)).error.help).toContain('ggen-market access backups')
    await market(['access', 'backups', 'allow', 'admin', '--token', npmId], endpoints)
    expect((await run(['access', 'backups', 'confirm'])).error.reason).toBe('CANCELLED')
    expect((await market(['access', 'backups', 'confirm', '--yes'], endpoints)).lost).toMatchObject([
      { account: 'admin', token: { keyId: cargoId } },
      { account: 'reader' },
    ])
    await market(restrict, endpoints)
    expect(await refusals()).toEqual([
      'allow reader',
      undefined,
      `allow admin --token ${cargoId}`,
      allowFresh,
    ])
    expect(await warnings()).toEqual([])
    expect((await market(['access', 'backups'], endpoints)).holders).toMatchObject([
      { account: 'admin', why: 'admin' },
      { account: 'admin', token: { keyId: npmId }, why: 'allowed' },
    ])
  })
})

describe.each(RELEASES.slice(2))('the registry of release %s with images and Python files', (commit) => {
  beforeEach(() => unpack(commit, 'formats'))

  test('has a Raft log that gives the state in the backup byte for byte', expectLogGivesBackup)

  test.each([
    ['the data folder of a member', startMember],
    ['the backup', startRestored],
  ])('keeps its files, rules and takedowns in %s', async (_, start) => {
    await using cluster = await start()
    const { endpoints } = cluster
    await market(['access', 'restored'], endpoints)
    await using gateway = await startGateway(endpoints, new LogLines())
    const formats = new GoldenFormats(gateway.publicUrl, JSON.parse(data.text('record/record.json')))
    await formats.expectPackages()
    await formats.expectImages()
    await formats.expectCachedFiles()
    await formats.expectRefusals()
    await market(['add', 'acme-greeting'], endpoints)
    expect(data.text('new/.ggen/packages/acme-greeting/templates/hello.tmpl')).toContain('to: hello.txt')
    expect(JSON.stringify(await market(['team', 'list'], endpoints))).toMatch(/finance.*clerk/)
    const policies = JSON.stringify(await market(['policy', 'list'], endpoints))
    for (const rule of ['nightly', 'previews', 'MIT', 'v*']) expect(policies).toContain(rule)
    expect(await market(['yank', 'pypi:acme-py@1.0.0'], endpoints)).toMatchObject({ changed: true })
    await market(['cluster', 'verify'], endpoints)
  })
})

describe.each(RELEASES.slice(3))(
  'the registry of release %s with plain files, Maven, Go and NuGet',
  (commit) => {
    beforeEach(() => unpack(commit, 'paths'))

    test('has a Raft log that gives the state in the backup byte for byte', expectLogGivesBackup)

    test.each([
      ['the data folder of a member', startMember],
      ['the backup', startRestored],
    ])('gives each token the same answers from %s', async (_, start) => {
      await using cluster = await start()
      const { endpoints } = cluster
      await market(['access', 'restored'], endpoints)
      // This comes first, because the downloads below enter the history too.
      for (const word of ['acme/app', 'org.outside:lib', '"team"'])
        await expect
          .poll(async () =>
            JSON.stringify(
              (await runCommand(['affected', 'TRIAL-2', '--who'], { endpoints, work: data.path('ggenhome') }))
                .json,
            ),
          )
          .toContain(word)

      await using gateway = await startGateway(endpoints, new LogLines())
      const get = (path: string, token: string) =>
        fetch(gateway.publicUrl + path, { headers: { authorization: `Bearer ${token}` } })
      const { reader, answers } = JSON.parse(data.text('record/paths.json'))
      for (const [path, token, recorded] of answers) {
        const answer = await get(path, token)
        const hash = sha256Hex(new Uint8Array(await answer.arrayBuffer()))
        expect([answer.status, answer.ok ? hash : null], path).toEqual(recorded)
      }
      for (const [path, word] of [
        ['/maven/com/acme/core/1.1-SNAPSHOT/maven-metadata.xml', '120002-2'],
        ['/maven/com/acme/maven-metadata.xml', 'tidy'],
        ['/nuget/v3/content/acme.web/index.json', '1.0.0.1'],
      ] as const)
        expect(await (await get(path, reader)).text(), path).toContain(word)
      await market(['cluster', 'verify'], endpoints)
    })
  },
)

test('`access restored` shows who gets access, and at a terminal waits for a yes', async () => {
  unpack('bffbdba')
  await using cluster = await startRestored()
  const place = { endpoints: cluster.endpoints, work: data.path('ggenhome') }
  const answering = (answer: string) =>
    runCommand(['access', 'restored'], { ...place, json: false, isTTY: true, ask: async () => answer })
  const env = { GGEN_MARKET_TOKEN: /ggm_\w+/.exec(data.text('home/.npmrc'))?.[0] ?? '' }
  const refusal = async () => (await runCommand(['info', 'acme/hello'], { ...place, env })).json.error?.reason

  const { err } = await answering('n')
  expect(err).toMatch(/admin: admin.*token \w{16} .*reader: reader.*webhook .*nothing was changed/s)
  expect(await refusal()).toBe('KEY_REVOKED')
  await market(['access', 'revoke', 'reader', '--yes'], cluster.endpoints)
  expect((await answering('y')).err).not.toContain('reader: reader')
  expect(await refusal()).toBeUndefined()
  expect(await answering('n')).toMatchObject({
    code: 0,
    out: expect.stringContaining('no token was suspended'),
  })
})
