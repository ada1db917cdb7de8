import { expect, it } from 'vitest'
import type { IndexMetadata } from '../src/model/index-metadata.js'
import { parsePackageId, parsePackageRef } from '../src/model/package-id.js'
import { installLines } from './install-lines.js'
import { facetText, packagePage, plainPackagePath, qualified, searchPage } from './site.js'

it('packages have the same path as in the HTTP API', () => {
  expect(packagePage(parsePackageRef('acme/web'))).toBe('/packages/acme/web')
  expect(packagePage(parsePackageRef('zlib'), 'versions')).toBe('/packages/_/zlib/versions')
  expect(packagePage(parsePackageId('acme/web@1.0.0+b'), 'trust')).toBe('/packages/acme/web/1.0.0%2Bb/trust')
})

it.each([
  ['/packages/@acme/web/1.0.0/trust', '/packages/acme/web/1.0.0/trust'],
  ['/packages/%40acme%2Fweb/versions?cursor=1.0.0', '/packages/acme/web/versions?cursor=1.0.0'],
  ['/packages/acme/web/1.0.0/files/@types%2fa', undefined],
  ['/packages?format=@a%2f', undefined],
])('the plain path of %s is %s', (url, plain) => expect(plainPackagePath(url)).toBe(plain))

it('a search keeps every character', () => {
  const text = 'a+b & "c d" kind:tool %'
  expect(new URLSearchParams(searchPage(text).split('?')[1]).get('q')).toBe(text)
})

it('a link to a value finds it again', () => {
  expect(qualified('author', 'Jane Doe <jane@example.org>')).toBe('author:"Jane Doe <jane@example.org>"')
  expect(qualified('keyword', 'the "new" web')).toBe('the  new  web')
  expect(facetText('kinds', 'tool')).toBe('kind:tool')
  expect(facetText('categories', 'web')).toBe('category:web')
  expect(facetText('capabilities', 'a b')).toBe('capability:"a b"')
})

it('each tool that can install a package has its command', () => {
  const tools = (id: string, facts: Partial<IndexMetadata>) =>
    installLines(parsePackageId(id), facts as IndexMetadata, false, 'https://r.example').map(
      ({ command }) => command,
    )
  const npm = { npm: {} as IndexMetadata['npm'] }
  expect(tools('acme/web@1.2.0', npm)[0]).toBe('npm install @acme/web@1.2.0')
  expect(tools('crates/hello@1.2.0', { cargo: {} as IndexMetadata['cargo'] })).toEqual([
    'cargo add hello@1.2.0 --registry ggen-market',
    'ggen-market add crates/hello@=1.2.0',
  ])
  expect(tools('pypi:Demo.Pkg@1!2.0', {})).toEqual([
    "pip install --index-url https://r.example/pypi/simple/ 'demo-pkg==1!2.0'",
    "uv add --default-index ggen-market=https://r.example/pypi/simple/ 'demo-pkg==1!2.0'",
    "poetry add --source ggen-market 'demo-pkg==1!2.0'",
    "pdm add 'demo-pkg==1!2.0'",
  ])
  expect(tools('acme/data@1.2.0', {})).toEqual(['ggen-market add acme/data@=1.2.0'])
})
