// The pull-through cache and `import registry`, against Debian's docker-registry.
import { join } from 'node:path'
import { User } from '../python/user.mjs'
import { check } from '../upstream/checks.mjs'
import { startCluster, untilServing } from '../upstream/claimed-cluster.mjs'
import { newImage, newIndex, writeLayout } from './layouts.mjs'
import { PASSWORD, startPlainRegistry, startTokenRegistry } from './token-registry.mjs'

const differs = (found, wanted) =>
  JSON.stringify(found) === JSON.stringify(wanted)
    ? []
    : [`${JSON.stringify(found)}, not ${JSON.stringify(wanted)}`]

/** Starts a cluster of its own. @param machine from `prepareMachine` */
export async function checkUpstream(machine) {
  const front = await startCluster(3)
  const source = await startTokenRegistry(join(front.cluster.folder, 'source'))
  try {
    await checkAll(machine, front, source)
  } finally {
    await source.stop()
    await front.cluster.close()
  }
}

async function checkAll(machine, { cluster, market, gateways }, source) {
  const [owner, user] = ['owner', 'user'].map((name) => new User(join(cluster.folder, name), machine.env))
  const hosts = gateways.map((each) => new URL(each).host)
  const [index, secret] = [newIndex(await newImage(), await newImage('arm64')), await newImage()]
  const [password] = owner.write('.', [{ name: 'password', bytes: PASSWORD }])
  const plain = await startPlainRegistry(join(cluster.folder, 'source'))
  await owner.run('crane', 'push', writeLayout(owner, 'index', index), `${plain.host}/library/web:1`)
  await owner.run('crane', 'push', writeLayout(owner, 'secret', secret), `${plain.host}/private/web:1`)
  owner.write('.', [{ name: 'sbom', bytes: '{}' }])
  await owner.run(
    'oras',
    'attach',
    '--plain-http',
    '--artifact-type',
    'example/sbom',
    `${plain.host}/library/web:1`,
    'sbom',
  )
  await owner.run(
    'oras',
    'copy',
    '--recursive',
    '--from-plain-http',
    '--to-plain-http',
    `${plain.host}/library/web:1`,
    `${plain.host}/old/acme/web:1`,
  )
  await owner.run('helm', 'create', 'db')
  for (const version of ['1.0.0', '1.1.0', '2.0.0']) {
    await owner.run('helm', 'package', 'db', '--version', version)
    await owner.run('helm', 'push', `db-${version}.tgz`, `oci://${plain.host}/library`, '--plain-http')
  }
  await plain.stop()
  const add = (...args) =>
    market(
      'upstream',
      'add',
      ...args,
      source.url,
      '--oci',
      '--private-network',
      '--archive-host',
      source.others,
    )
  await add('hub', '--packages', '*')
  await add('team', '--token-file', password)

  let copies = 0
  const pull = async (image, { digest }) => {
    await user.run(
      'skopeo',
      '--insecure-policy',
      'copy',
      '--all',
      '--preserve-digests',
      '--src-tls-verify=false',
      `docker://${image}`,
      `dir:${copies++}`,
    )
    return differs((await user.run('crane', 'digest', image)).trim(), digest)
  }
  const chart = async (host) =>
    differs(
      /^version: (.*)/m.exec(
        await user.run(
          'helm',
          'show',
          'chart',
          `oci://${host}/library/db`,
          '--version',
          '^1',
          '--plain-http',
        ),
      )?.[1],
      '1.1.0',
    )
  const sboms = async (image) =>
    differs((await user.run('oras', 'discover', '--plain-http', image)).includes('example/sbom'), true)

  await check('four pulls at once fetch each blob once, and its server gets no token', async () => {
    const problems = await Promise.all([0, 1, 2, 3].map(() => pull(`${hosts[0]}/library/web:1`, index)))
    const blobs = new Set(index.manifests.flatMap((each) => each.blobs.map(({ digest }) => digest)))
    return [
      ...problems.flat(),
      ...differs(
        source.downloads.map(({ authorization }) => authorization ?? 'none'),
        [...blobs].map(() => 'none'),
      ),
    ]
  })
  await check('only the upstream with the password gives a private image', async () => [
    ...(await pull(`${hosts[1]}/team/private/web:1`, secret)),
    ...differs((await fetch(`${gateways[1]}/v2/private/web/manifests/1`)).ok, false),
  ])
  await check('helm chooses a version by a range', () => chart(hosts[1]))
  await check('oras finds a referrer', () => sboms(`${hosts[2]}/library/web:1`))

  await check('an import moves all that the catalog lists, and a second one nothing', async () => {
    await market('upstream', 'reserve', 'oci:acme/*')
    const run = async () =>
      JSON.parse(
        await market('import', 'registry', `${source.url}/old`, '--oci', '--token-file', password, '--json'),
      )
    const [first, second] = [await run(), await run()]
    // The index with its images, and the referrer with the index that lists it.
    return [
      ...differs([first.packages, first.published, second.published], [1, 5, 0]),
      ...(await pull(`${hosts[2]}/acme/web:1`, index)),
      ...(await sboms(`${hosts[2]}/acme/web:1`)),
    ]
  })

  await source.stop()
  for (const node of cluster.nodes) await cluster.kill(node)
  await cluster.start()
  for (const [at, host] of hosts.entries())
    await check(
      `without the upstream, and after a restart, node-${at + 1} gives the image and the chart`,
      async () => {
        await untilServing(gateways[at])
        return [...(await pull(`${host}/library/web:1`, index)), ...(await chart(host))]
      },
    )
  await check(
    'containerd pulls by the name of the stopped upstream, with this registry as its mirror',
    async () => {
      await machine.startDocker()
      const bytes = `server = "${gateways[0]}"\n[host."${gateways[0]}"]\ncapabilities = ["pull", "resolve"]\n`
      user.write(`hosts/${source.host}`, [{ name: 'hosts.toml', bytes }])
      await user.run(
        'ctr',
        'content',
        'fetch',
        '--hosts-dir',
        'hosts',
        '--all-platforms',
        `${source.host}/library/web:1`,
      )
      return []
    },
  )
}
