import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { countIn, TakedownSite, untilIn } from '../../test/integration/takedown-site.js'
import { TestCluster } from '../../test/integration/test-cluster.js'
import { credentials, startS3 } from '../s3/test/s3-server.mjs'

let s3: Awaited<ReturnType<typeof startS3>>

beforeAll(async () => {
  s3 = await startS3()
  await s3.createBucket('packages')
  process.env.AWS_ACCESS_KEY_ID = credentials.accessKeyId
  process.env.AWS_SECRET_ACCESS_KEY = credentials.secretAccessKey
})

afterAll(() => s3?.close())

test('a takedown reaches the bucket behind the disks, also one that was away, and spares a readme that came back', async () => {
  const env = { GGEN_MARKET_BACKEND_BYTES: `s3://packages/team?endpoint=${s3.endpoint}` }
  await using site = await TakedownSite.start(await TestCluster.start(1, {}, env))
  const [first, second] = [await site.publish('@acme/web@1.0.0'), await site.publish('@acme/web@1.0.1')]
  await untilIn(s3.folder, [...first, ...second], 4)
  await site.takeDown('acme/web@1.0.0')
  await untilIn(s3.folder, first, 0)
  const next = await site.publish('@acme/web@1.0.2', String(first[1]))
  await untilIn(s3.folder, next, 2)

  await s3.stop()
  await site.takeDown('acme/web@1.0.1')
  await untilIn(join(site.cluster.node(0).config.dataFolder, 'blobs'), second, 0)
  await s3.start()
  await untilIn(s3.folder, second, 0)
  expect(await countIn(s3.folder, next)).toBe(2)
})
