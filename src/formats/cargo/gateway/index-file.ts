import { isAliased } from '../../../model/index-alias.js'
import type { CargoDependency, CargoIndexMetadata } from '../../../model/index-metadata.js'
import type { PackageVersion } from '../../../model/metadata.js'
import type { DescribedVersion, PackageDescription } from '../../../model/package-description.js'
import type { PackageId } from '../../../model/package-id.js'

/** Path of the index below the address of any registry of this kind. */
export const INDEX_PATH = '/cargo/index/'

/** Of the file of a crate. */
export const INDEX_TYPE = 'text/plain; charset=utf-8'

/** Cargo hides a version whose `rust_version` is anything else, such as `>=1.70`. */
const RUST_VERSION = /^(0|[1-9]\d{0,8})(\.(0|[1-9]\d{0,8})){0,2}$/

/**
 * Returns the file of a crate in the index: a line of JSON for each version that cargo can install, yanked ones included. It depends on the
 * description only, so every node writes the same.
 * @returns an empty text if there is no such version
 */
export function indexFileOf({
  ref,
  versions,
  indexAliases = [],
  takenDownCrates = [],
}: Pick<PackageDescription, 'ref' | 'versions' | 'indexAliases' | 'takenDownCrates'>): string {
  const gone = takenDownCrates.map(({ version, publishedAtMs, cargo, sha256 }) =>
    entryOf({ ...ref, version }, { yanked: true, publishedAtMs }, cargo, sha256, indexAliases),
  )
  return renderIndex([...gone, ...versions.flatMap((each) => indexEntry(each, indexAliases))])
}

/** Writes the file of a crate of this registry or of an upstream: a line of JSON for each version. */
export function renderIndex(entries: readonly object[]): string {
  return entries.map((entry) => `${JSON.stringify(entry)}\n`).join('')
}

function indexEntry({ version, facts: { cargo } }: DescribedVersion, aliases: readonly string[]): object[] {
  const { content, metadata } = version
  return cargo === undefined || content === undefined
    ? []
    : [entryOf(metadata.id, version, cargo, content.sha256, aliases)]
}

/** See the Cargo Book, "Index format". */
function entryOf(
  id: PackageId,
  { yanked, publishedAtMs }: Pick<PackageVersion, 'yanked' | 'publishedAtMs'>,
  facts: CargoIndexMetadata,
  cksum: string,
  aliases: readonly string[],
) {
  const { rustVersion = '' } = facts
  return {
    name: id.name,
    vers: id.version,
    deps: facts.dependencies.map((each) => dependencyEntry(each, aliases)),
    cksum,
    ...featureEntries(facts.features),
    yanked,
    links: facts.links ?? null,
    ...(RUST_VERSION.test(rustVersion) && { rust_version: rustVersion }),
    pubtime: timeText(publishedAtMs),
  }
}

function dependencyEntry(each: CargoDependency, aliases: readonly string[]): object {
  return {
    name: each.name,
    req: each.requirement,
    features: each.features,
    optional: each.optional,
    default_features: each.defaultFeatures,
    target: each.target ?? null,
    kind: each.kind,
    registry: registryEntry(each.registryIndex, aliases),
    package: each.package ?? null,
  }
}

/** In a manifest, no registry means crates.io. In the index, it means the registry of the index. */
const CRATES_IO_INDEX = 'https://github.com/rust-lang/crates.io-index'

/**
 * A registry can have several addresses, one for each node, and they change over the years. So an address with the path of our index means
 * this registry. A publish makes sure that it does. So does the address of a registry that the crate was moved from.
 */
function registryEntry(registryIndex: string | undefined, aliases: readonly string[]): string | null {
  if (registryIndex === undefined) return CRATES_IO_INDEX
  return isOwnIndex(registryIndex) || isAliased(aliases, registryIndex) ? null : registryIndex
}

/** Whether the address of an index means this registry in the manifest of a crate. */
export function isOwnIndex(registryIndex: string): boolean {
  return registryIndex.startsWith('sparse+') && registryIndex.endsWith(INDEX_PATH)
}

/** Features with the newer syntax are apart, since cargo before 1.60 would refuse the whole line. */
function featureEntries(features: CargoIndexMetadata['features']): object {
  const isNew = ({ enables }: CargoIndexMetadata['features'][number]) =>
    enables.some((each) => each.startsWith('dep:') || each.includes('?/'))
  const newer = features.filter(isNew)
  const older = features.filter((each) => !isNew(each))
  if (newer.length === 0) return { features: featureTable(older), v: 1 }
  return { features: featureTable(older), features2: featureTable(newer), v: 2 }
}

function featureTable(features: CargoIndexMetadata['features']): Readonly<Record<string, readonly string[]>> {
  return Object.fromEntries(features.map(({ name, enables }) => [name, enables]))
}

/** Without milliseconds: cargo hides a version that has them. */
function timeText(ms: number): string {
  return new Date(ms).toISOString().replace(/\.\d+Z$/, 'Z')
}
