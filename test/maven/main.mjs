// Maven, Gradle and sbt against a private cluster of real processes. Needs a JDK, and `gradle` and `sbt` or the variables GRADLE and SBT.
//
//   node test/maven/main.mjs          all parts, with three killed leaders
//   node test/maven/main.mjs --quick  one leader, a tenth of the versions, and no real project
//   node test/maven/main.mjs tools    some of the parts: versions, tools, plugins, kills, project, upstreams, teams, sbt, ci
//
// Each part first runs with the network, and fills a local repository from Central. That is the upstream of the run that counts.
import { cpSync, existsSync, mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import { startRegistry } from '../python/registry.mjs'
import { check, exitWithVerdict } from '../upstream/checks.mjs'
import { runMarket } from '../upstream/claimed-cluster.mjs'
import { runWithLoopbackOnly } from '../upstream/loopback-only.mjs'
import { runCiJobs } from './ci-jobs.mjs'
import { deployInTurn, useGradlePlugin, useMavenPlugin, workDuringKills } from './deploys.mjs'
import { buildApplication } from './real-project.mjs'
import { buildWithSeveralUpstreams } from './several-upstreams.mjs'
import { deploySingleFiles, keepGradleLogins, keepMavenBuilds, keepSbtBuilds } from './team-builds.mjs'
import { Builder, installMavens, MAVENS } from './tools.mjs'
import { CACHE, startUpstream } from './upstream.mjs'
import { compareWithMaven } from './versions.mjs'

const PARTS = ['tools', 'plugins', 'kills', 'project', 'versions', 'upstreams', 'teams', 'sbt', 'ci']
const POLL_MS = 2_000
const DEPENDENCIES_MIN = 200
// `--isolated` is for the second start of this program, inside the network namespace.
const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { quick: { type: 'boolean' }, isolated: { type: 'boolean' } },
})
const { quick, isolated } = values
const wanted = positionals.length > 0 ? positionals : PARTS.filter((part) => !quick || part !== 'project')
if (!wanted.every((part) => PARTS.includes(part))) throw new Error(`the parts are ${PARTS.join(', ')}`)
// What was started ends with this process.
for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => process.exit(1))

let builders = 0
/** Returns a function that makes a new user, and runs `setup` for its tool. */
function buildersOf(registry) {
  return async (tool, url = registry.gateways[builders % registry.gateways.length]) => {
    const builder = new Builder(join(registry.cluster.folder, `user-${builders++}`), tool)
    await registry.setUp(builder, builder.kind, url)
    return builder
  }
}

async function withRegistry(count, upstream, work) {
  const registry = await startRegistry(count, {})
  try {
    await registry.market('upstream', 'reserve', 'maven:com.acme.*')
    if (upstream)
      await registry.market(
        'upstream',
        'add',
        'central',
        upstream.url,
        '--format',
        'maven',
        '--private-network',
      )
    await work(registry, buildersOf(registry))
  } finally {
    await registry.cluster.close()
  }
}

/** Returns a user whose tool asks the upstream itself. */
async function directBuilder(registry, upstream, tool) {
  const builder = new Builder(join(registry.cluster.folder, `user-${builders++}`), tool)
  const env = { ...builder.env, GGEN_MARKET_HOME: builder.home }
  await runMarket(['setup', builder.kind, upstream.url, '--token', registry.token], {
    cwd: builder.project,
    env,
  })
  return builder
}

