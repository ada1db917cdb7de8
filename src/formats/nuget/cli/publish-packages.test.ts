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

test.each(['Web.1.0.0.snupkg', 'Web.1.0.0.symbols.nupkg'])(
  'the symbol package %s is left out',
  async (name) => {
    const printed = await dryRun(name, 'Web.1.0.0.nupkg')
    expect(printed).toContain(`${name} is left out`)
    expect(printed.match(/would publish/g)).toHaveLength(1)
    expect(await dryRun(name)).toContain('error: the registry takes no symbol packages')
  },
)
