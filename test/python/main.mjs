// pip, uv, twine, poetry and pdm against a private cluster of real processes. Needs python3.
//
//   node test/python/main.mjs          six leaders are killed, and real distributions are compared with pypiserver
//   node test/python/main.mjs --quick  one leader, a few made-up distributions, and a tenth of the versions
//   node test/python/main.mjs choices  some of the parts: versions, kills, choices
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { PYTHON_CACHE, pythonPrograms } from '../../.build/bench/python-tools.js'
import { sdistOf, wheelOf } from '../../.build/test/integration/wheel-fixture.js'
import { check, exitWithVerdict } from '../upstream/checks.mjs'
import { runWithLoopbackOnly } from '../upstream/loopback-only.mjs'
import { installFrom, uploadAtOnce, workDuringKills } from './leader-kills.mjs'
import { realDistributions } from './real-distributions.mjs'
import { startRegistry } from './registry.mjs'
import { compareWithPeer, TARGETS } from './same-choices.mjs'
import { compareWithPackaging } from './versions.mjs'

const PARTS = ['versions', 'kills', 'choices']
const REAL_DISTRIBUTIONS_MIN = 200
// `--isolated` is for the second start of this program, inside the network namespace.
const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { quick: { type: 'boolean' }, isolated: { type: 'boolean' } },
})
const { quick, isolated } = values
const parts = positionals.length > 0 ? positionals : PARTS
if (!parts.every((part) => PARTS.includes(part))) throw new Error(`the parts are ${PARTS.join(', ')}`)
const programs = pythonPrograms('clients')
pythonPrograms('peers')
const real =
  quick || !parts.includes('choices') ? undefined : await realDistributions(join(PYTHON_CACHE, 'real'))
if (real?.length < REAL_DISTRIBUTIONS_MIN)
  throw new Error(`the index has only ${real.length} of the distributions`)
if (!isolated) process.exit(runWithLoopbackOnly('--isolated'))

// What was started ends with this process.
for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => process.exit(1))
if (parts.includes('versions')) {
  const count = quick ? 10_000 : 100_000
  await check(`${count} versions and specifiers agree with packaging`, () => {
    compareWithPackaging(join(programs, 'python'), count)
    return []
  })
}
const registry = await startRegistry(3)
try {
  if (parts.includes('kills')) {
    await check('twelve wheels of one release, at three nodes at once', () => uploadAtOnce(registry))
    let releases = []
    await check('the tools publish and install while leaders are killed', async () => {
      releases = await workDuringKills(registry, quick ? 1 : 6)
      return []
    })
    for (const [at, gateway] of releases.length > 0 ? registry.gateways.entries() : [])
      await check(`all ${releases.length} acknowledged releases install from node-${at + 1}`, () =>
        installFrom(registry, gateway, releases),
      )
  }
  if (parts.includes('choices'))
    await compareWithPeer(registry, real ?? madeUp(), quick ? TARGETS.slice(0, 1) : TARGETS, check)
} finally {
  await registry.cluster.close()
}
exitWithVerdict()

/** Returns the paths of a few files to choose from. */
function madeUp() {
  const name = 'Made.Up'
  const tags = ['py3-none-any', 'cp311-cp311-manylinux2014_x86_64', 'cp310-cp310-win_amd64']
  return registry
    .newUser('maker')
    .write('dist', [
      ...tags.map((tag) => wheelOf({ name, version: '1.0', tag })),
      wheelOf({ name, version: '2.0rc1' }),
      sdistOf({ name, version: '0.9' }),
    ])
}
