import {
  childrenOf,
  elementAt,
  textAt,
  type XmlElement,
  XmlProblem,
  xmlRoot,
  xmlText,
} from '../../../archive/xml-tree.js'
import type { DependencyGroup, Description } from '../model/catalog-entry.js'
import { NUGET_VERSIONS } from '../model/nuget-versions.js'

/** The manifest of a package: https://learn.microsoft.com/nuget/reference/nuspec. */
export interface Nuspec extends Description {
  readonly repository: string | undefined
  /** Paths in the package. */
  readonly readmeFile: string | undefined
  readonly licenseFile: string | undefined
  /** In lower case, such as `dotnettool`. */
  readonly packageTypes: readonly string[]
}

/** @throws XmlProblem, INVALID_VERSION */
export function readNuspec(bytes: Uint8Array): Nuspec {
  const metadata = elementAt(xmlRoot(xmlText(bytes)), 'metadata')
  const [id, version] = [textAt(metadata, 'id'), textAt(metadata, 'version')]
  if (id === undefined || version === undefined)
    throw new XmlProblem(`has no ${id === undefined ? 'id' : 'version'}`)
  const license = elementAt(metadata, 'license')
  const isLicenseFile = license?.attributes.type?.toLowerCase() === 'file'
  return {
    id,
    version: NUGET_VERSIONS.parse(version),
    description: textAt(metadata, 'description'),
    authors: textAt(metadata, 'authors'),
    license: isLicenseFile ? undefined : (textAt(license) ?? licenseAt(textAt(metadata, 'licenseUrl'))),
    licenseFile: isLicenseFile ? textAt(license) : undefined,
    homepage: textAt(metadata, 'projectUrl'),
    repository: elementAt(metadata, 'repository')?.attributes.url,
    readmeFile: textAt(metadata, 'readme'),
    tags:
      textAt(metadata, 'tags')
        ?.split(/[\s,;]+/)
        .filter(Boolean) ?? [],
    packageTypes: childrenOf(elementAt(metadata, 'packageTypes')).map(
      ({ attributes }) => attributes.name?.toLowerCase() ?? '',
    ),
    dependencyGroups: groupsIn(elementAt(metadata, 'dependencies')),
  }
}

/** Older packages name their license only by an address. Those of NuGet, the OSI and SPDX end with its id. */
export function licenseAt(url = ''): string | undefined {
  if (/^https?:\/\/(www\.)?apache\.org\/licenses\/LICENSE-2\.0/.test(url)) return 'Apache-2.0'
  return /^https?:\/\/(?:licenses\.nuget\.org|(?:www\.)?(?:opensource|spdx)\.org\/licenses)\/(MIT|ISC|[A-Z][\w.]*-[\w.-]*?[\w])(?:\.html)?$/.exec(
    url,
  )?.[1]
}

/** NuGet reads dependencies outside a group only if there is no group. */
function groupsIn(list: XmlElement | undefined): DependencyGroup[] {
  const groups = childrenOf(list, 'group')
  const isFlat = groups.length === 0 && list !== undefined && childrenOf(list).length > 0
  return (isFlat ? [list] : groups).map((group) => ({
    targetFramework: group.attributes.targetFramework || undefined,
    dependencies: childrenOf(group, 'dependency').flatMap(({ attributes: { id, version } }) =>
      id ? [{ id, range: version?.trim() || undefined }] : [],
    ),
  }))
}
