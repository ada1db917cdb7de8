import type { ListOptions, Reflected } from '../../interface/answer.js'
import type { Content } from '../../interface/package-store.js'
import type {
  ChangeReceipt,
  InstalledVersion,
  PackageListOptions,
  PublishOptions,
  PublishReceipt,
  RegisterOutcome,
  Registry,
  RegistryIdentity,
  SignedPackageChange,
  SignedVersionWithContent,
  StatsOptions,
  TrendingOptions,
  UsedTogetherOptions,
} from '../../interface/registry.js'
import type { WatchOptions } from '../../interface/watch.js'
import { bytesOf, collect } from '../../interface/whole-content.js'
import type { RequestId } from '../../model/command.js'
import type { Digest } from '../../model/content-hash.js'
import { hasReason } from '../../model/error.js'
import { LIMITS } from '../../model/limit.js'
import { blobMissing } from '../../model/missing-blob.js'
import { fileFormatOf } from '../../model/name-prefix.js'
import type { ClusterId, HistoryId } from '../../model/node-id.js'
import { type OwnerScope, toOwnerScope } from '../../model/owner-scope.js'
import type { PackageDemand } from '../../model/package-description.js'
import type { Namespace, PackageRef } from '../../model/package-id.js'
import type { PackageQuery, ReadDemand } from '../../model/read-demand.js'
import { newRequestId } from '../../model/request-id.js'
import type { ResolveRequest } from '../../model/resolution.js'
import type { SignedChange, SignedOwnerChange, SignedVersion } from '../../model/signed-write.js'
import { changeFromMessage } from '../../wire/change-message.js'
import { releaseFileFromMessage, signedFileToMessage } from '../../wire/file-message.js'
import { type Received, required, type Sent, textOrAbsent } from '../../wire/message.js'
import {
  metadataToMessage,
  packageVersionFromMessage,
  signatureToMessage,
  toBuffer,
} from '../../wire/metadata-message.js'
import { keyIdFromMessage, ownerScopeToMessage } from '../../wire/owner-message.js'
import {
  contentHashFromMessage,
  contentHashToMessage,
  packageIdFromMessage,
  packageIdToMessage,
  packageQueryToMessage,
  packageRefFromMessage,
  packageRefToMessage,
} from '../../wire/package-id-message.js'
import { readDemandToMessage, requestIdToMessage } from '../../wire/request-options.js'
import { resolvedPackageFromMessage, resolveRequestToMessage } from '../../wire/resolution-message.js'
import { statementToMessage } from '../../wire/statement-message.js'
import { packageSummaryFromMessage, versionSummaryFromMessage } from '../../wire/summary-message.js'
import { explainedByVersion } from '../calls/outdated-members.js'
import { changeOwners } from '../calls/owner-calls.js'
import { getPackage } from '../calls/package-calls.js'
import { listToMessage, pageOf, reflected } from '../calls/paging.js'
import { INSPECTED_BYTES_PER_MS, sendPublish } from '../calls/publish-call.js'
import { registerMany } from '../calls/register-many.js'
import { checkUpdates } from '../calls/statistics-calls.js'
import { watch } from '../calls/watch-call.js'
import { fromCallError } from '../transport/call-error.js'
import { byName, type Invoke, type RpcClient } from '../transport/rpc-client.js'

/**
 * A {@link Registry} on a cluster's RegistryService. Every call is retried on one node after the other until one
 * answers or refuses. All attempts of a write carry the same request id, so that it takes effect once.
 */
export class ClusterRegistry implements Registry {
  constructor(private readonly caller: RpcClient) {}

  async identity(): Promise<RegistryIdentity> {
    const { clusterId, historyId } = await this.caller.read('cluster', 'status', {})
    return { clusterId: clusterId as ClusterId, historyId: historyId as HistoryId }
  }

  register(version: SignedVersion) {
    return this.#register(version)
  }

