import type { VersionToProve } from '../client/calls/log-calls.js'
import type { MarketplaceClient } from '../client/marketplace-client.js'
import { isCurable } from '../client/transport/retry.js'
import { defined } from '../model/assert.js'
import { MarketplaceError } from '../model/error.js'
import type { KeyId } from '../model/metadata.js'
import { foldedKey, type PackageId, type PackageRef } from '../model/package-id.js'
import { versionIdentity } from '../model/version.js'
import type { Installation } from './installation.js'
import { Layout, layoutOf } from './layout.js'
import { EMPTY_LOCK, type Lock, readLock, writeLock } from './lock-file.js'
import { LockHistory } from './lock-history.js'
import { isWhole, neededOf } from './need.js'
import { type MovedPackage, rearrange } from './rearrange.js'
import { type Reporter, silentReporter } from './reporter.js'
import { refuseMissing, resolveWanted } from './resolution.js'
import { type Installed, type Installing, isSameVersion } from './stage-version.js'
import { stageVersions } from './stage-versions.js'
import { Staging } from './staging.js'
import type { WantedPackage } from './wanted-package.js'
import { whileAlone } from './write-guard.js'

/** Attempts if other commands keep changing the lock. */
const TRIES_MAX = 5

/**
 * A change of an installation. With neither `wanted` nor `fresh`, it installs exactly the versions in the lock. If a merge left the lock
 * incomplete, it resolves the missing versions.
 */
export interface InstallRequest {
  /** Packages that the user named. They become direct requirements, and are fetched even if they are already installed. */
  readonly wanted: readonly WantedPackage[]
  /** Installed packages ({@link foldedKey}) to resolve again within their requirements, or `all`. */
  readonly fresh?: ReadonlySet<string> | 'all' | undefined
  /**
   * Direct requirements ({@link foldedKey}) whose optional dependencies are installed from now on, at every level. A package in `wanted` that
   * is missing here no longer installs them. All other requirements stay as they were. Default: none.
   */
  readonly optional?: ReadonlySet<string> | 'all' | undefined
  /** Keys that can take the place of the ones that the lock pins. Default: none. */
  readonly trustedRoots?: ReadonlySet<KeyId> | undefined
  /** Throws unless all these versions are in the transparency log of the registry. Default: nobody asks. */
  readonly prove?: ((versions: readonly VersionToProve[]) => Promise<void>) | undefined
}

/**
 * Changes an installation as requested, completely or not at all.
 * @throws DEPENDENCY_CONFLICT, PACKAGE_NOT_FOUND, VERSION_NOT_FOUND, ALL_YANKED, NO_CONTENT, VERIFICATION_FAILED, ARCHIVE_INVALID,
 *   FOLDER_LOCKED, UNSUPPORTED
 */
export async function install(
  client: MarketplaceClient,
  place: Installation,
  request: InstallRequest,
  reporter: Reporter = silentReporter,
): Promise<Outcome> {
  const { wanted, fresh, trustedRoots = new Set(), prove = async () => {} } = request
  for (let tries = 0; tries < TRIES_MAX; tries++) {
    const lock = (await readLock(place.folder)) ?? EMPTY_LOCK
    const history = new LockHistory(lock, reporter)
    await using staging = new Staging(place.packagesFolder)
    const installing = { client, place, staging, reporter, trustedRoots, prove, met: history.met }
    try {
      const isLocked = wanted.length === 0 && fresh === undefined && isWhole(lock)
      const done = isLocked
        ? await installLocked(installing, lock)
        : await installWanted(installing, lock, request)
      if (done !== undefined) {
        if (lock.isMerged)
          reporter.note('merged ggen-market.lock: it now contains the requirements of both sides')
        return done
      }
      staging.keepDownloads()
    } catch (error) {
      if (error instanceof MarketplaceError && isCurable(error) && staging.keepDownloads())
        reporter.note('the downloads are kept: run the command again to continue')
      await history.explain(error, client)
      if (wanted.length > 1)
        reporter.note('nothing was installed: `add` installs all packages that you name, or none')
      throw error
    }
  }
  throw changedAgain(place)
}

export interface Outcome {
  readonly installed: readonly Installed[]
  readonly removed: readonly PackageId[]
  /** Packages that stay installed but change their folder, because a namespace with the same name was added or removed. */
  readonly moved: readonly MovedPackage[]
}

/**
 * Resolves and installs the request. Installed versions stay if they fit, except those that are named. Returns undefined if another command
 * changed the lock meanwhile.
 */
