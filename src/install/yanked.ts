import type { MarketplaceClient } from '../client/marketplace-client.js'
import { MarketplaceError } from '../model/error.js'
import { formatPackageId, packageKey } from '../model/package-id.js'
import type { ReadDemand } from '../model/read-demand.js'
import { parseRequirement, requirementMatcher } from '../model/requirement.js'
import type { VersionSummary } from '../model/summary.js'
import { isPrerelease } from '../model/version.js'
import type { WantedPackage } from './wanted-package.js'

/**
 * Returns a better error if only yanked versions meet a requirement: it names the version, why it was yanked and an alternative. Otherwise
 * returns the error unchanged.
 */
export async function explainYanked(
  client: MarketplaceClient,
  wanted: readonly WantedPackage[],
  error: unknown,
  options: Pick<ReadDemand, 'consistency'>,
): Promise<unknown> {
  if (!(error instanceof MarketplaceError)) return error
  if (error.reason !== 'VERSION_NOT_FOUND' && error.reason !== 'ALL_YANKED') return error
  for (const { ref, requirement } of wanted) {
    const { versions } = await client.listVersions(ref, options)
    const meets = requirementMatcher(parseRequirement(requirement ?? '*'))
    const meeting = versions.filter(({ id }) => meets(id.version))
    const [yanked] = meeting
    if (yanked !== undefined && meeting.every((each) => each.yanked)) return refusal(yanked, versions, error)
  }
  return error
}

function refusal(
  yanked: VersionSummary,
  versions: readonly VersionSummary[],
  cause: MarketplaceError,
): MarketplaceError {
  const standing = versions.filter((version) => !version.yanked)
  // Prefer the highest release to the highest pre-release.
  const other = standing.find(({ id }) => !isPrerelease(id.version)) ?? standing[0]
  const name = packageKey(yanked.id)
  const instead =
    other === undefined
      ? `there is no other version of ${name}: choose another package, or ask its owner for a new version`
      : `use the newest version that is not yanked: \`ggen-market add ${name}@${other.id.version}\``
  return new MarketplaceError({
    reason: cause.reason,
    field: 'requirement',
    message: `${formatPackageId(yanked.id)} is yanked: ${yanked.yankReason ?? 'no reason given'}`,
    // An unpublished or purged version has no file that a lock could get.
    help:
      yanked.contentHash === undefined
        ? instead
        : `${instead}; a yanked version can only be installed from a ggen-market.lock that contains it`,
    cause,
  })
}
