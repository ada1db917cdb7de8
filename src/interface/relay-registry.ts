import { MarketplaceError } from '../model/error.js'
import type { OwnerScope } from '../model/owner-scope.js'
import type { PackageDemand } from '../model/package-description.js'
import type { Namespace, PackageRef } from '../model/package-id.js'
import type { PackageQuery, ReadDemand } from '../model/read-demand.js'
import type { ResolveRequest } from '../model/resolution.js'
import type { SignedChange, SignedOwnerChange, SignedVersion } from '../model/signed-write.js'
import type { ListOptions, Reflected } from './answer.js'
import type {
  InstalledVersion,
  PackageListOptions,
  Registry,
  SignedPackageChange,
  StatsOptions,
  TrendingOptions,
  UsedTogetherOptions,
} from './registry.js'
import type { WatchEvent, WatchOptions } from './watch.js'

/**
 * Base class for registries that wrap another one. It sorts every call into reads and writes. A subclass implements the
 * behavior of each kind once, and calls added later get it too.
 */
export abstract class RelayRegistry implements Registry {
  /**
   * @param call name of the call in metrics
   * @param options what the caller passed; `next` gets these options, or a changed copy
   */
  protected abstract relayRead<Options extends ReadDemand, Answer>(
    call: string,
    options: Options | undefined,
    next: (registry: Registry, options: Options | undefined) => Promise<Answer>,
  ): Promise<Answer>

  /** @param call name of the call in metrics */
  protected abstract relayWrite<Answer extends Reflected>(
    call: string,
    next: (registry: Registry) => Promise<Answer>,
  ): Promise<Answer>

  abstract watch(options?: WatchOptions): AsyncGenerator<WatchEvent, void, undefined>

  identity() {
    return this.relayRead('identity', undefined, (registry) => registry.identity())
  }

  register(version: SignedVersion) {
    return this.relayWrite('register', (registry) => registry.register(version))
  }

  get(query: PackageQuery, options?: ReadDemand & { readonly readme?: boolean | undefined }) {
    return this.relayRead('get', options, (registry, asked) => registry.get(query, asked))
  }

  getPackage(ref: PackageRef, options?: PackageDemand) {
    return this.relayRead('getPackage', options, async (registry, asked) => {
      if (registry.getPackage === undefined) throw notOffered('getPackage')
      return registry.getPackage(ref, asked)
    })
  }

  listChanges(afterIndex: number, options?: ReadDemand) {
    return this.relayRead('listChanges', options, async (registry, asked) => {
      if (registry.listChanges === undefined) throw notOffered('listChanges')
      return registry.listChanges(afterIndex, asked)
    })
  }

  listNpmKeys(options?: ReadDemand) {
    return this.relayRead('listNpmKeys', options, async (registry, asked) => {
      if (registry.listNpmKeys === undefined) throw notOffered('listNpmKeys')
      return registry.listNpmKeys(asked)
    })
  }

  changePackage(change: SignedPackageChange) {
    return this.relayWrite('changePackage', async (registry) => {
      if (registry.changePackage === undefined) throw notOffered('changePackage')
      return registry.changePackage(change)
    })
  }

  listVersions(ref: PackageRef, options?: ListOptions) {
    return this.relayRead('listVersions', options, (registry, asked) => registry.listVersions(ref, asked))
  }

  resolveVersion(ref: PackageRef, requirement: string, options?: ReadDemand) {
    return this.relayRead('resolveVersion', options, (registry, asked) =>
      registry.resolveVersion(ref, requirement, asked),
    )
  }

  resolveDependencies(request: ResolveRequest, options?: ReadDemand) {
    return this.relayRead('resolveDependencies', options, (registry, asked) =>
      registry.resolveDependencies(request, asked),
    )
  }

  updateMetadata(change: SignedChange) {
    return this.relayWrite('deprecate', (registry) => registry.updateMetadata(change))
  }

  yank(change: SignedChange) {
    return this.relayWrite('yank', (registry) => registry.yank(change))
  }

  unyank(change: SignedChange) {
    return this.relayWrite('unyank', (registry) => registry.unyank(change))
  }

  isYanked(query: PackageQuery, options?: ReadDemand) {
    return this.relayRead('isYanked', options, (registry, asked) => registry.isYanked(query, asked))
  }

  addOwner(change: SignedOwnerChange) {
    return this.relayWrite('addOwner', (registry) => registry.addOwner(change))
  }

  removeOwner(change: SignedOwnerChange) {
    return this.relayWrite('removeOwner', (registry) => registry.removeOwner(change))
  }

  transferOwnership(change: SignedOwnerChange) {
    return this.relayWrite('transferOwnership', (registry) => registry.transferOwnership(change))
  }

  listOwners(scope: OwnerScope, options?: ReadDemand) {
    return this.relayRead('listOwners', options, (registry, asked) => registry.listOwners(scope, asked))
  }

  listPackages(namespace?: Namespace, options?: PackageListOptions) {
    return this.relayRead('listPackages', options, (registry, asked) =>
      registry.listPackages(namespace, asked),
    )
  }

  listByAuthor(author: string, options?: ListOptions) {
    return this.relayRead('listByAuthor', options, (registry, asked) => registry.listByAuthor(author, asked))
  }

  listDependents(on: PackageRef, options?: ListOptions) {
    return this.relayRead('listDependents', options, (registry, asked) => registry.listDependents(on, asked))
  }

  listRecent(options?: ListOptions) {
    return this.relayRead('listRecent', options, (registry, asked) => registry.listRecent(asked))
  }

  listTrending(options?: TrendingOptions) {
    return this.relayRead('trending', options, (registry, asked) => registry.listTrending(asked))
  }

  listUsedTogether(ref: PackageRef, options?: UsedTogetherOptions) {
    return this.relayRead('listUsedTogether', options, async (registry, asked) => {
      if (registry.listUsedTogether === undefined) throw notOffered('listUsedTogether')
      return registry.listUsedTogether(ref, asked)
    })
  }

  getQuality(ref: PackageRef, options?: ReadDemand) {
    return this.relayRead('getQuality', options, async (registry, asked) => {
      if (registry.getQuality === undefined) throw notOffered('getQuality')
      return registry.getQuality(ref, asked)
    })
  }

  checkUpdates(installed: readonly InstalledVersion[], options?: ReadDemand) {
    return this.relayRead('checkUpdates', options, (registry, asked) =>
      registry.checkUpdates(installed, asked),
    )
  }

  getStats(ref?: PackageRef, options?: StatsOptions) {
    return this.relayRead('stats', options, (registry, asked) => registry.getStats(ref, asked))
  }

  recordDownload(query: PackageQuery, more?: readonly PackageQuery[]) {
    return this.relayWrite('recordDownload', (registry) => registry.recordDownload(query, more))
  }
}

/** The error for a method that the chosen registry does not implement. */
export function notOffered(method: string): MarketplaceError {
  return new MarketplaceError({
    reason: 'UNSUPPORTED',
    message: `this registry does not implement ${method}`,
    help: 'use a cluster or a local registry of this release',
  })
}
