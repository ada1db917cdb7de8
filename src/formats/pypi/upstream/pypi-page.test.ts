import { expect, test } from 'vitest'
import { PYPI } from '../model/pypi-format.js'
import { readSimpleIndex, readSimplePage } from './pypi-page.js'

const PAGE = 'https://index.example/simple/demo/'
const [A, M] = ['a'.repeat(64), 'b'.repeat(32)]

test('HTML is read with its base, entities, old attributes and weak hashes, and without comments', () => {
  const html = `<!DOCTYPE html><base href="/store/"><!-- <a href="old-1.zip"> -->
    <A data-requires-python=">=3.8,&lt;4" HREF='demo-1.0%2Bcpu-py3-none-any.whl?a=1&amp;b=2#sha256=${A.toUpperCase()}'
      data-dist-info-metadata=true data-yanked="it&#39;s &#x62;ad">text</A>
    <a href=../demo-0.9.tar.gz#md5=${M} data-yanked>x</a><a href="file:///demo-1.zip"></a><a name="top"></a>`
  expect(readSimplePage(html, 'text/html', PAGE)).toEqual([
    {
      name: 'demo-1.0+cpu-py3-none-any.whl',
      url: 'https://index.example/store/demo-1.0%2Bcpu-py3-none-any.whl?a=1&b=2',
      hashes: { sha256: A },
      requiresPython: '>=3.8,<4',
      yanked: "it's bad",
      coreMetadata: {},
    },
    { name: 'demo-0.9.tar.gz', url: 'https://index.example/demo-0.9.tar.gz', hashes: { md5: M }, yanked: '' },
  ])
})

test('JSON is read, and fields of the wrong type are left out', () => {
  const files = [
    {
      filename: 'a.whl',
      url: '../a',
      hashes: { sha256: A },
      size: 5,
      'upload-time': '2020-01-01T00:00:00.1Z',
    },
    { filename: 'b.whl', url: 'b', hashes: { sha256: 7 }, size: -1, yanked: false, 'core-metadata': false },
    null,
  ]
  expect(readSimplePage(JSON.stringify({ files }), 'application/vnd.pypi.simple.v1+json', PAGE)).toEqual([
    {
      name: 'a.whl',
      url: 'https://index.example/simple/a',
      hashes: { sha256: A },
      size: 5,
      uploadTime: '2020-01-01T00:00:00.1Z',
    },
    { name: 'b.whl', url: `${PAGE}b`, hashes: {} },
  ])
})

test.each([
  ['2020-01-01T00:00:00.123456', '2020-01-01T00:00:00.123456Z'],
  ['2020-01-01 00:00:00', '2020-01-01T00:00:00.000Z'],
  ['2020-01-01T05:00:00+05:00', '2020-01-01T00:00:00.000Z'],
  ['Wed, 01 Jan 2020 00:00:00 GMT', '2020-01-01T00:00:00.000Z'],
  ['unknown', undefined],
])('the upload time %s is read as %s', (written, time) => {
  const page = JSON.stringify({ files: [{ url: 'a.whl', 'upload-time': written }] })
  expect(readSimplePage(page, '', PAGE)).toMatchObject([{ uploadTime: time }])
})

test.each([
  ['{"error":1}', 'it lists no files'],
  ['{"meta":{"api-version":"2.0"},"files":[]}', 'version 2.0 of the API'],
  ['{', 'it is not JSON'],
  ['Bad gateway', 'neither HTML nor JSON'],
])('the page %s is refused', (text, why) => {
  expect(() => readSimplePage(text, '', PAGE)).toThrow(why)
})

test('the list of projects is read in both forms', () => {
  expect(readSimpleIndex('<a href="a-b/">A_b</a><a href="..">../</a>', 'text/html')).toEqual(['A_b'])
  expect(readSimpleIndex('{"projects":[{"name":"A_b"},{}]}')).toEqual(['A_b'])
})

test.each([
  ['Demo.Pkg-1.0-1-py3-none-any.whl.metadata', '1.0'],
  ['demo-pkg-1.0-RC1.tar.gz', '1.0rc1'],
  ['demo_pkg-2!1.0+cpu.zip', '2!1.0+cpu'],
  ['demo-pkg-extra-1.0.tar.gz', undefined],
  ['demo_pkg-1.0-py2.7.egg', undefined],
  ['1.0', undefined],
])('%s of demo-pkg has the version %s', (file, version) => {
  expect(PYPI.files?.versionOf('demo-pkg', file)).toBe(version)
})
