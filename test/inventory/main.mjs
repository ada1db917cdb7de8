// syft, trivy, cosign and oras against a private cluster of real processes, with only loopback. osv-scanner and dpkg are the oracles.
// Needs root, debootstrap, crane and those programs.
//
//   node test/inventory/main.mjs          30,000 versions
//   node test/inventory/main.mjs --quick  a tenth of them
import { mkdirSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import { zipOf } from '../../.build/test/integration/wheel-fixture.js'
import { User } from '../python/user.mjs'
import { check, exitWithVerdict } from '../upstream/checks.mjs'
import { runMarket, startCluster } from '../upstream/claimed-cluster.mjs'
import { runWithLoopbackOnly } from '../upstream/loopback-only.mjs'
import { LAYER, makeLayer } from './image.mjs'
import { makeRecords, sourcesWithOtherBinaryVersion } from './records.mjs'
import { compareWithDpkg } from './versions.mjs'

// `--isolated` is for the second start of this program, inside the network namespace.
const { quick, isolated } = parseArgs({
  options: { quick: { type: 'boolean' }, isolated: { type: 'boolean' } },
}).values
if (!isolated) {
  makeLayer()
  process.exit(runWithLoopbackOnly('--isolated'))
}
// What was started ends with this process.
for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => process.exit(1))

const { cluster, market, gateways } = await startCluster(3)
// `.ci/with-programs` puts all the tools into one folder, and names each in a variable.
const PATH = process.env.SYFT ? `${dirname(process.env.SYFT)}:${process.env.PATH}` : process.env.PATH
const host = new URL(gateways[0]).host
const records = makeRecords()
const rebuilt = sourcesWithOtherBinaryVersion()
const json = async (...args) => JSON.parse(await market(...args, '--json'))

/** A user with a token of a service account, who is logged in for the tools of images. */
async function newUser(name, ...flags) {
  const { token } = await json('token', 'create', name, '--service', ...flags)
  const env = {
    PATH,
    GGEN_MARKET_ENDPOINTS: gateways[0],
    GGEN_MARKET_TOKEN: token,
    COSIGN_PASSWORD: '',
  }
  const user = new User(join(cluster.folder, name), env)
  user.line = (line) => user.run(...line.split(' '))
  user.market = (line) => runMarket(line.split(' '), { cwd: user.project, env: user.env })
  await user.line(`crane auth login ${host} --username __token__ --password ${token}`)
  return user
}

async function findingsOf(image) {
  const { reports } = await json('info', `oci:${image}`)
  return new Set(reports[0].vulnerabilities.map(({ id }) => id))
}

/** osv-scanner exits with 1 if it finds something. */
async function findingsOfOsvScanner(user, target) {
  await user.line(`osv-scanner scan ${target} --offline --format json --output found.json`).catch(() => {})
  const { results } = JSON.parse(await user.line('cat found.json'))
  return new Set(
    results.flatMap(({ packages }) =>
      packages.flatMap(({ vulnerabilities = [] }) => vulnerabilities.map(({ id }) => id)),
    ),
  )
}

/** There, the version of the source and that of a binary are on two sides of the bound. We go by the source. */
function isAtBoundOfRebuilt({ package: { name }, ranges: [{ events }] }) {
  const version = rebuilt.get(name)
  return version !== undefined && events.some((event) => Object.values(event)[0].startsWith(version))
}

function differences(ours, theirs, isCompared) {
  const compared = records.filter(
    ({ affected: [first] }) => isCompared(first.package.ecosystem) && !isAtBoundOfRebuilt(first),
  )
  const found = compared.filter(({ id }) => theirs.has(id)).length
  console.log(`      osv-scanner finds ${found} of ${compared.length} records`)
  const wrong = compared.filter(({ id }) => ours.has(id) !== theirs.has(id))
  return [
    ...(found === 0 ? ['it finds nothing'] : []),
    ...wrong.map(
      ({ id, affected }) => `only ${ours.has(id) ? 'ours' : 'theirs'}: ${JSON.stringify(affected)}`,
    ),
  ]
}

const isDebian = (ecosystem) => ecosystem.startsWith('Debian')
const lacking = (text, ...parts) =>
  parts.filter((part) => !String(text).includes(part)).map((part) => `no "${part}" in: ${text}`)

