import { randomBytes } from 'node:crypto'
import { afterAll, expect, test, vi } from 'vitest'
import { sdistOf, wheelOf } from '../../test/integration/wheel-fixture.js'
import { moduleZipOf, nupkgOf } from '../../test/integration/zip-fixtures.js'
import { newPool } from '../../test/workers/new-pool.js'
import { FILE_READERS } from '../archive/file-formats.js'
import { fileInMemory } from '../archive/stored-file.js'
import { parsePackageId } from '../model/package-id.js'
import type { ContentReader } from '../runtime/content/content-reader.js'
import { IN_PLACE_BYTES_MAX } from '../runtime/content/in-place.js'
import { WorkerProcess } from '../runtime/content/worker-process.js'

const pool = newPool()
afterAll(() => pool[Symbol.asyncDispose]())

/** It packs to almost nothing, so only what is unpacked shows that a worker is needed. */
const BLANKS = ' '.repeat(IN_PLACE_BYTES_MAX)
const NOISE = { 'noise.go': randomBytes(2 * IN_PLACE_BYTES_MAX).toString('hex') }

const wheel = wheelOf({ name: 'web', version: '1.0', files: NOISE })
const sdist = sdistOf({ name: 'web', version: '1.0', files: { blanks: BLANKS } })
const pom = fileInMemory(
  Buffer.from(
    `<project><groupId>g</groupId><artifactId>a</artifactId><version>1</version>${BLANKS}</project>`,
  ),
)
const module = fileInMemory(
  moduleZipOf('example.com/web', 'v1.0.0', { 'go.mod': `module example.com/web\n${BLANKS}` }),
)
const nupkg = fileInMemory(nupkgOf('Web', '1.0.0', BLANKS))
const descriptor = `<plugin><groupId>g</groupId><artifactId>a</artifactId><goalPrefix>tidy</goalPrefix>${BLANKS}</plugin>`

const INPUTS: { [Name in keyof typeof FILE_READERS]: Parameters<(typeof FILE_READERS)[Name]['read']> } = {
  inspectFile: [parsePackageId('pypi:web@1.0'), wheel.name, fileInMemory(wheel.bytes)],
  inspectDistribution: [sdist.name, fileInMemory(sdist.bytes)],
  inspectMavenFile: ['a-1.pom', pom, parsePackageId('maven:g:a@1')],
  readPom: ['a-1.pom', pom],
  pluginPrefixIn: [fileInMemory(nupkgOf('jar', '1', '', { 'META-INF/maven/plugin.xml': descriptor })), 'g:a'],
  inspectModule: ['v1.0.0.zip', module, parsePackageId('go:example.com/web@v1.0.0')],
  goModIn: [module],
  importPathsIn: [fileInMemory(moduleZipOf('example.com/web', 'v1.0.0', NOISE))],
  readNupkg: [nupkg],
  nuspecIn: [nupkg],
}

test.each(Object.values<ContentReader>(FILE_READERS))(
  '$name gives in a worker what it gives in place',
  async (reader) => {
    using inWorker = vi.spyOn(WorkerProcess.prototype, 'run')
    const input = INPUTS[reader.name as keyof typeof INPUTS] as unknown as never[]
    const result = await pool.run('bob', reader, ...input)
    expect(inWorker).toHaveBeenCalledOnce()
    expect(result).toBeDefined()
    expect(result).toEqual(await reader.read(...input))
  },
)
