import { beforeEach, expect, test } from 'vitest'
import type { PackageAnswer } from '../../interface/registry.js'
import { parsePackageId, parsePackageRef } from '../../model/package-id.js'
import { CHANGED_VERSIONS_MAX, KnownVersions, MANY_VERSIONS_MIN } from './known-versions.js'

const ref = parsePackageRef('acme/web')
let known: KnownVersions
/** By minor version: whether it is yanked. */
let stored: Map<number, boolean>
let index: number
let asked: (readonly string[] | undefined)[]

beforeEach(() => {
  known = new KnownVersions()
  stored = new Map(Array.from({ length: MANY_VERSIONS_MIN }, (_, at) => [2 * at, false]))
  index = 1
  asked = []
})

const idOf = (minor: number) => parsePackageId(`acme/web@1.${minor}.0`)

function answerFor(only?: readonly string[]): PackageAnswer {
  const all = [...stored].sort(([one], [other]) => one - other)
  const versions = all
    .filter(([minor]) => only?.includes(idOf(minor).version) ?? true)
    .map(([minor, yanked]) => ({ version: { metadata: { id: idOf(minor) }, yanked } }))
  return { ref, changedIndex: index, versions } as unknown as PackageAnswer
}

function read(notedIndex = index, during = () => {}): Promise<PackageAnswer> {
  return known.read('web', notedIndex, async (only) => {
    asked.push(only)
    const answer = answerFor(only)
    during()
    return answer
  })
}

function change(minor: number, yanked: boolean | undefined): void {
  if (yanked === undefined) stored.delete(minor)
  else stored.set(minor, yanked)
  index++
  known.note('web', { kind: 'published', id: idOf(minor) })
}

test('after a publish, a yank and an unpublish, it reads only those versions and gives the whole package', async () => {
  change(1_000, false)
  await read()
  change(11, false)
  change(4, true)
  change(6, undefined)
  expect(await read()).toEqual(answerFor())
  expect(asked).toEqual([undefined, ['1.11.0', '1.4.0', '1.6.0', '1.1000.0']])
})

test('a change during a read is read the next time', async () => {
  await read(index, () => change(4, true))
  expect(await read()).toEqual(answerFor())
  expect(asked[1]).toContain('1.4.0')
})

test('a node that sends all versions gives none twice', async () => {
  await read()
  change(11, false)
  expect(await known.read('web', index, async () => answerFor())).toEqual(answerFor())
})

test('a change that was not noted yet makes it read all', async () => {
  await read()
  stored.set(11, false)
  index++
  expect(await read(index - 1)).toEqual(answerFor())
})

test.each<[string, () => unknown]>([
  ['a change of times', () => known.note('web', { kind: 'timesChanged', scope: ref })],
  ['a change of everything', () => known.clear()],
  ['a failed read', () => known.read('web', index, () => Promise.reject(new Error('down'))).catch(() => {})],
  ['too many changes', () => Array.from({ length: CHANGED_VERSIONS_MAX + 1 }, (_, at) => change(at, true))],
])('after %s it reads all', async (_, happen) => {
  await read()
  await happen()
  await read()
  expect(asked).toEqual([undefined, undefined])
})

test('a package with few versions is not kept', async () => {
  change(0, undefined)
  await read()
  await read()
  expect(asked).toEqual([undefined, undefined])
})
