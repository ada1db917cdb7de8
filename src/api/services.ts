import type { Server, ServerOptions } from '@grpc/grpc-js'
import { LIMITS } from '../model/limit.js'
import type { RegistryContext } from '../registry/context.js'
import { type ServiceDefinitions, serviceDefinition } from '../rpc/services.js'
import { advisoryService } from './advisory-service.js'
import type { ApiContext } from './call.js'
import { streamLimits } from './call-limit.js'
import { CallService, callServiceDefinition, type ServedService } from './call-service.js'
import { type ClusterParts, clusterService } from './cluster-service.js'
import { imageService } from './image/image-service.js'
import { inventoryService } from './image/inventory-service.js'
import { packageStoreService } from './package-store-service.js'
import { policyService } from './policy-service.js'
import { registryService } from './registry-service.js'
import { toleratingUndecodable } from './request-decoding.js'
import { searchService } from './search-service.js'
import { transparencyService } from './transparency-service.js'
import { trustService } from './trust-service.js'
import { upstreamService } from './upstream/upstream-service.js'
import { webhookService } from './webhook-service.js'

/** Options that a server of these services needs. */
export const API_SERVER_OPTIONS = {
  'grpc.max_receive_message_length': LIMITS.unaryMessageBytesMax,
  'grpc.max_send_message_length': LIMITS.unaryMessageBytesMax,
} as const satisfies ServerOptions

/**
 * Adds all services of the client API to a server.
 * @returns the service that carries calls, to be stopped before the server
 */
export function addServices(
  server: Server,
  registry: RegistryContext,
  cluster: ClusterParts,
  api: ApiContext,
): CallService {
  const limits = streamLimits()
  const services: ServedService[] = [
    [serving('ggen.marketplace.v1.RegistryService'), registryService(registry, api, limits)],
    [
      serving('ggen.marketplace.v1.PackageStoreService'),
      packageStoreService(registry, api, limits, cluster.garbage),
    ],
    [serving('ggen.marketplace.v1.SearchService'), searchService(registry, api, limits)],
    [serving('ggen.marketplace.v1.ClusterService'), clusterService(registry, cluster, api, limits)],
    [serving('ggen.marketplace.v1.TrustService'), trustService(registry, api, cluster.logins)],
    [serving('ggen.marketplace.v1.WebhookService'), webhookService(registry, api)],
    [serving('ggen.marketplace.v1.UpstreamService'), upstreamService(registry, api, limits)],
    [serving('ggen.marketplace.v1.AdvisoryService'), advisoryService(registry, api)],
    [serving('ggen.marketplace.v1.InventoryService'), inventoryService(registry, api)],
    [serving('ggen.marketplace.v1.PolicyService'), policyService(registry, api)],
    [serving('ggen.marketplace.v1.ImageService'), imageService(registry, api, limits)],
    [serving('ggen.marketplace.v1.TransparencyService'), transparencyService(registry, api)],
  ]
  for (const [definition, handlers] of services) server.addService(definition, handlers)
  const calls = new CallService(api, services)
  server.addService(callServiceDefinition(), calls.handlers)
  return calls
}

function serving<Name extends keyof ServiceDefinitions>(name: Name): ServiceDefinitions[Name] {
  return toleratingUndecodable(serviceDefinition(name))
}
