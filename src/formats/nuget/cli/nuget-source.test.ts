import { gzipSync } from 'node:zlib'
import { expect, test } from 'vitest'
import type { SourceServer } from '../../../cli/moving/source-server.js'
import { NUGET_LAYOUT } from '../model/nuget-layout.js'
import { openListedNugetSource } from './nuget-source.js'

test('an import takes the symbol packages of a listing after their package', async () => {
  const paths = [
    'Web.1.0.0-rc.symbols.nupkg',
    'Web/Web.1.0.0-rc.snupkg',
    'Web.1.0.0-rc.nupkg',
    'Web.2.0.0.snupkg',
  ]
  const listed = paths.map((path) => {
    const { version } = NUGET_LAYOUT.kindOf(path) as { readonly version: string }
    return { path, version, archiveUrl: path, hash: undefined, modifiedAtMs: undefined }
  })
  const entry = { id: 'Web', version: '1.0.0-rc', url: 'package', integrity: '', listed: true }
  const server = { ask: async () => ({ document: gzipSync(JSON.stringify([entry])) }) }
  const { versions } = await openListedNugetSource(server as unknown as SourceServer, listed).read('web')
  expect(versions.flatMap(({ files }) => files)).toMatchObject([
    { name: 'Web.1.0.0-rc.nupkg', archiveUrl: 'package' },
    { name: 'Web.1.0.0-rc.symbols.nupkg', archiveUrl: paths[0] },
    { name: 'Web.1.0.0-rc.snupkg', archiveUrl: paths[1] },
  ])
})
