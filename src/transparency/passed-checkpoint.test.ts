import { expect, test } from 'vitest'
import { sha256 } from '../../test/state/history.js'
import type { StateView } from '../state/state-view.js'
import { isFileSigned, UNSIGNED_LEAVES_MAX } from './passed-checkpoint.js'

test('a file is not searched among more than UNSIGNED_LEAVES_MAX leaves that nobody has signed', () => {
  const viewOf = (size: number) =>
    ({
      blobs: { reference: () => ({ references: 1 }) },
      tree: { size, leaf: () => undefined },
    }) as unknown as StateView
  expect(isFileSigned(viewOf(1 + UNSIGNED_LEAVES_MAX), sha256('file'), 1)).toBe(true)
  expect(isFileSigned(viewOf(2 + UNSIGNED_LEAVES_MAX), sha256('file'), 1)).toBe(false)
})
