// `dotnet` against a private cluster of real processes, behind TLS, with only loopback. Needs `dotnet`, `pwsh` and `gitea`, or the variables DOTNET, PWSH and GITEA.
//
//   node test/nuget/main.mjs          100,000 pairs of versions, and three killed leaders
//   node test/nuget/main.mjs --quick  a tenth of the versions, and one leader
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { startGitea } from '../../.build/bench/gitea.js'
import { startTlsRegistry } from '../python/tls-registry.mjs'
import { check, exitWithVerdict } from '../upstream/checks.mjs'
import { runWithLoopbackOnly } from '../upstream/loopback-only.mjs'
import { DotnetUser } from './dotnet-user.mjs'
import { publishAndSaveModules } from './powershell.mjs'
import {
  auditByUpstream,
  auditInRestore,
  floatUnlistAndLock,
  packAndUse,
  showRefusals,
  useCache,
  workDuringKills,
} from './projects.mjs'
import { buildWithoutNode, keepFoldersAndMappings, useProtocol2 } from './settings.mjs'
import { pushAndDebug } from './symbols.mjs'
import { compareWithNuget } from './versions.mjs'

// `--isolated` is for the second start of this program, inside the network namespace.
const { quick, isolated } = parseArgs({
  options: { quick: { type: 'boolean' }, isolated: { type: 'boolean' } },
}).values
if (!isolated) process.exit(runWithLoopbackOnly('--isolated'))
// What was started ends with this process.
for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => process.exit(1))

const registry = await startTlsRegistry(({ method }) => method === 'PUT')
const gitea = await startGitea()
try {
  const newUser = (name) => new DotnetUser(join(registry.cluster.folder, name), registry.userEnv)
  const [author, user, stranger] = ['author', 'user', 'stranger'].map(newUser)
  for (const each of [author, user]) await each.market('setup', 'dotnet', registry.balancer.address)
  const count = quick ? 10_000 : 100_000
  await check(`${count} pairs of versions have the order and the form of NuGet`, () =>
    compareWithNuget(author, count),
  )
  await check('a package is packed, pushed, found, added and run', () => packAndUse(author, user))
  await check('floating versions, unlisting and lock files work', () => floatUnlistAndLock(author, user))
  await check('the client shows why a push is refused, and a key alone is enough', () =>
    showRefusals(registry, author, stranger),
  )
  await check('setup keeps a folder and a mapping working', () =>
    keepFoldersAndMappings(registry, author, newUser('heir')),
  )
  await check('the script for CI restores and pushes', () =>
    buildWithoutNode(registry, author, newUser('job')),
  )
  await check('symbols of each form reach a debugger', () => pushAndDebug(registry, author))
  await check('a source of protocol 2 works', () => useProtocol2(registry, newUser('old')))
  await check('PowerShell publishes, finds and saves modules', () =>
    publishAndSaveModules(registry, newUser('shell')),
  )
  await check('a restore reports the advisories of an upstream', () => auditByUpstream(registry, user))
  await check('a restore audits', () => auditInRestore(registry, author, user))
  await check('packages of Gitea restore through the cache, also after it has stopped', () =>
    useCache(registry, user, gitea),
  )
  await check('pushes and restores go on while leaders are killed', () =>
    workDuringKills(registry, author, user, quick ? 1 : 3),
  )
} finally {
  await gitea.stop()
  await registry.cluster.close()
}
exitWithVerdict()
