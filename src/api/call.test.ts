import { status } from '@grpc/grpc-js'
import { expect, test } from 'vitest'
import { storageFailure } from '../blob/blob-error.js'
import { fromCallError } from '../client/transport/call-error.js'
import { isCurable } from '../client/transport/retry.js'
import { httpStatusOf } from '../gateway/gateway-error.js'
import { MarketplaceError } from '../model/error.js'
import type { Principal } from '../registry/context.js'
import { FileError } from '../runtime/file-system.js'
import { type Logger, silentLogger } from '../runtime/logger.js'
import { MemoryMetrics } from '../runtime/memory-metrics.js'
import { nodeClock } from '../runtime/node-clock.js'
import { unary } from './call.js'

test('the handler gets the caller, and the log names it if the call fails unexpectedly', async () => {
  const logged: unknown[] = []
  const logger: Logger = { ...silentLogger, error: (fields) => void logged.push(fields) }
  const api = { clock: nodeClock, logger, metrics: new MemoryMetrics() }
  const bug = new Error('bug')
  let caller: Principal | undefined
  const handle = unary(api, 'Get', async (_request, options) => {
    caller = options.caller
    throw bug
  })
  const call = { request: {}, getDeadline: () => Number.POSITIVE_INFINITY, getPeer: () => '10.0.0.7:50100' }
  const failure = await new Promise((done) => handle(call as unknown as Parameters<typeof handle>[0], done))
  expect(failure).toMatchObject({ reason: 'INTERNAL' })
  expect(caller).toEqual({ address: '10.0.0.7:50100' })
  expect(logged).toEqual([{ error: bug, method: 'Get', caller: '10.0.0.7:50100' }])
})

test('a full disk is refused with the name of the node, which a caller behind a load balancer does not know', async () => {
  const api = { clock: nodeClock, logger: silentLogger, metrics: new MemoryMetrics(), nodeId: 'node-2' }
  const handle = unary(api, 'Get', async () => {
    throw storageFailure(new FileError('ENOSPC', 'write', 'blobs/tmp/0'))
  })
  const call = { request: {}, getDeadline: () => Number.POSITIVE_INFINITY, getPeer: () => '10.0.0.7:50100' }
  const failure = await new Promise((done) => handle(call as unknown as Parameters<typeof handle>[0], done))
  expect(failure).toMatchObject({ details: expect.stringContaining('the disk of node-2 is full') })
})

test.each(['STATE_CORRUPT', 'STORAGE_CORRUPT', 'HISTORY_MISMATCH', 'VERSION_UNSUPPORTED'] as const)(
  '%s sends callers to another node only if it is the fault of this one',
  async (reason) => {
    const error = new MarketplaceError({ reason, message: 'it failed', help: '' })
    const call = { request: {}, getDeadline: () => Number.POSITIVE_INFINITY, getPeer: () => '10.0.0.7:50100' }
    const failureWith = (fault: MarketplaceError | undefined): Promise<unknown> => {
      const api = { clock: nodeClock, logger: silentLogger, metrics: new MemoryMetrics(), fault: () => fault }
      return new Promise((resolve) => unary(api, 'Get', () => Promise.reject(error))(call as never, resolve))
    }
    expect(await failureWith(undefined)).toMatchObject({ code: status[error.code] })
    const failure = await failureWith(error)
    expect(failure).toMatchObject({ code: status.UNAVAILABLE })
    const received = fromCallError(Object.assign(new Error(), failure), 'node')
    expect([received.reason, httpStatusOf(received), isCurable(received)]).toEqual([reason, 503, true])
  },
)
