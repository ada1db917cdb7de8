// Go against a private cluster of real processes, behind TLS. Needs Go, git and openssl.
//
//   node test/go/main.mjs                     200 real modules, and three killed leaders
//   node test/go/main.mjs --quick             ten modules, and one leader
//   node test/go/main.mjs --checkouts FOLDER  also the git checkouts in a folder, each at the tag of a public module
//
// It first fills a module cache from the network. The run that counts has only loopback.
import { join, resolve } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import { startTlsRegistry } from '../python/tls-registry.mjs'
import { check, exitWithVerdict } from '../upstream/checks.mjs'
import { runWithLoopbackOnly } from '../upstream/loopback-only.mjs'
import { publishCommits } from './commits.mjs'
import { GoUser } from './go-user.mjs'
import {
  buildOracle,
  publishCheckouts,
  publishFolders,
  publishOddFolders,
  publishOddRepository,
  taggedModules,
} from './hashes.mjs'
import { installProgram, useOwnModules, workDuringKills } from './projects.mjs'
import { runScriptsOfPage, setUpSavedFiles } from './settings.mjs'
import { fillProgram, realModules, startUpstream } from './upstream.mjs'

const POLL_MS = 1_000
// `--isolated` is for the second start of this program, inside the network namespace.
const { quick, isolated, checkouts } = parseArgs({
  options: { quick: { type: 'boolean' }, isolated: { type: 'boolean' }, checkouts: { type: 'string' } },
}).values
// What was started ends with this process.
for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => process.exit(1))

await fillProgram()
await buildOracle()
const count = quick ? 10 : 200
const modules = await realModules(count)
const tagged = checkouts === undefined ? [] : await taggedModules(resolve(checkouts))
if (!isolated) process.exit(runWithLoopbackOnly('--isolated'))

async function withRegistry(work) {
  const registry = await startTlsRegistry(({ url }) => /Publish|AddFile|Register/.test(url))
  let users = 0
  const blankUser = () => new GoUser(join(registry.cluster.folder, `user-${users++}`), registry.userEnv)
  const newUser = async () => {
    const user = blankUser()
    await user.market('setup', 'go', registry.balancer.address)
    return user
  }
  try {
    await registry.market('upstream', 'reserve', 'go:acme.example/*')
    await work(registry, newUser, blankUser)
  } finally {
    await registry.cluster.close()
  }
}

await withRegistry(async ({ balancer }, newUser, blankUser) => {
  await check('commits have the versions and hashes that Go gives them', () => publishCommits(newUser))
  await check('Go reads what setup adds to odd files', () => setUpSavedFiles(balancer.address, blankUser))
  await check('the scripts of the manual publish and build', () =>
    runScriptsOfPage(balancer.address, blankUser),
  )
  await check('odd folders have the hashes of golang.org/x/mod/zip', () => publishOddFolders(newUser))
  await check('an odd repository has the hashes that Go gets from it', () => publishOddRepository(newUser))
  await check(`${count} real modules have their hashes`, async () =>
    modules.length < count ? ['too few'] : publishFolders(newUser, modules),
  )
})
if (tagged.length > 0)
  await withRegistry((_, newUser) =>
    check(`${tagged.length} modules in git checkouts have their hashes`, () =>
      publishCheckouts(newUser, tagged),
    ),
  )

await withRegistry(async (registry, newUser) => {
  const upstream = await startUpstream()
  await registry.market('upstream', 'add', 'golang', upstream.url, '--format', 'go', '--private-network')
  await check('capitals, a major version, retract, yank and takedown work', () =>
    useOwnModules(registry, newUser),
  )
  await check('a real program builds with the checksum database', async () => installProgram(await newUser()))
  // Nodes store small files after a build is over.
  const cached = async () =>
    JSON.parse(await registry.market('upstream', 'cache', '--json')).usage[0].cached.versions
  for (let before = -1, now = await cached(); now !== before; [before, now] = [now, await cached()])
    await pause(3 * POLL_MS)
  await check('the upstream has heard of no own name', () =>
    upstream.asked.filter((path) => /acme/.test(path)),
  )
  upstream.stop()
  await check('and builds with the upstream stopped', async () => installProgram(await newUser()))
  await check('publishes and builds go on while leaders are killed', () =>
    workDuringKills(registry, newUser, quick ? 1 : 3),
  )
})
exitWithVerdict()
