// A client must get the same through a cluster as from the source. The source is a real verdaccio with real packages.
//
//   node test/upstream/main.mjs               all projects
//   node test/upstream/main.mjs addons large  some of them: own, or a folder of projects/
//   node test/upstream/main.mjs --times       measures installs instead
import { execFileSync } from 'node:child_process'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { parseArgs } from 'node:util'
import { startVerdaccio } from '../../.build/bench/verdaccio.js'
import { until } from '../proxies/condition.mjs'
import { check, exitWithVerdict } from './checks.mjs'
import { startCluster } from './claimed-cluster.mjs'
import { tryCrates } from './crates.mjs'
import { installDifferences, viewDifferences } from './differences.mjs'
import { startFlakyUpstream } from './flaky-upstream.mjs'
import { MANAGERS, Project } from './installs.mjs'
import { runWithLoopbackOnly } from './loopback-only.mjs'
import { lockedPackages, seedStorage } from './seed.mjs'
import { timeInstalls } from './times.mjs'

/** Commands that run at the same time. */
const PARALLEL = 2
/** On a busy machine, a node needs longer than the default for the largest archives. */
const IMPORT_CALL_SECONDS = '300'
const root = fileURLToPath(new URL('../..', import.meta.url))
// `--tools` is for the second start of this program, inside the network namespace.
const { values: options, positionals } = parseArgs({
  allowPositionals: true,
  options: { times: { type: 'boolean' }, tools: { type: 'string' } },
})
const projects = options.times ? ['own'] : positionals.length > 0 ? positionals : ['addons', 'own', 'large']
const sourceOf = (project) => (project === 'own' ? root : join(root, 'test/upstream/projects', project))
const packages = lockedPackages(projects.map(sourceOf))
const names = [...packages.keys()]
const storage = await seedStorage(packages)
if (options.tools === undefined) process.exit(await runIsolated())

// What was started ends with this process.
for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => process.exit(1))
const work = mkdtempSync(join(tmpdir(), 'ggen-upstream-'))
process.once('exit', () => rmSync(work, { recursive: true, force: true }))
const log = join(work, 'verdaccio.log')
const verdaccio = await startVerdaccio({ storage, log })
const appOf = (project, manager, folder = `${project}-${manager.replace(' ', '-')}`) =>
  new Project(sourceOf(project), options.tools, join(work, folder), manager)
const apps = projects.flatMap((project) =>
  Object.keys(MANAGERS).map((manager) => ({ title: `${project}, ${manager}`, app: appOf(project, manager) })),
)
const viewer = appOf(projects[0], 'npm', 'view')

if (options.times) await timeInstalls(appOf('own', 'npm ci'), verdaccio.address)
else await compareAll()
exitWithVerdict()

/** Installs the tools, and runs the test in a network with only loopback. */
async function runIsolated() {
  const tools = execFileSync(join(root, 'test/clients/tools'), { encoding: 'utf8' }).trim()
  await (await startVerdaccio()).stop()
  return runWithLoopbackOnly('--tools', tools)
}

