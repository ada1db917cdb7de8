import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { zipSync } from 'fflate'
import { afterAll, expect, test } from 'vitest'
import { run } from '../../../cli/program.js'

const folder = mkdtempSync(join(tmpdir(), 'nuget-publish-'))
afterAll(() => rmSync(folder, { recursive: true }))

const NUSPEC = '<package><metadata><id>Web</id><version>1.0.0</version></metadata></package>'

async function dryRun(...names: string[]): Promise<string> {
  for (const name of names) writeFileSync(join(folder, name), zipSync({ 'Web.nuspec': Buffer.from(NUSPEC) }))
  const printed: string[] = []
  const sink = { write: (text: string) => printed.push(text) }
  const env = { GGEN_MARKET_HOME: join(folder, 'ggen') }
  await run(['publish', '--dry-run', ...names], { env, workFolder: folder, stdout: sink, stderr: sink })
  return printed.join('')
}

test('a symbol package of the older form keeps its ending, and comes after its package', async () => {
  const printed = await dryRun('Web.1.0.0.symbols.nupkg', 'Web.1.0.0.nupkg')
  expect(printed.match(/Web\.1\S+/g)).toEqual(['Web.1.0.0.nupkg', 'Web.1.0.0.symbols.nupkg'])
})
