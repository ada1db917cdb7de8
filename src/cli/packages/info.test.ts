import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { anna, metadataOf } from '../../../test/registry/signed-package.js'
import { MarketplaceBuilder } from '../../compose/marketplace-builder.js'
import { parsePackageRef } from '../../model/package-id.js'
import { run } from '../program.js'

let home: string
beforeAll(async () => {
  home = await mkdtemp(join(tmpdir(), 'ggen-info-'))
  const signers = [anna]
  await using client = new MarketplaceBuilder().withLocalRegistry(join(home, 'registry')).build()
  const add = (id: string, ...names: string[]) => {
    const dependencies = names.map((name) => ({
      ...parsePackageRef(name),
      requirement: '*',
      kind: 'normal' as const,
    }))
    return client.register({ metadata: metadataOf(id, { license: 'MIT', dependencies }), signers })
  }
  await add('http@1.0.0')
  await add('router@1.0.0')
  await add('blog@1.0.0', 'http', 'router')
  await add('shop@1.0.0', 'http', 'router')
})
afterAll(() => rm(home, { recursive: true, force: true }))

async function cli(...args: string[]) {
  const out: string[] = []
  const code = await run([...args, '--local'], {
    env: { GGEN_MARKET_HOME: home },
    workFolder: home,
    stdout: { write: (text: string) => out.push(text) },
    stderr: { write: () => true },
  })
  return { code, out: out.join('') }
}

describe('info', () => {
  it('shows the quality, the advice that raises it most, and what the package is used with', async () => {
    const { out } = await cli('info', 'http')
    expect(out).toMatch(/^quality: +\d+ of 100$/m)
    expect(out).toMatch(/^to raise it: +add a README\.md; .*; \d more with --json$/m)
    expect(out).toMatch(/^used with: +router$/m)
  })

  it('has every part of the quality in JSON', async () => {
    const { quality, usedTogether } = JSON.parse((await cli('info', 'http', '--json')).out)
    expect(quality.parts).toContainEqual({ name: 'license', score: 1, weight: 0.1 })
    expect(quality.parts.map(({ name }: { name: string }) => name)).toContain('maintenance')
    expect(usedTogether).toEqual(['router'])
  })

  it('of a named version shows neither, because both are about the latest', async () => {
    const { out } = await cli('info', 'http@1.0.0')
    expect(out).toContain('http@1.0.0')
    expect(out).not.toMatch(/quality|used with/)
  })
})

describe('trending', () => {
  it('says so if nothing was downloaded, and refuses other numbers of days than the registry keeps', async () => {
    expect(await cli('trending', '--category', 'web')).toEqual({ code: 0, out: 'no downloads in 7 days\n' })
    expect((await cli('trending', '--days', '91')).code).toBe(2)
  })
})
