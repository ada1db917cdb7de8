import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, expect, it } from 'vitest'
import { searchDocument, upsert } from '../../test/conformance/search-index.js'
import type { HistoryId } from '../model/node-id.js'
import type { PackageKey } from '../model/package-id.js'
import { nodeClock } from '../runtime/node-clock.js'
import { MemorySearchIndex } from './memory-index.js'
import { openNativeIndex } from './native-index.js'
import { withPrefixedNames } from './prefixed-index.js'
import { parseQueryText } from './query-text.js'
import type { HidingQuery } from './search-index.js'

const folder = mkdtempSync(join(tmpdir(), 'ggen-prefixed-'))
const history = 'history-1' as HistoryId
afterAll(() => rmSync(folder, { recursive: true }))

it.each([
  ['memory', async () => new MemorySearchIndex(nodeClock, history)],
  ['native', () => openNativeIndex(folder, history)],
])('the %s index finds a Python package by its own name', async (_, open) => {
  await using index = withPrefixedNames(await open())
  await index.rebuild(
    (async function* () {
      yield searchDocument('pypi:requests')
    })(),
    1,
  )
  const others = ['requests', 'acme/web', 'pypi:demo-pkg', 'pypi:a-b', 'a.b'].map((key) => upsert(key))
  const user = upsert('pypi:requests-oauth', { dependencies: ['pypi:requests' as PackageKey] })
  await index.apply([...others, user], 2)
  await index.commit()
  const search = async (typed: string) => {
    const { words: text, conditions } = parseQueryText(typed)
    return (await index.search({ text, conditions, limit: 10 })).hits
  }
  const keys = async (typed: string) => (await search(typed)).map(({ key }) => key)
  const exact = async (typed: string) =>
    (await search(typed)).flatMap((hit) => (hit.score > 1 ? hit.key : []))
  expect(await exact('requests')).toEqual(['requests', 'pypi:requests'])
  for (const typed of ['Demo.Pkg', 'demo__pkg', 'pypi:Demo.Pkg'])
    expect(await exact(typed)).toEqual(['pypi:demo-pkg'])
  expect(await exact('a.b')).toEqual(['a.b'])
  expect(await keys('pypi:requests')).toEqual(['pypi:requests', 'pypi:requests-oauth'])
  expect(await keys('requests -pypi:*')).toEqual(['requests'])
  expect(await keys('reqeusts')).toContain('pypi:requests')
  expect(await keys('pypi')).toEqual([])
  expect(await keys('pypi:')).toHaveLength(4)
  for (const typed of ['deps:requests', 'deps:pypi:requests'])
    expect(await keys(typed)).toEqual(['pypi:requests-oauth'])

  const suggested = async (text: string) => (await index.suggest({ text, limit: 10 })).keys
  expect(await suggested('Demo.')).toEqual(['pypi:demo-pkg'])
  expect(await suggested('requests-o')).toEqual(['pypi:requests-oauth'])
  expect(await suggested('pypi:req')).toEqual(['pypi:requests', 'pypi:requests-oauth'])
  expect(await suggested('py')).toEqual([])
  const { facets } = await index.facets({ text: '', facets: ['namespaces'], limit: 10 })
  expect(facets[0]?.values).toEqual([{ value: 'acme', count: 1 }])

  const { next } = await index.search({ text: 'requests', limit: 2 })
  await index.apply([{ type: 'remove', key: 'pypi:demo-pkg' as PackageKey }], 3)
  expect((await index.search({ text: 'requests', limit: 2, after: next })).hits).toMatchObject([
    { key: 'pypi:requests-oauth' },
  ])
  await index.commit()
  expect(await keys('demo')).toEqual([])
})

it.each([
  ['memory', async () => new MemorySearchIndex(nodeClock, history)],
  ['native', () => openNativeIndex(join(folder, 'images'), history)],
])('the %s index finds repositories of images only on request', async (_, open) => {
  await using plain = await open()
  const images = ['acme/oci:tools/web', 'acme/oci:web', 'oci:web', 'pay_roll/oci:a-b', 'pay_roll/oci:a_b']
  await withPrefixedNames(plain).apply(
    [...images, 'acme/web-kit'].map((key) => upsert(key)),
    1,
  )
  await plain.commit()
  // As after a restart.
  const index = withPrefixedNames(plain)
  const keys = async (typed: string, more: HidingQuery = { images: true }) => {
    const { words: text, conditions } = parseQueryText(typed)
    const { hits, total } = await index.search({ text, conditions, limit: 10, ...more })
    expect(total).toBe(hits.length)
    return hits.map(({ key }) => key)
  }
  expect(await keys('', {})).toEqual(['acme/web-kit'])
  expect((await index.suggest({ text: 'we', limit: 1 })).keys).toEqual(['acme/web-kit'])
  expect((await keys('oci:*')).sort()).toEqual(images)
  expect(await keys('web -oci:*')).toEqual(['acme/web-kit'])
  expect(await keys('tools')).toEqual(['acme/oci:tools/web'])
  expect((await keys('oci:acme/web'))[0]).toBe('acme/oci:web')
  expect((await keys('scope:acme')).sort()).toEqual([...images.slice(0, 2), 'acme/web-kit'])
  expect(await keys('web -scope:acme')).toEqual(['oci:web'])
  const { facets } = await index.facets({ text: '', facets: ['namespaces'], limit: 9, images: true })
  expect(facets[0]?.values).toEqual([
    { value: 'acme', count: 3 },
    { value: 'pay_roll', count: 2 },
  ])
  const hidden = { namespaces: ['acme', 'pay_roll'], exceptions: ['pay_roll/oci:a_b'] }
  expect((await keys('', { hidden, images: true })).sort()).toEqual(['oci:web', 'pay_roll/oci:a_b'])
  expect(await keys('', { hidden })).toEqual([])
  const { next: after } = await index.search({ text: '', limit: 2, images: true })
  expect((await index.search({ text: '', limit: 9, images: true, after })).hits).toHaveLength(4)
})
