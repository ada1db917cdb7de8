import { buffer } from 'node:stream/consumers'
import { expect, test } from 'vitest'
import { GATEWAY_LIMITS } from '../gateway-limits.js'
import { readUploadForm } from './upload-form.js'

const part = (name: string, value: string, file = '') =>
  `--edge\r\nContent-Disposition: form-data; name="${name}"${file && `; filename="${file}"`}\r\n\r\n${value}\r\n`
const END = '--edge--\r\n'
/** It has beginnings of the boundary. */
const CONTENT = 'a\r\n--edg\r\r\n-\r\n--ed\r\n--edgf\r'
const FILE = part('content', CONTENT, 'a-1.zip')

const LAYOUT = { fields: ['name', 'version'], fileField: 'content', tools: 'twine' }

async function read(text: string, chunkBytes = 65_536, type = 'multipart/form-data; boundary=edge') {
  async function* chunks() {
    for (let at = 0; at < text.length; at += chunkBytes) yield Buffer.from(text.slice(at, at + chunkBytes))
  }
  const body = { chunks: chunks(), signal: new AbortController().signal }
  const { content, ...form } = await readUploadForm({ 'content-type': type }, body, LAYOUT)
  return { ...form, content: (await buffer(content as never)).toString() }
}

test('fields before and after the file are read, however the form is split', async () => {
  const text = `${part('name', 'a')}${part('other', 'b')}${part('gpg_signature', 'c', 'a.asc')}${FILE}${part('version', '1')}${END}`
  for (const chunkBytes of [1, 2, 3, 5, 7, 11, 64, 1_000])
    expect(await read(text, chunkBytes)).toEqual({
      fields: { name: 'a', version: '1' },
      fileName: 'a-1.zip',
      content: CONTENT,
    })
})

test('a form that is cut anywhere before its end is refused', async () => {
  const text = `${part('name', 'a')}${FILE}${END}`
  for (let length = 0; length < text.length - 2; length++)
    await expect(read(text.slice(0, length)), `${length}`).rejects.toThrow('cut short')
})

test.each([
  ['two files', () => FILE + FILE],
  ['two values for name', () => part('name', 'a') + FILE + part('name', 'b')],
  ['more than 10000 fields', () => part('a', 'b').repeat(GATEWAY_LIMITS.uploadFormFieldsMax + 1)],
  ['16 MiB beside the file', () => FILE + part('description', 'x'.repeat(GATEWAY_LIMITS.uploadFormBytesMax))],
])('a form with %s is refused', (problem, text) => expect(read(text() + END)).rejects.toThrow(problem))

test.each(['application/x-www-form-urlencoded', 'multipart/form-data'])(
  'a body of type %s is refused',
  (type) => expect(read(FILE + END, 100, type)).rejects.toThrow('not multipart/form-data with a boundary'),
)