try {
  await market('access', 'mode', 'private')
  const ci = await newUser('ci', '--role', 'publisher')
  const scanner = await newUser('scanner', '--scan')
  const reader = await newUser('cluster')
  const count = quick ? 3_000 : 30_000
  await check(`${count} versions have the order of dpkg`, () => compareWithDpkg(count))

  ci.env.OSV_SCANNER_LOCAL_DB_CACHE_DIRECTORY = ci.project
  for (const ecosystem of ['npm', 'PyPI', 'Maven', 'Debian']) {
    const some = records.filter(({ affected }) => affected[0].package.ecosystem.startsWith(ecosystem))
    const folder = join(ci.project, 'osv-scanner', ecosystem)
    mkdirSync(folder, { recursive: true })
    writeFileSync(
      join(folder, 'all.zip'),
      zipOf(some.map((each) => [`${each.id}.json`, JSON.stringify(each)])),
    )
  }
  await market('import', 'advisories', join(ci.project, 'osv-scanner'))
  await ci.line(`crane append --oci-empty-base --new_layer ${LAYER} --new_tag ${host}/acme/web:1`)
  await ci.line(`crane pull ${host}/acme/web:1 image.tar`)
  let ofImage

  await check("scan with syft finds what osv-scanner finds in the image, and in syft's SBOM", async () => {
    await scanner.market('scan')
    const { referrers } = await json('info', 'oci:acme/web:1')
    await ci.line(`oras pull --plain-http ${host}/acme/web@${referrers[0].digest}`)
    const ours = await findingsOf('acme/web:1')
    // From an SBOM, osv-scanner knows neither the release nor the source package of Debian's packages.
    ofImage = await findingsOfOsvScanner(ci, 'image --archive image.tar')
    const ofSbom = await findingsOfOsvScanner(ci, 'source --lockfile sbom.cdx.json')
    return [...differences(ours, ofImage, isDebian), ...differences(ours, ofSbom, (each) => !isDebian(each))]
  })

  await check('scan with trivy finds the same in Debian', async () => {
    // For a jar, trivy would download a database.
    scanner.env.TRIVY_SKIP_FILES = '**/*.jar'
    await ci.line(`crane copy ${host}/acme/web:1 ${host}/trivy/web:1`)
    await scanner.market('scan --scanner trivy')
    return differences(await findingsOf('trivy/web:1'), ofImage, isDebian)
  })

  await ci.line('cosign generate-key-pair')
  const OFFLINE = '--key cosign.key --use-signing-config=false --tlog-upload=false --yes'
  await check('SBOMs of syft and trivy are read as oras and cosign attach them', async () => {
    await ci.line(
      'syft scan docker-archive:image.tar --quiet -o spdx-json=spdx.json -o spdx-tag-value=spdx.txt -o cyclonedx-xml=cdx.xml',
    )
    await ci.line(
      'trivy image --input image.tar --format spdx-json --output trivy.json --skip-files **/*.jar --skip-version-check',
    )
    const ways = [
      'oras attach --plain-http --artifact-type application/spdx+json IMAGE spdx.json',
      'oras attach --plain-http --artifact-type application/spdx+json IMAGE trivy.json',
      'oras attach --plain-http --artifact-type application/vnd.cyclonedx+xml IMAGE cdx.xml',
      'cosign attach sbom --sbom spdx.txt IMAGE',
      `cosign attest ${OFFLINE} --type spdxjson --predicate spdx.json IMAGE`,
      `cosign attest ${OFFLINE} --new-bundle-format=false --type cyclonedx --predicate sbom.cdx.json IMAGE`,
    ]
    const problems = []
    const expected = records.filter(
      ({ id, affected }) =>
        isDebian(affected[0].package.ecosystem) && !isAtBoundOfRebuilt(affected[0]) && ofImage.has(id),
    )
    for (const [at, way] of ways.entries()) {
      await ci.line(`crane copy ${host}/acme/web:1 ${host}/ways/${at}:1`)
      await ci.line(way.replace('IMAGE', `${host}/ways/${at}:1`))
      const ours = await findingsOf(`ways/${at}:1`)
      const missed = expected.filter(({ id }) => !ours.has(id)).length
      if (missed > 0) problems.push(`${way}: ${missed} of ${expected.length} are missed`)
    }
    return problems
  })

  await check('a rule lets readers pull only what cosign has signed, in either of its formats', async () => {
    await market('policy', 'set', '@ways', '--pull-signed-by', join(ci.project, 'cosign.pub'))
    const pull = (at) => reader.line(`crane manifest ${host}/ways/${at}:1`).then(() => 'pulled', String)
    await ci.line(`cosign sign ${OFFLINE} ${host}/ways/0:1`)
    await ci.line(`cosign sign ${OFFLINE} --new-bundle-format=false ${host}/ways/1:1`)
    // The last two have attestations by that key, which are no signatures.
    const refused = [await pull(2), await pull(4), await pull(5)]
    return [
      ...lacking(await pull(0), 'pulled'),
      ...lacking(await pull(1), 'pulled'),
      ...refused.flatMap((said) => lacking(said, 'the rule pull-signed-by of @ways')),
    ]
  })

  await check(
    'a new advisory shows every affected image and who pulled it, after the loss of a node',
    async () => {
      await reader.line(`crane pull ${host}/trivy/web:1 image.tar`)
      const affected = [{ package: { ecosystem: 'npm', name: 'minimist' }, versions: ['1.2.0'] }]
      writeFileSync(
        join(ci.project, 'new.json'),
        JSON.stringify({ id: 'MAL-2026-1', modified: '2026-12-01T00:00:00Z', affected }),
      )
      await market('import', 'advisories', join(ci.project, 'new.json'))
      const ask = () => market('affected', 'MAL-2026-1', '--who').catch(String)
      const wanted = /oci:trivy\/web:1.*\n.*minimist@1.2.0.*\n(.*downloaded by.*\n)*.*downloaded by cluster/
      for (let tries = 0; tries < 30 && !wanted.test(await ask()); tries++) await pause(1_000)
      await cluster.kill(cluster.nodes[0])
      const said = await ask()
      return [...(wanted.test(said) ? [] : [said]), ...lacking(said, 'oci:acme/web:1', '8 affected')]
    },
  )
} finally {
  await cluster.close()
}
exitWithVerdict()
