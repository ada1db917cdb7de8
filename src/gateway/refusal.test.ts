import Fastify from 'fastify'
import { expect, test } from 'vitest'
import { diskFull } from '../model/disk-full.js'
import { MarketplaceError } from '../model/error.js'
import { silentLogger } from '../runtime/logger.js'
import { refuse } from './refusal.js'

function answerTo(url: string, error: MarketplaceError) {
  const app = Fastify().put('/*', (request, reply) => refuse(error, request, reply, silentLogger))
  return app.inject({ method: 'PUT', url })
}

test('npm hears of a full disk with a status that lets a balancer try another node, and what to do', async () => {
  const answer = await answerTo('/npm/web', diskFull(['node-2', 'node-1']))
  expect([answer.statusCode, answer.headers['retry-after']]).toEqual([503, '1'])
  expect(answer.json()).toMatchObject({
    reason: 'STORAGE_FAILED',
    error: expect.stringMatching(/^the disks of node-1, node-2 are full: .*free space there/),
  })
})

test('a full disk is 503 for other clients, and so is any other failure of storage for npm', async () => {
  const failed = new MarketplaceError({ reason: 'STORAGE_FAILED', message: 'a write failed', help: 'wait' })
  for (const [url, error] of [
    ['/cargo/api/v1/crates/new', diskFull(['node-1'])],
    ['/api/v1/packages/acme/web/1.0.0', diskFull(['node-1'])],
    ['/npm/web', failed],
  ] as const) {
    const { statusCode, headers, body } = await answerTo(url, error)
    expect([url, statusCode, headers['retry-after']]).toEqual([url, 503, '1'])
    expect(body).toContain(error.message)
  }
})
