import { parse } from 'smol-toml'
import { expect, it } from 'vitest'
import { isPypiLock, readPypiLock } from './pypi-lock.js'

const entries = (table: string, origins: readonly string[]) =>
  origins.map((origin, at) => `[[${table}]]\nname = "Demo_${at}"\nversion = "1.0"\n${origin}\n`).join('')

it.each([
  [
    'uv',
    'version = 1\nrequires-python = ">=3.9"\n',
    entries('package', [
      'source.registry = "x"',
      'source.registry = "y"',
      'source.editable = "."',
      'source.git = "x"',
    ]),
  ],
  [
    'poetry',
    '[metadata]\ncontent-hash = "0"\n',
    entries('package', ['', 'source.type = "legacy"', 'source.type = "directory"', 'source.type = "git"']),
  ],
  [
    'PEP 751',
    'lock-version = "1.0"\n',
    entries('packages', ['', 'index = "x"', 'directory.path = "."', 'vcs.url = "x"']),
  ],
])('takes the packages of an index from a lock of %s, and counts the others', (_, head, list) => {
  expect([isPypiLock(head + list), isPypiLock(`version = 4\n${list}`)]).toEqual([true, false])
  expect(readPypiLock(parse(head + list))).toEqual({
    used: ['demo-0', 'demo-1'].map((name) => ({ ecosystem: 'PyPI', name, version: '1.0' })),
    leftOut: 2,
  })
})

it.each([
  ['uv', 'sdist.hash = "sha256:HEX"'],
  ['uv', 'wheels = [{ hash = "sha256:HEX" }]'],
  ['poetry and pdm', 'files = [{ hash = "md5:00" }, { hash = "sha256:HEX" }]'],
  ['PEP 751', 'wheels = [{ hashes = { sha256 = "HEX" } }]'],
])('reads the hashes of %s in `%s`', (_, line) => {
  const text = `version = 1\n${entries('package', [line.replace('HEX', '00'.repeat(32))])}`
  expect(readPypiLock(parse(text))?.used).toMatchObject([{ integrity: `sha256-${'A'.repeat(43)}=` }])
})

it('takes no pyproject.toml for a lock', () => {
  expect(readPypiLock(parse('[project]\nrequires-python = ">=3.9"\n'))).toBeUndefined()
})
