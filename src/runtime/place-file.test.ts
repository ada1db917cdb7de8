import { mkdir, mkdtemp, readdir, readFile, rm, stat, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { describe, expect, onTestFinished, test } from 'vitest'
import { defined } from '../model/assert.js'
import { NodeFileSystem } from './node-file-system.js'
import { type PlaceFile, placeInSteps } from './place-file.js'

const bytes = new Uint8Array(70_000).fill(7)

const WAYS: Record<string, (files: NodeFileSystem) => PlaceFile | undefined> = {
  'in steps': placeInSteps,
  'at once': ({ place }) => place,
}

for (const [how, placeOf] of Object.entries(WAYS)) {
  describe(`a file that is put in place ${how}`, () => {
    async function folder() {
      const root = await mkdtemp(join(tmpdir(), 'place-'))
      onTestFinished(() => rm(root, { recursive: true }))
      await mkdir(join(root, 'in'))
      return { root, place: defined(placeOf(new NodeFileSystem(root)), 'the native module') }
    }

    test('has all bytes, belongs to its user alone, and says what it replaced', async () => {
      const { root, place } = await folder()
      expect(await place('in/a', 'new', bytes)).toEqual({ replacedBytes: undefined, unsynced: undefined })
      expect(Buffer.compare(await readFile(join(root, 'in/a')), bytes)).toBe(0)
      expect((await stat(join(root, 'in/a'))).mode & 0o777).toBe(0o600)
      expect(await place('in/a', 'new', bytes.subarray(0, 3))).toMatchObject({ replacedBytes: 70_000 })
      expect((await readFile(join(root, 'in/a'))).length).toBe(3)
      expect(await readdir(root)).toEqual(['in'])
    })

    test('changes nothing if it cannot be written or moved', async () => {
      const { root, place } = await folder()
      await expect(place('in/a', 'no/new', bytes)).rejects.toMatchObject({ code: 'ENOENT', path: 'no/new' })
      await expect(place('in/a', 'no/new', bytes)).rejects.toThrow('no such file or directory')
      await expect(place('no/a', 'new', bytes)).rejects.toMatchObject({ code: 'ENOENT', path: 'new' })
      await writeFile(join(root, 'in/file'), 'x')
      await expect(place('in/file/a', 'new', bytes)).rejects.toMatchObject({ code: 'OTHER' })
      expect(await readdir(root)).toEqual(['in'])
      expect(await readdir(join(root, 'in'))).toEqual(['file'])
    })
  })
}
