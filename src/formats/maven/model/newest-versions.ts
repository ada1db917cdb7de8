import type { Version } from '../../../model/version.js'
import { isMavenVersion, MAVEN_VERSIONS, SNAPSHOT, sortedMavenVersions } from './maven-versions.js'

/** What the metadata of an artifact says beside its versions. */
export interface NewestVersions {
  readonly latest?: string | undefined
  readonly release?: string | undefined
  /** Such as `20260131120000`. */
  readonly lastUpdated: string | undefined
}

/** Returns the highest of the versions that several lists name as their newest. A list that names none stands for its highest. */
export function newestOfAll(
  lists: readonly (NewestVersions & { readonly versions: readonly string[] })[],
): NewestVersions {
  const isRelease = (version: string) => !version.endsWith(SNAPSHOT)
  return {
    latest: highest(lists.flatMap(({ latest, versions }) => candidates(latest, versions))),
    release: highest(
      lists.flatMap(({ release, versions }) => candidates(release, versions.filter(isRelease))),
    ),
    lastUpdated: lists
      .flatMap(({ lastUpdated }) => lastUpdated ?? [])
      .sort()
      .at(-1),
  }
}

/** If a rule hides the named version, a lower one takes its place. */
function candidates(named: string | undefined, versions: readonly string[]): readonly string[] {
  if (named === undefined || !isMavenVersion(named)) return versions
  if (versions.includes(named)) return [named]
  const lower = versions.filter((each) => MAVEN_VERSIONS.compare(each as Version, named as Version) < 0)
  return lower.length > 0 ? lower : versions
}

function highest(versions: readonly string[]): string | undefined {
  return sortedMavenVersions(versions).at(-1)
}
