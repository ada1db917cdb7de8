import { expect, it } from 'vitest'
import { members, ShownLog } from '../../../test/state/shown-log.js'
import { hashTile, TILE_WIDTH } from '../../trust/transparency/tile.js'
import { rootAt } from '../../trust/transparency/tree-proof.js'
import type { RpcClient } from '../transport/rpc-client.js'
import { readEntries } from './log-events.js'

const versions = Array.from({ length: 700 }, (_, at) => `1.${at}.0`)

/** A node that shows this log, some leaves at a time. */
function nodeWith(log: ShownLog): RpcClient {
  const transparency = {
    listLeaves: ({ position, limit }: { position: number; limit: number }) => ({
      leaves: log.leaves.slice(position, position + Math.min(limit, 100)),
    }),
    getTile: ({ level, ...place }: { level: number; number: number; width: number }) => {
      expect(place.width).toBeLessThanOrEqual(TILE_WIDTH)
      return { hashes: Buffer.from(hashTile(log.subtree, level, place)) }
    },
  }
  const read = async (_service: string, method: keyof typeof transparency, request: never) =>
    transparency[method](request)
  return { read } as unknown as RpcClient
}

async function positions(log: ShownLog, from: number, head = headOf(log)) {
  const found: number[] = []
  for await (const { position } of readEntries(nodeWith(log), from, head)) found.push(position)
  return found
}

const headOf = (log: ShownLog, size = log.leaves.length) => ({ size, root: rootAt(log.subtree, size) })

it('the entries of a log are read from any position on, and checked', async () => {
  const log = new ShownLog().names(members).publish(...versions)
  for (const from of [0, 1, 255, 256, 300, 513, 700, 701]) {
    const found = await positions(log, from)
    expect([found.length, found[0]]).toEqual([701 - from, from === 701 ? undefined : from])
  }
})

it('a changed, dropped, added or missing entry is noticed', async () => {
  const log = new ShownLog().publish(...versions.slice(0, 40))
  const head = headOf(log)
  const tamper = (change: (leaves: Uint8Array[]) => void) => {
    const other = new ShownLog().publish(...versions.slice(0, 40))
    change(other.leaves)
    return other
  }
  const another = new ShownLog().publish('6.6.6').leaves[0] as Uint8Array
  for (const shown of [
    tamper((leaves) => leaves.splice(20, 1, another)),
    tamper((leaves) => leaves.splice(20, 1)),
    tamper((leaves) => leaves.splice(20, 0, another)),
    tamper((leaves) => leaves.pop()),
  ])
    for (const from of [0, 30])
      await expect(positions(shown, from, head)).rejects.toMatchObject({ reason: 'VERIFICATION_FAILED' })
})
