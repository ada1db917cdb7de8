import { expect, test } from 'vitest'
import { tarGzOf } from '../../test/integration/wheel-fixture.js'
import { IN_PLACE_BYTES_MAX, tryInPlace } from '../runtime/content/in-place.js'
import { PACKAGE_READERS } from './package-readers.js'
import { fileInMemory } from './stored-file.js'

const BLANKS = ' '.repeat(IN_PLACE_BYTES_MAX)
const DEEP_FILES = Object.fromEntries(
  Array.from({ length: 130 }, (_, at) => [`${'folder/'.repeat(140)}${at}`, '']),
)

test.each([
  ['ordinary code', { 'index.js': BLANKS.repeat(3) }, true],
  ['more code', { 'index.js': BLANKS.repeat(4) }, false],
  ['a long manifest', { 'Cargo.toml': BLANKS }, false],
  ['many long paths', DEEP_FILES, false],
])('a small archive is read in place only if it has little to parse: %s', async (_, files, isInPlace) => {
  const all = Object.entries({ 'package.json': '{"name":"web","version":"1.0.0"}', ...files })
  const archive = fileInMemory(tarGzOf(all.map(([path, text]) => [`package/${path}`, text])))
  const result = await tryInPlace(PACKAGE_READERS.readManifests, [archive, 'a'.repeat(64)])
  expect(result !== undefined).toBe(isInPlace)
})
