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

it('takes no pyproject.toml for a lock', () => {
  expect(readPypiLock(parse('[project]\nrequires-python = ">=3.9"\n'))).toBeUndefined()
})
