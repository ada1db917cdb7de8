import { Metadata } from '@grpc/grpc-js'
import type {
  ChangesAnswer,
  NpmKeysAnswer,
  OwnersReceipt,
  PackageAnswer,
  SignedPackageChange,
} from '../../interface/registry.js'
import { defined } from '../../model/assert.js'
import type { PackageDemand } from '../../model/package-description.js'
import type { PackageRef } from '../../model/package-id.js'
import type { ReadDemand } from '../../model/read-demand.js'
import { toTagName } from '../../model/tag-name.js'
import { parseVersion } from '../../model/version.js'
import { changeFromMessage } from '../../wire/change-message.js'
import { describedVersionFromMessage } from '../../wire/manifest-message.js'
import { type Received, required, textOrAbsent } from '../../wire/message.js'
import { keyIdFromMessage } from '../../wire/owner-message.js'
import { packageRefFromMessage, packageRefToMessage } from '../../wire/package-id-message.js'
import { readDemandToMessage, requestIdToMessage } from '../../wire/request-options.js'
import { statementToMessage } from '../../wire/statement-message.js'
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
    ref: packageRefFromMessage(required(head.ref, 'ref'), 'ref'),
    tags: tags.map(({ name, version }) => ({
      name: toTagName(name, 'tags.name'),
      version: parseVersion(version, 'tags.version'),
    })),
    owners: owners.map(({ keyId, account }) => ({
      keyId: keyIdFromMessage(keyId, 'owners.key_id'),
      account: textOrAbsent(account),
    })),
    ...(head.indexAliases.length > 0 && { indexAliases: head.indexAliases }),
    ...(head.isUnhidden && { isUnhidden: true }),
    versions: parts.flatMap(({ versions }) => versions.map(describedVersionFromMessage)),
  }
}

export async function listChanges(
  caller: RpcClient,
  afterIndex: number,
  demand: ReadDemand,
): Promise<ChangesAnswer> {
  const request = { afterIndex, ...readDemandToMessage(demand) }
  const answer = await caller.unary<Received<'ListChangesResponse'>>('read', ({ registry }, ...rest) =>
    registry.listChanges(request, ...rest),
  )
  return { ...answer, changes: answer.changes.map(changeFromMessage) }
}

export function listNpmKeys(caller: RpcClient, demand: ReadDemand): Promise<NpmKeysAnswer> {
  return caller.unary<Received<'ListNpmKeysResponse'>>('read', ({ registry }, ...rest) =>
    registry.listNpmKeys(readDemandToMessage(demand), ...rest),
  )
}

/** Sends a signed change of tags, or an unpublish. It takes effect once, even if it is retried. */
export async function changePackage(
  caller: RpcClient,
  { statement, requestId }: SignedPackageChange,
): Promise<OwnersReceipt> {
  const request = { statement: statementToMessage(statement), requestId: requestIdToMessage(requestId) }
  const answer = await caller.unary<Received<'ChangePackageResponse'>>('write', ({ registry }, ...rest) =>
    registry.changePackage(request, ...rest),
  )
  return { changed: answer.changed, index: answer.index, historyId: answer.historyId }
}
