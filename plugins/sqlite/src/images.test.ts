import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { MarketplaceBuilder } from 'ggen-marketplace'
import { loadServerConfig, runServer } from 'ggen-marketplace/server'
import { onTestFinished, test } from 'vitest'
import { silentLogger } from '../../../src/runtime/logger.js'
import { freePorts } from '../../../test/chaos/node-facts.mjs'
import { addImage, expectImage } from '../../test/pushed-image.js'

test('a node on one file has an image after a restart with an empty data folder', async () => {
  const workFolder = await mkdtemp(join(tmpdir(), 'ggen-sqlite-'))
  onTestFinished(() => rm(workFolder, { recursive: true }))
  const file = `sqlite://${join(workFolder, 'registry.db')}`
  for (const step of [addImage, expectImage]) {
    const [listen, http] = (await freePorts(2)).map((port) => `127.0.0.1:${port}`)
    const flags = {
      '--node-id': 'one',
      '--data': join(workFolder, step.name),
      '--order': file,
      '--bytes': file,
      '--listen': listen,
      '--http-listen': http,
    }
    const server = await runServer(loadServerConfig({ flags, env: {}, workFolder }).config, {
      logger: silentLogger,
    })
    await using client = new MarketplaceBuilder().withCluster([listen]).build()
    await step(client).finally(() => server.stop())
  }
})
