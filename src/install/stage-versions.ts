import { MarketplaceError } from '../model/error.js'
import { foldedKey, formatPackageId, type PackageId } from '../model/package-id.js'
import { type Lock, type LockedPackage, withPackage } from './lock-file.js'
import { belongingHere, unusableHere } from './need.js'
import { describeLimits, describePlatform } from './platform.js'
import { type Installed, type Installing, isSameVersion, stageVersion } from './stage-version.js'

/** A set of versions to install. */
export interface ChosenVersions {
  readonly chosen: readonly PackageId[]
  /** The new requirements, and the lock entries of the chosen versions that were locked before. */
  readonly known: Lock
  /** Returns whether a known version is installed and can stay. */
  isThere(id: PackageId): boolean
}

export interface StagedVersions {
  /** The new lock, which is the same on every platform. */
  readonly lock: Lock
  /** Versions that are ready to be put in place. */
  readonly installed: readonly Installed[]
  /** Installed versions that stay. */
  readonly kept: readonly PackageId[]
}

/**
 * Prepares the missing versions of a set. Only the package.json in the archive names the supported platforms, so every new version is
 * fetched once. The lock then records its platforms, so that others need not fetch it.
 * @param before the lock whose keys and hashes are enforced
 * @throws UNSUPPORTED if a required package does not support this platform; errors of {@link stageVersion}
 */
export async function stageVersions(
  installing: Installing,
  before: Lock,
  { chosen, known, isThere }: ChosenVersions,
): Promise<StagedVersions> {
  const { staging, layout, reporter } = installing
  let lock = known
  const staged = new Map<string, Installed>()
  const missing = (): readonly PackageId[] => {
    const locked = new Set(lock.packages.map(({ id }) => foldedKey(id)))
    const unknown = chosen.filter((id) => !locked.has(foldedKey(id)))
    if (unknown.length > 0) return unknown
    refuseUnusable(lock)
    const here = belongingHere(lock)
    return chosen.filter((id) => here.has(foldedKey(id)) && !staged.has(foldedKey(id)) && !isThere(id))
  }
  for (let next = missing(); next.length > 0; next = missing()) {
    for (const id of next) {
      const expected = before.packages.find((each) => isSameVersion(each.id, id))
      const one = await stageVersion(installing, before, id, expected)
      staged.set(foldedKey(id), one)
      // `expected` may have unknown fields of later versions, which are kept.
      const locked = { ...expected, ...one.locked }
      lock = { ...withPackage(lock, locked), historyId: one.historyId, index: one.index }
    }
  }
  // Once for all of them, before anything is put in place.
  await installing.prove(
    [...staged.values()].map(({ locked: { id }, signedFormSha256 }) => ({ id, signedFormSha256 })),
  )
  const here = belongingHere(lock)
  const unusable = unusableHere(lock)
  for (const [key, { locked }] of staged) {
    if (here.has(key)) continue
    staging.leaveOut(layout.folderOf(locked.id))
    const cause = unusable.get(key)
    if (cause?.id === locked.id)
      reporter.note(`skipped ${formatPackageId(locked.id)}: it supports only ${describeLimits(locked)}`)
  }
  return {
    lock,
    installed: chosen.flatMap((id) => (here.has(foldedKey(id)) ? (staged.get(foldedKey(id)) ?? []) : [])),
    kept: lock.packages
      .map(({ id }) => id)
      .filter((id) => here.has(foldedKey(id)) && !staged.has(foldedKey(id))),
  }
}

/** Refuses required packages for other platforms, as npm does (EBADPLATFORM). Only optional packages can be skipped. */
function refuseUnusable(lock: Lock): void {
  const unusable = unusableHere(lock)
  const direct = lock.requirements.find((each) => unusable.has(foldedKey(each)))
  if (direct === undefined) return
  const cause = unusable.get(foldedKey(direct)) as LockedPackage
  const id = formatPackageId(cause.id)
  const by = foldedKey(cause.id) === foldedKey(direct) ? '' : `, which ${direct.name} needs,`
  throw new MarketplaceError({
    reason: 'UNSUPPORTED',
    field: 'NAME',
    message: `${id}${by} supports only ${describeLimits(cause)}; this machine is ${describePlatform()}`,
    help: 'nothing was installed; a package can make such a dependency optional, then it is skipped on other platforms',
  })
}
