import { afterAll, beforeAll, expect, test, vi } from 'vitest'
import { type MemoryGateway, startMemoryGateway } from '../../../../test/registry/memory-gateway.js'
import { anna, metadataOf, signedVersion } from '../../../conformance/signed-package.js'

let served: MemoryGateway

beforeAll(async () => {
  served = await startMemoryGateway()
  const authors = ['Jane Doe <jane@example.org>']
  for (const [id, parts] of [
    ['acme/lamp-one@1.0.0', { keywords: ['light'], authors }],
    ['acme/lamp-two@1.0.0', { keywords: ['light'] }],
    ['acme/lamp-three@1.0.0', { keywords: ['dark'], authors }],
  ] as const)
    await served.registry.registry.register(signedVersion(metadataOf(id, parts), {}, anna))
})
afterAll(async () => {
  await served?.[Symbol.asyncDispose]()
})

interface FoundObject {
  readonly package: { readonly name: string }
  readonly score: { readonly final: number; readonly detail: Readonly<Record<string, number>> }
}

async function objectsOf(query: Readonly<Record<string, string>>): Promise<readonly FoundObject[]> {
  const answer = await fetch(`${served.gateway.publicUrl}/npm/-/v1/search?${new URLSearchParams(query)}`)
  expect(answer.status).toBe(200)
  return ((await answer.json()) as { objects: readonly FoundObject[] }).objects
}

async function found(query: Readonly<Record<string, string>>): Promise<readonly string[]> {
  return (await objectsOf(query)).map((each) => each.package.name).sort()
}

test('a search understands the qualifiers that npm sends', async () => {
  expect(await found({ text: 'keywords:light author:"Jane Doe"' })).toEqual(['@acme/lamp-one'])
  expect(await found({ text: 'lamp scope:@acme -keywords:dark' })).toEqual([
    '@acme/lamp-one',
    '@acme/lamp-two',
  ])
})

test('odd sizes and places of pages get an answer', async () => {
  expect(await found({ text: 'lamp', size: '1.5' })).toHaveLength(1)
  expect(await found({ text: 'lamp', from: '1.5' })).toHaveLength(2)
  expect(await found({ text: 'lamp', from: '1e400', size: '-3' })).toEqual([])
  expect(await found({ text: 'lamp', from: 'x', size: '99999999999999999999' })).toHaveLength(3)
})

test('each package says what its score consists of', async () => {
  const [first] = await objectsOf({ text: 'lamp' })
  const { quality = 0, maintenance = 0 } = first?.score.detail ?? {}
  expect(quality).toBeGreaterThan(0)
  expect(maintenance).toBeGreaterThan(0)
  expect(quality + maintenance).toBeLessThan(first?.score.final ?? 0)
})

test('whoever asks the same again gets the same answer without a search, until something is published', async () => {
  const searches = vi.spyOn(served.registry.search, 'search')
  const first = await found({ text: 'bulb' })
  expect(await found({ text: 'bulb' })).toEqual(first)
  const asked = searches.mock.calls.length
  expect(await found({ text: 'bulb' })).toEqual([])
  expect(searches.mock.calls.length).toBe(asked)
  await served.registry.registry.register(signedVersion(metadataOf('acme/bulb@1.0.0'), {}, anna))
  expect(await found({ text: 'bulb' })).toEqual(['@acme/bulb'])
  expect(searches.mock.calls.length).toBe(asked + 1)
})
