// A gateway of this build before a node of the release, as during a rolling upgrade.
import { expect, test } from 'vitest'
import { releaseOf } from '../chaos/builds.mjs'
import { ProcessCluster } from '../chaos/process-cluster.mjs'
import { LogLines, largeArchive, newToken, startGateway } from '../integration/gateway-fixture.js'
import { RELEASE } from './released-build.js'

test('a large archive is published, although the node needs its hash first', async () => {
  const nodes = await ProcessCluster.make(1)
  try {
    nodes.program = releaseOf(RELEASE)
    await nodes.start()
    const log = new LogLines()
    await using gateway = await startGateway(nodes.endpoints, log)
    const archive = await largeArchive('package', {
      'package.json': '{"name":"@acme/web","version":"1.0.0"}',
    })
    const answer = await fetch(`${gateway.publicUrl}/api/v1/packages/acme/web/1.0.0`, {
      method: 'PUT',
      headers: { authorization: `Bearer ${newToken()}` },
      body: new Uint8Array(archive),
    })
    expect(await answer.json()).toMatchObject({ created: true })
    expect(log.lines.join()).toContain('older release')
  } finally {
    await nodes.close()
  }
})

test.each([
  ['bffbdba', false],
  [undefined, true],
])('before a node of %s, the NuGet feed offers to take symbols: %s', async (commit, isOffered) => {
  const nodes = await ProcessCluster.make(1)
  try {
    nodes.program = commit && releaseOf(commit)
    await nodes.start()
    await using gateway = await startGateway(nodes.endpoints, new LogLines())
    const index = await (await fetch(`${gateway.publicUrl}/nuget/v3/index.json`)).text()
    expect(index).toContain('"PackagePublish/2.0.0"')
    expect(index.includes('SymbolPackagePublish')).toBe(isOffered)
  } finally {
    await nodes.close()
  }
})
