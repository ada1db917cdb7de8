// Old addresses beside the first release that has them: its imports, its nodes and its gateway.
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { expect, onTestFinished, test } from 'vitest'
import { silentLogger } from '../../src/runtime/logger.js'
import { releaseOf } from '../chaos/builds.mjs'
import { ProcessCluster } from '../chaos/process-cluster.mjs'
import { AdminSite } from '../integration/admin-site.js'
import { runCommand } from '../integration/command-line.js'
import { startGateway } from '../integration/gateway-fixture.js'
import { pathOf, pomOf } from '../integration/pom-fixture.js'
import { ADMIN_LOGIN, ManagerMock } from '../moving/manager-mock.js'
import { runReleased } from './released-build.js'

const COMMIT = 'bffbdba'
const SECRET_POM = `/repository/secret/${pathOf('com.pay:rates:1', '.pom')}`
const OPEN_POM = `/repository/open/${pathOf('com.acme:web:1', '.pom')}`

/** Starts a mock of Nexus. @returns the command that imports it */
async function startNexus(work: string, gatewayUrl: string): Promise<string> {
  const old = await new ManagerMock('nexus').start()
  onTestFinished(() => old[Symbol.dispose]())
  old.allowsAnonymous = true
  old
    .add({ name: 'open', format: 'maven', readers: ['anonymous'] })
    .addMaven(pathOf('com.acme:web:1', '.pom'), pomOf('com.acme:web:1'))
  old
    .add({ name: 'secret', format: 'maven', readers: ['jane'] })
    .addMaven(pathOf('com.pay:rates:1', '.pom'), pomOf('com.pay:rates:1'))
  old.add({ name: 'hr', format: 'file', readers: ['jane'] }).put('plan.txt', 'the plan')
  writeFileSync(join(work, 'admin.txt'), ADMIN_LOGIN)
  return `import nexus ${old.url} --token-file admin.txt --url ${gatewayUrl} --yes`
}

/** @returns its URL */
async function startReleasedGateway({ cluster, work }: AdminSite): Promise<string> {
  const env = { GGEN_MARKET_HOME: join(work, 'gateway'), GGEN_MARKET_ENDPOINTS: cluster.endpoints.join() }
  const args = [releaseOf(COMMIT), 'gateway', '--listen', '127.0.0.1:0']
  const child = spawn(process.execPath, args, { env, stdio: ['ignore', 'ignore', 'pipe'] })
  const exited = once(child, 'exit')
  onTestFinished(async () => {
    child.kill('SIGKILL')
    await exited
  })
  for await (const line of createInterface(child.stderr)) {
    const [url] = /http:\/\/localhost:\d+/.exec(line) ?? []
    if (url !== undefined) return url
  }
  throw new Error('the gateway has ended without an address')
}

/** Returns a function that gets a path, or puts a body there, and returns the status and the body of the answer. */
function callerAt(url: string, token: string) {
  return async (path: string, body?: string): Promise<string> => {
    const headers = { authorization: `Bearer ${token}` }
    const answer = await fetch(url + path, { headers, ...(body !== undefined && { method: 'PUT', body }) })
    return `${answer.status} ${await answer.text()}`
  }
}

/** A node of this build, into which the command line of the release has imported. */
async function importedByRelease(mode: string) {
  const site = await AdminSite.start()
  onTestFinished(() => site[Symbol.asyncDispose]())
  await site.command(`access mode ${mode}`)
  const move = await startNexus(site.work, site.gateway.publicUrl)
  const place = { endpoints: site.cluster.endpoints, work: site.work }
  expect((await runReleased(move.split(' '), place, COMMIT)).json).toMatchObject({ done: true })
  const { token } = await site.command('token create mine --role publisher')
  return { site, move, token }
}

test.each([
  ['guarded', /^403 .*everybody could read/],
  ['private', /^201/],
])(
  'its addresses answer in a %s registry, doctor names them, and another import mends them',
  async (mode, unmended) => {
    const { site, move, token } = await importedByRelease(mode)
    const ask = callerAt(site.gateway.publicUrl, token)
    const deploy = (repository: string, id: string) =>
      ask(`/repository/${repository}/${pathOf(id, '.jar')}`, 'classes')
    const warnings = async () =>
      (await site.run('doctor')).json.findings.filter(({ check }: { check: string }) => check === 'addresses')
    expect(await ask(SECRET_POM)).toMatch(/^200/)
    expect(await deploy('secret', 'com.pay:rates:2')).toMatch(/^201/)
    expect(await deploy('open', 'org.other:web:1')).toMatch(/^201/)
    expect(await deploy('secret', 'org.other:web:2')).toMatch(unmended)
    expect(await warnings()).toMatchObject([
      {
        message: expect.stringContaining('/repository/secret'),
        help: expect.stringContaining('repeat the import'),
      },
    ])

    await site.command(move)
    expect(await warnings()).toEqual([])
    expect(await deploy('secret', 'org.other:web:3')).toMatch(/^403 .*has limited readers/)
    expect(await deploy('secret', 'com.pay:rates:3')).toMatch(/^201/)
  },
)

test('its gateway serves every address, until one has limited readers that it cannot protect', async () => {
  const { site, move, token } = await importedByRelease('private')
  const ask = callerAt(await startReleasedGateway(site), token)
  for (const path of [OPEN_POM, SECRET_POM, '/repository/hr/plan.txt'])
    expect(await ask(path)).toMatch(/^200/)

  await site.command(move)
  expect(await ask(`/repository/secret/${pathOf('org.other:web:1', '.jar')}`, 'classes')).toMatch(
    /^403 .*upgrade the gateway/,
  )
  expect(await ask(OPEN_POM)).toMatch(/^200/)
  expect(await ask('/repository/hr/plan.txt')).toBe('200 the plan')
  expect(await ask('/repository/hr/new.txt', 'new')).toMatch(/^201/)
  expect(await ask('/files/hr/new.txt')).toBe('200 new')
})

test('at its node, an import catches up, but sets no address that would lose its readers', async () => {
  const nodes = await ProcessCluster.make(1)
  onTestFinished(() => nodes.close())
  nodes.program = releaseOf(COMMIT)
  await nodes.start()
  await using gateway = await startGateway(nodes.endpoints, silentLogger)
  const [dataFolder] = nodes.nodes.map((node) => nodes.dataFolder(node))
  const place = { endpoints: nodes.endpoints, work: `${dataFolder}-admin` }
  const run = async (line: string) => (await runCommand(line.split(' '), place)).json
  await expect.poll(async () => (await run('cluster status')).clusterVersion).toBe(5)
  await run('keys generate')
  await run(`access claim ada --data ${dataFolder}`)
  const move = await startNexus(place.work, gateway.publicUrl)
  expect((await run(move)).error).toMatchObject({ reason: 'MEMBERS_OUTDATED' })
  expect((await run('import addresses')).addresses).toEqual([])

  expect((await runReleased(move.split(' '), place, COMMIT)).json).toMatchObject({ done: true })
  expect(await run(move)).toMatchObject({ done: true })
  const ask = callerAt(gateway.publicUrl, (await run('token create mine --role publisher')).token)
  expect(await ask('/repository/hr/new.txt', 'new')).toMatch(/^201/)
})
