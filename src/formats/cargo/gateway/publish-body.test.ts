import { Readable } from 'node:stream'
import { expect, test } from 'vitest'
import { BODIES } from '../../../gateway/edge/route-table.js'
import { readCrateDescription } from './crate-description.js'
import { readPublishBody } from './publish-body.js'

const DESCRIPTION = { name: 'web', vers: '1.0.0', deps: [] }

function lengthOf(bytes: number): Buffer {
  const length = Buffer.alloc(4)
  length.writeUInt32LE(bytes)
  return length
}

function bodyOf(description: unknown, archive = Buffer.from('crate')): Buffer {
  const text = Buffer.from(typeof description === 'string' ? description : JSON.stringify(description))
  return Buffer.concat([lengthOf(text.length), text, lengthOf(archive.length), archive])
}

async function read(...chunks: Buffer[]) {
  const { crate, ...rest } = await readPublishBody(
    { chunks: Readable.from(chunks), hold() {} },
    async (text) => readCrateDescription(text, BODIES.crate),
  )
  return { ...rest, archive: Buffer.concat(await Readable.from(crate).toArray()) }
}

test('a publish has a description and an archive, each after its length, wherever its chunks end', async () => {
  const deps = [{ name: 'own' }, { name: 'far', registry: 'sparse+https://example.org/' }]
  const body = bodyOf({ ...DESCRIPTION, deps })
  for (let at = 0; at <= body.length; at++)
    expect(await read(body.subarray(0, at), body.subarray(at))).toEqual({
      name: 'web',
      version: '1.0.0',
      dependencies: [
        { name: 'own', registry: undefined },
        { name: 'far', registry: 'sparse+https://example.org/' },
      ],
      archive: Buffer.from('crate'),
    })
})

test('lengths that do not fit the body are refused with their numbers', async () => {
  const body = bodyOf(DESCRIPTION)
  const textBytes = body.readUInt32LE(0)
  const said = (length: number, at: number) => {
    const changed = Buffer.from(body)
    changed.writeUInt32LE(length, at)
    return expect(read(changed)).rejects
  }
  await said(0xffff_ffff, 0).toThrow(/description has 4294967295 bytes, the limit is/)
  await said(1_000, 0).toThrow(/description should have 1000 bytes, but only \d+ follow/)
  await said(6, textBytes + 4).toThrow(/archive should have 6 bytes, but only 5 follow/)
  await said(4, textBytes + 4).toThrow(/archive should have 4 bytes, but more follow/)
  await said(textBytes - 1, 0).toThrow(/not a JSON object/)
})

test('a body that ends anywhere before its end is refused', async () => {
  const body = bodyOf(DESCRIPTION)
  for (let end = 0; end < body.length; end++)
    await expect(read(body.subarray(0, end))).rejects.toThrow(/the body of the publish cannot be read/)
})

test('a description that is not an object with a name and a version is refused', async () => {
  for (const description of ['{', 'null', '[]', {}, { name: 'web' }, { name: 1, vers: '1.0.0' }])
    await expect(read(bodyOf(description))).rejects.toThrow(/the body of the publish cannot be read/)
  expect((await read(bodyOf({ ...DESCRIPTION, deps: [null, 1] }))).dependencies).toHaveLength(2)
})
