import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, it } from 'vitest'
import { PROPERTIES } from './line-settings.js'
import { editFile, readSetting } from './settings-file.js'
import { XML_SETTINGS } from './xml-settings.js'

let path: string
beforeEach(async () => {
  path = join(await mkdtemp(join(tmpdir(), 'ggen-settings-')), 'settings')
})
afterEach(() => rm(join(path, '..'), { recursive: true }))

const ENCODERS = {
  'UTF-8': (text: string) => Buffer.from(text),
  'UTF-8 with a mark': (text: string) => Buffer.from(`\ufeff${text}`),
  'UTF-16LE': (text: string) => Buffer.from(`\ufeff${text}`, 'utf16le'),
  'UTF-16BE': (text: string) => Buffer.from(`\ufeff${text}`, 'utf16le').swap16(),
  'Latin-1': (text: string) => Buffer.from(text, 'latin1'),
}

it.each(Object.entries(ENCODERS))('an XML file in %s keeps its encoding and comments', async (_, encode) => {
  const start = '<settings>\r\n  <!-- für alle: <offline>no</offline> -->\r\n'
  await writeFile(path, encode(`${start}</settings>\r\n`))
  const file = { path, format: XML_SETTINGS, settings: [{ at: ['offline'], value: 'true' }] } as const
  expect(await editFile(file)).toEqual({ path, outcome: 'changed' })
  expect(await readFile(path)).toEqual(encode(`${start}  <offline>true</offline>\r\n</settings>\r\n`))
  expect(await readSetting(file, ['offline'])).toBe('true')
  expect(await editFile(file)).toEqual({ path, outcome: 'unchanged' })
})

it('a file in an unknown code page keeps its bytes, and takes only ASCII', async () => {
  const saved = Buffer.from('# \x80 \xe4\n', 'latin1')
  await writeFile(path, saved)
  const set = (value: string) => editFile({ path, format: PROPERTIES, settings: [{ at: ['key'], value }] })
  expect(await set('ä')).toMatchObject({ outcome: 'refused', conflict: expect.stringContaining('UTF-8') })
  await set('a')
  expect(await readFile(path)).toEqual(Buffer.concat([saved, Buffer.from('key=a\n')]))
})
