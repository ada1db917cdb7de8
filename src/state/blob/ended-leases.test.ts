import { beforeEach, expect, test } from 'vitest'
import { NOON_MS, raise, requestId, sha256 } from '../../../test/state/history.js'
import { imageCommands, unlinkIdle } from '../../../test/state/image-commands.js'
import { Replica } from '../../../test/state/replica.js'
import type { Command } from '../../model/command.js'
import { LIMITS } from '../../model/limit.js'

let replica: Replica
let nowMs: number
const web = imageCommands('acme/web', 'anna', () => nowMs)

async function apply(command: Command): Promise<string> {
  const result = await replica.apply(command, nowMs)
  return result.type === 'refused' ? result.reason : 'ok'
}

beforeEach(async () => {
  nowMs = NOON_MS
  replica = await Replica.open()
  await apply(raise(5))
})

test('an ended lease is refused for good, and no lease of the last hour can be ended', async () => {
  nowMs += LIMITS.recentPushMs
  for (const endLeasesUntilMs of [Number.MAX_SAFE_INTEGER, 0])
    await apply({ type: 'tick', requestId: requestId(0), endLeasesUntilMs })
  const leaseEndMs = NOON_MS + LIMITS.blobLeaseMs
  expect(await apply({ ...web.link('layer'), leaseEndMs })).toBe('LEASE_EXPIRED')
  expect(await apply({ ...web.link('layer'), leaseEndMs: leaseEndMs + 1 })).toBe('ok')
})

test('a layer of a removed image goes at once, unless an image or a push of the last hour has it', async () => {
  const blobs = ['idle', 'shared', 'uploaded again', 'named again']
  for (const blob of blobs) await apply(web.link(blob))
  await apply(web.put('old', { blobs }))
  await apply(web.put('kept', { blobs: ['shared'] }))
  nowMs += LIMITS.recentPushMs + 1
  await apply(web.put('recent', { blobs: ['named again'] }))
  await apply(web.delete('recent'))
  await apply(web.delete('old'))
  await apply(web.link('uploaded again'))
  await apply(unlinkIdle(web.ref, blobs))
  expect(blobs.filter((blob) => !replica.view().blobs.isReferenced(sha256(blob)))).toEqual(['idle'])
  expect(await apply(web.put('late', { blobs: ['idle'] }))).toBe('BLOB_MISSING')
})
