import { credentials, type ServiceError, type StatusObject, status } from '@grpc/grpc-js'
import { afterEach, beforeEach, expect, test } from 'vitest'
import { bindGrpcServer, createGrpcServer } from '../rpc/grpc-server.js'
import { PLAIN_TEXT } from '../rpc/secure-port.js'
import { createServiceClient, messageType, type ServiceClients } from '../rpc/services.js'
import { silentLogger } from '../runtime/logger.js'
import { silentMetrics } from '../runtime/metrics.js'
import { nodeClock } from '../runtime/node-clock.js'
import { DETAILS_KEY } from '../wire/error-details.js'
import { HealthService } from './health.js'

const REGISTRY = 'ggen.marketplace.v1.RegistryService'
const DAY_MS = 86_400_000

const api = { clock: nodeClock, logger: silentLogger, metrics: silentMetrics }
let isServing: boolean
let health: HealthService
let client: ServiceClients['grpc.health.v1.Health']
let stop: (graceMs: number) => Promise<void>

beforeEach(async () => {
  const server = createGrpcServer()
  isServing = false
  health = new HealthService([REGISTRY], () => isServing)
  health.addTo(server, api)
  const bound = await bindGrpcServer(server, PLAIN_TEXT, '127.0.0.1:0', 'test')
  client = createServiceClient('grpc.health.v1.Health', bound.address, credentials.createInsecure())
  stop = bound.stop
})
afterEach(async () => {
  client.close()
  await stop(0)
})

function check(service: string): Promise<string> {
  return new Promise((resolve, reject) => {
    client.check({ service }, (error, answer) => (error ? reject(error) : resolve(answer?.status ?? '')))
  })
}

test('nothing serves while the node does not', async () => {
  expect(await check('')).toBe('NOT_SERVING')
})

test('the server and its services change together', async () => {
  isServing = true
  expect([await check(''), await check(REGISTRY)]).toEqual(['SERVING', 'SERVING'])
  isServing = false
  expect([await check(''), await check(REGISTRY)]).toEqual(['NOT_SERVING', 'NOT_SERVING'])
})

test('a service that is not there is NOT_FOUND', async () => {
  const refused = await check('no.Such').catch((error: ServiceError) => error)
  expect(refused).toMatchObject({ code: status.NOT_FOUND })
  // Go clients answer INTERNAL instead if the details say another status.
  const [details] = (refused as ServiceError).metadata.get(DETAILS_KEY)
  expect(messageType('google.rpc.Status').deserialize(details as Buffer).code).toBe(status.NOT_FOUND)
})

test('a watcher hears the status now and each change of it, once', async () => {
  const seen: string[] = []
  const watch = client.watch({ service: REGISTRY })
  const ended = new Promise<void>((resolve) => watch.on('end', resolve))
  const heard = (count: number) =>
    new Promise<void>((resolve) => {
      const look = () => seen.length >= count && resolve()
      watch.on('data', look)
      look()
    })
  watch.on('data', (answer) => seen.push(answer.status))
  await heard(1)
  isServing = true
  await heard(2)
  isServing = false
  await heard(3)
  health.close()
  await ended
  expect(seen).toEqual(['NOT_SERVING', 'SERVING', 'NOT_SERVING'])
})

test('a watcher of an unknown service hears SERVICE_UNKNOWN and stays', async () => {
  const watch = client.watch({ service: 'no.Such' })
  const first = await new Promise<string>((resolve) => watch.on('data', (answer) => resolve(answer.status)))
  expect(first).toBe('SERVICE_UNKNOWN')
  isServing = true
  expect(await check('')).toBe('SERVING')
  health.close()
  await new Promise((resolve) => watch.on('end', resolve))
})

test('a graceful stop does not wait for watchers once the service is closed', async () => {
  const watch = client.watch({ service: '' })
  const ended = new Promise<StatusObject>((resolve) => watch.on('status', resolve))
  watch.on('error', () => {})
  await new Promise((resolve) => watch.once('data', resolve))
  watch.resume()
  health.close()
  // No test may take this long, so a stop that waits for its grace period fails.
  await stop(DAY_MS)
  expect(await ended).toMatchObject({ code: status.OK })
})
