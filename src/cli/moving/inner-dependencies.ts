import { isOwnIndex } from '../../formats/cargo/gateway/index-file.js'
import { isAliased } from '../../model/index-alias.js'
import type { CargoDependency } from '../../model/index-metadata.js'
import type { PackageDescription } from '../../model/package-description.js'
import { versionIdentity } from '../../model/version.js'
import type { SourcePackage } from './source.js'

// `cargo package` writes the address of a dependency's registry into the manifest. Only the index says that it is the same registry.

type CrateHere = Pick<PackageDescription, 'versions' | 'indexAliases'>

interface InnerDependency extends CargoDependency {
  readonly registryIndex: string
  readonly isYanked: boolean
}

/** The addresses by which a moved crate names its old registry, and to which cargo is still sent. */
export function oldIndexesOf(there: SourcePackage, here: CrateHere): string[] {
  const addresses = new Set(innerDependenciesOf(there, here).map(({ registryIndex }) => registryIndex))
  return [...addresses].filter((each) => !isOwnIndex(each) && !isAliased(here.indexAliases ?? [], each))
}

/** The crates of the old registry without which new projects cannot use a moved crate. */
export function neededCratesOf(there: SourcePackage, here: CrateHere): string[] {
  const needed = innerDependenciesOf(there, here).filter(({ kind, isYanked }) => kind !== 'dev' && !isYanked)
  return [...new Set(needed.map((each) => each.package ?? each.name))]
}

function innerDependenciesOf(there: SourcePackage, here: CrateHere): InnerDependency[] {
  const versions = new Map(there.versions.map((each) => [versionIdentity(each.version), each]))
  return here.versions.flatMap(({ version, facts }) => {
    const inner = versions.get(versionIdentity(version.metadata.id.version))?.innerDependencies ?? []
    // Without an address, the manifest means crates.io, also if the old registry passed that on.
    return (facts.cargo?.dependencies ?? []).flatMap(({ registryIndex, ...rest }) =>
      registryIndex !== undefined && inner.includes(rest.name)
        ? [{ ...rest, registryIndex, isYanked: version.yanked }]
        : [],
    )
  })
}
