// The five tools publish and install through one address, while the leader is killed in the middle of uploads.
import { randomBytes } from 'node:crypto'
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { pythonPrograms } from '../../.build/bench/python-tools.js'
import { sdistOf, wheelOf } from '../../.build/test/integration/wheel-fixture.js'
import { startBalancer } from './balancer.mjs'
import { duringKills } from './outages.mjs'
import { indexOf, missingAt } from './registry.mjs'

const VERSIONS_PER_PROJECT = 3
const DATA_BYTES = 300_000
const SYSTEMS = ['manylinux2014_x86_64', 'manylinux2014_aarch64', 'macosx_11_0_arm64', 'win_amd64']
/** Every other release depends on it. */
const SHARED = 'twelve-wheels'

const PUBLISH = {
  twine: (user, { paths }) => user.run('twine', 'upload', '-r', 'ggen-market', ...paths),
  uv: (user, { paths }) => user.run('uv', 'publish', ...paths),
  poetry: (user, { folder }) => user.run('poetry', 'publish', '-r', 'ggen-market', '--dist-dir', folder),
  pdm: (user, { folder }) => user.run('pdm', 'publish', '-r', 'ggen-market', '--no-build', '--dest', folder),
}
/** Each installs into the `.venv` of the project. */
const INSTALL = {
  pip: (user, pin) => user.run('pip', 'install', '--prefix', '.venv', pin),
  uv: (user, pin) => user.run('uv', 'add', pin),
  poetry: (user, pin) => user.run('poetry', 'add', pin),
  pdm: (user, pin) => user.run('pdm', 'add', '--no-self', pin),
}
/** Who publishes, and who installs that at once. */
const PAIRS = [
  ['twine', 'pip'],
  ['uv', 'uv'],
  ['poetry', 'poetry'],
  ['pdm', 'pdm'],
]

/** Uploads twelve wheels of one release to three nodes at once. @returns the problems */
export async function uploadAtOnce({ gateways, token, newUser }) {
  const tags = ['cp311-abi3', 'cp310-cp310', 'pp310-pypy310_pp73'].flatMap((abi) =>
    SYSTEMS.map((system) => `${abi}-${system}`),
  )
  const wheels = tags
    .with(0, 'py3-none-any')
    .map((tag) => ({ ...wheelOf({ name: SHARED, version: '1.0', tag }), project: SHARED }))
  const user = newUser('at-once')
  await Promise.all(
    user.write('dist', wheels).map((path, at) => {
      const url = `${gateways[at % gateways.length]}/pypi/`
      return user.run('uv', 'publish', '--publish-url', url, '--token', token, path)
    }),
  )
  return (await Promise.all(gateways.map((gateway) => missingAt(gateway, token, wheels)))).flat()
}

/**
 * Needs the release of {@link uploadAtOnce}.
 * @returns the releases whose upload was acknowledged
 */
export async function workDuringKills(registry, kills) {
  const balancer = await startBalancer(
    registry.gateways,
    ({ method, url }) => method === 'POST' && url.startsWith('/pypi'),
  )
  const users = await Promise.all(PAIRS.map((pair) => prepare(registry, balancer.address, pair)))
  const releases = []
  const workers = PAIRS.map(([publisher, installer], at) => async (round, attempt) => {
    const user = users[at]
    const release = releaseOf(publisher, round)
    const folder = `dist-${round}`
    const paths = user.write(folder, release.files)
    // poetry publishes the files of the project that it stands in, and no project can depend on itself.
    if (publisher === 'poetry') nameProject(user, release.name, release.version)
    await attempt(`${publisher} publishes`, () => PUBLISH[publisher](user, { folder, paths }))
    releases.push(release)
    if (publisher === 'poetry') nameProject(user, 'app', '0')
    await attempt(`${installer} installs`, () => INSTALL[installer](user, release.pin))
    const [problem] = notInstalled(user.packages, [release])
    if (problem !== undefined) throw new Error(`${installer}: ${problem}`)
  })
  await duringKills(registry.cluster, balancer, kills, workers)
  return releases
}

/** Downloads each file from a gateway, and installs each release from it. @returns the problems */
export async function installFrom({ token, newUser }, gateway, releases) {
  const user = newUser(`at-${new URL(gateway).port}`)
  const index = indexOf(gateway, token)
  const problems = await missingAt(
    gateway,
    token,
    releases.flatMap(({ files }) => files),
  )
  for (const version of new Set(releases.map((each) => each.version))) {
    const own = releases.filter((each) => each.version === version)
    await user.run(
      'uv',
      'pip',
      'install',
      '--default-index',
      index,
      '--target',
      version,
      ...own.map(({ pin }) => pin),
    )
    problems.push(...notInstalled(join(user.project, version), own))
  }
  return problems
}

/** Returns a user whose tools are set up, with the folder of its installed `packages`. */
async function prepare({ newUser, setUp }, url, pair) {
  const user = newUser(pair[0])
  const project = '[project]\nname = "app"\nversion = "0"\nrequires-python = ">=3.10,<4"\ndependencies = []\n'
  writeFileSync(join(user.project, 'pyproject.toml'), project)
  await user.run('uv', 'venv', '--python', join(pythonPrograms('clients'), 'python'))
  for (const tool of new Set(pair)) await setUp(user, tool, url)
  const packages = await user.run('.venv/bin/python', '-c', 'import site; print(site.getsitepackages()[0])')
  return Object.assign(user, { packages: packages.trim() })
}

function nameProject({ project }, name, version) {
  const path = join(project, 'pyproject.toml')
  const named = `[project]\nname = "${name}"\nversion = "${version}"\n`
  writeFileSync(path, readFileSync(path, 'utf8').replace(/^\[project\]\n.*\n.*\n/, named))
}

function releaseOf(tool, round) {
  const name = `from-${tool}-n${Math.floor(round / VERSIONS_PER_PROJECT)}`
  const version = `1.${round % VERSIONS_PER_PROJECT}`
  const [path, data] = [`${name.replaceAll('-', '_')}/data.bin`, randomBytes(DATA_BYTES)]
  const options = { name, version, requires: [SHARED], requiresPython: '>=3.8', files: { [path]: data } }
  const files = [wheelOf(options), sdistOf(options)].map((file) => ({ ...file, project: name }))
  return { name, version, pin: `${name}==${version}`, path, data, files }
}

function notInstalled(folder, releases) {
  const read = (path) => (existsSync(join(folder, path)) ? readFileSync(join(folder, path)) : undefined)
  const wrong = releases.filter(({ path, data }) => !read(path)?.equals(data)).map(({ pin }) => pin)
  if (read('twelve_wheels/__init__.py') === undefined) wrong.push(SHARED)
  return wrong.map((pin) => `${pin} is not installed as it was uploaded`)
}