async function buildProject(registry, newBuilder, upstream) {
  const tools = [MAVENS[1], 'gradle']
  const direct = []
  for (const tool of tools) direct.push(await buildApplication(await directBuilder(registry, upstream, tool)))
  if (!isolated) return
  const compare = async (title, make) => {
    for (const [at, tool] of tools.entries())
      await check(`${tool} gets the ${direct[at].length} files of a direct build: ${title}`, async () => {
        const files = await buildApplication(await make(tool))
        if (direct[at].length < DEPENDENCIES_MIN) return ['too few']
        return [
          ...direct[at].filter((each) => !files.includes(each)),
          ...files.filter((each) => !direct[at].includes(each)),
        ]
      })
  }
  // Nodes store small files after a build is over.
  const untilStored = async () => {
    const cached = async () =>
      JSON.parse(await registry.market('upstream', 'cache', '--json')).usage[0].cached.versions
    const files = [...upstream.sent].filter((path) => !/\.sha1$|maven-metadata/.test(path)).length
    for (let tries = 0; tries < 300 && (await cached()) < files; tries++) await pause(POLL_MS)
  }
  upstream.sent.clear()
  await compare('through the cache', newBuilder)
  await untilStored()
  upstream.stop()
  await compare('with the upstream stopped', newBuilder)
  const copy = join(registry.cluster.folder, 'copy')
  for (const path of upstream.sent)
    if (!path.endsWith('.sha1')) cpSync(join(CACHE, 'repository', path), join(copy, path))
  await withRegistry(3, undefined, async (other, newOtherBuilder) => {
    const names = [...upstream.sent]
      .filter((path) => path.endsWith('.pom'))
      .map((path) => path.split('/').slice(0, -2))
    writeFileSync(
      join(copy, 'names'),
      names.map((parts) => `${parts.slice(0, -1).join('.')}:${parts.at(-1)}\n`).join(''),
    )
    console.log(
      `    ${(await other.market('import', 'registry', copy, '--format', 'maven', '--packages', join(copy, 'names'))).trim()}`,
    )
    await compare('imported', newOtherBuilder)
  })
}

async function run(parts) {
  const upstream = await startUpstream(!isolated)
  await withRegistry(isolated ? 3 : 1, upstream, async (registry, newBuilder) => {
    if (parts.includes('tools')) await deployInTurn(newBuilder, check)
    if (parts.includes('plugins')) {
      await check('a plugin of Maven is found by its prefix', () => useMavenPlugin(newBuilder))
      await check('a plugin of Gradle is found by its marker', () => useGradlePlugin(newBuilder))
    }
    if (parts.includes('teams')) {
      await keepMavenBuilds(newBuilder)
      await deploySingleFiles(registry, newBuilder)
      await keepGradleLogins(newBuilder)
    }
    if (parts.includes('sbt')) await keepSbtBuilds(registry, newBuilder)
    if (parts.includes('ci')) await runCiJobs(registry)
    if (parts.includes('kills') && isolated)
      await check('deploys and builds go on while leaders are killed', () =>
        workDuringKills(registry, newBuilder, quick ? 1 : 3),
      )
    await check('the upstream has not heard of the own group', () =>
      upstream.asked.filter((path) => /com\/acme/.test(path)),
    )
    if (parts.includes('project')) await buildProject(registry, newBuilder, upstream)
  })
}

if (!isolated) {
  await installMavens()
  const needed = new Set(
    wanted.map((part) => (['kills', 'versions', 'upstreams'].includes(part) ? 'tools' : part)),
  )
  const missing = [...needed].filter((part) => !existsSync(join(CACHE, 'filled', part)))
  if (missing.length > 0) {
    console.log(`filling the local repository for ${missing.join(', ')}`)
    await run(missing)
  }
  const code = runWithLoopbackOnly('--isolated')
  mkdirSync(join(CACHE, 'filled'), { recursive: true })
  if (code === 0) for (const part of missing) writeFileSync(join(CACHE, 'filled', part), '')
  process.exit(code)
}
if (wanted.includes('versions')) {
  const count = quick ? 10_000 : 100_000
  await check(`${count} pairs of versions have the order of Maven`, () => compareWithMaven(count))
}
if (wanted.includes('upstreams')) await withRegistry(1, await startUpstream(), buildWithSeveralUpstreams)
if (wanted.some((part) => !['versions', 'upstreams'].includes(part))) await run(wanted)
exitWithVerdict()
