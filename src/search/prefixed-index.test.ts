import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, expect, it } from 'vitest'
import { searchDocument, upsert } from '../../test/conformance/search-index.js'
import type { HistoryId } from '../model/node-id.js'
import type { PackageKey } from '../model/package-id.js'
import { formatMark } from '../model/search-format.js'
import { nodeClock } from '../runtime/node-clock.js'
import { MemorySearchIndex } from './memory-index.js'
import { openNativeIndex } from './native-index.js'
import { withPrefixedNames } from './prefixed-index.js'
import { parseQueryText } from './query-text.js'
import type { HidingQuery, SearchFilter } from './search-index.js'

const folder = mkdtempSync(join(tmpdir(), 'ggen-prefixed-'))
const history = 'history-1' as HistoryId
afterAll(() => rmSync(folder, { recursive: true }))

/** Gives a document the format that its key suggests. */
function marked(key: string, ...capabilities: string[]) {
  const format = (['pypi', 'oci', 'npm', 'cargo'] as const).find((each) => key.includes(each)) ?? 'ggen'
  return { capabilities: [...capabilities, formatMark(format)] }
}

it.each([
  ['memory', async () => new MemorySearchIndex(nodeClock, history)],
  ['native', () => openNativeIndex(folder, history)],
])('the %s index finds a Python package by its own name', async (_, open) => {
  await using index = withPrefixedNames(await open())
  await index.rebuild(
    (async function* () {
      yield searchDocument('pypi:requests', marked('pypi:'))
    })(),
    1,
  )
  const others = ['requests', 'acme/web', 'pypi:demo-pkg', 'pypi:a-b', 'a.b'].map((key) =>
    upsert(key, marked(key)),
  )
  const user = upsert('pypi:requests-oauth', {
    ...marked('pypi:'),
    dependencies: ['pypi:requests' as PackageKey],
  })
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
    [...images, 'acme/web-kit'].map((key) => upsert(key, marked(key))),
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

it.each([
  ['memory', async () => new MemorySearchIndex(nodeClock, history)],
  ['native', () => openNativeIndex(join(folder, 'formats'), history)],
])('the %s index filters and counts by format', async (_, open) => {
  await using index = withPrefixedNames(await open())
  const all = ['a/web', 'cargo/web', 'npm/web', 'npm/web-kit', 'pay/oci:web', 'pypi:web']
  const more = (key: string) =>
    key.startsWith('npm') || key === 'a/web'
      ? { ...marked(key, 'lint'), dependencies: ['zlib' as PackageKey], quality: key.length / 20 }
      : marked(key)
  await index.apply(
    all.map((key) => upsert(key, more(key))),
    1,
  )
  await index.commit()
  const found = async (typed: string, filter?: SearchFilter) => {
    const { words: text, conditions } = parseQueryText(typed)
    const { hits, total } = await index.search({ text, conditions, filter, limit: 9, images: true })
    expect(total).toBe(hits.length)
    return hits.map(({ key }) => key)
  }
  const cases: [string, SearchFilter, string[]][] = [
    ['web', { formats: [] }, all],
    ['web', { formats: ['CARGO', 'oci'] }, ['cargo/web', 'pay/oci:web']],
    ['web format:ggen,Cargo', {}, ['a/web', 'cargo/web']],
    ['pypi:* oci:*', {}, ['pay/oci:web', 'pypi:web']],
    ['-format:npm,oci -pypi:*', {}, ['a/web', 'cargo/web']],
    ['format:npm,pypi', { formats: ['pypi', 'oci'] }, ['pypi:web']],
    ['format:npm', { formats: ['oci'] }, []],
    ['format:ggen,oci deps:zlib', {}, ['a/web']],
    ['format:ggen,oci capability:lint', {}, ['a/web']],
    ['format:ggen,cargo -capability:lint', {}, ['cargo/web']],
    ['', { formats: ['ggen', 'oci'], capabilities: ['lint'] }, ['a/web']],
  ]
  for (const [typed, filter, keys] of cases) expect((await found(typed, filter)).sort(), typed).toEqual(keys)
  expect(await found('', { formats: ['npm'] })).toEqual(['npm/web', 'npm/web-kit'])

  const counted = async (limit: number, hidden?: HidingQuery['hidden']) => {
    const facets = ['formats', 'capabilities'] as const
    const found = await index.facets({ text: 'web', facets, limit, hidden, images: true })
    return found.facets.map(({ values }) => values.map(({ value, count }) => `${value} ${count}`).join(', '))
  }
  expect(await counted(9)).toEqual(['npm 2, cargo 1, ggen 1, oci 1, pypi 1', 'lint 3'])
  expect(await counted(1)).toEqual(['npm 2', 'lint 3'])
  const hidden = { namespaces: ['pay', 'npm', 'pypi:w*'], exceptions: [] }
  expect(await counted(9, hidden)).toEqual(['cargo 1, ggen 1', 'lint 1'])
})

it.each([
  ['memory', async () => new MemorySearchIndex(nodeClock, history)],
  ['native', () => openNativeIndex(mkdtempSync(join(folder, 'limit-')), history)],
])('in the %s index, formats and images take none of the 64 values of a list', async (_, open) => {
  await using index = withPrefixedNames(await open())
  const image = { ...searchDocument('web', marked('oci')), key: 'v63/oci:web' as PackageKey }
  await index.apply([upsert('npm-web', marked('npm')), { type: 'upsert', document: image }], 1)
  await index.commit()
  const keys = async (typed: string): Promise<string[]> => {
    const { words: text, conditions } = parseQueryText(typed)
    const { hits } = await index.search({ text, conditions, images: true, limit: 10 })
    return hits.map(({ key }) => key)
  }
  const values = Array.from({ length: 64 }, (_, at) => `v${at}`).join(',')
  expect(await keys(`web format:npm -capability:${values}`)).toEqual(['npm-web'])
  expect(await keys(`web namespace:${values}`)).toEqual(['v63/oci:web'])
})

it.each([
  ['memory', async () => new MemorySearchIndex(nodeClock, history)],
  ['native', () => openNativeIndex(mkdtempSync(join(folder, 'case-')), history)],
])('the %s index hides prefixes with capitals and underscores', async (_, open) => {
  await using index = withPrefixedNames(await open())
  const visible = ['file:Pay_Roll/Open.zip', 'maven:Org.acme.Free:web', 'maven:org.other:web']
  const restricted = [
    'file:Pay_Roll/a.zip',
    'file:Pay_Roll/open.zip',
    'maven:Org.acme:web',
    'maven:com.my_org:web',
  ]
  const changes = [...visible, ...restricted].map((key) => ({
    type: 'upsert' as const,
    document: { ...searchDocument('web'), key: key as PackageKey },
  }))
  await index.apply(changes, 1)
  await index.commit()
  const hidden = {
    namespaces: ['file:Pay_Roll/*', 'maven:Org.acme.*', 'maven:com.my_org.*'],
    exceptions: ['file:Pay_Roll/Open.zip', 'maven:Org.acme.Free.*'],
  }
  const { hits } = await index.search({ text: '', limit: 9, hidden })
  expect(hits.map(({ key }) => key).sort()).toEqual(visible)
  const { keys } = await index.suggest({ text: 'file:Pay_Roll/', limit: 9, hidden })
  expect(keys).toEqual(['file:Pay_Roll/Open.zip'])
})
