import { Metadata } from '@grpc/grpc-js'
import type { PackageAnswer } from '../../interface/registry.js'
import { defined } from '../../model/assert.js'
import { versionsOf } from '../../model/name-prefix.js'
import type { PackageDemand } from '../../model/package-description.js'
import type { PackageRef } from '../../model/package-id.js'
import { toTagName } from '../../model/tag-name.js'
import { describedVersionFromMessage, takenDownCrateFromMessage } from '../../wire/manifest-message.js'
import { type Received, textOrAbsent } from '../../wire/message.js'
import { keyIdFromMessage } from '../../wire/owner-message.js'
import { packageRefFromMessage, packageRefToMessage } from '../../wire/package-id-message.js'
import { readDemandToMessage } from '../../wire/request-options.js'
import type { Endpoint } from '../transport/endpoint.js'
import { MessageStream } from '../transport/message-stream.js'
import type { RpcClient } from '../transport/rpc-client.js'

/** Returns everything about a package. If a node fails in the middle, the next one starts again. */
export function getPackage(
  caller: RpcClient,
  ref: PackageRef,
  demand: PackageDemand,
): Promise<PackageAnswer> {
  return caller.attempts('read', (endpoint) => readPackage(caller, endpoint, ref, demand))
}

async function readPackage(
  caller: RpcClient,
  endpoint: Endpoint,
  ref: PackageRef,
  demand: PackageDemand,
): Promise<PackageAnswer> {
  const request = {
    ref: packageRefToMessage(ref),
    npmManifests: demand.npmManifests ?? false,
    indexMetadata: demand.indexMetadata ?? false,
    versions: [...(demand.versions ?? [])],
    ...readDemandToMessage(demand),
  }
  const call = endpoint.registry.getPackage(request, new Metadata())
  const stream = new MessageStream<Received<'GetPackageResponse'>>(caller, endpoint, call)
  const parts: Received<'GetPackageResponse'>[] = []
  try {
    for (;;) {
      const next = await stream.next(caller.times.attemptMs)
      if (next.done === true) break
      parts.push(next.value)
    }
  } finally {
    stream.end()
  }
  const { index, historyId, changedIndex, tags, owners, ...head } = defined(parts[0], 'a part of the package')
  return {
    index,
    historyId,
    changedIndex,
    changedAtMs: head.changedAtMs || undefined,
    ref: packageRefFromMessage(head.ref, 'ref'),
    tags: tags.map(({ name, version }) => ({
      name: toTagName(name, 'tags.name'),
      version: versionsOf(ref).parse(version, 'tags.version'),
    })),
    owners: owners.map(({ keyId, account }) => ({
      keyId: keyIdFromMessage(keyId, 'owners.key_id'),
      account: textOrAbsent(account),
    })),
    ...(head.roleOwners.length > 0 && { roleOwners: head.roleOwners }),
    ...(head.indexAliases.length > 0 && { indexAliases: head.indexAliases }),
    ...(head.isUnhidden && { isUnhidden: true }),
    ...(head.isMerged && { isMerged: true }),
    ...(head.restricted && { restricted: true }),
    ...(head.takenDownCrates.length > 0 && {
      takenDownCrates: head.takenDownCrates.map(takenDownCrateFromMessage),
    }),
    versions: parts.flatMap(({ versions }) => versions.map(describedVersionFromMessage)),
  }
}
