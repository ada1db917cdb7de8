import { type Command, Option } from 'commander'
import { MANIFEST_NAMES, type ManifestName, type ManifestOptions } from '../../archive/manifest.js'
import { MarketplaceError } from '../../model/error.js'

/** The flags that say how to read the manifest of a package. */
export interface ManifestFlags {
  readonly manifest?: string
  readonly ignoreDependencies?: boolean
  readonly keepDependencies?: boolean
}

export function ignoreDependenciesOption(): Option {
  return new Option('--ignore-dependencies', 'Leave out the dependencies in a manifest of ggen')
}

export function addManifestFlags(command: Command): void {
  const keep = new Option(
    '--keep-dependencies',
    'Treat the dependencies of a ggen manifest as packages of this registry',
  )
  command
    .option('--manifest <file>', 'Manifest to use, if the folder has several')
    .addOption(ignoreDependenciesOption())
    .addOption(keep.conflicts('ignoreDependencies'))
}

/** @throws INVALID_ARGUMENT */
export function manifestOptionsOf(flags: ManifestFlags): ManifestOptions {
  return {
    manifest: manifestName(flags.manifest),
    ggenDependencies: flags.ignoreDependencies ? 'ignore' : flags.keepDependencies ? 'keep' : undefined,
  }
}

function manifestName(text: string | undefined): ManifestName | undefined {
  if (text === undefined) return undefined
  const name = MANIFEST_NAMES.find((each) => each === text)
  if (name !== undefined) return name
  throw new MarketplaceError({
    reason: 'INVALID_ARGUMENT',
    field: '--manifest',
    message: `unknown --manifest ${JSON.stringify(text)}`,
    help: `use one of ${MANIFEST_NAMES.join(', ')}`,
  })
}
