// The suite for all formats, on a node that keeps its state in PostgreSQL and its files in a bucket.
import { type ChildProcess, spawn } from 'node:child_process'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, expect, vi } from 'vitest'
import { freePorts } from '../../test/chaos/node-facts.mjs'
import { COMMAND } from '../../test/integration/compiled-command.js'
import { describeFormats } from '../../test/integration/format-suite.js'
import { Server } from '../postgres/test/server.mjs'
import { credentials, startS3 } from '../s3/test/s3-server.mjs'

const folder = mkdtempSync(join(tmpdir(), 'ggen-formats-on-stores-'))
let postgres: Server | undefined
let s3: Awaited<ReturnType<typeof startS3>> | undefined
let node: ChildProcess | undefined

afterAll(async () => {
  node?.kill('SIGKILL')
  await s3?.close()
  postgres?.remove()
  rmSync(folder, { recursive: true, force: true, maxRetries: 10, retryDelay: 100 })
})

describeFormats(async () => {
  postgres = new Server()
  s3 = await startS3()
  await s3.createBucket('packages')
  const [client, http, gateway] = (await freePorts(3)).map((port) => `127.0.0.1:${port}`)
  const flags = {
    '--node-id': 'node-1',
    '--data': join(folder, 'data'),
    '--listen': client,
    '--http-listen': http,
    '--gateway-listen': gateway,
    '--order': postgres.url(),
    '--bytes': `s3://packages/team?endpoint=${s3.endpoint}`,
  }
  const env = {
    ...process.env,
    GGEN_MARKET_HOME: join(folder, 'home'),
    AWS_EC2_METADATA_DISABLED: 'true',
    AWS_ACCESS_KEY_ID: credentials.accessKeyId,
    AWS_SECRET_ACCESS_KEY: credentials.secretAccessKey,
  }
  node = spawn(process.execPath, [COMMAND, 'serve', ...Object.entries(flags).flat()], {
    env,
    stdio: 'ignore',
  })
  const url = `http://${gateway}`
  await vi.waitFor(async () => expect((await fetch(`${url}/readyz`)).status).toBe(200), 60_000)
  return { url, dataFolder: join(folder, 'data') }
})
