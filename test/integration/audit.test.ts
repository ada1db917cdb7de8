import { mkdir, readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { bytesToHex } from '../../src/model/codec.js'
import { createPinoLogger } from '../../src/runtime/pino-logger.js'
import { runServer } from '../../src/server.js'
import { parseToken } from '../../src/trust/token-text.js'
import { type Ran, runCommand } from './command-line.js'
import { eventually, TestCluster } from './test-cluster.js'

let cluster: TestCluster
let log = ''
let token: string

/** Runs a command as ada, who has a key, or as a program with a token of ada. */
function run(who: 'ada' | 'build' | 'mirror', args: readonly string[], json = true): Promise<Ran> {
  return runCommand(args, { endpoints: cluster.endpoints, work: join(cluster.folder, who), json })
}

/** Makes a token and logs a program in with it. */
async function login(who: 'build' | 'mirror', ...options: readonly string[]): Promise<string> {
  const { token } = (await run('ada', ['token', 'create', `a ${who}`, ...options])).json
  const { clusterId } = (await run('ada', ['whoami'])).json
  const [endpoint = ''] = cluster.endpoints
  await mkdir(join(cluster.folder, who), { recursive: true })
  const logins = JSON.stringify({ [endpoint]: { clusterId, token } })
  await writeFile(join(cluster.folder, who, 'logins.json'), logins)
  return token
}

beforeAll(async () => {
  cluster = await TestCluster.make(1, {}, {})
  const node = cluster.node(0)
  const destination = {
    write: (line: string) => {
      log += line
    },
  }
  node.server = await runServer(node.config, { logger: createPinoLogger({ level: 'debug', destination }) })
  await cluster.ready(0)
  const claimed = await eventually('the newest cluster version', async () => {
    const ran = await run('ada', ['access', 'claim', 'ada', '--data', node.config.dataFolder])
    return ran.code === 0 ? ran.json : undefined
  })
  expect(claimed.changed).toBe(true)
  token = await login('build', '--role', 'publisher', '--until', '6')
})
afterAll(() => cluster?.[Symbol.asyncDispose]())

test('whoever uses a token that ends within a week is warned, and learns the command for a new one', async () => {
  const { err, out } = await run('build', ['whoami'], false)
  expect(out).toMatch(/^ada\n/)
  expect(err).toMatch(
    /warning: your token [0-9a-f]{16} expires on \d{4}-\d\d-\d\d; make a new one: ggen-market token create 'a build' --role publisher --scope '\*'/,
  )
  expect((await run('ada', ['whoami'], false)).err).not.toContain('warning')
})

test('a publish is in the audit with its key, and only admins see it', async () => {
  const folder = join(cluster.folder, 'web')
  await mkdir(folder)
  await writeFile(
    join(folder, 'package.toml'),
    '[package]\nname = "web"\nversion = "1.0.0"\ndescription = "for a test"\nlicense = "MIT"\n',
  )
  const published = await run('build', ['publish', folder])
  expect(published).toMatchObject({ code: 0, err: expect.stringContaining('warning: your token') })
  const { json } = await run('ada', ['access', 'audit', '--limit', '2'])
  expect(json.writes).toMatchObject([
    { action: 'publish', scope: 'web@1.0.0', account: 'ada', door: 'grpc', outcome: 'ok' },
    { action: 'createToken', scope: '*', about: 'ada', account: 'ada', outcome: 'ok' },
  ])
  expect((await run('ada', ['access', 'audit', '--account', 'nobody'])).json.writes).toEqual([])
  expect((await run('ada', ['access', 'audit'], false)).out).toMatch(
    / {2}ada {2}grpc {2}publish npm:web@1.0.0 {2}ok\n/,
  )
  expect((await run('build', ['access', 'audit'])).json.error.reason).toBe('NOT_ALLOWED')
  expect((await run('ada', ['token', 'list'], false)).out).toMatch(/last used .* UTC \(grpc\)/)
})

test('a second key is added to an account, by its owner or by an admin', async () => {
  const { keyId, publicKeyPem } =
    (await run('mirror', ['keys', 'generate'])) && (await run('mirror', ['keys', 'export'])).json
  const file = join(cluster.folder, 'second.pub.pem')
  await writeFile(file, publicKeyPem)
  const again = await run('ada', ['access', 'grant', 'ada', 'admin', '--key', file])
  expect(again.json.error).toMatchObject({ reason: 'ACCOUNT_EXISTS' })
  expect(JSON.stringify(again.json.error)).toContain('keys add')
  expect((await run('ada', ['keys', 'add', file])).json).toMatchObject({
    account: 'ada',
    keyId,
    changed: true,
  })
  expect((await run('ada', ['keys', 'add', file, '--account', 'ada'])).json.changed).toBe(false)
  expect((await run('ada', ['keys', 'add', file, '--account', 'nobody'])).json.error).toBeDefined()
  const { accounts } = (await run('ada', ['access', 'list', 'ada'])).json
  expect(accounts[0].keys).toContainEqual(expect.objectContaining({ keyId }))
})

test('the use of a token that only reads is noted too', async () => {
  await login('mirror')
  const used = async () => {
    const { tokens } = (await run('ada', ['token', 'list'])).json
    return tokens.find((each: { token: { label: string } }) => each.token.label === 'a mirror').lastDoor
  }
  expect(await used()).toBeUndefined()
  await run('ada', ['access', 'mode', 'private'])
  expect((await run('mirror', ['search', 'web'])).code).toBe(0)
  expect(await eventually('the use of the token', used)).toBe('grpc')
})

test('the log of a node contains no secret, not even with all details', async () => {
  const { config } = cluster.node(0)
  expect(log).toContain('"message":"serving"')
  const seed = parseToken(token, 'token')
  const secrets = [
    token,
    bytesToHex(seed),
    Buffer.from(seed).toString('base64'),
    'integration tests',
    'BEGIN PRIVATE KEY',
    '"signature"',
    ...(await readFile(join(config.dataFolder, 'claim-secret'), 'utf8').then(
      (text) => [text.trim()],
      () => [],
    )),
  ]
  expect(secrets.filter((secret) => log.includes(secret))).toEqual([])
})