  async #register(version: SignedVersion, content?: Buffer) {
    const request = { ...versionToMessage(version, this.#requestId(version)), ...(content && { content }) }
    const sizeBytes = content?.length ?? version.file?.sizeBytes ?? version.sizeBytes
    // The node reads the content before it answers, as in a publish.
    const workMs =
      sizeBytes === undefined ? 0 : this.caller.times.stallMs + sizeBytes / INSPECTED_BYTES_PER_MS
    const sent = content && version.contentHash?.digest
    const answer = await byName((invoke) =>
      this.caller.unary('write', sent ? missingIfNotFetched(invoke, sent) : invoke, workMs),
    )('registry', 'register', request).catch(async (error: unknown) => {
      // A member of an earlier release knows no names with a format.
      const isTooNew = version.file !== undefined && hasReason(error, 'INVALID_NAME')
      throw isTooNew
        ? await explainedByVersion(
            this.caller,
            error,
            fileFormatOf(version.metadata.id.name)?.sinceClusterVersion,
          )
        : error
    })
    return receiptFromMessage(answer)
  }

  async *registerMany(
    versions: AsyncIterable<SignedVersion>,
  ): AsyncGenerator<RegisterOutcome, void, undefined> {
    const requests = async function* (this: ClusterRegistry) {
      for await (const version of versions) yield versionToMessage(version, this.#requestId(version))
    }.call(this)
    for await (const outcome of registerMany(this.caller, requests)) {
      const position = outcome.sequence
      if ('error' in outcome) yield { position, error: outcome.error }
      else yield { position, receipt: receiptFromMessage(outcome.registered) }
    }
  }

  async publish(version: SignedVersionWithContent, content: Content, options: PublishOptions = {}) {
    const { sizeBytes } = content
    const requestId = this.#requestId(version)
    if (options.inOneMessage && sizeBytes > 0 && sizeBytes <= LIMITS.chunkBytesMin) {
      try {
        return await this.#register({ ...version, requestId }, toBuffer(await collect(bytesOf(content))))
      } catch (error) {
        // A node of an earlier release ignores the content.
        if (!hasReason(error, 'BLOB_MISSING')) throw error
      }
    }
    const header = { ...versionToMessage(version, requestId), sizeBytes }
    const answer = await this.caller.attempts('upload', (endpoint) =>
      sendPublish(endpoint, this.caller, header, content, options.onProgress ?? (() => {})),
    )
    return receiptFromMessage(answer)
  }

  async get(query: PackageQuery, options: ReadDemand & { readonly readme?: boolean | undefined } = {}) {
    const request = {
      id: packageQueryToMessage(query),
      includeReadme: options.readme ?? false,
      ...readDemandToMessage(options),
    }
    const answer = await this.caller.read('registry', 'get', request)
    const named = answer.publicKeys.flatMap(({ keyId, account }) => (account ? [[keyId, account]] : []))
    return {
      version: packageVersionFromMessage(required(answer.version, 'version')),
      publicKeys: answer.publicKeys.map((key) => key.publicKey),
      ...(named.length > 0 && { accounts: Object.fromEntries(named) }),
      readme: answer.readme.length > 0 ? answer.readme : undefined,
      ...(answer.files.length > 0 && { files: answer.files.map(releaseFileFromMessage) }),
      resembles: resembledFromMessage(answer.resembles),
      ...reflected(answer),
    }
  }

  getPackage(ref: PackageRef, options: PackageDemand = {}) {
    return getPackage(this.caller, ref, options)
  }

  async listChanges(afterIndex: number, options: ReadDemand = {}) {
    const request = { afterIndex, ...readDemandToMessage(options) }
    const answer = await this.caller.read('registry', 'listChanges', request)
    return { ...answer, changes: answer.changes.map(changeFromMessage) }
  }

  listNpmKeys(options: ReadDemand = {}) {
    return this.caller.read('registry', 'listNpmKeys', readDemandToMessage(options))
  }

  async changePackage({ statement, requestId }: SignedPackageChange) {
    const request = { statement: statementToMessage(statement), requestId: requestIdToMessage(requestId) }
    const answer = await this.caller.write('registry', 'changePackage', request)
    return { changed: answer.changed, ...reflected(answer) }
  }

  async listVersions(ref: PackageRef, options: ListOptions = {}) {
    const request = { ref: packageRefToMessage(ref), ...listToMessage(options) }
    const answer = await this.caller.read('registry', 'listVersions', request)
    return pageOf(answer, answer.versions.map(versionSummaryFromMessage))
  }

  async resolveVersion(ref: PackageRef, requirement: string, options: ReadDemand = {}) {
    const request = { ref: packageRefToMessage(ref), requirement, ...readDemandToMessage(options) }
    const answer = await this.caller.read('registry', 'resolveVersion', request)
    return { version: versionSummaryFromMessage(required(answer.version, 'version')), ...reflected(answer) }
  }

  async resolveDependencies(request: ResolveRequest, options: ReadDemand = {}) {
    const message = { ...resolveRequestToMessage(request), ...readDemandToMessage(options) }
    const answer = await this.caller.read('registry', 'resolveDependencies', message)
    return { packages: answer.packages.map(resolvedPackageFromMessage), ...reflected(answer) }
  }

  updateMetadata(change: SignedChange) {
    return this.#change('updateMetadata', change, { deprecated: change.text ?? '' })
  }

  yank(change: SignedChange) {
    return this.#change('yank', change, { reason: change.text ?? '' })
  }

  unyank(change: SignedChange) {
    return this.#change('unyank', change, {})
  }

  async isYanked(query: PackageQuery, options: ReadDemand = {}) {
    const request = { id: packageQueryToMessage(query), ...readDemandToMessage(options) }
    const answer = await this.caller.read('registry', 'isYanked', request)
    return { yanked: answer.yanked, reason: textOrAbsent(answer.reason), ...reflected(answer) }
  }

  addOwner(change: SignedOwnerChange) {
    return changeOwners(this.caller, change)
  }

  removeOwner(change: SignedOwnerChange) {
    return changeOwners(this.caller, change)
  }

  transferOwnership(change: SignedOwnerChange) {
    return changeOwners(this.caller, change)
  }

  async listOwners(scope: OwnerScope, options: ReadDemand = {}) {
    const answer = await this.caller.read('registry', 'listOwners', {
      scope: ownerScopeToMessage(scope),
      ...readDemandToMessage(options),
    })
    return {
      owners: answer.owners.map(({ keyId, publicKey, account }) => ({
        keyId: keyIdFromMessage(keyId, 'owners.key_id'),
        publicKey,
        ...(account !== '' && { account }),
      })),
      ...(answer.roleOwners.length > 0 && { roleOwners: answer.roleOwners }),
      scope: toOwnerScope(required(answer.scope, 'scope'), 'scope'),
      ...reflected(answer),
    }
  }

  async listPackages(
    namespace?: Namespace,
    { order, format, folder = '', fileKey = '', ...options }: PackageListOptions = {},
  ) {
    const request = {
      namespace: namespace ?? '',
      order: order ?? '',
      format: format ?? '',
      folder,
      fileKey,
      ...listToMessage(options),
    }
    const answer = await this.caller.read('registry', 'listPackages', request)
    return pageOf(answer, answer.packages.map(packageSummaryFromMessage))
  }

  async listByAuthor(author: string, options: ListOptions = {}) {
    const request = { author, ...listToMessage(options) }
    const answer = await this.caller.read('registry', 'listByAuthor', request)
    return pageOf(answer, answer.packages.map(packageSummaryFromMessage))
  }

  async listDependents(on: PackageRef, options: ListOptions = {}) {
    const request = { ref: packageRefToMessage(on), ...listToMessage(options) }
    const answer = await this.caller.read('registry', 'listDependents', request)
    return pageOf(answer, answer.packages.map(packageSummaryFromMessage))
  }

  async listRecent(options: ListOptions = {}) {
    const request = listToMessage(options)
    const answer = await this.caller.read('registry', 'listRecent', request)
    return pageOf(answer, answer.versions.map(versionSummaryFromMessage))
  }

  async getStats(ref?: PackageRef, options: StatsOptions = {}) {
    const request = {
      versions: [...(options.versions ?? [])],
      ref: ref === undefined ? null : packageRefToMessage(ref),
      ...readDemandToMessage(options),
    }
    const answer = await this.caller.read('registry', 'getStats', request)
    const { index, historyId, packages, versions, downloads, days, versionDownloads } = answer
    const images = answer.images && { images: answer.images }
    return { index, historyId, packages, versions, downloads, days, versionDownloads, ...images }
  }

  async listTrending({ days = 0, category = '', ...options }: TrendingOptions = {}) {
    const request = { days, category, ...listToMessage(options) }
    const answer = await this.caller.read('registry', 'listTrending', request)
    const entries = answer.packages.map((each) => ({
      summary: packageSummaryFromMessage(required(each.package, 'package')),
      downloads: each.downloads,
    }))
    return pageOf(answer, entries)
  }

  async listUsedTogether(ref: PackageRef, { limit = 0, ...options }: UsedTogetherOptions = {}) {
    const request = { ref: packageRefToMessage(ref), limit, ...readDemandToMessage(options) }
    const answer = await this.caller.read('registry', 'listUsedTogether', request)
    const packages = answer.packages.map((each) => ({
      summary: packageSummaryFromMessage(required(each.package, 'package')),
      shared: each.shared,
    }))
    return { ...reflected(answer), packages, compared: answer.compared }
  }

  async getQuality(ref: PackageRef, options: ReadDemand = {}) {
    const request = { ref: packageRefToMessage(ref), ...readDemandToMessage(options) }
    const answer = await this.caller.read('registry', 'getQuality', request)
    return {
      ...reflected(answer),
      id: packageIdFromMessage(answer.id, 'id'),
      score: answer.score,
      parts: answer.parts.map(({ name, score, weight, advice }) => ({
        name,
        score,
        weight,
        advice: textOrAbsent(advice),
      })),
    }
  }

  checkUpdates(installed: readonly InstalledVersion[], options: ReadDemand = {}) {
    return checkUpdates(this.caller, installed, options)
  }

  watch(options: WatchOptions = {}) {
    return watch(this.caller, options)
  }

  async recordDownload(query: PackageQuery, more: readonly PackageQuery[] = []): Promise<Reflected> {
    const request = {
      id: packageQueryToMessage(query),
      more: more.map(packageQueryToMessage),
      requestId: requestIdToMessage(newRequestId(this.caller.random)),
    }
    const answer = await this.caller.write('registry', 'recordDownload', request)
    if (!answer.readsMore) await Promise.allSettled(more.map((each) => this.recordDownload(each)))
    return reflected(answer)
  }

  async #change(
    method: 'updateMetadata' | 'yank' | 'unyank',
    { id, signedAtMs, signature, publicKey, requestId }: SignedChange,
    text: { deprecated?: string; reason?: string },
  ): Promise<ChangeReceipt> {
    const answer = await this.caller.write('registry', method, {
      id: packageIdToMessage(id),
      signedAtMs,
      signature: signature === undefined ? null : signatureToMessage(signature),
      publicKey: toBuffer(publicKey),
      requestId: requestId === undefined ? Buffer.alloc(0) : requestIdToMessage(requestId),
      ...text,
    })
    return {
      id: packageIdFromMessage(answer.id, 'id'),
      changed: answer.changed,
      ...reflected(answer),
    }
  }

  #requestId({ requestId }: SignedVersion): RequestId {
    return requestId ?? newRequestId(this.caller.random)
  }
}

