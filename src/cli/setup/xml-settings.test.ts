import { expect, test } from 'vitest'
import { XML_SETTINGS } from './xml-settings.js'

const { edit, read } = XML_SETTINGS
const at = ['servers', 'server#ours', 'password'] as const

test.each([
  '',
  '<settings/>',
  '<?xml version="1.0"?>\r\n<!-- ünï 😀 <servers> -->\r\n<settings xmlns="x">\r\n  <servers/>\r\n</settings>\r\n',
  '<settings><!-- 😀 --><servers><server><id>theirs</id><password>kept</password></server></servers></settings>',
  '<settings><servers><server><password>old</password><id>ours</id></server></servers></settings>',
])('sets one value in %j, and keeps the rest', (text) => {
  const edited = edit(text, { at, value: 'a&b' }) ?? ''
  expect(read(edited, at)).toBe('a&b')
  expect(edit(edited, { at, value: 'a&b' })).toBe(edited)
  for (const kept of text.match(/<!--.*?-->|kept/g) ?? []) expect(edited).toContain(kept)
})

test('adds an entry to a list once', () => {
  const entry = { at: ['activeProfiles', 'activeProfile'], value: 'ours', isEntry: true } as const
  const edited =
    edit('<settings><activeProfiles><activeProfile>a</activeProfile></activeProfiles></settings>', entry) ??
    ''
  expect(edit(edited, entry)?.match(/<activeProfile>\w+/g)).toEqual([
    '<activeProfile>a',
    '<activeProfile>ours',
  ])
})

test.each(['<settings>', '<project/>'])('leaves %s alone', (text) => {
  expect(edit(text, { at, value: 'x' })).toBeUndefined()
})
