import { describe, expect, it } from 'vitest'
import { editNpmrc, readNpmrc } from '../../formats/npm/cli/npmrc.js'
import type { EditSetting, FileSetting } from './file-setting.js'
import { editToml, readToml } from './toml-text.js'
import { editYaml, readYaml } from './yaml-text.js'

/** Edits, and edits again: the second time must change nothing. */
function edited(edit: EditSetting, text: string, setting: FileSetting): string | undefined {
  const once = edit(text, setting)
  if (once !== undefined) expect(edit(once, setting)).toBe(once)
  return once
}

describe('an .npmrc', () => {
  const registry = { at: ['registry'], value: 'http://r/' } as const
  const put = (text: string) => edited(editNpmrc, text, registry)

  it.each([
    ['that is new', '', 'registry=http://r/\n'],
    ['without the key', '# mine\nfund=false\n', '# mine\nfund=false\nregistry=http://r/\n'],
    ['without an end of the last line', 'fund=false', 'fund=false\nregistry=http://r/\n'],
    ['of Windows', 'fund=false\r\n', 'fund=false\r\nregistry=http://r/\r\n'],
    ['with the value', 'registry = "http://r/"\n', 'registry = "http://r/"\n'],
    ['with another value', 'a=1\n  registry = http://old/\nb=2\n', 'a=1\n  registry = http://r/\nb=2\n'],
    ['with the key twice', 'registry=1\nregistry=2\r\n', 'registry=1\nregistry=http://r/\r\n'],
    ['with a comment behind the value', 'registry=x # mine\n', '# mine\nregistry=http://r/\n'],
    ['with only a commented value', ';registry=x\n', ';registry=x\nregistry=http://r/\n'],
    ['with a section', 'a=1\n[x]\nregistry=x\n', 'a=1\nregistry=http://r/\n[x]\nregistry=x\n'],
    ['with a registry for a scope', '@a:registry=x\n', '@a:registry=x\nregistry=http://r/\n'],
    ['with a list', 'ca[]=x\n', 'ca[]=x\nregistry=http://r/\n'],
  ])('%s keeps its other lines', (_, before, after) => {
    expect(put(before)).toBe(after)
  })

  it('whose lines end in a carriage return alone is left alone', () => {
    expect(put('a=1\rb=2\r')).toBeUndefined()
  })

  it('gives the value that counts', () => {
    expect(readNpmrc('//r/:_authToken=a\n//r/:_authToken = "b" ; old\n', '//r/:_authToken')).toBe('b')
    expect(readNpmrc('[x]\na=1\n', 'a')).toBeUndefined()
  })
})

