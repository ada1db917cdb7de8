import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { build } from 'rolldown'
import { expect, test } from 'vitest'

test('the worker of the library, which is no bundle, imports only packages that are installed with it', async () => {
  const { dependencies } = JSON.parse(readFileSync(join(import.meta.dirname, '../../package.json'), 'utf8'))
  const { output } = await build({
    input: join(import.meta.dirname, 'content-worker.ts'),
    external: /^[@\w]/,
    treeshake: false,
    write: false,
  })
  const packages = output[0].imports
    .filter((path) => !path.startsWith('node:'))
    .map((path) => /^(@[^/]+\/)?[^/]+/.exec(path)?.[0] ?? path)
  expect(packages).toContain('smol-toml')
  expect(packages.filter((name) => !(name in dependencies))).toEqual([])
})
