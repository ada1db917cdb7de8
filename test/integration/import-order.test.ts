import { createHash } from 'node:crypto'
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { inspectArchive } from '../../src/archive/inspect.js'
import { toMetadata } from '../../src/archive/manifest.js'
import { packTarGz } from '../../src/archive/tar-writer.js'
import { signerOfToken } from '../../src/cli/command-context.js'
import { MarketplaceBuilder } from '../../src/compose/marketplace-builder.js'
import { once } from '../../src/runtime/streams.js'
import { serve } from '../moving/local-server.js'
import { changes } from '../state/access.js'
import { runCommand } from './command-line.js'
import { newToken } from './gateway-fixture.js'
import { collect, contentOf } from './package-fixture.js'
import { TestCluster } from './test-cluster.js'

interface Release {
  readonly version: string
  readonly time: string | undefined
  readonly archive: Uint8Array
}

/** How a registry of one format lists a package. */
interface SourceFormat {
  readonly format: string
  readonly scope: string
  importArgs(url: string): string[]
  manifest(name: string, version: string): readonly [path: string, text: string]
  listing(name: string, releases: readonly Release[], url: string): string
}

const hex = (algorithm: string, bytes: Uint8Array): string =>
  createHash(algorithm).update(bytes).digest('hex')

const FORMATS: readonly SourceFormat[] = [
  {
    format: 'npm',
    scope: '/',
    importArgs: (url) => [url],
    manifest: (name, version) => ['package/package.json', JSON.stringify({ name, version })],
    listing: (_, releases, url) =>
      JSON.stringify({
        versions: Object.fromEntries(
          releases.map(({ version, archive }) => [
            version,
            { dist: { shasum: hex('sha1', archive), tarball: `${url}/files/${version}` } },
          ]),
        ),
        time: Object.fromEntries(releases.map(({ version, time }) => [version, time])),
      }),
  },
  {
    format: 'cargo',
    scope: 'crates',
    importArgs: (url) => [`sparse+${url}/`],
    manifest: (name, version) => [
      `${name}-${version}/Cargo.toml`,
      `[package]\nname = "${name}"\nversion = "${version}"\n`,
    ],
    listing: (name, releases) =>
      releases
        .map(({ version, time, archive }) =>
          JSON.stringify({ name, vers: version, pubtime: time, cksum: hex('sha256', archive) }),
        )
        .join('\n'),
  },
  {
    format: 'Python',
    scope: 'pypi:*',
    importArgs: (url) => [`${url}/simple/`, '--pypi'],
    manifest: (name, version) => [
      `${name}-${version}/PKG-INFO`,
      `Metadata-Version: 2.1\nName: ${name}\nVersion: ${version}\n`,
    ],
    listing: (name, releases, url) =>
      JSON.stringify({
        meta: { 'api-version': '1.1' },
        name,
        files: releases.map(({ version, time, archive }) => ({
          filename: `${name}-${version}.tar.gz`,
          url: `${url}/files/${version}`,
          hashes: { sha256: hex('sha256', archive) },
          'upload-time': time,
        })),
      }),
  },
]

const token = newToken()
let work: string
let cluster: TestCluster

async function run(...args: string[]) {
  const { code, json } = await runCommand(args, {
    work,
    endpoints: cluster.endpoints,
    env: { GGEN_MARKET_TOKEN: token },
  })
  expect(code, JSON.stringify(json)).toBe(0)
  return json
}

/** Publishes into the namespace of crates, as `cargo publish` does. */
async function publishCrate(archive: Uint8Array): Promise<void> {
  await using client = new MarketplaceBuilder().withCluster(cluster.endpoints).build()
  const content = contentOf(archive)
  const { manifest } = await inspectArchive(content.read(), undefined, { manager: 'cargo' })
  await client.publish(
    { metadata: toMetadata(manifest, undefined), signers: [signerOfToken(token, 'token')] },
    content,
  )
}

beforeAll(async () => {
  work = await mkdtemp(join(tmpdir(), 'ggen-import-order-test-'))
  cluster = await TestCluster.start(1)
  const ada = signerOfToken(token, 'token')
  await using client = new MarketplaceBuilder().withCluster(cluster.endpoints).withIdentity(ada).build()
  const secret = await readFile(join(cluster.node(0).config.dataFolder, 'claim-secret'), 'utf8')
  await client.access.change(ada, changes.claim('ada'), secret.trim())
})
afterAll(async () => {
  await cluster[Symbol.asyncDispose]()
  await rm(work, { recursive: true, force: true })
})

describe.each(FORMATS)('--keep-last after an import of $format', (format) => {
  /** A package in a registry of this format. */
  async function sourceOf(name: string) {
    const releases: Release[] = []
    const url: string = await serve(({ url: path = '' }, answer) => {
      if (path === '/config.json') return answer.end(JSON.stringify({ dl: `${url}/files/{version}` }))
      const release = releases.find(({ version }) => path === `/files/${version}`)
      if (release !== undefined) return answer.end(release.archive)
      answer.setHeader('content-type', 'application/vnd.pypi.simple.v1+json')
      return answer.end(format.listing(name, releases, url))
    })
    const archiveOf = (version: string): Promise<Uint8Array> => {
      const [path, text] = format.manifest(name, version)
      const bytes = Buffer.from(text)
      return collect(
        packTarGz([{ path, sizeBytes: bytes.length, executable: false, read: () => once(bytes) }]),
      )
    }
    return {
      /** Adds versions to the source, with the year of each, and imports the package. */
      async addAndImport(years: Readonly<Record<string, number | undefined>>): Promise<void> {
        for (const [version, year] of Object.entries(years)) {
          const time = year === undefined ? undefined : `${year}-01-01T00:00:00Z`
          releases.push({ version, time, archive: await archiveOf(version) })
        }
        await run('import', 'registry', ...format.importArgs(url), name, '--concurrency', '1')
      },
      async publishHere(version: string): Promise<void> {
        if (format.format === 'cargo') return publishCrate(await archiveOf(version))
        const path = join(work, `${name}-${version}.tar.gz`)
        await writeFile(path, await archiveOf(version))
        await run('publish', path)
      },
      async purged(): Promise<string[]> {
        const { versions } = await run(
          'policy',
          'preview',
          format.scope,
          '--packages',
          name,
          '--keep-last',
          '1',
          '--releases',
        )
        return versions.map(({ id }: { id: string }) => id.split('@')[1])
      },
    }
  }

  test('goes by the times of the source, also beside a version that exists only here', async () => {
    const source = await sourceOf('dated')
    await source.addAndImport({ '1.0.0': 2010, '1.0.1': 2013, '1.1.0': 2011, '1.9.0': 2012 })
    expect(await source.purged()).toEqual(['1.0.0', '1.1.0'])
    await source.publishHere('1.0.2')
    await source.addAndImport({ '1.1.1': 2014 })
    expect(await source.purged()).toEqual(['1.0.0', '1.0.1', '1.1.0', '1.1.1'])
  })

  test('goes by the order of a source without times, whose versions push out none from here', async () => {
    const source = await sourceOf('timeless')
    await source.addAndImport({ '1.0.0': undefined, '1.9.0': undefined, '1.0.1': undefined })
    expect(await source.purged()).toEqual(['1.0.0'])
    await source.publishHere('1.0.2')
    await source.addAndImport({ '1.1.1': undefined })
    expect(await source.purged()).toEqual(['1.0.0', '1.0.1'])
  })
})