describe('a YAML file', () => {
  const server = { at: ['npmRegistryServer'], value: 'http://r' } as const
  const scope = { at: ['npmScopes', 'acme', 'npmRegistryServer'], value: 'http://r' } as const
  const host = { at: ['unsafeHttpWhitelist'], value: 'localhost', isEntry: true } as const

  it.each<[string, FileSetting, string, string]>([
    ['is new', server, '', 'npmRegistryServer: http://r\n'],
    ['has only comments', server, '# mine\n', '# mine\nnpmRegistryServer: http://r\n'],
    ['is of Windows', server, 'a: 1 # x\r\n', 'a: 1 # x\r\nnpmRegistryServer: http://r\r\n'],
    [
      'has another value',
      server,
      'npmRegistryServer:  "old"  # mine\n\n\nb:   2\n',
      'npmRegistryServer:  http://r  # mine\n\n\nb:   2\n',
    ],
    ['has the value in quotes', server, "npmRegistryServer: 'http://r'\n", "npmRegistryServer: 'http://r'\n"],
    ['lacks the table', scope, 'a: 1', 'a: 1\nnpmScopes:\n  acme:\n    npmRegistryServer: http://r\n'],
    [
      'has the table',
      scope,
      'npmScopes:\n    # mine\n    other:\n        x: 1\nb: 2\n',
      'npmScopes:\n    # mine\n    acme:\n      npmRegistryServer: http://r\n    other:\n        x: 1\nb: 2\n',
    ],
    [
      'has the scope',
      scope,
      'npmScopes:\n  acme:\n    x: 1\n',
      'npmScopes:\n  acme:\n    npmRegistryServer: http://r\n    x: 1\n',
    ],
    ['lacks the list', host, 'a: 1\n', 'a: 1\nunsafeHttpWhitelist:\n  - localhost\n'],
    [
      'has the list',
      host,
      'unsafeHttpWhitelist:\n- a # x\n- b\n',
      'unsafeHttpWhitelist:\n- localhost\n- a # x\n- b\n',
    ],
    ['has the entry', host, 'unsafeHttpWhitelist: [ localhost ]\n', 'unsafeHttpWhitelist: [ localhost ]\n'],
  ])('that %s keeps its other lines', (_, setting, before, after) => {
    expect(edited(editYaml, before, setting)).toBe(after)
  })

  it.each<[string, FileSetting, string]>([
    ['is one line in braces', server, '{ a: 1 }\n'],
    ['has the table in braces', scope, 'npmScopes: { other: { x: 1 } }\n'],
    ['has an empty table', scope, 'npmScopes:\nb: 1\n'],
    ['has the list in brackets', host, 'unsafeHttpWhitelist: [a]\n'],
    ['shares the table with another one', scope, 'a: &x\n  acme: { y: 1 }\nnpmScopes: *x\n'],
    ['has two documents', server, 'a: 1\n---\nb: 1\n'],
    ['ends before its last line', server, 'a: 1\n...\n'],
    ['is no YAML', server, 'a: [1\n'],
  ])('that %s is left alone', (_, setting, text) => {
    expect(editYaml(text, setting)).toBeUndefined()
  })

  it('gives a value', () => {
    expect(readYaml('a:\n  http://r: { b: x }\n', ['a', 'http://r', 'b'])).toBe('x')
    expect(readYaml('a: 1\n', ['a', 'b'])).toBeUndefined()
    expect(readYaml('', ['a', 'b'])).toBeUndefined()
  })
})

describe('a TOML file', () => {
  const index = { at: ['registries', 'ggen-market', 'index'], value: 'sparse+http://r/' } as const
  const table = '[registries.ggen-market]\nindex = "sparse+http://r/"\n'

  it.each([
    ['is new', '', table],
    ['lacks the table', '# mine\n[build]\njobs = 2', `# mine\n[build]\njobs = 2\n\n${table}`],
    ['is of Windows', 'a = 1\r\n', `a = 1\r\n\r\n${table.replaceAll('\n', '\r\n')}`],
    [
      'has the table',
      '[registries.ggen-market] # mine\nx = 1\n[b]\nindex = "b"\n',
      '[registries.ggen-market] # mine\nindex = "sparse+http://r/"\nx = 1\n[b]\nindex = "b"\n',
    ],
    [
      'has another value',
      "[ registries . 'ggen-market' ]\n  index='old' # mine\n",
      '[ registries . \'ggen-market\' ]\n  index = "sparse+http://r/" # mine\n',
    ],
    [
      'has the value in another form',
      'registries = { ggen-market = { index = "sparse+http://r/" } }\n',
      'registries = { ggen-market = { index = "sparse+http://r/" } }\n',
    ],
    ['has a date', 'a = 2030-01-31\n', `a = 2030-01-31\n\n${table}`],
  ])('that %s keeps its other lines', (_, before, after) => {
    expect(edited(editToml, before, index)).toBe(after)
  })

  it.each([
    ['has another value in another form', 'registries.ggen-market.index = "old"\n'],
    ['has the table only in a text', 'a = """\n[registries.ggen-market]\n"""\n'],
    ['is no TOML', 'a = \n'],
  ])('that %s is left alone', (_, text) => {
    expect(editToml(text, index)).toBeUndefined()
  })

  it('gives a value', () => {
    expect(readToml(table, index.at)).toBe('sparse+http://r/')
    expect(readToml('a = 1\n', index.at)).toBeUndefined()
  })
})
