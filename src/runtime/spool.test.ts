import { mkdtemp, readdir, rmdir } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { collect } from '../interface/whole-content.js'
import { Spool } from './spool.js'

test('a spool takes the first folder that works, has no name there, and gives up above its limit', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'spool-'))
  await using spool = new Spool([join(folder, 'missing'), folder], 6)
  for (const text of ['one', 'two']) await spool.append(Buffer.from(text))
  expect(await readdir(folder)).toEqual([])
  await rmdir(folder)
  expect(Buffer.from(await collect(spool.read())).toString()).toBe('onetwo')
  expect(spool.isWhole).toBe(true)
  await spool.append(Buffer.from('!'))
  expect(spool.isWhole).toBe(false)
})