/** The fields that Register and the header of Publish share. */
function versionToMessage(version: SignedVersion, requestId: RequestId) {
  const { metadata, contentHash, signatures, publicKeys, readme } = version
  return {
    metadata: metadataToMessage(metadata),
    contentHash: contentHash === undefined ? null : contentHashToMessage(contentHash),
    signatures: signatures.map(signatureToMessage),
    publicKeys: publicKeys.map(toBuffer),
    readme: toBuffer(readme),
    tagging: version.tagging === undefined ? null : statementToMessage(version.tagging),
    npmManifest: version.npmManifest ?? '',
    importRank: version.importRank ?? 0,
    ...(version.file && { file: signedFileToMessage(version.file) }),
    requestId: requestIdToMessage(requestId),
  } satisfies Sent<'RegisterRequest'>
}

function receiptFromMessage(answer: Received<'PublishResponse'>): PublishReceipt {
  return {
    id: packageIdFromMessage(answer.id, 'id'),
    contentHash: answer.contentHash ? contentHashFromMessage(answer.contentHash, 'content_hash') : undefined,
    created: answer.created,
    resembles: resembledFromMessage(answer.resembles),
    ...reflected(answer),
  }
}

function resembledFromMessage(refs: readonly Received<'PackageRef'>[]): PackageRef[] {
  return refs.map((ref) => packageRefFromMessage(ref, 'resembles'))
}

/**
 * A node of an earlier release ignores the content of Register, and asks its peers for the blob. While one of them is down, it answers
 * UNREACHABLE and names the blob. No retry cures that, and nothing was proposed, so this reports BLOB_MISSING.
 */
function missingIfNotFetched<T>(invoke: Invoke<T>, digest: Digest): Invoke<T> {
  return (endpoint, metadata, options, callback) =>
    invoke(endpoint, metadata, options, (error, value) => {
      const answer = error && fromCallError(error, endpoint.address)
      const isNotFetched = answer?.reason === 'UNREACHABLE' && answer.message.includes(digest)
      callback(isNotFetched ? blobMissing(digest) : error, value)
    })
}
