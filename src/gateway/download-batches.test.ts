import { expect, test } from 'vitest'
import { LIMITS } from '../model/limit.js'
import { parsePackageId } from '../model/package-id.js'
import { DownloadBatches } from './download-batches.js'

const id = parsePackageId('acme/web@1.0.0')

function batches() {
  const sizes: number[] = []
  const timers: (() => void)[] = []
  const registry = {
    async recordDownload(_: unknown, more: readonly unknown[] = []): Promise<never> {
      sizes.push(1 + more.length)
      throw new Error('a failed count harms nobody')
    },
  }
  const after = (_: number, run: () => void) => {
    timers.push(run)
    return { cancel: () => timers.pop() }
  }
  return { sizes, timers, downloads: new DownloadBatches(() => registry, { after }) }
}

test('the first download goes at once, those that follow go together, and no timer stays', () => {
  const { sizes, timers, downloads } = batches()
  for (let count = 0; count < 4; count++) downloads.add(id)
  expect(sizes).toEqual([1])
  timers.pop()?.()
  timers.pop()?.()
  expect([sizes, timers]).toEqual([[1, 3], []])
})

test('a full batch does not wait, and a flush sends the rest', async () => {
  const { sizes, timers, downloads } = batches()
  for (let count = 0; count < LIMITS.downloadsInCallMax + 3; count++) downloads.add(id)
  await downloads.flush()
  expect([sizes, timers]).toEqual([[1, LIMITS.downloadsInCallMax, 2], []])
})
