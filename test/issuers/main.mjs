// `make issuers`: a person with 200 groups signs in with Chromium, through the manual's nginx and three nodes, at real Keycloak and Hydra.
//
//   node test/issuers/main.mjs [keycloak|hydra]
import assert from 'node:assert/strict'
import { once } from 'node:events'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { chromium } from 'playwright-core'
import { until } from '../proxies/condition.mjs'
import { isolate, Network } from '../proxies/network.mjs'
import { makeCertificate, PROXIES, ReverseProxy } from '../proxies/proxy.mjs'
import { COMMAND, NAME, startRegistry } from '../proxies/registry.mjs'
import { ISSUERS } from './issuers.mjs'

const URL_OF_REGISTRY = `https://${NAME}`
const CLIENT = {
  id: 'packages',
  secret: 'a+secret/with=signs',
  redirect: `${URL_OF_REGISTRY}/sign-in/callback`,
}
/** Longer than the object ids that Entra sends. */
const OTHER_GROUPS = Array.from(
  { length: 198 },
  (_, at) => `emea-engineering-platform-services-readers-of-project-${at}`,
)
const GROUPS = ['developers', 'frontend', ...OTHER_GROUPS]

const names = Object.keys(ISSUERS).filter((name) => name === (process.argv[2] ?? name))
// They are installed while there is a network.
for (const name of names) ISSUERS[name].install()
await isolate()
const folder = mkdtempSync(join(tmpdir(), 'ggen-market-issuers-'))
const network = new Network()
makeCertificate(folder)
const { nodes } = await startRegistry(network, folder, [PROXIES.nginx.address])
await new ReverseProxy(network, folder, 'nginx').untilUses(3)
const [admin] = nodes
const browser = await chromium.launch({
  executablePath: process.env.CHROMIUM ?? '/usr/bin/chromium',
  args: ['--no-proxy-server', `--host-resolver-rules=MAP ${NAME} ${PROXIES.nginx.address}`],
})
const newPage = async () => (await browser.newContext({ ignoreHTTPSErrors: true })).newPage()

/** Starts a command of the admin. `said` grows with all that it prints. */
function start(...words) {
  const options = { cwd: admin.home, env: { PATH: process.env.PATH, HOME: admin.home } }
  const child = admin.machine.spawn(
    process.execPath,
    [COMMAND, ...words, '--endpoint', '127.0.0.1:7401'],
    options,
  )
  const command = { said: '', ended: once(child, 'close').then(() => command.said) }
  for (const stream of [child.stdout, child.stderr])
    stream.on('data', (text) => {
      command.said += text
    })
  return command
}

async function tryIssuer(name) {
  const person = { name: `${name}-user`, groups: GROUPS }
  const { address, logIn } = await ISSUERS[name].start(folder, CLIENT, person)
  const set = (issuer, secret) => {
    writeFileSync(join(admin.home, 'secret.txt'), `${secret}\n`)
    const client = ['--client-id', CLIENT.id, '--client-secret-file', 'secret.txt', '--title', name]
    return start('sso', 'set', issuer, ...client, '--allow', 'groups=developers', '--private-network').ended
  }
  const mistyped = address.endsWith('/') ? address.slice(0, -1) : `${address}/`
  assert.ok((await set(mistyped, CLIENT.secret)).includes(`calls itself ${address}\n`))
  assert.match(await set(address, 'mistyped'), /warning: the issuer refused: (invalid|unauthorized)_client/)
  assert.match(await set(address, CLIENT.secret), /the issuer answers/)
  for (const group of ['frontend', 'Developers'])
    await admin.market('sso', 'map', group, 'web', '--issuer', address)

  const test = start('sso', 'test', '--issuer', address, '--url', URL_OF_REGISTRY)
  const tester = await newPage()
  await tester.goto(await until('sso test prints its link', () => /https:\S+(?=\n)/.exec(test.said)?.[0]))
  await logIn(tester)
  await tester.getByText('The test is done').waitFor()
  const report = await test.ended
  for (const text of [
    ...GROUPS,
    '"frontend" gives the team web',
    'but "developers" did',
    `sign in, as ${person.name}`,
  ])
    assert.ok(report.includes(text), `sso test does not show ${text}:\n${report}`)

  const page = await newPage()
  await page.goto(`${URL_OF_REGISTRY}/account`)
  await page.getByRole('button', { name, exact: true }).click()
  await logIn(page)
  const outcome = page.locator('h1:has-text("Welcome"), [role=alert]:not(:empty)')
  assert.equal(await outcome.innerText(), `Welcome, ${person.name}`)
  const { accounts } = JSON.parse(await admin.market('access', 'list', person.name, '--json'))
  assert.deepEqual(accounts[0].teams, ['web'])
  for (const { home } of nodes) assert.ok(!readFileSync(join(home, 'log'), 'utf8').includes(CLIENT.secret))
}

try {
  await admin.market('team', 'create', 'web')
  for (const name of names) {
    await tryIssuer(name)
    console.log(`${name}: sso set, sso test and a sign-in with ${GROUPS.length} groups work`)
  }
} catch (error) {
  console.error(`${error.stack}\nThe logs are in ${folder}`)
  process.exit(1)
}
await browser.close()
rmSync(folder, { recursive: true, force: true, maxRetries: 5 })
// Every process ends with this one.
process.exit(0)
