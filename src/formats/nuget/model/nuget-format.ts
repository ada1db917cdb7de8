// Apply uses this file, so its results and texts never change.
import { MarketplaceError } from '../../../model/error.js'
import { defineFileFormat } from '../../../model/file-format.js'
import { quoted } from '../../../model/quoted.js'
import type { Version } from '../../../model/version.js'
import type { CatalogEntry } from './catalog-entry.js'
import { NUGET_DEPENDENCIES, NUGET_RANGES, NUGET_VERSIONS, normalVersion } from './nuget-versions.js'

const ID_LENGTH_MAX = 100
const ID = /^\w+(?:[.-]\w+)*$/

export const NUPKG = '.nupkg'
export const SNUPKG = '.snupkg'
/** The older form of symbol packages has all files of its package too. */
export const LEGACY_SYMBOLS = '.symbols.nupkg'

/** How the names of the files of a version end. Its package always comes first. */
export const ENDINGS = [NUPKG, SNUPKG, LEGACY_SYMBOLS] as const
export type Ending = (typeof ENDINGS)[number]

/** Case does not count in an id, so names are in lower case. The files of a version keep the spelling: `Acme.Web.1.2.0.nupkg`. */
export const NUGET = defineFileFormat({
  id: 'nuget',
  sinceClusterVersion: 5,
  noun: 'package',
  basePath: '/nuget',
  normalize,
  canonicalName: (name) => name.toLowerCase(),
  scopeSeparator: '.',
  scopeCoversStem: true,
  // `a_b` and `a-b` are two packages.
  keepsCase: true,
  versions: NUGET_VERSIONS,
  ranges: NUGET_RANGES,
  identifiedBy: 'manifest',
  dependencies: NUGET_DEPENDENCIES,
  advisories: {
    ecosystem: 'NuGet',
    scheme: "NuGet's order",
    lowestVersion: '0.0.0-0',
    comparing(text) {
      const version = normalVersion(text)
      return version && ((other) => NUGET_VERSIONS.compare(version, other as Version))
    },
    and: ',',
  },
  downloadPath: (name, version, file) =>
    `/v3/content/${contentPath(name, version, endingOf(file, name, version))}`,
  upstreamNames: /^[a-z0-9_]+([.-][a-z0-9_]+)*$/,
  // A token with a blank has its scheme already. Feeds take a token as the password of any user.
  authorization: (token) => (token.includes(' ') ? token : `Basic ${btoa(`token:${token}`)}`),
  versionsIn: (document) =>
    (JSON.parse(document) as CatalogEntry[]).map(({ version }) => cachedName(version)),
  files: {
    versionOf(_, file) {
      const version = normalVersion(file.slice(0, -NUPKG.length))
      return version !== undefined && cachedName(version) === file ? version : undefined
    },
    containerOf: () => undefined,
  },
})

export function isPackageId(text: string): boolean {
  return text.length <= ID_LENGTH_MAX && ID.test(text)
}

/** Returns the path of a package below a `PackageBaseAddress`. @param version in normal form */
export function contentPath(id: string, version: string, ending: Ending = NUPKG): string {
  return `${id}/${version}/${id}.${version}${ending}`.toLowerCase()
}

/** Says which file of a version has a name; undefined if none. A version can itself end with `.symbols`. */
export function endingOf(file: string, id: string, version: string): Ending | undefined {
  return ENDINGS.find((each) => file.toLowerCase() === `${id}.${version}${each}`.toLowerCase())
}

/** Returns the name under which the cache holds a version. @param version in normal form */
export function cachedName(version: string): string {
  return version.toLowerCase() + NUPKG
}

/** The folded form ends with a dot. */
function normalize(name: string, field: string): string {
  const id = name.replace(/\.$/, '')
  if (isPackageId(id)) return id.toLowerCase()
  throw new MarketplaceError({
    reason: 'INVALID_NAME',
    field,
    message: `NuGet id ${quoted(name)} is not valid`,
    help: `use up to ${ID_LENGTH_MAX} letters, digits and _, with single dots or hyphens between them`,
  })
}
