import { expect, test } from 'vitest'
import { leavingReserve } from './disk-reserve.js'

const MIB = 1024 * 1024

/** Returns the MiB of a blob that pass, on a disk with a reserve of 16 MiB. */
async function passed(blobMib: number, freeMib: number, isDeclared: boolean): Promise<number> {
  async function* source() {
    yield* Array<Uint8Array>(blobMib).fill(new Uint8Array(MIB))
  }
  let written = 0
  const files = { freeBytes: async () => (freeMib - written) * MIB }
  try {
    for await (const _ of leavingReserve(
      source(),
      isDeclared ? { sizeBytes: blobMib * MIB } : {},
      files,
      16 * MIB,
    ))
      written++
  } catch (error) {
    expect(error).toMatchObject({ code: 'ENOSPC' })
  }
  return written
}

test('a declared blob is refused before its first byte, unless it leaves the reserve', async () => {
  expect([await passed(100, 116, true), await passed(100, 115, true)]).toEqual([100, 0])
})

test('a blob of unknown size stops once it reaches the reserve', async () => {
  expect(await passed(100, 60, false)).toBe(48)
})

test('a small blob needs no more reserve than its size', async () => {
  expect([await passed(2, 4, true), await passed(2, 3, true)]).toEqual([2, 0])
})