async function compareAll() {
  const versions = [...packages.values()].reduce((sum, { size }) => sum + size, 0)
  console.log(`directly from a verdaccio with ${names.length} packages in ${versions} versions`)
  const direct = { url: verdaccio.address.replace('127.0.0.1', 'localhost') }
  const view = await viewer.view(direct, packages)
  const viewed = Object.values(view).flat().length
  if (viewed !== versions) throw new Error(`npm view shows ${viewed} versions`)
  await inParallel(apps, async (each) => {
    each.expected = await each.app.install(direct)
    console.log(`  ${each.title}: ${Object.keys(each.expected.tree).length} files`)
  })
  const compare = async (registry, route) => {
    await inParallel(apps, ({ title, app, expected }) =>
      check(title, async () => installDifferences(expected, await app.install(registry))),
    )
    await check('npm view', async () => viewDifferences(view, await viewer.view(registry, packages), route))
  }

  const list = join(work, 'names')
  writeFileSync(list, names.join('\n'))
  const fill = {
    proxied: ({ market }, source) => market('upstream', 'add', 'first', source, '--private-network'),
    imported: ({ market }, source) =>
      market('import', 'registry', source, '--packages', list, '--timeout', IMPORT_CALL_SECONDS),
  }
  for (const [route, isFlaky] of [
    ['imported', false],
    ['imported', true],
    ['proxied', true],
  ]) {
    console.log(`${route}${isFlaky ? ', with resets and throttling' : ''}`)
    const flaky = isFlaky ? await startFlakyUpstream(verdaccio.address) : undefined
    const { front, registries } = await startPrivate(1)
    await check('set up', () => fill[route](front, (flaky ?? verdaccio).address).then(() => []))
    await compare(registries[0], route)
    await front.cluster.close()
    if (flaky === undefined) continue
    const { requests, resets, throttled } = flaky.counts
    await check(`${resets} of ${requests} requests reset, ${throttled} throttled`, () =>
      resets > 0 && throttled > 0 ? [] : ['the faults did not happen'],
    )
  }

  console.log('proxied, through node 1 of three')
  const { front, registries } = await startPrivate(3)
  await front.market('upstream', 'reserve', '@acme/*')
  await fill.proxied(front, verdaccio.address)
  const logged = readFileSync(log, 'utf8').length
  await compare(registries[0], 'proxied')
  await check('verdaccio never hears of a reserved name', () => askForReserved(registries[0]))
  // Node 1 stores archives in the background. Until then, the other nodes do not know them.
  const paths = readFileSync(log, 'utf8')
    .slice(logged)
    .match(/\/[^\s"']+\.tgz/g)
  const fetched = new Set(paths.map(decodeURIComponent)).size
  await check(`all ${fetched} archives are stored`, async () => {
    const stored = async () =>
      JSON.parse(await front.market('upstream', 'cache', '--json')).usage[0]?.cached.versions
    await until('the cache has them', async () => (await stored()) >= fetched)
    return []
  })

  await verdaccio.stop()
  console.log("after verdaccio has ended, through node 2, with verdaccio's lock files")
  await inParallel(apps, ({ title, app, expected }) =>
    check(title, async () => installDifferences(expected, await app.install(registries[1], expected.lock))),
  )
  await front.cluster.close()
  await tryCrates(join(work, 'crates'))
}

/** Starts a registry that only accounts can read. */
async function startPrivate(count) {
  const front = await startCluster(count)
  await front.market('access', 'mode', 'private')
  const token = (await front.market('token', 'create', 'installs')).trim()
  const registries = front.gateways.map((gateway) => ({ url: `${gateway}/npm`, token }))
  const { status } = await fetch(`${registries[0].url}/semver`)
  if (status !== 401) throw new Error(`a private registry answers an anonymous caller with ${status}`)
  return { front, registries }
}

/** Every package manager asks for a reserved name, and fails. */
async function askForReserved(registry) {
  const problems = []
  for (const manager of Object.keys(MANAGERS).filter((each) => each !== 'npm ci')) {
    const app = appOf(projects[0], manager)
    app.reset()
    writeFileSync(join(app.folder, 'package.json'), '{"name":"app"}')
    const said = await app.run(registry, ['add', '@acme/plans']).then(
      () => 'it was found',
      ({ message }) => message,
    )
    // yarn 1 prints the reason without the status.
    if (!/404|not found|name is reserved/i.test(said))
      problems.push(`${manager} did not fail with 404: ${said}`)
  }
  const requests = readFileSync(log, 'utf8')
  if (!requests.includes('semver')) problems.push('verdaccio wrote no log')
  if (/acme/i.test(requests)) problems.push('a reserved name reached the upstream')
  return problems
}

async function inParallel(items, work) {
  const waiting = items.values()
  const worker = async () => {
    for (const item of waiting) await work(item)
  }
  await Promise.all(Array.from({ length: PARALLEL }, worker))
}
