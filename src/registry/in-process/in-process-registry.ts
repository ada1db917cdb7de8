import type { Page as Answer, ListOptions, Reflected } from '../../interface/answer.js'
import type { Content } from '../../interface/package-store.js'
import type {
  InstalledVersion,
  PackageAnswer,
  PackageListOptions,
  PublishOptions,
  RegisterOutcome,
  Registry,
  SignedPackageChange,
  SignedVersionWithContent,
  StatsOptions,
  TrendingOptions,
  UsedTogetherOptions,
} from '../../interface/registry.js'
import type { WatchEvent, WatchOptions } from '../../interface/watch.js'
import { bytesOf } from '../../interface/whole-content.js'
import { defined } from '../../model/assert.js'
import { type OwnerScope, toOwnerScope } from '../../model/owner-scope.js'
import type { PackageDemand } from '../../model/package-description.js'
import type { Namespace, PackageRef } from '../../model/package-id.js'
import { toNamespaceOrPrefix } from '../../model/prefix-scope.js'
import type { PackageQuery, ReadDemand } from '../../model/read-demand.js'
import type { ResolveRequest } from '../../model/resolution.js'
import type { SignedChange, SignedOwnerChange, SignedVersion } from '../../model/signed-write.js'
import { toWatchedKind } from '../../model/watched-change.js'
import type { RegistryContext } from '../context.js'
import { change } from '../package/change.js'
import { changePackage } from '../package/change-package.js'
import { describePackage, type PackagePart } from '../package/describe-package.js'
import {
  type ListDemand,
  listByAuthor,
  listDependents,
  listPackages,
  listRecent,
  listVersions,
} from '../package/listing.js'
import { getVersion, isYanked, resolveVersion } from '../package/lookup.js'
import { changeOwners, listOwners } from '../package/owners.js'
import { resolveDependencies } from '../package/resolve-dependencies.js'
import { checkUpdates } from '../package/updates.js'
import type { Page } from '../page.js'
import { listNpmKeys } from '../publish/npm-keys.js'
import { publish } from '../publish/publish.js'
import { register } from '../publish/register.js'
import { registerMany } from '../publish/register-many.js'
import { getQuality } from '../statistics/package-quality.js'
import { getStats, recordDownload } from '../statistics/stats.js'
import { listTrending } from '../statistics/trending.js'
import { listUsedTogether } from '../statistics/used-together.js'
import { listChanges } from '../watch/recent-changes.js'
import { watch } from '../watch/watch.js'
import {
  parseChangeInput,
  parseInstalledInput,
  parseOwnerChangeInput,
  parseQueryInput,
  parseRefInput,
  parseRequestInput,
  parseVersionInput,
} from './in-process-input.js'

/**
 * A {@link Registry} that calls the use cases in this process directly, without messages or
 * network. It has no state of its own, so you can create one for each caller.
 */
export class InProcessRegistry implements Registry {
  constructor(private readonly context: RegistryContext) {}

  async identity() {
    const { clusterId, historyId } = this.context.state
    return { clusterId, historyId }
  }

  async register(version: SignedVersion) {
    return this.#reflecting(await register(this.context, parseVersionInput(version)))
  }

  async *registerMany(
    versions: AsyncIterable<SignedVersion>,
  ): AsyncGenerator<RegisterOutcome, void, undefined> {
    for await (const outcome of registerMany(this.context, versions)) {
      const { position } = outcome
      if ('error' in outcome) yield { position, error: outcome.error }
      else yield { position, receipt: this.#reflecting(outcome.registered) }
    }
  }

  async publish(version: SignedVersionWithContent, content: Content, options: PublishOptions = {}) {
    const { sizeBytes } = content
    const source = counted(bytesOf(content), options.onProgress)
    return this.#reflecting(await publish(this.context, { ...parseVersionInput(version), sizeBytes }, source))
  }

  async get(query: PackageQuery, options: ReadDemand & { readonly readme?: boolean | undefined } = {}) {
    const { readme: includeReadme = false, ...demand } = options
    const found = await getVersion(this.context, parseQueryInput(query), { ...demand, includeReadme })
    const { index, version, keys, readme, resembles, files } = found
    const publicKeys = keys.map((key) => key.publicKey)
    return this.#reflecting({ index, version, publicKeys, readme, resembles, ...(files && { files }) })
  }

  async getPackage(ref: PackageRef, options: PackageDemand = {}): Promise<PackageAnswer> {
    let answer: PackagePart | undefined
    for await (const part of describePackage(this.context, parseRefInput(ref), options))
      answer = { ...part, versions: [...(answer?.versions ?? []), ...part.versions] }
    return this.#reflecting(defined(answer, 'the first part of a package'))
  }

  async listChanges(afterIndex: number, options: ReadDemand = {}) {
    return this.#reflecting(await listChanges(this.context, afterIndex, options))
  }

  async listNpmKeys(options: ReadDemand = {}) {
    return this.#reflecting(await listNpmKeys(this.context, options))
  }

  async changePackage({ statement, requestId }: SignedPackageChange) {
    return this.#reflecting(await changePackage(this.context, statement, requestId))
  }

  async listVersions(ref: PackageRef, options: ListOptions = {}) {
    return this.#page(await listVersions(this.context, parseRefInput(ref), listDemand(options)))
  }

  async resolveVersion(ref: PackageRef, requirement: string, options: ReadDemand = {}) {
    return this.#reflecting(await resolveVersion(this.context, parseRefInput(ref), requirement, options))
  }

  async resolveDependencies(request: ResolveRequest, options: ReadDemand = {}) {
    return this.#reflecting(await resolveDependencies(this.context, parseRequestInput(request), options))
  }

  updateMetadata(signed: SignedChange) {
    return this.#change(signed, 'deprecate')
  }

  yank(signed: SignedChange) {
    return this.#change(signed, 'yank')
  }

  unyank(signed: SignedChange) {
    return this.#change(signed, 'unyank')
  }

  async isYanked(query: PackageQuery, options: ReadDemand = {}) {
    return this.#reflecting(await isYanked(this.context, parseQueryInput(query), options))
  }

  addOwner(signed: SignedOwnerChange) {
    return this.#changeOwners(signed, 'addOwner')
  }

  removeOwner(signed: SignedOwnerChange) {
    return this.#changeOwners(signed, 'removeOwner')
  }

  transferOwnership(signed: SignedOwnerChange) {
    return this.#changeOwners(signed, 'transferOwnership')
  }

  async listOwners(scope: OwnerScope, options: ReadDemand = {}) {
    return this.#reflecting(await listOwners(this.context, toOwnerScope(scope, 'scope'), options))
  }

  async listPackages(
    namespace?: Namespace,
    { order, format, folder, fileKey, ...options }: PackageListOptions = {},
  ) {
    return this.#page(
      await listPackages(this.context, namespace && toNamespaceOrPrefix(namespace), {
        ...listDemand(options),
        order,
        format,
        folder,
        fileKey,
      }),
    )
  }

