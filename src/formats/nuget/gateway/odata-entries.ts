// Protocol 2 lists versions as entries with flat properties. They are made from registrations, so both protocols say the same.
import { countExpanded } from '../../../runtime/content/expansion.js'
import type { DependencyGroup } from '../model/catalog-entry.js'
import { NUGET_VERSIONS } from '../model/nuget-versions.js'
import { ALL_VERSIONS, type Leaf, parseRegistration } from './feed-documents.js'
import { compareValues, type Expression, holds, type ODataProperties, propertiesIn } from './odata-filter.js'

/** Stands for a time that an upstream does not tell. Clients need one, and take the year 1900 for unlisted. */
const UNKNOWN_TIME = '1970-01-01T00:00:00Z'

/** Each dependency repeats its framework. No client knows a longer one, so its group is left out. */
export const FRAMEWORK_LENGTH_MAX = 256

/** The properties of an entry, and their types. */
export const ODATA_TYPES = {
  Id: 'String',
  Version: 'String',
  NormalizedVersion: 'String',
  Title: 'String',
  Authors: 'String',
  Description: 'String',
  Summary: 'String',
  Tags: 'String',
  Dependencies: 'String',
  ProjectUrl: 'String',
  PackageHash: 'String',
  PackageHashAlgorithm: 'String',
  Created: 'DateTime',
  LastUpdated: 'DateTime',
  Published: 'DateTime',
  DownloadCount: 'Int32',
  VersionDownloadCount: 'Int32',
  IsLatestVersion: 'Boolean',
  IsAbsoluteLatestVersion: 'Boolean',
  IsPrerelease: 'Boolean',
  Listed: 'Boolean',
  RequireLicenseAcceptance: 'Boolean',
} as const

export type ODataEntry = Record<keyof typeof ODATA_TYPES, ODataProperties[string]>

/** Which versions a request wants, and in which order. */
export interface Selection {
  readonly conditions: readonly Expression[]
  readonly order: readonly { readonly property: string; readonly isDescending: boolean }[]
}

/** Leaves out the packages whose ids fail a condition, and sorts the others if the order names `Id`. */
export function selectODataIds(ids: readonly string[], { conditions, order }: Selection): string[] {
  const aboutId = conditions.filter((each) => propertiesIn(each).every((name) => name === 'Id'))
  countWork(ids.length, aboutId)
  const selected = ids.filter((Id) => holds(aboutId, { Id }))
  const byId = order.find(({ property }) => property === 'Id')
  if (byId === undefined) return selected
  return byId.isDescending ? selected.sort().reverse() : selected.sort()
}

/** Returns the selected versions of a package. Without an order, the lowest comes first. */
export function selectODataEntries(registration: Uint8Array, { conditions, order }: Selection): ODataEntry[] {
  const all = parseRegistration(registration).leaves.map(({ catalogEntry }) => catalogEntry)
  const listed = all.filter((each) => each.listed)
  const latest = listed.findLast(({ version }) => !NUGET_VERSIONS.isPrerelease(version))
  countWork(all.length, conditions)
  const entries = all.map((each) => ({
    ...entryOf(each),
    IsLatestVersion: each === latest,
    IsAbsoluteLatestVersion: each === listed.at(-1),
  }))
  const compare = (one: ODataProperties, other: ODataProperties): number => {
    for (const { property, isDescending } of order) {
      const result = compareValues(one[property] ?? null, other[property] ?? null, property)
      if (result !== 0) return isDescending ? -result : result
    }
    return 0
  }
  return entries.filter((each) => holds(conditions, each)).sort(compare)
}

/** Each condition is evaluated for each entry. */
function countWork(entries: number, conditions: readonly Expression[]): void {
  countExpanded(entries * conditions.flatMap(propertiesIn).length * 32)
}

function entryOf(
  entry: Leaf['catalogEntry'],
): Omit<ODataEntry, 'IsLatestVersion' | 'IsAbsoluteLatestVersion'> {
  const { id, version, description = '', published = UNKNOWN_TIME } = entry
  return {
    Id: id,
    Version: version,
    NormalizedVersion: version,
    Title: id,
    Authors: entry.authors ?? '',
    Description: description,
    Summary: description,
    Tags: entry.tags.join(' '),
    Dependencies: entry.dependencyGroups.flatMap(dependenciesOf).join('|'),
    ProjectUrl: entry.projectUrl ?? null,
    PackageHash: entry.packageHash ?? null,
    PackageHashAlgorithm: entry.packageHashAlgorithm ?? null,
    Created: published,
    LastUpdated: published,
    Published: published,
    DownloadCount: 0,
    VersionDownloadCount: 0,
    IsPrerelease: NUGET_VERSIONS.isPrerelease(version),
    Listed: entry.listed,
    RequireLicenseAcceptance: false,
  }
}

/** Each is `ID:RANGE:FRAMEWORK`. A framework without dependencies is `::FRAMEWORK`. */
function dependenciesOf({ targetFramework = '', dependencies }: DependencyGroup): string[] {
  if (targetFramework.length > FRAMEWORK_LENGTH_MAX) return []
  countExpanded(dependencies.length * targetFramework.length)
  if (dependencies.length === 0) return targetFramework === '' ? [] : [`::${targetFramework}`]
  return dependencies.map(
    ({ id, range = '' }) => `${id}:${range === ALL_VERSIONS ? '' : range}:${targetFramework}`,
  )
}
