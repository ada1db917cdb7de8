import { expect, test, vi } from 'vitest'
import { newestCheckpoint } from './transparency.js'

test('a mirror shows no older checkpoint than the one that the caller knows', async () => {
  const tree = { size: 9, consistencyProof: () => [], witnessed: undefined }
  const view = { tree, [Symbol.asyncDispose]: async () => {} }
  const checkpoint = vi.fn(async (sizeMin = 3) => ({ size: sizeMin, note: `size ${sizeMin}` }))
  const context = { isMirror: true, state: { view: async () => view }, log: { checkpoint } }
  expect((await newestCheckpoint(context as never, 2)).note).toBe('size 3')
  expect((await newestCheckpoint(context as never, 7)).note).toBe('size 7')
})