  async listByAuthor(author: string, options: ListOptions = {}) {
    return this.#page(await listByAuthor(this.context, author, listDemand(options)))
  }

  async listDependents(on: PackageRef, options: ListOptions = {}) {
    return this.#page(await listDependents(this.context, parseRefInput(on), listDemand(options)))
  }

  async listRecent(options: ListOptions = {}) {
    return this.#page(await listRecent(this.context, listDemand(options)))
  }

  async listTrending({ days = 0, category = '', ...options }: TrendingOptions = {}) {
    return this.#page(await listTrending(this.context, { ...listDemand(options), days, category }))
  }

  async listUsedTogether(ref: PackageRef, { limit = 0, ...demand }: UsedTogetherOptions = {}) {
    return this.#reflecting(await listUsedTogether(this.context, parseRefInput(ref), { ...demand, limit }))
  }

  async getQuality(ref: PackageRef, options: ReadDemand = {}) {
    return this.#reflecting(await getQuality(this.context, parseRefInput(ref), options))
  }

  async checkUpdates(installed: readonly InstalledVersion[], options: ReadDemand = {}) {
    return this.#reflecting(await checkUpdates(this.context, parseInstalledInput(installed), options))
  }

  async getStats(ref?: PackageRef, options: StatsOptions = {}) {
    return this.#reflecting(await getStats(this.context, ref && parseRefInput(ref), options))
  }

  async *watch(options: WatchOptions = {}): AsyncGenerator<WatchEvent, void, undefined> {
    const { from, namespaces = [], packages = [], kinds = [], progressMs = 0 } = options
    const { signal = new AbortController().signal } = options
    const { historyId } = this.context.state
    const start =
      typeof from === 'object' ? from : { index: from === undefined ? await this.#now() : 0, historyId }
    const demand = {
      afterIndex: start.index,
      historyId: start.historyId,
      includeExisting: from === 'existing',
      namespaces: namespaces.map((each, at) => toNamespaceOrPrefix(each, `namespaces[${at}]`)),
      packages: packages.map((each, at) => parseRefInput(each, `packages[${at}]`)),
      kinds: kinds.map((each, at) => toWatchedKind(each, `kinds[${at}]`)),
      progressMs,
    }
    let first = true
    try {
      for await (const event of watch(this.context, demand, {}, signal)) {
        if (event.type === 'changes') {
          const { records: changes, ...rest } = event
          yield { ...rest, changes, historyId }
        } else if (event.type === 'existing') {
          yield { ...event, first, historyId }
          first = false
        } else yield { ...event, historyId }
      }
    } catch (error) {
      if (!signal.aborted) throw error
    }
  }

  async recordDownload(query: PackageQuery, more: readonly PackageQuery[] = []) {
    const others = more.map((each) => parseQueryInput(each))
    return this.#reflecting({ index: await recordDownload(this.context, parseQueryInput(query), others) })
  }

  async #now(): Promise<number> {
    return (await getStats(this.context, undefined, {})).index
  }

  async #change(signed: SignedChange, action: SignedChange['action']) {
    return this.#reflecting(await change(this.context, parseChangeInput(signed, action)))
  }

  async #changeOwners(signed: SignedOwnerChange, action: SignedOwnerChange['action']) {
    return this.#reflecting(await changeOwners(this.context, parseOwnerChangeInput(signed, action)))
  }

  #page<Entry>(page: Page<Entry>): Answer<Entry> {
    return this.#reflecting(withoutEmptyToken(page))
  }

  #reflecting<T extends { readonly index: number }>(answer: T): T & Reflected {
    return { ...answer, historyId: this.context.state.historyId }
  }
}

/** Converts the list options of the interfaces to those of the use cases. */
export function listDemand({ pageSize = 0, pageToken = '', ...demand }: ListOptions): ListDemand {
  return { ...demand, page: { size: pageSize, token: pageToken } }
}

/** Removes an empty page token: in the interfaces, the last page has none. */
export function withoutEmptyToken<T extends { readonly nextPageToken: string }>({
  nextPageToken,
  ...rest
}: T): Omit<T, 'nextPageToken'> & { readonly nextPageToken?: string } {
  return nextPageToken === '' ? rest : { ...rest, nextPageToken }
}

async function* counted(
  source: AsyncIterable<Uint8Array>,
  onProgress: (sentBytes: number) => void = () => {},
): AsyncGenerator<Uint8Array, void, undefined> {
  let sent = 0
  for await (const chunk of source) {
    yield chunk
    sent += chunk.length
    onProgress(sent)
  }
}
