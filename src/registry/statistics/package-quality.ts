import { MarketplaceError } from '../../model/error.js'
import type { Dependency, PackageVersion } from '../../model/metadata.js'
import { UNRESOLVABLE } from '../../model/metadata-rules.js'
import { isPath } from '../../model/name-prefix.js'
import { type PackageRef, packageKey } from '../../model/package-id.js'
import type { PackageQuality } from '../../model/package-quality.js'
import type { ReadDemand } from '../../model/read-demand.js'
import { parseRequirement, requirementMatches } from '../../model/requirement.js'
import { isPrerelease } from '../../model/version.js'
import { latestOf } from '../../state/package/packages.js'
import type { StateView } from '../../state/state-view.js'
import type { CallOptions, RegistryContext } from '../context.js'
import { findVersion, requirePackage, signersOf } from '../package/lookup.js'
import { storedVersionFor } from '../policy/plugin-input.js'
import { openView } from '../read-view.js'
import { DEPENDENTS_COUNTED, type QualitySignals, qualityOf } from './quality.js'

/** Only this many dependencies of a version are checked. */
const DEPENDENCIES_CHECKED = 100

/**
 * Returns the quality of a package and what its owner can do to raise it, all from one state.
 * @throws PACKAGE_NOT_FOUND, ALL_YANKED, UNSUPPORTED
 */
export async function getQuality(
  context: RegistryContext,
  ref: PackageRef,
  demand: ReadDemand,
  options: CallOptions = {},
): Promise<PackageQuality & { readonly index: number }> {
  if (isPath(ref))
    throw new MarketplaceError({
      reason: 'UNSUPPORTED',
      message: `${ref.name} is a path, which has no quality score`,
      help: 'ask for that of a package',
    })
  const { index, latest, facts } = await readFacts(context, ref, demand, options)
  // Plugins get replicated facts alone, so all nodes get the same score.
  const scores = context.plugins.isEmpty ? [] : await context.plugins.score(storedVersionFor(latest))
  return { index, ...qualityOf(facts, scores) }
}

async function readFacts(
  context: RegistryContext,
  ref: PackageRef,
  demand: ReadDemand,
  options: CallOptions,
): Promise<{ readonly index: number; readonly latest: PackageVersion; readonly facts: QualitySignals }> {
  await using view = await openView(context, demand, options)
  context.pinnedPlugins.follow(view)
  const latest = findVersion(view, { ...ref, version: undefined })
  const { versions } = requirePackage(view, ref)
  const facts = {
    latest,
    publishedAtMs: versions
      .filter(({ yanked }) => !yanked)
      .map(
        ({ version, publishedAtMs }) =>
          view.dated({ metadata: { id: { ...ref, version } }, publishedAtMs }).publishedAtMs,
      ),
    logTimeMs: view.logTimeMs,
    isSignedByOwner: view.owners.refusal(ref, signersOf(view, latest)) === undefined,
    outdated: latest.metadata.dependencies
      .slice(0, DEPENDENCIES_CHECKED)
      .filter((each) => isOutdated(view, each))
      .map(packageKey),
    dependents: await countDependents(view, ref),
  }
  return { index: view.appliedIndex, latest: view.dated(latest), facts }
}

/** Whether a dependency is deprecated, or has a newer release than it may be. Packages that are not here are never outdated. */
function isOutdated(view: StateView, dependency: Dependency): boolean {
  const record = view.package(dependency)
  const latest = record && latestOf(record)
  if (latest === undefined) return false
  if (latest.deprecated) return true
  if (dependency.requirement === UNRESOLVABLE || isPrerelease(latest.version)) return false
  return !requirementMatches(parseRequirement(dependency.requirement), latest.version)
}

/** Counts the packages whose latest version depends on this one, among the first {@link DEPENDENTS_COUNTED} that ever did. */
async function countDependents(view: StateView, on: PackageRef): Promise<number> {
  const found = await view.listDependents(on, { limit: DEPENDENTS_COUNTED })
  return found.filter(({ latestDepends }) => latestDepends).length
}