async function installWanted(
  installing: Omit<Installing, 'layout'>,
  lock: Lock,
  { wanted, fresh, optional }: InstallRequest,
): Promise<Outcome | undefined> {
  const { client, staging, place, met } = installing
  const named = new Set(wanted.map(({ ref }) => foldedKey(ref)))
  const stays = (id: PackageId) => !named.has(foldedKey(id)) && fresh !== 'all' && !fresh?.has(foldedKey(id))
  const asksOptional = (ref: PackageRef) => optional === 'all' || optional?.has(foldedKey(ref)) === true
  const further = lock.requirements
    .filter((each) => !named.has(foldedKey(each)))
    .map((each) => (asksOptional(each) ? { ...each, optional: true } : each))
  const roots = [
    ...wanted.map(({ ref }) => ({ to: foldedKey(ref), optional: asksOptional(ref) })),
    ...further.map((each) => ({ to: foldedKey(each), optional: each.optional === true })),
  ]
  const answer = await resolveWanted(client, wanted, {
    further: further.map(({ requirement, optional: _, ...ref }) => ({ ref, requirement })),
    locked: lock.packages.map(({ id }) => id).filter(stays),
    optional: roots.some((each) => each.optional),
  })
  met(answer)
  // The registry includes optional dependencies of all packages or of none, so the result is filtered here.
  const needed = neededOf(roots, answer.packages)
  const chosen = answer.packages.map(({ version }) => version.id).filter((id) => needed.has(foldedKey(id)))
  const before = layoutOf(place, lock)
  const layout = new Layout(place.packagesFolder, chosen)
  const direct = wanted.map(({ ref, requirement }) => {
    const { version, ...id } = defined(
      chosen.find((each) => foldedKey(each) === foldedKey(ref)),
      'what was named is chosen',
    )
    const optional = asksOptional(ref) && { optional: true }
    return { ...id, requirement: requirement ?? `^${versionIdentity(version)}`, ...optional }
  })
  const staged = await stageVersions({ ...installing, layout }, lock, {
    chosen,
    known: {
      ...lock,
      requirements: [...further, ...direct],
      packages: lock.packages.filter(
        ({ id }) => !named.has(foldedKey(id)) && chosen.some((each) => isSameVersion(each, id)),
      ),
    },
    // After a merge, the installed files may match either side or neither.
    isThere: (id) => isWhole(lock) && before.isThere(id),
  })
  for (const { id, dependencies } of staged.lock.packages) refuseMissing(chosen, id, dependencies)
  const moved = await rearrange(staging, place, { before, after: layout, kept: staged.kept })
  const unneeded = lock.packages.map(({ id }) => id).filter((id) => !needed.has(foldedKey(id)))
  const { installed } = staged
  return whileAlone(place.packagesFolder, async () => {
    if (!(await isUnchanged(place, lock))) return undefined
    await writeLock(place.folder, staged.lock, (put) => {
      staging.place()
      put()
      staging.keep()
    })
    return { installed, removed: unneeded, moved }
  })
}

/** Installs exactly the versions in the lock, including yanked ones. Returns undefined if another command changed the lock meanwhile. */
async function installLocked(
  installing: Omit<Installing, 'layout'>,
  lock: Lock,
): Promise<Outcome | undefined> {
  const { staging, place } = installing
  const layout = layoutOf(place, lock)
  const { installed } = await stageVersions({ ...installing, layout }, lock, {
    chosen: lock.packages.map(({ id }) => id),
    known: lock,
    isThere: () => false,
  })
  await rearrange(staging, place, { before: layout, after: layout, kept: [] })
  return whileAlone(place.packagesFolder, async () => {
    if (!(await isUnchanged(place, lock))) return undefined
    staging.place()
    staging.keep()
    return { installed, removed: [], moved: [] }
  })
}

/** Returns whether the lock is still the same. If another `add` changed it, the resolved versions may not fit any more. */
async function isUnchanged({ folder }: Installation, lock: Lock): Promise<boolean> {
  return JSON.stringify((await readLock(folder)) ?? EMPTY_LOCK) === JSON.stringify(lock)
}

function changedAgain({ folder }: Installation): MarketplaceError {
  return new MarketplaceError({
    reason: 'FOLDER_LOCKED',
    message: `other commands changed ggen-market.lock in ${folder} ${TRIES_MAX} times while this command was running`,
    help: 'nothing was installed; run this command again when the others have finished',
  })
}
