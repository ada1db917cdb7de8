import { LATEST_TAG } from '../../../model/tag-name.js'
import { abbreviated, type VersionFields } from './abbreviated-version.js'

/** A package of this registry or of an upstream, with the versions that clients may see. */
export interface ListedPackage {
  readonly name: string
  /** The fields of each version. The address of its archive is added here. */
  readonly versions: ReadonlyMap<string, VersionFields>
  /** Those that lead to no listed version are left out. */
  readonly tags: Readonly<Record<string, string>>
  /** Returns the version that takes the place of a missing tag `latest`. */
  defaultVersion(): string
  /** `created`, `modified`, and the time of each version. */
  readonly time: Readonly<Record<string, string>>
  /** Returns what only the full document has, such as the readme. */
  details(latest: VersionFields | undefined): object
}

export interface PackumentForm {
  /** Address of the npm registry, without a slash at the end. */
  readonly registryUrl: string
  /** Only what installers read. */
  readonly short: boolean
}

/** Returns the document that npm clients read about a package. */
export function renderPackument(listed: ListedPackage, { registryUrl, short }: PackumentForm): object {
  const { name, time } = listed
  const versions = [...listed.versions].map(([version, fields]) => {
    const tarball = `${registryUrl}/${name}/-/${tarballName(name, version)}`
    const linked = { ...fields, dist: { ...Object(fields.dist), tarball } }
    return [version, short ? abbreviated(linked) : linked]
  })
  const tags = Object.fromEntries(
    Object.entries(listed.tags).filter(([, version]) => listed.versions.has(version)),
  )
  const latest = tags[LATEST_TAG] ?? listed.defaultVersion()
  const shared = {
    name,
    'dist-tags': { [LATEST_TAG]: latest, ...tags },
    versions: Object.fromEntries(versions),
  }
  // pnpm asks for the full document as well if the short one has no times.
  if (short) return { ...shared, modified: time.modified, time }
  return { _id: name, ...listed.details(listed.versions.get(latest)), ...shared, time }
}

/** The name of an archive in its URL: without the scope. Clients make such addresses themselves. */
export function tarballName(name: string, version: string): string {
  return `${name.slice(name.indexOf('/') + 1)}-${version}.tgz`
}
