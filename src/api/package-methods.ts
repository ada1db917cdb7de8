import { indexBytesOf } from '../model/package-description.js'
import type { RegistryContext } from '../registry/context.js'
import { changePackage } from '../registry/package/change-package.js'
import { describePackage, FILE_BYTES } from '../registry/package/describe-package.js'
import { listNpmKeys } from '../registry/publish/npm-keys.js'
import { listChanges } from '../registry/watch/recent-changes.js'
import type { RegistryServiceHandlers } from '../rpc/gen/ggen/marketplace/v1/RegistryService.js'
import { changeToMessage } from '../wire/change-message.js'
import { describedVersionToMessage, takenDownCrateToMessage } from '../wire/manifest-message.js'
import { required, type Sent, toCount } from '../wire/message.js'
import { toBuffer } from '../wire/metadata-message.js'
import { packageRefFromMessage, packageRefToMessage } from '../wire/package-id-message.js'
import { readDemandFromMessage, requestIdFromMessage } from '../wire/request-options.js'
import { type ApiContext, serverStream, unary } from './call.js'
import type { StreamLimits } from './call-limit.js'

/** Approximate size of a version with its manifest. */
const VERSION_BYTES = 4_096

/** Implements the methods of RegistryService that gateways for other package managers use. */
export function packageMethods(
  registry: RegistryContext,
  api: ApiContext,
  { downloads }: StreamLimits,
): Pick<RegistryServiceHandlers, 'GetPackage' | 'ListChanges' | 'ListNpmKeys' | 'ChangePackage'> {
  const { historyId } = registry.state
  return {
    GetPackage: serverStream(
      api,
      'GetPackage',
      async function* (request, options) {
        const ref = packageRefFromMessage(request.ref, 'ref')
        const demand = {
          ...readDemandFromMessage(request),
          npmManifests: request.npmManifests,
          indexMetadata: request.indexMetadata,
          versions: request.versions,
        }
        for await (const part of describePackage(registry, ref, demand, options))
          yield {
            index: part.index,
            historyId,
            ref: packageRefToMessage(part.ref),
            changedIndex: part.changedIndex,
            changedAtMs: part.changedAtMs ?? 0,
            tags: [...part.tags],
            owners: part.owners.map(({ keyId, account = '' }) => ({ keyId, account })),
            roleOwners: [...(part.roleOwners ?? [])],
            indexAliases: [...(part.indexAliases ?? [])],
            isUnhidden: part.isUnhidden === true,
            isMerged: part.isMerged === true,
            restricted: part.restricted === true,
            takenDownCrates: (part.takenDownCrates ?? []).map(takenDownCrateToMessage),
            versions: part.versions.map(describedVersionToMessage),
          } satisfies Sent<'GetPackageResponse'>
      },
      ({ versions = [] }: Sent<'GetPackageResponse'>) =>
        versions.reduce(
          (bytes, { npmManifest = '', files = [] }) =>
            bytes + VERSION_BYTES + indexBytesOf({ npmManifest, files }) + files.length * FILE_BYTES,
          VERSION_BYTES,
        ),
      downloads,
    ),
    ListChanges: unary(api, 'ListChanges', async (request, options) => {
      const after = toCount(request.afterIndex, 'after_index')
      const { changes, ...rest } = await listChanges(registry, after, readDemandFromMessage(request), options)
      return { ...rest, historyId, changes: changes.map(changeToMessage) }
    }),
    ListNpmKeys: unary(api, 'ListNpmKeys', async (request, options) => {
      const { index, publicKeys } = await listNpmKeys(registry, readDemandFromMessage(request), options)
      return { index, historyId, publicKeys: publicKeys.map(toBuffer) }
    }),
    ChangePackage: unary(api, 'ChangePackage', async (request, options) => {
      const statement = required(request.statement, 'statement')
      const requestId = requestIdFromMessage(request.requestId)
      return { ...(await changePackage(registry, statement, requestId, options)), historyId }
    }),
  }
}
